import { formatSeconds } from '../../../../base/format-time.js';
import { counted } from '../../../../checkers/values.js';
import { shorten } from '../../../../engine/content/format-plain.js';
import type { FaultNote, Plain, TraceEvent, TraceLog } from '../../../../engine/index.js';
import { nodeKindOf } from '../../../../engine/protocol/node-kind.js';
import { faultNoteOf } from '../../../../engine/faults/fault-note.js';
import type { ScenarioRun } from '../../../../harness/index.js';
import { nodesOf } from '../../../../harness/schema/nodes-of.js';
import { isStallProperty } from '../../../../harness/wording/warning.js';
import { evidenceOf } from '../data-flow/operations.js';
import { markInWords } from '../../event-in-words.js';
import { linkOf, Narrator, type ChainLink } from '../narrator.js';
import { asked, reason } from '../operation-in-words.js';
import { isCrashFault, StoryFaults } from '../story/story-faults.js';
import { wholeValue } from '../words.js';
import { outputAfterRestart } from './output-after-restart.js';
import { servedOperations, type ServedOperation } from './served-operations.js';

/** A cluster of real servers has this many events within seconds, and nearly all of them are causes of any later one. */
const EVENTS_MIN = 3_000;
/** The number of entries of each kind in a story. The latest are kept. */
const SHOWN_MAX = { evidence: 3, faults: 4, stops: 6, roles: 3, sameMarks: 2, leaders: 2, rareRequests: 2 };
/** A kind of request with at most this fraction of the operations, such as a compaction, is no routine. */
const RARE_FRACTION = 0.05;
const RESULT_LENGTH_MAX = 110;
const ROLE_MARK = 'became-';
const LEADER_MARK = 'became-leader';

/**
 * Tells a failure of a cluster through the operation that showed it: its client, the member that served it, and that
 * member's roles, marks, crashes and faults. It needs only the trace of the run.
 *
 * @returns undefined if the run is short enough to follow its messages, if it is a library's, or if no operation shows the failure
 */
export function operationStory(run: ScenarioRun): ChainLink[] | undefined {
  const trace = run.result.trace!;
  const isLibrary = nodeKindOf(run.scenario.protocol).canHoldMessages === true;
  if (trace.length < EVENTS_MIN || nodesOf(run.scenario).length === 1 || isLibrary) return undefined;
  const operations = servedOperations(trace, trace.length);
  const blamed = blamedOperations(run, operations);
  const failing = blamed.at(-1);
  if (failing === undefined) return undefined;
  const last = failing.end?.id ?? trace.length;
  // Without an answer, the cause may be at any member.
  const members = failing.end?.kind === 'ok' && failing.members.length > 0 ? failing.members : nodesOf(run.scenario);
  const shown = new Set([...blamed, ...rareOperations(operations, failing)]);
  const steps = [
    ...Array.from(shown, (operation) => operationLink(operation, operation === failing)),
    ...markLinks(trace, members, last),
    ...stopLinks(trace, members, last),
    ...outputAfterRestart(trace, failing.end?.kind === 'ok' ? last : trace.length),
  ];
  return [...steps, ...faultLinks(trace, members, last, steps)].sort((a, b) => a.event - b.event);
}

/** Returns the operations in a checker's evidence, or else the first that stalled. The last one shows the failure. */
function blamedOperations(run: ScenarioRun, operations: readonly ServedOperation[]): ServedOperation[] {
  const { property, time } = run.violations[0]!;
  if (isStallProperty(property)) {
    const lastServed = operations.findLastIndex(({ end }) => end?.kind === 'ok');
    const unserved = operations.filter(({ invoke, end }) => invoke.time >= run.result.quietSince && end?.kind !== 'ok');
    // Other kinds of request may still be served.
    return [unserved.find((one) => operations.indexOf(one) > lastServed) ?? unserved.at(-1) ?? []].flat();
  }
  const evidence = new Set(evidenceOf(run));
  const rankOf = ({ end }: ServedOperation): number => (end?.time === time ? Number.MAX_SAFE_INTEGER : (end?.id ?? 0));
  return operations
    .filter(({ index }) => evidence.has(index))
    .sort((a, b) => rankOf(a) - rankOf(b))
    .slice(-SHOWN_MAX.evidence);
}

