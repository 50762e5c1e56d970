import type { Breach } from '../../checkers/index.js';
import { definedFields } from '../../checkers/maps.js';
import { isEndless } from '../../engine/faults/fault.js';
import type { Micros, RunResult, Violation } from '../../engine/index.js';
import { isComposed } from '../../engine/parts/parts-of.js';
import { addedBy, type Added } from './added.js';
import { runtimeVersionOf } from './runtime-version.js';
import { beforeFinalReads } from './final-reads.js';
import { checkAvailability } from '../check/availability.js';
import { boundaryViolations, checkBoundaries } from '../check/boundaries.js';
import type { ExploredFindings } from '../check/explored-run.js';
import { finalReadsStalls } from '../check/final-reads-coverage.js';
import { checkRecovery } from '../check/goodput.js';
import { checkRunHistory, timeOfViolation } from '../check/history-check.js';
import { withOrigin } from '../check/origin.js';
import { coverageOf } from '../check/coverage.js';
import { withEnvironment } from '../swarm/swarm-environment.js';
import { recoveryStart } from '../check/recovery.js';
import { checkProgress, whyNoMajority } from '../check/progress.js';
import { checkProperties, type JudgedProperty } from '../check/properties.js';
import { findStalls, type Stall } from '../check/stalls.js';
import { whyUnchecked, whyUnfinished } from '../check/undecided.js';
import { nodesOf, NO_BUG, type Scenario } from '../schema/scenario.js';
import type { OnlineFindings, Watch } from '../check/watch.js';
import { asExpected, type JudgedRun, type RunOptions } from './scenario-run.js';

/** Combines the results of a run's invariants and of its scenario's checks into a verdict. */
export function applyChecks(
  general: Scenario,
  options: RunOptions,
  result: RunResult,
  watch?: Pick<Watch, 'events' | 'findings'> & Partial<Pick<Watch, 'hasRecovered'>>,
  explored?: ExploredFindings,
): JudgedRun {
  const scenario = withEnvironment(general, options);
  const violations = [...result.violations];
  if (result.ending === 'livelock')
    violations.push({ property: 'no-livelock', message: result.endingMessage, time: result.virtualTime });
  const evidence = options.evidence !== false;
  const judgement = scenario.check ? checkRunHistory(scenario.check, result.history, result, evidence) : null;
  const breaches = (judgement?.breaches ?? []).map((breach) => asViolation(breach, result));
  // Finding the origin checks every boundary, so it is skipped along with the evidence, as when shrinking.
  violations.push(...breaches.map((one, i) => (evidence && i === 0 ? withOrigin(one, scenario, result) : one)));
  const boundaries = checkBoundaries(scenario, result, evidence);
  violations.push(...boundaryViolations(boundaries));
  if (violations.length === 0) violations.push(...(explored?.violations ?? []));
  const workload = beforeFinalReads(result);
  if (result.ending === 'finished') violations.push(...checkAvailability(scenario, workload.history));
  const recoveryFrom = recoveryStart(workload.quietSince, scenario, options);
  const properties = checkProperties(watch === undefined ? [] : (scenario.properties ?? []), {
    events: watch?.events ?? [],
    nodes: nodesOf(scenario),
    quietSince: Math.min(recoveryFrom, scenario.until),
    // If the event queue becomes empty, the run stops before `until`. Nothing more could have happened, so treat the
    // run as if it had been observed up to `until`.
    end: result.ending === 'finished' ? scenario.until : workload.virtualTime,
    finished: result.ending === 'finished',
    marks: declaredMarks(scenario),
    livenessWaived: explored?.cutShort ?? whyLivenessWaived(scenario, options, workload),
  });
  violations.push(...properties.filter(({ verdict }) => verdict === 'violation').map(brokenProperty));
  const isComplete = result.ending === 'finished' || watch?.hasRecovered === true;
  const progress = checkProgress(scenario, options.faults ?? [], workload, recoveryFrom, isComplete);
  const online = watch?.findings(result.violations, progress !== null && progress.unjudged === null) ?? null;
  violations.push(...onlineViolations(online, violations));
  const recovery = checkRecovery(scenario, options.faults ?? [], workload, recoveryFrom);
  if (violations.length === 0)
    violations.push(...[recovery, progress].flatMap((one) => (one?.unjudged === null ? (one.broken ?? []) : [])));
  const results = { result, judgement, boundaries, properties, progress, recovery };
  const coverage = [...coverageOf(scenario, results), ...(explored?.coverage ?? [])];
  const isAsWritten = scenario.plan === undefined && Object.keys(addedBy(options)).length === 0;
  const { requireChecks = isAsWritten || !workload.hasMajority } = options;
  const undecided =
    violations.length > 0
      ? null
      : (whyUnfinished(results, isComplete) ?? (requireChecks ? whyUnchecked(coverage) : null));
  const verdict = violations.length > 0 ? 'violation' : undecided === null ? 'ok' : 'undecided';
  return {
    scenario,
    seed: options.seed,
    bug: bugOf(scenario, options),
    added: addedBy(options),
    ...runtimeVersionOf(scenario, options.runtimeVersion),
    verdict,
    expected: asExpected(scenario, verdict, violations),
    violations,
    undecided,
    stalls: stallsOf(scenario, result, recoveryFrom),
    coverage,
    judgement,
    ...(isComposed(scenario.protocol) && { boundaries }),
    consistency: judgement?.kind === 'linearizability' ? judgement.result : null,
    weaker: judgement?.kind === 'levels' ? judgement.result : null,
    isolation: judgement?.kind === 'transactions' ? judgement.result : null,
    properties,
    progress,
    online,
    result,
  };
}

