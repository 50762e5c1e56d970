import { ms, type NodeId } from '../../engine/index.js';
import { dataPeers, isData, ownEpoch } from './epochs.js';
import type { PrimaryBackupNode } from './shape.js';

/**
 * Makes this node the primary, starting from its current state. Other nodes must install that state before they count
 * as in sync.
 */
export function takeOver(node: PrimaryBackupNode): void {
  const { durable, volatile } = node;
  const { epoch, seq } = durable.replica;
  volatile.tookOverFrom = { epoch, seq };
  durable.replica.epoch = durable.vote.epoch;
  lead(node, [node.id], null);
  node.mark('took-over', { epoch: durable.vote.epoch });
}

/**
 * Becomes primary with all data nodes in sync, either as the first primary or after a restart.
 *
 * @param held the number of updates that each backup has: 0 initially, or null if unknown (after a restart).
 */
export function leadAll(node: PrimaryBackupNode, held: number | null): void {
  node.volatile.version = 0;
  lead(
    node,
    node.members.filter((member) => isData(node, member)),
    held,
  );
}

/** An upper bound on the number of heartbeat rounds in one incarnation. */
const ROUNDS_PER_INCARNATION = 1_000_000_000;

/**
 * Returns the first heartbeat round of this incarnation. Without witnesses, a primary that restarts continues in its
 * old epoch, so it must not reuse round numbers. Otherwise, an acknowledgement sent before the restart could confirm a
 * later read, even though another primary may have taken over in between.
 */
function firstRound(node: PrimaryBackupNode): number {
  return node.bug('counts-rounds-of-earlier-lives') ? 0 : node.durable.lives * ROUNDS_PER_INCARNATION;
}

function lead(node: PrimaryBackupNode, recorded: NodeId[], held: number | null): void {
  const { durable, volatile, options } = node;
  const { seq } = durable.replica;
  const heardAt = node.monotonic();
  volatile.role = 'primary';
  volatile.primary = node.id;
  volatile.grants = [];
  volatile.found = null;
  volatile.recorded = recorded;
  volatile.proposed = null;
  volatile.joining = new Map();
  volatile.progress = new Map(dataPeers(node).map((peer) => [peer, { seq: held, round: 0, heardAt }]));
  volatile.progress.set(node.id, { seq, round: 0, heardAt });
  volatile.updates = new Map();
  volatile.copied = seq;
  volatile.copiedBefore = seq;
  volatile.round = firstRound(node);
  volatile.waiting = [];
  node.cancelTimer('election');
  sendHeartbeat(node);
  node.setTimer('heartbeat', ms(options.heartbeatMs));
}

/** Announces this primary to all other nodes, and asks the backups for their positions. */
export function sendHeartbeat(node: PrimaryBackupNode): void {
  const { copied, round } = node.volatile;
  node.broadcast({ type: 'Heartbeat', epoch: ownEpoch(node), seq: copied, round });
}
