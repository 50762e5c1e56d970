import type { Micros, TraceEvent, TraceLog } from '../../engine/index.js';
import type { RunOptions, Scenario, ScenarioRun } from '../../scenarios/index.js';
import { nodesOf } from '../../scenarios/schema/scenario.js';
import type { Repro } from '../repro/repro.js';
import { runRepro, scenarioOf } from '../repro/run-repro.js';
import { outcomeOf } from '../shrink/outcome.js';
import { latestPeace } from '../shrink/recovery-period.js';
import { sideBySide, toldOnce, withoutRepeats } from './fewer-links.js';
import { failingStep } from './last-causes.js';
import { mistakeOf, type Mistake } from './mistake.js';
import { arrivalsOf, decisiveMessages, neededMessages } from './needed-messages.js';
import { silentTimers } from './silent-timers.js';
import { stepInWords, Teller, WITH_STATES, type ChainLink, type PlacedEvent, type TellerOptions } from './narrator.js';

/** The events that led to a violation, in time order. */
export interface CausalChain {
  /** The number of events up to the failure. */
  readonly events: number;
  readonly links: readonly ChainLink[];
  /** The violation message. */
  readonly message: string;
  readonly mistake: Mistake | null;
}

/**
 * Builds the causal chain of a violation: the relevant messages, the steps that sent them, client operations and
 * faults.
 */
