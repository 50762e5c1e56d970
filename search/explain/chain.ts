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

/** What led to a violation, in the order of time. */
export interface CausalChain {
  /** Events until the failure. */
  readonly events: number;
  readonly links: readonly ChainLink[];
  /** What was broken, in the words of the check. */
  readonly message: string;
  readonly mistake: Mistake | null;
}

/** Tells what led to a violation: the messages that matter, the steps that sent them, what clients did, and the faults. */
export async function chainOf(
  scenario: Scenario,
  repro: Repro,
  options: Pick<RunOptions, 'host'> = {},
): Promise<CausalChain> {
  const planned = scenarioOf(scenario, repro);
  // The scenario has the plan now, and makes it once for all runs.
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

/** One event of a repro's run. */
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

/** That needs no line: each node says that it starts again. */
function endsCrash({ kind, name, why = '' }: TraceEvent): boolean {
  return kind === 'fault' && name === 'end' && why.startsWith('crash ');
}

/** `T3 read [1]` names the transaction whose invocation has the index 3. */
function namedIn({ judgement, violations: [violation] }: ScenarioRun): ReadonlySet<number> {
  const names = judgement?.kind === 'transactions' ? violation!.message.matchAll(/\bT(\d+)\b/g) : [];
  return new Set(Array.from(names, ([, number]) => Number(number)));
}

function wholeStory(trace: TraceLog, last: number): number[] {
  const kinds = ['deliver', 'timer', 'ok', 'fail', 'info', 'fault', 'halt', 'start'] as const;
  const told = [...Array.from(trace.events(kinds), ({ id }) => id), ...fewLosses(trace)];
  return told.filter((id) => id <= last).sort((a, b) => a - b);
}

/** What the node did that the violation names first, and what clients saw. */
function storyOfSubject(run: ScenarioRun): number[] {
  const trace = run.result.trace!;
  const nodes = nodesOf(run.scenario);
  const subject = run.violations[0]?.message.split(/[^\w-]+/).find((word) => nodes.includes(word));
  return wholeStory(trace, trace.length).filter((id) => {
    const { kind, node } = trace.event(id);
    return (kind !== 'deliver' && kind !== 'timer') || node === subject;
  });
}

/** @param needed the arrivals that matter; null or none for all steps of which the protocol marked something */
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

/** Messages that the network lost by chance. In a small run each of them is needed; many are the weather, and are not told. */
function fewLosses(trace: TraceLog, until: Micros = Infinity): number[] {
  const lost = [...trace.events(['drop'])].filter(({ why, time }) => why === 'lost' && time <= until);
  return lost.length > LOSSES_MAX ? [] : lost.map(({ id }) => id);
}

/** Where something never happens: what the protocol marked, the last answer that a client got, and all the rest if that is little. */
function markedEvents(run: ScenarioRun): number[] {
  const trace = run.result.trace!;
  const few = [inOperations(trace), arrivalsOf(run)].filter((events) => events.length <= FEW);
  const told = new Set([...markedSteps(trace), ...few.flat()]);
  for (const { id } of trace.events(['fault', 'halt', 'start'])) told.add(id);
  const answers = [...trace.events(['ok'])];
  if (answers.length > 0) told.add(answers.at(-1)!.id);
  return [...told].sort((a, b) => a - b);
}

/** So many of a kind a reader takes in at once. */
const FEW = 16;
/** If fewer messages than this matter, it is others that were not sent that do. */
const THIN = 3;
const WHOLE_MAX = 19;
const LOSSES_MAX = 8;
/** What a run of so many events does is not told in a few lines. */
const LONG = 10_000;

function markedSteps(trace: TraceLog): Set<number> {
  return new Set(Array.from(trace.events(['mark']), ({ cause }) => cause));
}

/** Requests where they were served, and what came of them. */
function inOperations(trace: TraceLog): number[] {
  const redirecting = new Set<number>();
  for (const { name, cause } of trace.events(['send'])) if (name === 'reply:redirect') redirecting.add(cause);
  return [...trace.events(['ok', 'fail', 'info', 'deliver'])]
    .filter(({ id, kind, name = '' }) => kind !== 'deliver' || (name.startsWith('request:') && !redirecting.has(id)))
    .map(({ id }) => id);
}
