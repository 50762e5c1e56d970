import { ms, type RequestOutcome } from '../../engine/index.js';
import { copyThroughLog } from './change-log.js';
import { copyDirectly } from './dual-writes.js';
import { lagOf, primaryIn, type MigrationNode, type Phase, type Store } from './shape.js';

const OK: RequestOutcome = { outcome: 'ok', value: null };

function enter(node: MigrationNode, phase: Phase): void {
  node.durable.phase = phase;
  node.mark('entered-phase', phase);
}

function refuse(node: MigrationNode, ref: string, reason: string): void {
  node.relay(ref, { outcome: 'failed', reason });
}

/** Starts sending updates to the new store. The copy starts afterwards, so no update can fall between the two. */
export function startBackfill(node: MigrationNode, ref: string): void {
  if (node.durable.phase === 'idle') {
    for (const key of node.options.existingKeys) node.durable.uncopied.add(key);
    enter(node, 'backfilling');
    copyChunk(node);
  }
  node.relay(ref, OK);
}

/** Copies the next chunk once the previous one has ended. A key whose copy fails stays first in the queue. */
export function copyChunk(node: MigrationNode): void {
  const { durable, volatile, options } = node;
  if (durable.phase !== 'backfilling') return;
  if (durable.uncopied.size === 0) return enter(node, 'streaming');
  node.setTimer('chunk', ms(options.chunkMs));
  if (volatile.copying > 0) return;
  // Copies may fill only half of the log, so that a slow new store does not leave clients without room.
  const size = Math.min(options.chunkSize, Math.ceil(options.logMax / 2) - durable.log.size);
  const chunk: string[] = [];
  for (const key of durable.uncopied) {
    if (chunk.length >= size) break;
    chunk.push(key);
  }
  for (const key of chunk) (options.strategy === 'change-feed' ? copyThroughLog : copyDirectly)(node, key);
}

/** Starts a cutover or a rollback: hold updates, let the other store catch up, and switch (Vitess, SwitchTraffic). */
export function startSwitch(node: MigrationNode, ref: string, to: Store): void {
  const { phase, uncopied } = node.durable;
  const { switching } = node.volatile;
  if (switching?.to === to) switching.refs.push(ref);
  else if (switching !== null) refuse(node, ref, `a switch to the ${switching.to} store is in progress`);
  else if (primaryIn(phase) === to) node.relay(ref, OK);
  else if (phase === 'idle') refuse(node, ref, 'the backfill has not started; send backfill first');
  else if (phase === 'completed') refuse(node, ref, 'the migration is complete, so the old store is out of date');
  else if (phase === 'backfilling' && !node.bug('switches-during-backfill'))
    refuse(node, ref, `the backfill has not finished (keys left: ${uncopied.size})`);
  else {
    node.volatile.switching = { to, refs: [ref] };
    node.setTimer('abandon', ms(node.options.pauseMsMax));
    node.mark('holding-updates', to);
  }
}

/** Switches if the other store has every change. The primary store takes no part, so it may be down. */
export function trySwitch(node: MigrationNode): void {
  const { switching, dualWrites } = node.volatile;
  if (switching === null || dualWrites > 0 || lagOf(node.durable.log, switching.to) > 0) return;
  node.volatile.switchCount++;
  node.cancelTimer('abandon');
  enter(node, switching.to === 'new' ? 'switched' : 'streaming');
  endSwitch(node, OK);
}

export function abandonSwitch(node: MigrationNode): void {
  const { to } = node.volatile.switching!;
  node.mark('switch-abandoned', to);
  endSwitch(node, { outcome: 'failed', reason: `the ${to} store did not catch up in ${node.options.pauseMsMax} ms` });
}

function endSwitch(node: MigrationNode, outcome: RequestOutcome): void {
  for (const ref of node.volatile.switching!.refs) node.relay(ref, outcome);
  node.volatile.switching = null;
}

/** Stops updating the old store, which rules out a rollback. */
export function complete(node: MigrationNode, ref: string): void {
  const { phase } = node.durable;
  if (primaryIn(phase) === 'old') return refuse(node, ref, 'the old store still serves clients; send cutover first');
  if (node.volatile.switching !== null) return refuse(node, ref, 'a switch to the old store is in progress');
  if (phase === 'switched') enter(node, 'completed');
  node.relay(ref, OK);
}
