import type { Micros, TraceEvent, TraceLog } from '../../../engine/index.js';
import { faultNoteOf } from '../../../engine/faults/fault-note.js';
import type { ScenarioRun } from '../../../harness/index.js';
import { nodesOf } from '../../../harness/schema/nodes-of.js';
import { outcomeOf } from '../shrink/outcome.js';
import { latestRecoveryStart } from '../shrink/recovery-period.js';
import { TracedCalls, type TracedCall } from './calls.js';
import { collapseRepeats, mergeParallel, withFirstTime, withoutRepeats } from './fewer-links.js';
import { Narrator, type ChainLink, type NarratorOptions } from './narrator.js';
import { arrivalsOf, decisiveMessages, neededMessages } from './needed-messages.js';
import { silentTimers } from './silent-timers.js';
import type { FailingRepro } from './suspect.js';

/**
 * Returns the full causal chain of a failure of handlers. It takes hundreds of runs to find the messages that it needs.
 *
 * @param last the id of the last event that can have caused the failure
 */
export async function handlerChain(
  { scenario, repro, failed: run, options }: FailingRepro,
  last: number,
): Promise<ChainLink[]> {
  const trace = run.result.trace!;
  const outcome = outcomeOf(run);
  const { isLiveness } = outcome;
  const needed = isLiveness || trace.length >= LONG ? null : await neededMessages(scenario, repro, run, options);
  const isThin = (needed?.size ?? 0) < NEEDED_MIN && last < LONG;
  const whole = isThin ? detailedLinks(run, allEvents(trace, last)) : [];
  if (whole.length > 0 && (whole.length <= DETAILED_MAX || arrivalsOf(run).length === 0)) return whole;
  if (!isLiveness) return linksOf(run, relevantEvents(trace, last, needed));
  if (markedSteps(trace).size === 0) return detailedLinks(run, eventsOfSubject(run));
  const decisive = last < LONG ? decisiveMessages(scenario, repro, run, options) : new Set<number>();
  const selected = [...new Set([...markedEvents(run), ...decisive, ...fewLosses(trace, latestRecoveryStart(outcome))])];
  const inTime = selected.filter((id) => trace.event(id).time <= outcome.at).sort((a, b) => a - b);
  return linksOf(run, inTime, { decisive });
}

function detailedLinks(run: ScenarioRun, selected: readonly number[]): ChainLink[] {
  return linksOf(run, selected, { detailed: new Set(selected) });
}

function linksOf(run: ScenarioRun, selected: readonly number[], options: NarratorOptions = {}): ChainLink[] {
  const trace = run.result.trace!;
  const narrator = new Narrator(trace, new Set(selected), {
    ...options,
    silent: silentTimers(trace),
    named: namedIn(run),
  });
  const links = collapseRepeats(
    mergeParallel(selected.flatMap((id) => (endsCrash(trace.event(id)) ? null : narrator.describe(id)) ?? [])),
    trace,
  );
  const isLong = outcomeOf(run).isLiveness && links.length > FEW;
  const shown = isLong ? withoutRepeats(links, options.decisive ?? new Set(), trace) : links;
  return shown.map((link) => withFirstTime(link, trace));
}

/**
 * True if the event ends a crash fault. Such an event needs no entry in the chain, because each node's restart is
 * already listed.
 */
function endsCrash(event: TraceEvent): boolean {
  return event.kind === 'fault' && event.name === 'end' && faultNoteOf(event).action?.do === 'crash';
}

/**
 * Returns the transactions named in the violation message, by the history index of their invocation. For example, `T3
 * read [1]` names transaction 3.
 */
function namedIn({ judgement, violations: [violation] }: ScenarioRun): ReadonlySet<number> {
  const names = judgement?.kind === 'transactions' ? violation!.message.matchAll(/\bT(\d+)\b/g) : [];
  return new Set(Array.from(names, ([, number]) => Number(number)));
}

function allEvents(trace: TraceLog, last: number): number[] {
  const kinds = ['deliver', 'timer', 'ok', 'fail', 'info', 'fault', 'halt', 'start'] as const;
  const selected = [...Array.from(trace.events(kinds), ({ id }) => id), ...fewLosses(trace)];
  return selected.filter((id) => id <= last).sort((a, b) => a - b);
}

/**
 * Selects the steps taken by the first node that is mentioned in the violation message, along with client responses and
 * faults.
 */
