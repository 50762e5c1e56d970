// The first two rules of a story: it shows what the violation names, and the operations that the run needs.
import { hasWorkload } from '../../../../engine/operations/has-workload.js';
import { contains } from '../facts/client-writes.js';
import type { RunRecord, Step, Witness } from '../record/run-record.js';
import { carries, redirects } from '../stall/behaviour.js';
import { ClientValues, type ClientOperation, type ClientValue } from '../value/client-value.js';

/** Only the last operations and values of a long counterexample are shown. */
const NAMED_MAX = 4;
/** A run with more operations is not minimized, so it may not need any particular one. */
const OPERATIONS_MAX = 10;

/** The events that a story must show, whatever their relevance. */
export interface RequiredSteps {
  /** The events of the operations and values that the violation names, and then those of the other operations. */
  readonly witnesses: readonly Witness[];
  /** One event of each operation, if there are too many to show. */
  readonly surplus: readonly Witness[];
}

/** Without `stalls`, the nodes are programs whose requests are only bytes. Their record has the operations' outcomes. */
export function requiredSteps(record: RunRecord): RequiredSteps {
  if (record.stalls === undefined) return { witnesses: [], surplus: [] };
  const values = new ClientValues(record);
  const named = values.involved.slice(-NAMED_MAX);
  const nodes = namedNodes(named, record);
  const ofNamed = named.toReversed().flatMap((operation) => [...endOf(operation, record), ...beginningOf(operation)]);
  const ofValues = namedValues(values, named, record).flatMap((value) => [
    value.arrival,
    ...receipts(value, nodes, record),
  ]);
  // The operations of a random workload are background, because the shrinker could not remove any.
  const needed = hasWorkload(record.scenario.clients)
    ? []
    : values.operations.filter(({ requests: [first] }) => first !== undefined && first.id < record.last);
  const others = needed.filter((operation) => !named.includes(operation)).toReversed();
  const { time = Infinity } = record.failed.violations[0]!;
  const ofOthers = others.flatMap((operation) => {
    const [end] = endOf(operation, record).filter(({ event }) => event.time <= time);
    return end ?? beginningOf(operation).filter(({ event }) => event.time <= time);
  });
  const witnesses = [...ofNamed, ...ofValues.map(({ event }) => ({ event }))];
  if (others.length > OPERATIONS_MAX) return { witnesses, surplus: ofOthers };
  return { witnesses: [...witnesses, ...ofOthers], surplus: [] };
}

/** Returns the step that took the request, or else the last attempt to send it. */
function beginningOf({ arrivals, requests }: ClientOperation): Witness[] {
  const arrival = arrivals.find((step) => !redirects(step)) ?? arrivals.at(-1);
  const event = arrival?.event ?? requests.at(-1);
  return event === undefined ? [] : [{ event }];
}

/** The line of a library's step does not have its replies, so the client's outcome comes first. */
function endOf({ reply, end }: ClientOperation, { log, last }: RunRecord): Witness[] {
  const outcome = log !== undefined && end !== undefined && end.id <= last ? [{ event: end }] : [];
  return reply === undefined ? outcome : [...outcome, { event: reply.step.event, reply: reply.send }];
}

/** Returns the values that the named operations have written or read, and those in the violation's message. */
function namedValues(values: ClientValues, named: readonly ClientOperation[], record: RunRecord): ClientValue[] {
  const words = wordsOf(record);
  const isInMessage = ({ key, value }: ClientValue): boolean =>
    key !== undefined && words.has(String(key)) && words.has(String(value));
  const ofOperations = named.flatMap((operation) => values.usedBy(operation));
  return [...new Set([...values.all.filter(isInMessage), ...ofOperations])].slice(-NAMED_MAX);
}

/** A library's state is opaque, so any of its nodes may have served the value. */
function namedNodes(named: readonly ClientOperation[], record: RunRecord): (node: string) => boolean {
  const words = wordsOf(record);
  const answering = new Set(named.map(({ reply }) => reply?.step.event.node));
  return (node) => record.log !== undefined || words.has(node) || answering.has(node);
}

/** Returns the first step of each named node that a peer has told about the value. */
function receipts({ key, value, arrival }: ClientValue, isNamed: (node: string) => boolean, record: RunRecord): Step[] {
  const hasValue = ({ event, received }: Step): boolean =>
    received !== undefined &&
    event.id > arrival.event.id &&
    isNamed(event.node!) &&
    (record.log !== undefined || (event.changes !== undefined && event.node !== arrival.event.node)) &&
    contains(received.body, value) &&
    (key === undefined || carries(received, String(key), Infinity));
  const all = value === null ? [] : record.steps.filter(hasValue);
  return Array.from(Map.groupBy(all, ({ event }) => event.node).values(), ([first]) => first!);
}

function wordsOf({ failed }: RunRecord): ReadonlySet<string> {
  return new Set(failed.violations[0]!.message.split(/[^\w-]+/));
}
