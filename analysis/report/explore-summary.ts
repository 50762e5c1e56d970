import { DEADLOCK } from '../../harness/check/explored-run.js';
import type { Bounds } from '../search/explore/model/limits/bounds.js';
import type { ModelCoverage } from '../search/explore/model/limits/coverage.js';
import type { GrowingField } from '../search/explore/model/limits/growing-fields.js';
import type { ModelViolation } from '../search/explore/model/monitors/violation.js';
import type { PathStep } from '../search/explore/model/step.js';
import type { Counterexample, SearchResult } from '../search/explore/search/search-types.js';
import { stepsInWords } from '../search/explore/steps-in-words.js';
import type { ExploreReport, SearchReport } from './json/explore-report.js';
import { counted, grouped, many } from './text/layout.js';
import { evidenceOf, type Evidence } from '../../harness/verdict/evidence.js';
import { gapFinding, VIOLATION } from '../../harness/verdict/finding.js';
import { ONE_RUN, outcomeFields, outcomeOf } from '../../harness/verdict/outcome.js';
import { totalsOfGaps } from '../../harness/verdict/run-evidence.js';

type FoundCounterexample = NonNullable<ExploreReport['counterexample']>;

interface ModelFacts {
  readonly bounds: Bounds;
  readonly transport: SearchReport['transport'];
  readonly size: { readonly nodes: number };
  readonly coverage: ModelCoverage;
  readonly growingFields: readonly GrowingField[];
}

const GROWING_SHOWN_MAX = 5;

/** Combines the result of one search with what its model checked and assumed. */
export function searchReport(result: SearchResult, model: ModelFacts, seconds: number): SearchReport {
  const { stopped, states, transitions, depth, cutOff, collisionProbability, symmetry, partialOrder } = result;
  const { vacuous, assumptions, marks, sampled, caveats, obstacles, unreached } = model.coverage;
  return {
    bounds: boundsReport(model.bounds),
    scenarioNodes: model.size.nodes,
    transport: model.transport,
    stopped,
    states,
    transitions,
    depth,
    seconds,
    cutOff,
    collisionProbability,
    symmetry,
    partialOrder,
    ...propertiesOf(result, model.coverage),
    vacuous,
    assumptions,
    marks,
    sampled,
    caveats,
    obstacles,
    ...(model.coverage.needsClock && { needsClock: true }),
    unreached,
    completedRequest: model.coverage.hasCompletedRequest,
    growing: model.growingFields.slice(0, GROWING_SHOWN_MAX).map(growthText),
  };
}

/** Liveness goals are checked last, and only a search that finishes says anything about them. */
function propertiesOf(
  { verdict, counterexample }: SearchResult,
  { checked, notChecked, goals, goalsNeverRegained }: ModelCoverage,
): Pick<SearchReport, 'checked' | 'notChecked'> {
  const hasEnded = verdict === 'ok' || counterexample?.kind === 'liveness';
  const skipped = hasEnded ? goalsNeverRegained : goals;
  const reason = hasEnded ? 'no step within the bounds reaches it' : 'the search ended before the liveness check did';
  return {
    checked: [...checked, ...goals.filter((name) => !skipped.includes(name))],
    notChecked: [...notChecked, ...skipped.map((check) => ({ check, reason }))],
  };
}

function growthText({ path, grows, count, latest }: GrowingField): string {
  return `${path}: ${counted(count, grows)}, most recently ${latest}`;
}

/** Converts bounds to their JSON form. */
export function boundsReport(bounds: Bounds): SearchReport['bounds'] {
  const limit = (value: number): number | null => (value === Infinity ? null : value);
  const { faults, timeouts, messages, ticks } = bounds;
  return {
    ...bounds,
    faults: limit(faults),
    timeouts: limit(timeouts),
    messages: limit(messages),
    ticks: limit(ticks),
  };
}

/**
 * Describes a counterexample, apart from its repro.
 * @param endViolation for a deadlock, the problem with the last state
 */
export function counterexampleReport(
  found: Counterexample<PathStep, ModelViolation>,
  endViolation: ModelViolation | null,
): FoundCounterexample {
  const common = { kind: found.kind, steps: stepsInWords(found.steps), cycle: [] };
  if (found.kind !== 'liveness') {
    const { property, message } = found.kind === 'safety' ? found.violation : endViolation!;
    return { ...common, property, message };
  }
  const how = found.cycle.length === 0 ? 'the system stops' : 'a fair run repeats a cycle forever';
  const message = `${how} without reaching the goal`;
  return { ...common, cycle: stepsInWords(found.cycle), property: found.goal, message };
}

