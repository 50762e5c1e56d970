import type { Judgement } from '../../checkers/index.js';
import type { History, NotChecked, RunResult } from '../../engine/index.js';
import { qualified } from '../../engine/protocol/system-layout.js';
import { US_PER_SECOND } from '../../engine/time.js';
import { whyAvailabilityUnchecked } from './availability.js';
import type { BoundaryJudgement } from './boundaries.js';
import { finalReadsCoverage } from './final-reads-coverage.js';
import { whyCold } from './goodput.js';
import { levelOf } from './history-check.js';
import type { Progress } from './progress.js';
import type { JudgedProperty } from './properties.js';
import { requestCoverage } from './request-coverage.js';
import { runLimits } from './run-limits.js';
import { beforeFinalReads } from '../run/final-reads.js';
import { replicasOf } from '../schema/failover-problems.js';
import { nodesOf, type Scenario } from '../schema/scenario.js';

/** One check of a run: an invariant, a consistency level, a property, or progress. */
export interface CheckCoverage {
  /** The name of the check. It is unique within the scenario, and the same in every run. */
  readonly check: string;
  /** The reason why the check was not performed, or null if it was. */
  readonly reason: string | null;
  /**
   * True if the scenario requests the check and neither disables it nor sets `requireInput: false`. A run is
   * `undecided` if it produced nothing for a required check to examine.
   */
  readonly isRequired: boolean;
}

/** The results from which coverage is derived. */
export interface CheckResults {
  readonly result: RunResult;
  readonly judgement: Judgement | null;
  readonly boundaries: readonly BoundaryJudgement[];
  readonly properties: readonly JudgedProperty[];
  readonly progress: Progress | null;
  readonly recovery: Progress | null;
}

const MEASURED = 'history is "measured", so operations and events are not kept';
/** With fewer requests than this, a queue that is loaded to 110 % sometimes empties by chance. */
const ARRIVALS_MIN = 2000;
const FAULTS_TO_THE_END = 'the faults last until the run ends';

/**
 * Lists every check that the protocol or the scenario defines. Each check that was not performed comes with a reason.
 */
export function coverageOf(scenario: Scenario, results: CheckResults): CheckCoverage[] {
  const idle = new Map(results.result.invariantsNotChecked.map(({ check, reason }) => [check, reason]));
  const invariants = (scenario.protocol.invariants ?? []).map(({ name, isRequired }) =>
    (isRequired ? required : optional)(name, idle.get(name) ?? null),
  );
  const requests =
    results.result.ending === 'violation' ? [] : requestCoverage(scenario, beforeFinalReads(results.result).history);
  const finalReads = finalReadsCoverage(scenario, results.result);
  const reportedNotChecked = (results.result.reportedNotChecked ?? []).map(({ check, reason }) =>
    optional(check, reason),
  );
  return withUniqueNames([
    ...invariants,
    ...scenarioChecks(scenario, results),
    ...(results.result.warmUp ? [required('warm start', whyCold(results.result))] : []),
    ...requests,
    ...finalReads,
    ...failoverCoverage(scenario, results.result.marks.has('promoted')),
    ...reportedNotChecked,
    ...runLimits(scenario, results).map(({ check, reason }) => optional(check, reason)),
  ]);
}

/**
 * Returns the entry for the scenario's consistency or isolation level, if any. In `coverage`, this entry comes directly
 * after the invariants.
 */
export function levelCoverage(scenario: Scenario, coverage: readonly CheckCoverage[]): CheckCoverage | undefined {
  return scenario.check === undefined ? undefined : coverage[scenario.protocol.invariants?.length ?? 0];
}

/** Returns an entry if the scenario has standbys. The check is the warning `lost-commit`. */
export function failoverCoverage(scenario: Scenario, hasPromoted: boolean): CheckCoverage[] {
  if (replicasOf(scenario.protocol, nodesOf(scenario)).length === 0) return [];
  const { kinds = [], families = [] } = scenario.swarm ?? {};
  const advice = [...kinds, ...families].includes('failover') ? '' : '; fuzz with swarm: { kinds: [failover] }';
  return [optional('failovers', hasPromoted ? null : `no standby was promoted${advice}`)];
}

/** Returns the checks that were not performed, in the form that reports use. */
export function notCheckedIn(coverage: readonly CheckCoverage[]): NotChecked[] {
  return coverage.flatMap(({ check, reason }) => (reason === null ? [] : [{ check, reason }]));
}

