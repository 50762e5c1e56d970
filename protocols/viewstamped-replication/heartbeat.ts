import { ms } from '../../engine/index.js';
import { askStartEpoch } from './epochs.js';
import { leads } from './group.js';
import { sendHeartbeats } from './leading.js';
import { retryRecovery } from './recovery-requests.js';
import type { Replica } from './shape.js';
import { askForState } from './state-transfer.js';
import { repeatViewChange } from './view-change.js';

/**
 * Messages can be lost, so each replica periodically retransmits its outstanding requests. A primary also sends COMMIT
 * as a heartbeat.
 */
export function onHeartbeatTimer(replica: Replica): void {
  const { volatile, options } = replica;
  replica.setTimer('heartbeat', ms(options.heartbeatMs));
  askStartEpoch(replica);
  if (volatile.status === 'recovering') retryRecovery(replica);
  else if (volatile.status === 'view-change') repeatViewChange(replica);
  else if (leads(replica)) sendHeartbeats(replica);
  if (volatile.behind !== null) askForState(replica);
}
