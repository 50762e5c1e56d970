import type { HistoryEvent, TraceEvent } from '../../engine/index.js';
import type { NodeViews } from './false-claims.js';

/** A finished run, divided at the student's last click. */
export interface ClickedRun {
  /** The nodes just before the click, and at the end of the run. */
  readonly atClick: NodeViews;
  readonly atEnd: NodeViews;
  readonly earlier: readonly TraceEvent[];
  readonly since: readonly TraceEvent[];
  /** The operations that were invoked after the click and succeeded. */
  readonly succeeded: readonly HistoryEvent[];
  readonly history: readonly HistoryEvent[];
  readonly violations: readonly string[];
}

/** Returns the events with this name, such as a mark or a message type, optionally at one node. */
function named(events: readonly TraceEvent[], name: string, node?: string): TraceEvent[] {
  return events.filter((event) => event.name === name && (node === undefined || event.node === node));
}

function has(events: readonly TraceEvent[], name: string, node?: string): boolean {
  return named(events, name, node).length > 0;
}

function received(events: readonly TraceEvent[], name: string, node: string): TraceEvent[] {
  return named(events, name, node).filter(({ kind }) => kind === 'deliver');
}

function mentions(text: string): (event: TraceEvent) => boolean {
  return ({ body }) => JSON.stringify(body ?? null).includes(text);
}

function learned({ earlier, since }: ClickedRun): string {
  const values = named([...earlier, ...since], 'learned').map(({ body }) => (body as { val: string }).val);
  return [...new Set(values)].join();
}

function lastRead({ history }: ClickedRun): unknown {
  return history.findLast(({ type, f }) => type === 'ok' && f === 'read')?.value;
}

function leaders(nodes: NodeViews, ...ids: string[]): string[] {
  return ids.filter((id) => nodes.roleOf(id) === 'leader');
}

const THREE = ['n1', 'n2', 'n3'];
const FIVE = [...THREE, 'n4', 'n5'];

/**
 * The outcome that each task's `done` text states, by lesson and step. These functions read the nodes' states, the
 * history and the fields of events, and share nothing with the lessons' checks or with the search language.
 */