function scenarioChecks(
  scenario: Scenario,
  { result, judgement, boundaries, properties, progress, recovery }: CheckResults,
): CheckCoverage[] {
  if (scenario.history === 'measured') return namesOfChecks(scenario.input).map((name) => optional(name, MEASURED));
  const { check } = scenario;
  const entry = check?.requireInput === false ? optional : required;
  const level = check === undefined ? [] : [entry(levelOf(check), whyHistoryUnchecked(judgement, result.history))];
  level.push(...boundaryCoverage(scenario, boundaries));
  const own = (scenario.properties ?? []).map(({ name, property }, i) => {
    const checked = properties[i];
    if (checked === undefined) return optional(name ?? property, 'the events of the run were not collected');
    return required(checked.property, checked.verdict === 'undecided' ? (checked.says ?? 'undecided') : null);
  });
  if (scenario.availability !== undefined) {
    const { history, virtualTime } = beforeFinalReads(result);
    const until = result.ending === 'finished' ? scenario.until : virtualTime;
    own.push(required('availability', whyAvailabilityUnchecked({ ...scenario, until }, history)));
  }
  if (recovery !== null) own.push(required('recovery', recovery.unjudged), ...unmeasuredLoad(scenario, result));
  if (progress === null) return [...level, ...own];
  // The progress check applies to the period after the last fault. It is disabled if faults last until the end of the
  // run, as they do in a replayed failure trace.
  const isDisabled = progress.unjudged !== null && beforeFinalReads(result).quietSince >= scenario.until;
  return [
    ...level,
    ...own,
    isDisabled ? optional('progress', FAULTS_TO_THE_END) : required('progress', progress.unjudged),
  ];
}

/** Lists the limits of the simulation that can make an overloaded system pass `recovery`. */
function unmeasuredLoad(
  { protocol, clients, until, parts: declared = {} }: Scenario,
  { parts }: RunResult,
): CheckCoverage[] {
  if (parts === undefined)
    return protocol.queueLength === undefined
      ? []
      : [optional('queues inside nodes', 'they are measured only in a scenario with parts')];
  return parts.flatMap(({ name, isQueueKnown, total, cpuRequests }) => [
    ...(isQueueKnown ? [] : [optional(`queue of ${name}`, 'its nodes cannot tell the length in this configuration')]),
    ...(declared[name]?.cpu !== undefined && total.goodput > 0 && cpuRequests().length === 0
      ? [optional(`CPU load of ${name}`, 'the traffic on sockets costs no CPU time')]
      : []),
    ...(clients?.rate !== undefined && total.queueMean >= 1 && total.offered * until < ARRIVALS_MIN * US_PER_SECOND
      ? [
          optional(
            `slight overload of ${name}`,
            `it has a queue, and got fewer than ${ARRIVALS_MIN} requests; raise until`,
          ),
        ]
      : []),
  ]);
}

type Checks = Pick<
  Scenario['input'] | Scenario,
  'check' | 'parts' | 'properties' | 'availability' | 'recovery' | 'progress'
>;

/** Returns the names of the checks that a scenario requests, in addition to its protocol's invariants. */
export function namesOfChecks(checks: Checks): string[] {
  const { check, parts = {}, properties = [], availability, recovery, progress } = checks;
  return [
    ...(check === undefined ? [] : [levelOf(check)]),
    ...Object.entries(parts).flatMap(([name, part]) => (part.check ? [qualified(name, levelOf(part.check))] : [])),
    ...properties.map(({ name, property }) => name ?? property),
    ...(availability === undefined ? [] : ['availability']),
    ...(recovery === undefined ? [] : ['recovery']),
    ...(progress === undefined ? [] : ['progress']),
  ];
}

/** A part counts as checked if one of its copies was, since a short run may send nothing to some shards. */
function boundaryCoverage(scenario: Scenario, boundaries: readonly BoundaryJudgement[]): CheckCoverage[] {
  return [...new Set(boundaries.map(({ part }) => part))].map((part) => {
    const own = boundaries.filter((one) => one.part === part);
    const reasons = own.map(({ judgement, history }) => whyHistoryUnchecked(judgement, history));
    const { level, isRequested } = own[0]!;
    const isRequired = isRequested && scenario.parts![part]!.check!.requireInput !== false;
    return { check: qualified(part, level), reason: reasons.includes(null) ? null : reasons[0]!, isRequired };
  });
}

export function whyHistoryUnchecked(judgement: Judgement | null, history: History): string | null {
  if (judgement === null) return 'the history has no operation to check';
  if (judgement.verdict !== 'ok') return judgement.open;
  // A scripted request has no arguments unless it specifies `args` or the protocol declares `requests`. If writes carry
  // no value, the checker cannot detect a lost write.
  const writes = history.filter(({ type, f }) => type === 'invoke' && f === 'write');
  const areEmpty = writes.length > 0 && writes.every(({ key, value }) => key === undefined && value === null);
  return areEmpty
    ? 'no write has a key or a value; give "args" in the script, or declare "requests" in the protocol'
    : null;
}

function optional(check: string, reason: string | null): CheckCoverage {
  return { check, reason, isRequired: false };
}

function required(check: string, reason: string | null): CheckCoverage {
  return { check, reason, isRequired: true };
}

/** Two properties without a `name` may both be called `eventually`; the second becomes `eventually #2`. */
function withUniqueNames(checks: readonly CheckCoverage[]): CheckCoverage[] {
  const counts = new Map<string, number>();
  return checks.map((one) => {
    const count = (counts.get(one.check) ?? 0) + 1;
    counts.set(one.check, count);
    return count === 1 ? one : { ...one, check: `${one.check} #${count}` };
  });
}