/** Adds the verdict and the one-sentence summary. */
export function exploreReport(facts: Omit<ExploreReport, 'verdict' | 'summary'>): ExploreReport {
  const outcome = outcomeOf(evidenceOfExploration(facts), ONE_RUN);
  // The summary already says why a search has not finished.
  const fields = outcome.gap?.code === 'unfinished' ? { verdict: outcome.verdict } : outcomeFields(outcome);
  return { ...facts, ...fields, summary: summaryOf(facts) };
}

/** A counterexample counts only if the engine has confirmed it. */
function evidenceOfExploration(facts: Omit<ExploreReport, 'verdict' | 'summary'>): Evidence {
  const { counterexample, stopped, obstacles, from, samples, notChecked } = facts;
  const isProved = stopped === 'exhausted' && hasChecked(facts) && obstacles.length === 0;
  const sampled = samples?.otherViolations?.map(({ property }) => property).join(', ');
  const found = evidenceOf(
    counterexample !== undefined && counterexample.unconfirmed === undefined && VIOLATION,
    from?.violates === undefined
      ? !isProved && gapFinding('unfinished')
      : gapFinding('violation-in-repro', from.violates),
    sampled !== undefined && gapFinding('violation-in-sample', sampled),
    facts.needsClock === true && gapFinding('still-clocks'),
    facts.defaultsNotReached !== undefined && gapFinding('small-bounds'),
    facts.lacksSamples === true && gapFinding('few-samples'),
  );
  return { ...found, checks: totalsOfGaps(notChecked) };
}

/** A protocol that refuses every request has no deadlock, so that check alone cannot stand in for the others. */
function hasChecked({ checked, vacuous }: Pick<SearchReport, 'checked' | 'vacuous'>): boolean {
  return checked.some((name) => name !== DEADLOCK || vacuous.length === 0);
}

const STOP_REASONS: Readonly<Record<string, string>> = {
  states: 'reached its limit on states',
  memory: 'ran out of memory',
  time: 'ran out of time',
  aborted: 'was interrupted',
};

function summaryOf(facts: Omit<ExploreReport, 'verdict' | 'summary'>): string {
  const { scenario, bug, from, counterexample, stopped, cutOff, vacuous, obstacles } = facts;
  const start = from === undefined ? '' : ` from event ${from.event} of ${from.repro}`;
  const subject = `${scenario}${bug === undefined ? '' : ` (bug ${bug})`}${start} with ${boundsText(facts)}`;
  const states = many(facts.states, 'distinct state');
  const property =
    counterexample?.kind === 'liveness' ? `the goal "${counterexample.property}"` : counterexample?.property;
  if (counterexample?.sample !== undefined)
    return `A random run beyond the bounds (seed ${counterexample.sample.seed}) violates ${property}. The exhaustive search had found nothing in ${states} of ${subject}.`;
  if (counterexample?.unconfirmed !== undefined)
    return `The model of ${subject} violates ${property}, but the engine did not reproduce this: ${counterexample.unconfirmed}.`;
  if (counterexample !== undefined)
    return `${subject} violates ${property} in ${counted(counterexample.steps.length, 'step')}, found after ${states}.${resized(facts)}`;
  const hindered = obstacles.join('; ');
  if (stopped !== 'exhausted')
    return `The search of ${subject} ${STOP_REASONS[stopped]} after ${states} without a violation${hindered && `; ${hindered}`}.`;
  if (hindered !== '') return `The search of ${subject} found no violation, but proves nothing: ${hindered}.`;
  const idle = vacuous.length === 0 ? '' : `${vacuous.map((name) => `"${name}"`).join(', ')} had nothing to check`;
  if (!hasChecked(facts)) return `${subject} has ${states}, but ${idle || 'no property to check'} in them.`;
  const cuts = Object.entries(cutOff).filter(([, steps]) => steps > 0);
  const cut =
    cuts.length === 0
      ? uncutText(facts)
      : `the bounds cut off steps (${cuts.map(([bound, steps]) => `${bound}: ${grouped(steps)}`).join(', ')})`;
  const collision = `the probability of a hash collision is below ${roundedUp(facts.collisionProbability)}`;
  return `No violation in any of the ${states} of ${subject}; ${idle && `${idle}; `}${cut}, and ${collision}.${qualifications(facts)}`;
}

