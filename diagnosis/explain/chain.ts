import type { Micros, TraceEvent, TraceLog } from '../../engine/index.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import { faultNoteOf } from '../../engine/trace/fault-note.js';
import type { RunOptions, Scenario, ScenarioRun } from '../../harness/index.js';
import { nodesOf } from '../../harness/schema/scenario.js';
import type { Repro } from '../repro/repro.js';
import { runRepro, scenarioOf } from '../repro/run-repro.js';
import { outcomeOf } from '../shrink/outcome.js';
import { latestRecoveryStart } from '../shrink/recovery-period.js';
import { TracedCalls, type TracedCall } from './calls.js';
import type { KeyFindings } from './explainer.js';
import { mergeParallel, collapseRepeats, withFirstTime, withoutRepeats } from './fewer-links.js';
import { failingStep } from './last-causes.js';
import { mistakeOf, type Mistake } from './mistake.js';
import { arrivalsOf, decisiveMessages, neededMessages } from './needed-messages.js';
import { programStory } from './programs/program-story.js';
import { traceDataFlow } from './record/handler-record.js';
import { otherRunsOf } from './record/other-runs.js';
import { silentTimers } from './silent-timers.js';
import type { Suspect } from './suspect.js';
import {
  stepInWords,
  Narrator,
  WITH_STATES,
  type ChainLink,
  type PlacedEvent,
  type NarratorOptions,
} from './narrator.js';
import { diagnosed } from '../../harness/warnings/warning-text.js';

/** The events that led to a violation, in time order. */
export interface CausalChain {
  /** The number of events up to the failure. */
  readonly events: number;
  readonly links: readonly ChainLink[];
  /**
   * Up to twelve steps and missing messages that matter most, in time order. They are found by tracing the values that
   * reveal the violation back to the steps that wrote them.
   */
  readonly keySteps?: readonly ChainLink[];
  /** Up to three lines of code that may contain the mistake. Those with a fact come before the guesses. */
  readonly suspects?: readonly Suspect[];
  /** The violation message. */
  readonly message: string;
  /** The violation's further sentences, such as the goroutines in a deadlock. */
  readonly details?: readonly string[];
  /** The step in which a planted bug caused the failure; null if the failure does not depend on a planted bug. */
  readonly mistake: Mistake | null;
}

/**
 * Builds the causal chain of a violation: the relevant messages, the steps that sent them, client operations and
 * faults.
 */
export function chainOf(
  scenario: Scenario,
  repro: Repro,
  options: Pick<RunOptions, 'host'> = {},
): Promise<CausalChain> {
  return traceFailure(scenario, repro, options, false);
}

/**
 * @param isBrief true to leave out the step of a planted bug and, if there are key steps, the links of a protocol's
 *   chain, which take hundreds of runs
 */
export async function traceFailure(
  scenario: Scenario,
  repro: Repro,
  options: Pick<RunOptions, 'host'>,
  isBrief: boolean,
): Promise<CausalChain> {
  const planned = scenarioOf(scenario, repro);
  // The repro's plan has now been applied to the scenario. Remove the plan from the repro, so that it is not applied
  // again on every run.
  const { plan: _, ...rest } = repro;
  if (nodeKindOf(planned.protocol).explainedBy === 'causes') {
    const { run, ...story } = programStory(planned, rest, options);
    return { ...story, ...violationText(run), mistake: null };
  }
  const run = runRepro(planned, rest, { ...options, ...WITH_STATES });
  const trace = run.result.trace!;
  const outcome = outcomeOf(run);
  const { isLiveness } = outcome;
  const last = isLiveness ? trace.length : (failingStep(run) ?? trace.length);
  const links = async (): Promise<ChainLink[]> => {
    const needed = isLiveness ? null : await neededMessages(planned, rest, run, options);
    const isThin = (needed?.size ?? 0) < NEEDED_MIN && last < LONG;
    const whole = isThin ? detailedLinks(run, allEvents(trace, last)) : [];
    if (whole.length > 0 && (whole.length <= DETAILED_MAX || arrivalsOf(run).length === 0)) return whole;
    if (!isLiveness) return linksOf(run, relevantEvents(trace, last, needed));
    if (markedSteps(trace).size === 0) return detailedLinks(run, eventsOfSubject(run));
    const decisive = last < LONG ? decisiveMessages(planned, rest, run, options) : new Set<number>();
    const selected = [
      ...new Set([...markedEvents(run), ...decisive, ...fewLosses(trace, latestRecoveryStart(outcome))]),
    ];
    const inTime = selected.filter((id) => trace.event(id).time <= outcome.at).sort((a, b) => a - b);
    return linksOf(run, inTime, { decisive });
  };
  const failing = { scenario: planned, repro: rest, failed: run, options };
  const { keySteps, suspects, located } = traceDataFlow(failing, otherRunsOf(scenario, repro, options));
  return {
    events: last,
    links: isBrief && keySteps.length > 0 ? [] : (await links()).map(located),
    keySteps,
    suspects,
    ...violationText(run),
    mistake: isBrief ? null : mistakeOf(planned, rest, options),
  };
}

/** Returns only the key steps and suspects of `chainOf`. Without `contrasts`, they take no runs of other seeds. */
export function keyFindingsOf(
  scenario: Scenario,
  repro: Repro,
  options: Pick<RunOptions, 'host'>,
  { contrasts = true } = {},
): KeyFindings {
  const planned = scenarioOf(scenario, repro);
  const { plan: _, ...rest } = repro;
  if (nodeKindOf(planned.protocol).explainedBy === 'causes') return programStory(planned, rest, options);
  const failed = runRepro(planned, rest, { ...options, ...WITH_STATES });
  const otherRuns = contrasts ? otherRunsOf(scenario, repro, options) : undefined;
  return traceDataFlow({ scenario: planned, repro: rest, failed, options }, otherRuns);
}

export function keyStepsOf(scenario: Scenario, repro: Repro, options: Pick<RunOptions, 'host'>): readonly ChainLink[] {
  return keyFindingsOf(scenario, repro, options, { contrasts: false }).keySteps;
}

function violationText({ violations: [first] }: ScenarioRun): Pick<CausalChain, 'message' | 'details'> {
  if (first === undefined) return { message: '' };
  return { message: diagnosed(first), ...(first.details && { details: first.details }) };
}

/** Runs a repro and describes one of its events. */
export function eventInWords(
  scenario: Scenario,
  repro: Repro,
  event: number,
  options: Pick<RunOptions, 'host'> = {},
): PlacedEvent | null {
  return stepInWords(runRepro(scenario, repro, { ...options, ...WITH_STATES }).result.trace!, event);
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
/** A run with at least this many events is too long to describe in full. */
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
