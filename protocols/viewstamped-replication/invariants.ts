import { invariant, type DeepReadonly, type Invariant, type NodeView } from '../../engine/index.js';
import { showCommand } from '../parts/key-value.js';
import { forgetOldest, getOrInsert, remember } from '../parts/maps.js';
import { sameStateAtPosition } from '../parts/same-state.js';
import { isPrimary } from './group.js';
import { entryAt, opNumber } from './log.js';
import type { Entry, ViewstampedReplication } from './shape.js';

type View = NodeView<ViewstampedReplication>;
type Command = DeepReadonly<Entry>['command'];

/**
 * The number of recent operations that an invariant remembers. Older ones have long been compacted into checkpoints.
 */
export const REMEMBERED_OPERATIONS_MAX = 20_000;

/**
 * A replica's epoch and view at the last check. They are kept as numbers to avoid building a string after every step.
 */
interface InView {
  readonly epochNumber: number;
  readonly viewNumber: number;
}

function isIn(view: InView | undefined, { volatile }: View): boolean {
  return view?.viewNumber === volatile.viewNumber && view.epochNumber === volatile.epochNumber;
}

function viewOf({ volatile: { epochNumber, viewNumber } }: View): InView {
  return { epochNumber, viewNumber };
}

function nameOf({ epochNumber, viewNumber }: InView): string {
  return `${epochNumber}/${viewNumber}`;
}

/**
 * Compares two operations. A request reference is unique, so it identifies the same operation in every replica's log.
 */
function isSame(a: Noted, entry: DeepReadonly<Entry>): boolean {
  return a.ref === entry.ref && a.opNumber === entry.opNumber;
}

function showEntry({ command }: { readonly command: Command }): string {
  return command.op === 'reconfigure' ? `reconfigure ${command.configuration.join(' ')}` : showCommand(command);
}

interface Noted {
  readonly opNumber: number;
  readonly ref: string;
  readonly command: Command;
  readonly at: string;
}

/**
 * Copies an entry's fields, because the simulator's `direct` execution mode changes a replica's state in place.
 * Commands are immutable and need not be copied.
 */
function note({ opNumber, ref, command }: DeepReadonly<Entry>, at: string): Noted {
  return { opNumber, ref, command, at };
}

// -- One Primary A View --

interface Leading {
  readonly id: string;
  over: boolean;
}

export const onePrimaryAView: Invariant<ViewstampedReplication> = invariant({
  name: 'One Primary A View',
  says: 'Each view has one primary, and a primary that crashes never leads the same view again.',
  source: 'Viewstamped Replication Revisited, sections 4 and 4.3',
  memory: () => ({ views: new Map<string, Leading>(), leads: new Map<string, InView>() }),
  vacuous: ({ views }) => (views.size > 0 ? null : 'no replica became primary'),
  whileDown: true,
  afterStep({ views, leads }, node) {
    const { id, volatile } = node;
    const led = leads.get(id);
    if ((!node.up || volatile.status === 'recovering') && led !== undefined) {
      leads.delete(id);
      const leading = views.get(nameOf(led));
      if (leading !== undefined) leading.over = true;
      return null;
    }
    if (!node.up || !isPrimary(node)) return null;
    if (isIn(led, node)) return null;
    leads.set(id, viewOf(node));
    const view = nameOf(node.volatile);
    const leading = getOrInsert(views, view, () => ({ id, over: false }), REMEMBERED_OPERATIONS_MAX);
    if (leading.id !== id) return `${leading.id} and ${id} are both primary of view ${view}`;
    return leading.over ? `${id} crashed as primary of view ${view} and is now primary of the same view again` : null;
  },
});

// -- State Machine Safety --

/** A shared empty result, which avoids an allocation after most steps. */
const NOTHING_NEW: readonly never[] = [];

/**
 * Returns the operations that this replica has committed since the last check, oldest first.
 *
 * @param upTo Each replica's commit-number at the last check. Updated in place.
 */
function newlyCommitted(upTo: Map<string, number>, { id, volatile }: View): readonly DeepReadonly<Entry>[] {
  const { commitNumber, logStart } = volatile;
  const before = upTo.get(id);
  if (before === commitNumber) return NOTHING_NEW;
  upTo.set(id, commitNumber);
  const entries: DeepReadonly<Entry>[] = [];
  // Start after `logStart`, so that the log of a recovered replica is not scanned again from op-number 1. Operations
  // that are in a checkpoint are checked by the Same State invariant instead.
  for (let n = Math.max(Math.min(before ?? 0, commitNumber), logStart) + 1; n <= commitNumber; n += 1) {
    const entry = entryAt(volatile, n);
    if (entry !== undefined) entries.push(entry);
  }
  return entries;
}