/** Faults and requests never have to happen, so their bounds limit a search without counting as cutting off a step. */
function uncutText({ bounds: { faults, faultKinds } }: SearchReport): string {
  const more = faults !== null && faultKinds.length > 0 ? 'faults or requests' : 'requests';
  return `the bounds on timeouts and messages cut off no step (runs with more ${more} were not searched)`;
}

/** A protocol may need the number of nodes that its scenario has, so a violation with fewer may not apply. */
function resized({ scenarioNodes, bounds }: SearchReport): string {
  return scenarioNodes > bounds.nodes ? ` The scenario itself has ${scenarioNodes} nodes.` : '';
}

/** Returns the sentences on everything, apart from the bounds, that limits the meaning of `ok`. */
function qualifications(facts: Omit<ExploreReport, 'verdict' | 'summary'>): string {
  const { defaultsNotReached = {}, caveats, notChecked, vacuous } = facts;
  const missed = Object.entries(defaultsNotReached).map(([name, value]) => `${name}=${value}`);
  const skipped = notChecked.map(({ check }) => check).filter((name) => !vacuous.includes(name));
  return [
    caveats.length > 0 ? ` In this search, ${caveats.join('; ')}.` : '',
    skipped.length > 0 ? ` Not checked: ${skipped.join(', ')}.` : '',
    missed.length > 0
      ? ` The default bounds (${missed.join(', ')}) were not completed, so no run had ${beyondBounds(facts)}.`
      : '',
  ].join('');
}

/** For each bound, the events that need it to be at least 1, and at least 2. */
const NEEDED_FOR: Readonly<Record<string, readonly [first: string, second: string]>> = {
  timeouts: [
    'a timeout (such as one that starts an election, a retry or a recovery)',
    'a second timeout (such as one that starts a second election)',
  ],
  faults: ['a fault', 'a second fault'],
  requests: ['a request', 'a second request (such as a conflicting write, or a read after a write)'],
  attempts: ['a request', 'a retried or redirected request'],
  ticks: ['a clock tick (which a lease needs to expire)', 'a second clock tick'],
};

/** Describes the events that the default bounds allow, but those of the completed search do not. */
function beyondBounds({
  bounds,
  defaultsNotReached = {},
}: Pick<ExploreReport, 'bounds' | 'defaultsNotReached'>): string {
  const events = Object.keys(defaultsNotReached).map((name) => {
    const reached = Reflect.get(bounds, name) as number;
    return NEEDED_FOR[name]?.[reached] ?? `more than ${reached} ${name}`;
  });
  return events.join(', or ');
}

/** Lists the bounds that apply to a search. */
export function boundsText({
  bounds,
  transport,
  sampled = [],
}: Pick<SearchReport, 'bounds' | 'transport'> & { readonly sampled?: readonly string[] }): string {
  const upTo = (limit: number | null, one: string): string =>
    limit === null ? `any number of ${one}s` : counted(limit, one);
  const { nodes, clients, requests, attempts, faults, faultKinds, timeouts, messages, ticks } = bounds;
  const repeated = ` (${counted(attempts, 'attempt')} each)`;
  const hasFaults = faults !== 0 && faultKinds.length > 0;
  const limits = [
    requests === 0 || clients === 0
      ? 'no requests'
      : `${counted(requests, 'request')} from ${counted(clients, 'client')}${repeated}`,
    hasFaults ? `${upTo(faults, 'fault')} (${faultKinds.join(', ')})` : 'no faults',
    upTo(timeouts, 'timeout'),
    ...(ticks === 0 ? [] : [upTo(ticks, 'clock tick')]),
    ...(sampled.length === 0 ? [] : [`random ranges of up to ${bounds.choices} values`]),
  ];
  const inFlight = transport === 'connection' ? 'in flight per link' : 'in flight';
  return `${counted(nodes, 'node')}, ${limits.join(', ')} and ${upTo(messages, 'message')} ${inFlight}`;
}

/** Rounds a probability up to a power of ten. */
function roundedUp(probability: number): string {
  return `1e${Math.min(0, Math.floor(Math.log10(Math.max(probability, 1e-20))) + 1)}`;
}
