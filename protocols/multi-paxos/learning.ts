import type { MessageOfType, NodeId, RequestRef, Session } from '../../engine/index.js';
import { sameBallot, type Ballot } from '../parts/ballot.js';
import { applyOnce, type KeyValueResult } from '../parts/key-value.js';
import { commandName, rememberResult, sessionState } from '../parts/sessions.js';
import { copyValue } from '../parts/values.js';
import { takeSnapshot } from './compaction.js';
import { forgetConfigurations, placeConfiguration } from './configuration.js';
import { askPromises, advanceLeadership } from './leadership.js';
import type { Entry, MultiPaxos, MultiPaxosNode, Reconfiguration } from './shape.js';

/**
 * Handles an announcement from the leader of `bal` that all slots up to `last` are chosen. If this node voted for a
 * slot in ballot `bal`, it voted for the chosen command. A vote from another ballot may be for a different command, so
 * in that case the node waits for the leader to send the chosen command (see `catchUp`).
 */
export function learnUpTo(node: MultiPaxosNode, bal: Ballot, last: number): void {
  const { durable, volatile } = node;
  for (let slot = volatile.executed + 1; slot <= last; slot += 1) {
    if (volatile.chosen.has(slot)) continue;
    const vote = durable.votes.get(slot);
    if (vote === undefined || !(sameBallot(vote.bal, bal) || node.bug('learns-any-vote'))) break;
    volatile.chosen.set(slot, copyOfEntry(vote.entry));
  }
  executeChosen(node);
}

/** Copies an entry. Durable state, volatile state and invariant memory must not share objects. */
export function copyOfEntry({ command, session, ref }: Entry): Entry {
  return { command: copyOfCommand(command), session: session === null ? null : { ...session }, ref };
}

function copyOfCommand(command: Entry['command']): Entry['command'] {
  switch (command.op) {
    case 'reconfigure':
      return { ...command, configuration: [...command.configuration] };
    case 'write':
      return { ...command, value: copyValue(command.value) };
    case 'cas':
      return { ...command, from: copyValue(command.from), to: copyValue(command.to) };
    default:
      return { ...command };
  }
}

/** Executes chosen commands in slot order up to the first gap, and replies to the clients waiting at this node. */
export function executeChosen(node: MultiPaxosNode): void {
  const { volatile } = node;
  const { executed: before, configurations } = volatile;
  for (;;) {
    const slot = volatile.executed + 1;
    const entry = volatile.chosen.get(slot);
    if (entry === undefined) break;
    volatile.executed = slot;
    forgetConfigurations(node);
    answer(node, slot, entry, execute(node, slot, entry));
  }
  if (volatile.executed === before) return;
  takeSnapshot(node);
  if (volatile.configurations !== configurations) askPromises(node);
  advanceLeadership(node);
}

type CommandResult = KeyValueResult | typeof REFUSED | undefined;

const REFUSED = Symbol('refused');

/**
 * Executes an entry and returns its result. Returns undefined for a no-op or a superseded request, because no client is
 * waiting for those.
 */
function execute(node: MultiPaxosNode, slot: number, { command, session, ref }: Entry): CommandResult {
  if (command.op === 'noop') return undefined;
  if (node.options.marksDeliveries) node.mark('delivered', { slot, command: commandName(session, ref) });
  if (command.op === 'reconfigure') return reconfigure(node, slot, command, session);
  const application = applyOnce(node.volatile.machine, command, session, slot, node.options.sessionsMax);
  if (application.session !== 'new') node.mark('retried-session-request', { slot });
  return application.session === 'stale' ? undefined : application.result;
}

function reconfigure(
  node: MultiPaxosNode,
  slot: number,
  { configuration }: Reconfiguration,
  session: Session | null,
): CommandResult {
  const { sessions } = node.volatile.machine;
  const state = session === null ? 'new' : sessionState(sessions, session);
  if (state === 'stale') return undefined;
  if (state === 'repeated') return null;
  if (!placeConfiguration(node, slot, configuration)) return REFUSED;
  if (session !== null) rememberResult(sessions, session, null, slot, node.options.sessionsMax);
  return null;
}

function answer(node: MultiPaxosNode, slot: number, entry: Entry, result: CommandResult): void {
  const { volatile } = node;
  const waiting = volatile.waiting.get(slot);
  if (waiting === undefined) return;
  volatile.waiting.delete(slot);
  if (entry.ref === waiting) {
    if (result === REFUSED) node.fail(waiting, 'another change is under way');
    else if (result !== undefined) node.reply(waiting as RequestRef<MultiPaxos, 'cas'>, result as boolean);
    return;
  }
  // The client's command was proposed only for this slot, and a different command was chosen there. The client can
  // therefore safely retry.
  node.mark('command-overtaken', { slot });
  node.redirect(waiting, volatile.following?.node ?? null);
}

// -- Lagging learners --

/** Sends a learner the chosen commands starting at slot `from`, or a snapshot if they have been compacted. */
export function catchUp(node: MultiPaxosNode, learner: NodeId, from: number): void {
  const { durable, volatile, options } = node;
  const entries: Entry[] = [];
  for (let slot = from; slot <= volatile.executed && entries.length < options.slotsPerLearnMax; slot += 1) {
    const entry = volatile.chosen.get(slot);
    if (entry === undefined) break;
    entries.push(entry);
  }
  if (entries.length > 0) return node.send(learner, { type: 'Learn', from, entries });
  if (durable.snapshot === null) return;
  node.mark('sent-snapshot', { to: learner, slot: durable.snapshot.slot });
  node.send(learner, { type: 'InstallSnapshot', snapshot: durable.snapshot });
}

export function onLearn(node: MultiPaxosNode, { from, entries }: MessageOfType<MultiPaxos, 'Learn'>): void {
  const { volatile } = node;
  entries.forEach((entry, offset) => {
    if (from + offset > volatile.executed) volatile.chosen.set(from + offset, entry);
  });
  node.mark('caught-up');
  executeChosen(node);
}