export const stateMachineSafety: Invariant<ViewstampedReplication> = invariant({
  name: 'State Machine Safety',
  says: 'No two replicas commit different operations at the same op-number.',
  source: 'Viewstamped Replication Revisited, section 8.1',
  memory: () => ({ committed: new Map<number, Noted>(), upTo: new Map<string, number>(), compared: false }),
  vacuous: ({ compared }) => (compared ? null : 'no operation was committed by two replicas'),
  afterStep(memory, node) {
    const { committed, upTo } = memory;
    for (const entry of newlyCommitted(upTo, node)) {
      const known = committed.get(entry.opNumber);
      memory.compared ||= known !== undefined;
      if (known === undefined) {
        remember(committed, entry.opNumber, note(entry, node.id), REMEMBERED_OPERATIONS_MAX);
      } else if (!isSame(known, entry)) {
        return `two operations were committed at op-number ${entry.opNumber}: ${showEntry(known)} by ${known.at} and ${showEntry(entry)} by ${node.id}`;
      }
    }
    return null;
  },
});

// -- Committed Operations Survive --

interface Committed extends Noted {
  /**
   * The epoch and view in which the commit was first observed. A lower-numbered view need not contain the operation,
   * even if that view starts later in real time.
   */
  readonly epochNumber: number;
  readonly viewNumber: number;
}

interface SurvivalMemory {
  committed: Map<number, Committed>;
  upTo: Map<string, number>;
  latest: number;
  leads: Map<string, InView>;
  compared: boolean;
}

export const committedOperationsSurvive: Invariant<ViewstampedReplication> = invariant({
  name: 'Committed Operations Survive',
  says: 'When a view starts, its primary has every operation that was committed in an earlier view.',
  source: 'Viewstamped Replication Revisited, section 8.1',
  memory: (): SurvivalMemory => ({
    committed: new Map(),
    upTo: new Map(),
    latest: 0,
    leads: new Map(),
    compared: false,
  }),
  vacuous: ({ compared }) => (compared ? null : 'no view began after an operation was committed'),
  afterStep(memory, node) {
    const { committed, upTo, leads } = memory;
    if (isPrimary(node) && !isIn(leads.get(node.id), node)) {
      leads.set(node.id, viewOf(node));
      memory.compared ||= memory.latest > 0;
      const lost = firstLost(memory, node);
      if (lost !== undefined) {
        return `${node.id} started view ${nameOf(node.volatile)} without ${showEntry(lost)}, which ${lost.at} committed as operation ${lost.opNumber}`;
      }
    }
    const { epochNumber, viewNumber } = node.volatile;
    for (const entry of newlyCommitted(upTo, node)) {
      memory.latest = Math.max(memory.latest, entry.opNumber);
      if (committed.has(entry.opNumber)) continue;
      const { opNumber, ref, command } = entry;
      committed.set(opNumber, { opNumber, ref, command, at: node.id, epochNumber, viewNumber });
      forgetOldest(committed, REMEMBERED_OPERATIONS_MAX);
    }
    return null;
  },
});

/**
 * Returns the first committed operation that is missing from the primary's log. Operations that the primary has already
 * committed are skipped, because State Machine Safety checks them.
 */
function firstLost({ committed, latest }: SurvivalMemory, { volatile }: View): Committed | undefined {
  const { epochNumber, viewNumber, commitNumber } = volatile;
  for (let n = commitNumber + 1; n <= latest; n += 1) {
    const known = committed.get(n);
    if (known === undefined || known.epochNumber > epochNumber) continue;
    if (known.epochNumber === epochNumber && known.viewNumber >= viewNumber) continue;
    const entry = entryAt(volatile, n);
    if (entry === undefined || !isSame(known, entry)) return known;
  }
  return undefined;
}

// -- One Log A View --

interface LogsMemory {
  /** The prepared operations, by view and then by op-number. */
  prepared: Map<string, Map<number, Noted>>;
  /** For each replica: its view and op-number at the last check, and the operations prepared in that view. */
  latest: Map<string, InView & { readonly opNumber: number; readonly operations: Map<number, Noted> }>;
  compared: boolean;
}

const REMEMBERED_VIEWS_MAX = 1_000;

export const oneLogAView: Invariant<ViewstampedReplication> = invariant({
  name: 'One Log A View',
  says: 'Within a view, each op-number is assigned to at most one operation.',
  source: 'Viewstamped Replication Revisited, section 4.1: the primary chooses the order',
  memory: (): LogsMemory => ({ prepared: new Map(), latest: new Map(), compared: false }),
  vacuous: ({ compared }) => (compared ? null : 'no operation was prepared by two replicas'),
  afterStep(memory, node) {
    const { prepared, latest } = memory;
    const { id, volatile } = node;
    const entry = volatile.log.at(-1);
    if (volatile.status !== 'normal' || entry === undefined) return null;
    const before = latest.get(id);
    const inSameView = before !== undefined && isIn(before, node);
    if (inSameView && before.opNumber === entry.opNumber) return null;
    const operations = inSameView
      ? before.operations
      : getOrInsert(prepared, nameOf(volatile), () => new Map(), REMEMBERED_VIEWS_MAX);
    const { epochNumber, viewNumber } = volatile;
    latest.set(id, { epochNumber, viewNumber, opNumber: entry.opNumber, operations });
    // A view change or a state transfer adds several operations in one step. State Machine Safety checks those that
    // were committed before the view began.
    const firstNew = (inSameView ? before.opNumber : volatile.commitNumber) + 1;
    for (let n = Math.min(firstNew, entry.opNumber); n <= entry.opNumber; n += 1) {
      const added = entryAt(volatile, n);
      if (added === undefined) continue;
      memory.compared ||= operations.has(n);
      const known = getOrInsert(operations, n, () => note(added, id), REMEMBERED_OPERATIONS_MAX);
      if (isSame(known, added)) continue;
      return `in view ${nameOf(volatile)}, operation ${n} is ${showEntry(known)} on ${known.at} but ${showEntry(added)} on ${id}`;
    }
    return null;
  },
});

