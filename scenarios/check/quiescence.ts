import type { Micros, NetworkConfig } from '../../engine/index.js';
import type { Added } from '../run/added.js';

/**
 * The moment from which a system is left in peace. Then begins the time that `progress` and the temporal properties give it. The
 * author of a scenario has reckoned with its own network and script. Besides the added faults, two additions disturb:
 *
 * - A network that loses more messages than the scenario's own. It lasts to the end, so that there is no peace: with 15 % lost, no
 *   operation of three clients may get through for two seconds, and nothing is wrong with the protocol.
 * - A request of an administrator, such as another leader or a change of members.
 *
 * @param quietSince when the last fault began or ended
 * @returns Infinity if there is no peace
 */
export function peaceSince(quietSince: Micros, own: NetworkConfig | undefined, added: Added): Micros {
  if ((added.network?.loss ?? 0) > (own?.loss ?? 0)) return Infinity;
  return (added.script ?? []).reduce((last, { at }) => Math.max(last, at), quietSince);
}