/** Returns the last operation of each rare kind that began before the failing one ended. */
function rareOperations(operations: readonly ServedOperation[], failing: ServedOperation): ServedOperation[] {
  if (failing.end?.kind !== 'ok') return [];
  const { id: last } = failing.end;
  return [...Map.groupBy(operations, ({ request }) => request).values()]
    .filter((same) => same.length <= Math.max(1, RARE_FRACTION * operations.length))
    .flatMap((same) => same.findLast(({ invoke, end }) => invoke.id < last && end?.kind !== 'fail') ?? [])
    .slice(-SHOWN_MAX.rareRequests);
}

function operationLink({ invoke, end, members }: ServedOperation, isFailing: boolean): ChainLink {
  const { id: event, time } = end ?? invoke;
  const to = members.length === 0 ? '' : ` to ${members.join(', ')}`;
  const sent = `${asked(invoke.body)}, sent${to} at ${formatSeconds(invoke.time)}`;
  const did = `${sent}, ${outcomeText(end)}${isFailing ? '; this shows the failure' : ''}`;
  return linkOf({ event, time, at: [invoke.node!], did });
}

function outcomeText(end: TraceEvent | undefined): string {
  if (end === undefined) return 'gets no response';
  if (end.kind !== 'ok') return `${end.kind === 'fail' ? 'fails' : 'has an unknown outcome'}${reason(end.body)}`;
  const { value } = end.body as { readonly value?: Plain };
  return `returns ${shorten(wholeValue(value), RESULT_LENGTH_MAX)}`;
}

/** Returns the members' latest changes of role and other marks, and the latest leaders among the other nodes. */
function markLinks(trace: TraceLog, members: readonly string[], last: number): ChainLink[] {
  const marks = [...trace.events(['mark'])].filter(({ id }) => id <= last);
  const own = marks.filter(({ node }) => members.includes(node!));
  const kinds = Map.groupBy(own, ({ name = '' }) => (name.startsWith(ROLE_MARK) ? ROLE_MARK : name));
  const leaders = marks.filter(({ node, name }) => name === LEADER_MARK && !members.includes(node!));
  const shown = [
    ...[...kinds].flatMap(([kind, same]) => same.slice(kind === ROLE_MARK ? -SHOWN_MAX.roles : -SHOWN_MAX.sameMarks)),
    ...leaders.slice(-SHOWN_MAX.leaders),
  ];
  return shown.map((mark) => linkOf({ event: mark.id, time: mark.time, at: [mark.node!], did: markInWords(mark) }));
}

/** The members' own stops come first. Those of other nodes matter too, because losing data takes a majority. */
function stopLinks(trace: TraceLog, members: readonly string[], last: number): ChainLink[] {
  const all = [...trace.events(['crash', 'halt', 'start'])].filter(({ id, why }) => id <= last && why !== 'first');
  const own = all.filter(({ node }) => members.includes(node!));
  const stops = [...all.filter((stop) => !own.includes(stop)), ...own].slice(-SHOWN_MAX.stops);
  const narrator = new Narrator(trace, new Set());
  return stops.flatMap(({ id }) => narrator.describe(id) ?? []);
}

/** Returns the latest faults that concern the members, and counts the others. A crash has its own line. */
function faultLinks(
  trace: TraceLog,
  members: readonly string[],
  last: number,
  steps: readonly ChainLink[],
): ChainLink[] {
  const begun = [...trace.events(['fault'])].filter(({ id, name }) => id <= last && name === 'begin');
  const faults = begun.filter((event) => !isCrashFault(faultNoteOf(event)));
  const shown = faults.filter((event) => concerns(faultNoteOf(event), members)).slice(-SHOWN_MAX.faults);
  const numbers = new Set(shown.map((event) => faultNoteOf(event).fault));
  const links = new StoryFaults(trace, last, ({ fault }) => numbers.has(fault)).links(steps);
  const others = faults.filter((event) => !shown.includes(event));
  if (others.length === 0) return links;
  const { id: event, time } = others[0]!;
  const did = `${counted(others.length, 'fault')} not shown (older, or of other nodes)`;
  return [...links, linkOf({ event, time, at: [], did })];
}

/** A fault without nodes, such as a partition, concerns them all. */
function concerns({ nodes, action }: FaultNote, members: readonly string[]): boolean {
  const ends = action?.do === 'link' ? [action.from ?? members, action.to ?? members].flat() : nodes;
  return ends.length === 0 || members.some((member) => ends.some((end) => end === member));
}