// -- Executed Once --

export const executedOnce: Invariant<ViewstampedReplication> = invariant({
  name: 'Executed Once',
  says: 'A client’s requests are executed in request-number order, each at most once.',
  source: 'Viewstamped Replication Revisited, section 4.1: the client-table',
  memory: () => ({
    upTo: new Map<string, number>(),
    latest: 0,
    executed: new Map<string, { readonly sequence: number; readonly opNumber: number }>(),
  }),
  vacuous: ({ executed }) => (executed.size > 0 ? null : 'no request with a client session was executed'),
  afterStep(memory, node) {
    const { upTo, executed } = memory;
    for (const { opNumber: n, session, command } of newlyCommitted(upTo, node)) {
      // Check each op-number once. State Machine Safety ensures that all replicas execute the same operations.
      if (n <= memory.latest) continue;
      memory.latest = n;
      if (session === null) continue;
      const before = executed.get(session.client);
      executed.set(session.client, { sequence: session.sequence, opNumber: n });
      if (before === undefined || before.sequence < session.sequence) continue;
      const what = `request ${session.sequence} (${command.op}) from ${session.client}`;
      return before.sequence === session.sequence
        ? `${what} was executed twice, as operations ${before.opNumber} and ${n}`
        : `${what} was executed as operation ${n}, after the same client's later request ${before.sequence}`;
    }
    return null;
  },
});

// -- Same State --

export const sameState = sameStateAtPosition<ViewstampedReplication>({
  says: 'Checkpoints taken at the same op-number contain the same data.',
  source: 'Viewstamped Replication Revisited, section 5.1',
  whyVacuous: 'no two replicas had a checkpoint of the same operation',
  // Every replica starts with the empty checkpoint of operation 0.
  initialPosition: 0,
  positionOf: ({ volatile }) => volatile.checkpoint.opNumber,
  dataOf: ({ volatile }) => volatile.checkpoint.machine.data,
  describe: (nodes, n, key) => `the checkpoints of ${nodes} at operation ${n} have different values for ${key}`,
});

// -- Contiguous --

interface Observed {
  readonly epochNumber: number;
  readonly viewNumber: number;
  readonly commitNumber: number;
}

/**
 * The invariant is checked separately for each incarnation of a replica, because a recovering replica starts with no
 * state.
 */
export const contiguous: Invariant<ViewstampedReplication> = invariant({
  name: 'Contiguous',
  says: 'Op-numbers have no gaps, the commit-number never exceeds the last op-number, and view-numbers and commit-numbers never decrease.',
  source: 'Viewstamped Replication Revisited, section 4: the state at a replica',
  memory: () => ({ lives: new Map<string, Observed>(), compared: false }),
  vacuous: ({ compared }) => (compared ? null : 'no replica logged an operation or left view 0'),
  afterStep(memory, { id, volatile }) {
    const { lives } = memory;
    const { epochNumber, viewNumber, commitNumber, log, logStart, status } = volatile;
    const last = log.at(-1);
    memory.compared ||= last !== undefined || viewNumber > 0;
    if (last !== undefined && last.opNumber !== opNumber(volatile)) {
      return `the log of ${id} has a gap: it holds ${log.length} operations after op-number ${logStart}, but the last one is ${last.opNumber}`;
    }
    if (commitNumber > opNumber(volatile)) {
      return `${id} has committed up to operation ${commitNumber}, but its log ends at ${opNumber(volatile)}`;
    }
    const before = lives.get(id);
    if (
      before?.epochNumber === epochNumber &&
      before.viewNumber === viewNumber &&
      before.commitNumber === commitNumber
    ) {
      return null;
    }
    lives.set(id, { epochNumber, viewNumber, commitNumber });
    if (before === undefined || status === 'recovering' || status === 'waiting') return null;
    if (epochNumber < before.epochNumber || (epochNumber === before.epochNumber && viewNumber < before.viewNumber)) {
      return `the view of ${id} decreased from ${before.epochNumber}/${before.viewNumber} to ${epochNumber}/${viewNumber}`;
    }
    return commitNumber < before.commitNumber
      ? `the commit-number of ${id} decreased from ${before.commitNumber} to ${commitNumber}`
      : null;
  },
});

export const viewstampedReplicationInvariants: readonly Invariant<ViewstampedReplication>[] = [
  onePrimaryAView,
  stateMachineSafety,
  committedOperationsSurvive,
  oneLogAView,
  executedOnce,
  sameState,
  contiguous,
];