function eventsOfSubject(run: ScenarioRun): number[] {
  const trace = run.result.trace!;
  const nodes = nodesOf(run.scenario);
  const subject = run.violations[0]?.message.split(/[^\w-]+/).find((word) => nodes.includes(word));
  return allEvents(trace, trace.length).filter((id) => {
    const { kind, node } = trace.event(id);
    return (kind !== 'deliver' && kind !== 'timer') || node === subject;
  });
}

/**
 * Selects the events to show for a safety violation.
 *
 * @param needed the message deliveries that are necessary for the failure; if null or empty, all steps that recorded a
 *   mark are used instead
 */
function relevantEvents(trace: TraceLog, last: number, needed: ReadonlySet<number> | null): number[] {
  const selected = new Set([last, ...inOperations(trace), ...silentTimers(trace), ...fewLosses(trace)]);
  for (const { id } of trace.events(['fault', 'halt', 'start'])) selected.add(id);
  for (const id of needed === null || needed.size === 0 ? markedSteps(trace) : needed) {
    selected.add(id);
    const { kind, cause } = trace.event(id);
    if (kind === 'deliver') selected.add(trace.event(cause).cause);
  }
  return [...selected].filter((id) => id > 0 && id <= last).sort((a, b) => a - b);
}

/**
 * Returns the messages that the network dropped at random. A minimized run loses only a few messages, and each loss
 * matters. If many messages were lost, the losses are treated as background noise and an empty list is returned.
 */
function fewLosses(trace: TraceLog, until: Micros = Infinity): number[] {
  const lost = [...trace.events(['drop'])].filter(({ why, time }) => why === 'lost' && time <= until);
  return lost.length > LOSSES_MAX ? [] : lost.map(({ id }) => id);
}

/**
 * Selects the events to show for a liveness violation. These are the faults, the last successful response, and the
 * steps that recorded a mark. Client operations and message deliveries are also included if there are only a few of
 * them.
 */
function markedEvents(run: ScenarioRun): number[] {
  const trace = run.result.trace!;
  const few = [inOperations(trace), arrivalsOf(run)].filter((events) => events.length <= FEW);
  const selected = new Set([...markedSteps(trace), ...few.flat()]);
  for (const { id } of trace.events(['fault', 'halt', 'start'])) selected.add(id);
  const answers = [...trace.events(['ok'])];
  if (answers.length > 0) selected.add(answers.at(-1)!.id);
  return [...selected].sort((a, b) => a - b);
}

/** The maximum number of events of one kind that a reader can easily follow. */
const FEW = 16;
/**
 * If fewer than this many messages are necessary for the failure, the failure was probably caused by a message that was
 * never sent.
 */
const NEEDED_MIN = 3;
const DETAILED_MAX = 19;
const LOSSES_MAX = 8;
/** A run with at least this many events is too long to describe in full, or to repeat hundreds of times. */
const LONG = 10_000;

function markedSteps(trace: TraceLog): Set<number> {
  return new Set(Array.from(trace.events(['mark']), ({ cause }) => cause));
}

/**
 * Returns the deliveries of requests that were not redirected, and the outcomes of all operations and of the calls
 * between parts. Background calls, such as health checks, are left out unless there are few.
 */
function inOperations(trace: TraceLog): number[] {
  const redirecting = new Set<number>();
  for (const { name, cause } of trace.events(['send'])) if (name === 'reply:redirect') redirecting.add(cause);
  const calls = new TracedCalls(trace);
  const background = backgroundCalls(trace, calls);
  const isShown = (call: TracedCall | undefined): boolean => background.size <= FEW / 2 || !background.has(call);
  const isRequest = ({ id, name = '', cause }: TraceEvent): boolean =>
    name.startsWith('request:') && !redirecting.has(id) && isShown(calls.of(cause));
  const events = [...trace.events(['ok', 'fail', 'info', 'deliver'])].filter(
    (event) => event.kind !== 'deliver' || isRequest(event),
  );
  return [...events, ...calls.all.filter(isShown).flatMap(({ end }) => end ?? [])].map(({ id }) => id);
}

/** Returns the calls that no client operation caused. */
function backgroundCalls(trace: TraceLog, { all }: TracedCalls): ReadonlySet<TracedCall | undefined> {
  if (all.length === 0) return new Set();
  const caused = new Set<number>();
  for (const { id, kind, cause } of trace.events()) if (kind === 'invoke' || caused.has(cause)) caused.add(id);
  return new Set(all.filter(({ attempts }) => !caused.has(attempts[0]!.id)));
}