export async function chainOf(
  scenario: Scenario,
  repro: Repro,
  options: Pick<RunOptions, 'host'> = {},
): Promise<CausalChain> {
  const planned = scenarioOf(scenario, repro);
  // The plan is now part of the scenario, so it is applied once instead of in every run.
  const { plan: _, ...rest } = repro;
  const run = runRepro(planned, rest, { ...options, ...WITH_STATES });
  const trace = run.result.trace!;
  const outcome = outcomeOf(run);
  const { isMissing } = outcome;
  const last = isMissing ? trace.length : (failingStep(run) ?? trace.length);
  const links = async (): Promise<ChainLink[]> => {
    const needed = isMissing ? null : await neededMessages(planned, rest, run, options);
    const isThin = (needed?.size ?? 0) < THIN && last < LONG;
    const whole = isThin ? wholly(run, wholeStory(trace, last)) : [];
    if (whole.length > 0 && (whole.length <= WHOLE_MAX || arrivalsOf(run).length === 0)) return whole;
    if (!isMissing) return linksOf(run, toldEvents(trace, last, needed));
    if (markedSteps(trace).size === 0) return wholly(run, storyOfSubject(run));
    const decisive = last < LONG ? decisiveMessages(planned, rest, run, options) : new Set<number>();
    const told = [...new Set([...markedEvents(run), ...decisive, ...fewLosses(trace, latestPeace(outcome))])];
    const inTime = told.filter((id) => trace.event(id).time <= outcome.at).sort((a, b) => a - b);
    return linksOf(run, inTime, { decisive });
  };
  return {
    events: last,
    links: await links(),
    message: run.violations[0]?.message ?? '',
    mistake: mistakeOf(planned, rest, options),
  };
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

function wholly(run: ScenarioRun, told: readonly number[]): ChainLink[] {
  return linksOf(run, told, { wholly: new Set(told) });
}

function linksOf(run: ScenarioRun, told: readonly number[], options: TellerOptions = {}): ChainLink[] {
  const trace = run.result.trace!;
  const teller = new Teller(trace, new Set(told), { ...options, silent: silentTimers(trace), named: namedIn(run) });
  const links = toldOnce(sideBySide(told.flatMap((id) => (endsCrash(trace.event(id)) ? null : teller.tell(id)) ?? [])));
  const isLong = outcomeOf(run).isMissing && links.length > FEW;
  return isLong ? withoutRepeats(links, options.decisive ?? new Set()) : links;
}

/** The end of a crash needs no entry, because each node's restart is already listed. */
function endsCrash({ kind, name, why = '' }: TraceEvent): boolean {
  return kind === 'fault' && name === 'end' && why.startsWith('crash ');
}

/** Returns the transactions that the violation names. In `T3 read [1]`, 3 is the history index of the invocation. */
function namedIn({ judgement, violations: [violation] }: ScenarioRun): ReadonlySet<number> {
  const names = judgement?.kind === 'transactions' ? violation!.message.matchAll(/\bT(\d+)\b/g) : [];
  return new Set(Array.from(names, ([, number]) => Number(number)));
}

function wholeStory(trace: TraceLog, last: number): number[] {
  const kinds = ['deliver', 'timer', 'ok', 'fail', 'info', 'fault', 'halt', 'start'] as const;
  const told = [...Array.from(trace.events(kinds), ({ id }) => id), ...fewLosses(trace)];
  return told.filter((id) => id <= last).sort((a, b) => a - b);
}

/** Selects the steps of the first node that the violation names, plus client responses and faults. */
function storyOfSubject(run: ScenarioRun): number[] {
  const trace = run.result.trace!;
  const nodes = nodesOf(run.scenario);
  const subject = run.violations[0]?.message.split(/[^\w-]+/).find((word) => nodes.includes(word));
  return wholeStory(trace, trace.length).filter((id) => {
    const { kind, node } = trace.event(id);
    return (kind !== 'deliver' && kind !== 'timer') || node === subject;
  });
}

/**
 * Selects the events to show for a safety violation.
 *
 * @param needed the deliveries that the failure needs; if null or empty, all steps with a mark are used instead
 */
function toldEvents(trace: TraceLog, last: number, needed: ReadonlySet<number> | null): number[] {
  const told = new Set([last, ...inOperations(trace), ...silentTimers(trace), ...fewLosses(trace)]);
  for (const { id } of trace.events(['fault', 'halt', 'start'])) told.add(id);
  for (const id of needed === null || needed.size === 0 ? markedSteps(trace) : needed) {
    told.add(id);
    const { kind, cause } = trace.event(id);
    if (kind === 'deliver') told.add(trace.event(cause).cause);
  }
  return [...told].filter((id) => id > 0 && id <= last).sort((a, b) => a - b);
}

/**
 * Returns the messages that the network dropped at random. In a minimized run each loss matters; if there are many,
 * they are background noise and none is returned.
 */
function fewLosses(trace: TraceLog, until: Micros = Infinity): number[] {
  const lost = [...trace.events(['drop'])].filter(({ why, time }) => why === 'lost' && time <= until);
  return lost.length > LOSSES_MAX ? [] : lost.map(({ id }) => id);
}

/**
 * Selects the events to show for a liveness violation: marked steps, faults and the last successful response, plus
 * client operations and deliveries if there are few of them.
 */
function markedEvents(run: ScenarioRun): number[] {
  const trace = run.result.trace!;
  const few = [inOperations(trace), arrivalsOf(run)].filter((events) => events.length <= FEW);
  const told = new Set([...markedSteps(trace), ...few.flat()]);
  for (const { id } of trace.events(['fault', 'halt', 'start'])) told.add(id);
  const answers = [...trace.events(['ok'])];
  if (answers.length > 0) told.add(answers.at(-1)!.id);
  return [...told].sort((a, b) => a - b);
}

/** The largest number of events of one kind that is still easy to read. */
const FEW = 16;
/** If the failure needs fewer messages than this, its cause is probably a message that was never sent. */
const THIN = 3;
const WHOLE_MAX = 19;
const LOSSES_MAX = 8;
/** A run with this many events is too long to describe in full. */
const LONG = 10_000;

function markedSteps(trace: TraceLog): Set<number> {
  return new Set(Array.from(trace.events(['mark']), ({ cause }) => cause));
}

/** Returns the deliveries of requests that were not redirected, and the outcomes of all operations. */
function inOperations(trace: TraceLog): number[] {
  const redirecting = new Set<number>();
  for (const { name, cause } of trace.events(['send'])) if (name === 'reply:redirect') redirecting.add(cause);
  return [...trace.events(['ok', 'fail', 'info', 'deliver'])]
    .filter(({ id, kind, name = '' }) => kind !== 'deliver' || (name.startsWith('request:') && !redirecting.has(id)))
    .map(({ id }) => id);
}