export const OUTCOMES: Readonly<Record<string, (run: ClickedRun) => boolean>> = {
  'two-generals 3': ({ since }) => has(since, 'attack', 'b') && !has(since, 'attack', 'a'),
  'bully 6': ({ atEnd, earlier, since, violations }) => {
    const { groups } = since[0]!.body as { groups: string[][] };
    const otherSide = groups.find((group) => !group.includes('n5'))!;
    const highest = FIVE.findLast((id) => otherSide.includes(id));
    return (
      earlier.some(({ why }) => why === 'restart') &&
      highest !== undefined &&
      has(since, 'became-coordinator', highest) &&
      atEnd.roleOf('n5') === 'leader' &&
      violations.includes('one coordinator')
    );
  },
  'why-majorities 2': ({ succeeded, since }) =>
    succeeded.length > 0 && ['n2', 'n3'].every((id) => received(since, 'AppendEntries', id).length === 0),
  'why-majorities 3': ({ atEnd }) => atEnd.roleOf('n1') === 'leader' && leaders(atEnd, 'n3', 'n4', 'n5').length === 1,
  'why-majorities 4': ({ succeeded, since }) => succeeded.length === 0 && since.some(({ kind }) => kind === 'info'),
  'an-election 6': ({ atClick, atEnd }) =>
    leaders(atClick, ...FIVE).some((id) => atEnd.roleOf(id) === 'down') && leaders(atEnd, ...FIVE).length === 1,
  'a-commit 4': ({ earlier, since, atEnd }) =>
    !earlier.some(({ kind }) => kind === 'ok') &&
    named(since, 'AppendEntries', 'n1').some(mentions('"index":2,')) &&
    THREE.every((id) => atEnd.cellsOf(id).includes('y=1!')),
  'figure-8 6': ({ earlier, atEnd }) =>
    received(earlier, 'AppendEntries', 'n3').length > 0 &&
    named(earlier, 'AppendEntriesReply', 'n3').some(mentions('"matchIndex":2')) &&
    FIVE.every((id) => !atEnd.cellsOf(id).includes('x=1')),
  'the-old-leader 5': ({ earlier, since }) =>
    earlier.some(({ kind }) => kind === 'fault') &&
    has(since, 'stepped-down', 'n1') &&
    named(since, 'reply:redirect', 'n1').some(mentions('"to":"n2"')),
  'paxos 5': (run) => learned(run) === 'B' && THREE.every((id) => run.atClick.cellsOf(id) === ''),
  'paxos 6': (run) => named(run.since, 'Phase2a', 'n2').some(mentions('"B"')) && run.violations.includes('Agreement'),
  'paxos 8': (run) => learned(run) === 'A' && named(run.since, 'Phase2b', 'n2').some(mentions('"node":"n1"')),
  'paxos 9': ({ since }) => {
    const undecided = since.slice(
      0,
      since.findIndex(({ name }) => name === 'learned'),
    );
    const began = (node: string, number: number): boolean =>
      named(undecided, 'began-ballot', node).some(mentions(`"number":${number}}`));
    return began('n1', 3) && began('n3', 4);
  },
  'zab 5': ({ atClick, atEnd }) =>
    THREE.every((id) => atClick.cellsOf(id) === 'x=1') &&
    atEnd.roleOf('n2') === 'leader' &&
    atEnd.cellsOf('n2').startsWith('x=1!'),
  'split-brain 6': ({ atClick, since, violations }) => {
    const paused = since.slice(
      0,
      Math.max(
        0,
        since.findIndex(({ kind }) => kind === 'resume'),
      ),
    );
    const wasReplaced = atClick.roleOf('n1') === 'leader' && received(paused, 'Mount', 'storage').length > 0;
    return wasReplaced && has(since, 'stepped-down', 'n1') && violations.length === 0;
  },
  'cap 1': ({ history }) => history.find(({ type, f }) => type === 'ok' && f === 'read')?.value === 1,
  'cap 3': (run) => named(run.earlier, 'write').filter(({ kind }) => kind === 'ok').length === 3 && lastRead(run) === 3,
  'quorums 3': ({ earlier, succeeded }) =>
    named(earlier, 'write').filter(({ kind }) => kind === 'ok').length >= 2 &&
    succeeded.some(({ f, value }) => f === 'read' && value === 1),
  'two-phase-commit 6': ({ earlier, since }) => {
    const voters = received([...earlier, ...since], 'Yes', 'n1').map(({ peer }) => peer);
    const told = named(since, 'Abort', 'n1').map(({ peer }) => peer);
    return !voters.includes('n3') && has(since, 'abort', 'n1') && voters.every((id) => told.includes(id));
  },
  'clocks-lie 3': (run) => lastRead(run) === 2,
  'a-cache 4': (run) => lastRead(run) === 2 && received(run.since, 'Fill', 'cache').length > 0,
  'once-or-twice 4': ({ earlier, since }) =>
    named([...earlier, ...since], 'effect').length === 3 && named(since, 'Commit', 'b').some(mentions('"offset":5')),
  'a-saga 3': ({ earlier, since }) =>
    has(earlier, 'Undo', 'orders') &&
    has(since, 'Undo', 'orders') &&
    named(since, 'refunded').some(mentions('"saga":2}')),
  'a-bug 5': ({ earlier, since }) => {
    const campaign = [
      ...earlier,
      ...since.slice(
        0,
        since.findIndex(({ name }) => name === 'became-leader'),
      ),
    ];
    const voters = received(campaign, 'RequestVoteReply', 'n1').map(({ peer }) => peer);
    return voters.join() === 'n5,n5';
  },
  'a-retry-storm 3': ({ atEnd, since }) => atEnd.roleOf('db1-1') !== 'down' && !since.some(({ kind }) => kind === 'ok'),
  'resharding 5': ({ earlier, since }) =>
    !has(earlier, 'copying') && has(earlier, 'fencing', 'route-1') && has(since, 'copying', 'route-2'),
  'crdts 6': ({ since, history }) => {
    const firstRead = history.find(({ type, f }) => type === 'ok' && f === 'read')!;
    return (
      firstRead.value === 1 &&
      received(since, 'Delta', 'tokyo').filter(({ time }) => time < firstRead.time).length === 2
    );
  },
  'live-migration 5': ({ atClick, atEnd }) =>
    atClick.cellsOf('proxy-1').includes('x=2') &&
    !atClick.cellsOf('new-1').includes('x=2') &&
    atEnd.cellsOf('new-1').includes('x=2!'),
  'logical-clocks 5': ({ atEnd }) => atEnd.cellsOf('n1') === 'Lunch?! You pay! Yes!',
  'broadcast-order 1': ({ earlier, since, atEnd }) => {
    const lunch = named(earlier, 'Post', 'n1').find(({ peer }) => peer === 'n3');
    return (
      [...earlier, ...since].some(({ kind, msg }) => kind === 'drop' && msg === lunch?.msg) &&
      atEnd.cellsOf('n3').includes('Lunch?!')
    );
  },
  'broadcast-order 5': ({ atEnd }) =>
    THREE.every((id) => !atEnd.cellsOf(id).includes('Yes!')) &&
    ['n2', 'n3'].every((id) => atEnd.factsOf(id).some((fact) => /^holds .*Yes/.test(fact))),
  'byzantine-faults 1': ({ atEnd }) => {
    const [honest, misled] = ['n2', 'n3'].map((id) => atEnd.cellsOf(id).replaceAll('!', '').split(' '));
    return honest!.length === misled!.length && honest!.join() !== misled!.join();
  },
  'byzantine-faults 2': ({ atEnd, since, violations }) =>
    atEnd.cellsOf('n2').startsWith('attack retreat') &&
    named(since, 'decided', 'n2').some(mentions('retreat')) &&
    violations.includes('Validity'),
  'byzantine-faults 4': ({ atEnd, since }) => {
    const reports = ['n2', 'n3', 'n4'].map((id) => atEnd.cellsOf(id).split(' ').toSorted().join());
    const decisions = named(since, 'decided').map(({ body }) => JSON.stringify(body));
    return new Set(reports).size === 1 && decisions.length === 3 && new Set(decisions).size === 1;
  },
};