function stallsOf(scenario: Scenario, result: RunResult, recoveryFrom: Micros): Stall[] {
  const ofWorkload = result.ending === 'finished' ? findStalls(scenario, beforeFinalReads(result), recoveryFrom) : [];
  return [...ofWorkload, ...finalReadsStalls(result)];
}

/** Returns the marks that the protocol declares, or undefined if any version does not declare them. */
function declaredMarks({ protocol, versions }: Scenario): readonly string[] | undefined {
  const lists = [protocol, ...Object.values(versions)].map(({ marks }) => marks);
  return lists.every((marks) => marks !== undefined) ? lists.flat() : undefined;
}

/**
 * Returns the reason why liveness is not required in this run, if there is one. A scenario's liveness properties are
 * written with its own faults in mind. They no longer apply if extra faults, such as those injected in the visualizer,
 * have permanently left the cluster without a majority.
 */
function whyLivenessWaived(scenario: Scenario, added: Added, result: RunResult): string | undefined {
  const { faults = [], interventions = [] } = added;
  const wasChanged = faults.some(isEndless) || interventions.some((one) => one.do !== 'reseed' && one.do !== 'request');
  return wasChanged && !result.hasMajority ? whyNoMajority([...(scenario.faults ?? []), ...faults], result) : undefined;
}

/**
 * Returns the violation that stopped the run early, unless the final check has already reported it. This is needed
 * because the final check may run out of budget before it finds the same violation again.
 */
function onlineViolations(online: OnlineFindings | null, found: readonly Violation[]): Violation[] {
  const refuted = online?.refuted ?? null;
  if (refuted === null || found.some(({ property }) => property === refuted.property)) return [];
  const { property, event, time } = refuted;
  return [{ property, message: `not ${property}: the violation was detected during the run`, time, event }];
}

function brokenProperty({ property, says, time, cause }: JudgedProperty): Violation {
  return { property, message: `${property}: ${says ?? 'violated'}`, ...definedFields({ time, cause }) };
}

function asViolation(breach: Breach, { history }: RunResult): Violation {
  const { property, message, evidence } = breach;
  const time = timeOfViolation(breach, history);
  return { property, message, ...(time !== undefined && { time }), evidence };
}

/** Returns the planted bug requested in the options, falling back to the scenario's. */
export function bugOf(scenario: Scenario, options: RunOptions): string | undefined {
  return options.bug ?? (scenario.bug === NO_BUG ? undefined : scenario.bug);
}
