import { beforeFinalReads } from '../description/final-reads.js';
import { whyCold } from '../load/goodput.js';
import { replicasOf } from '../schema/failover-problems.js';
import { nodesOf } from '../schema/nodes-of.js';
import type { Scenario } from '../schema/scenario.js';
import { asLimit, optional, required, type CheckCoverage } from './coverage.js';
import { finalReadsCoverage } from './final-reads-coverage.js';
import { membershipCoverage } from './membership-coverage.js';
import { requestCoverage } from './request-coverage.js';
import { runLimits, type RunResults } from './run-limits.js';
import { writtenFaultCoverage } from './written-faults.js';

/**
 * Lists every check that the protocol or the scenario defines. Each check that was not performed comes with a reason.
 *
 * @param ofChecks the entries of the scenario's own checks
 */
export function coverageOf(
  scenario: Scenario,
  results: RunResults,
  ofChecks: readonly CheckCoverage[],
): CheckCoverage[] {
  const idle = new Map(results.result.invariantsNotChecked.map((entry) => [entry.check, entry]));
  const invariants = (scenario.protocol.invariants ?? []).map(({ name, isRequired = false }) => ({
    check: name,
    reason: null,
    ...idle.get(name),
    isRequired,
  }));
  const requests =
    results.result.ending === 'violation' ? [] : requestCoverage(scenario, beforeFinalReads(results.result).history);
  const finalReads = finalReadsCoverage(scenario, results.result);
  return withUniqueNames([
    ...invariants,
    ...ofChecks,
    ...membershipCoverage(scenario, results.result).map(asLimit),
    ...(results.result.warmUp ? [required('warm start', whyCold(results.result))] : []),
    ...requests,
    ...finalReads,
    ...failoverCoverage(scenario, results.result.marks.has('promoted')),
    ...writtenFaultCoverage(scenario, results.result),
    ...(results.result.reportedNotChecked ?? []).map(asLimit),
    ...runLimits(scenario, results).map(asLimit),
  ]);
}

/** Returns an entry if the scenario has standbys. The check is the warning `lost-commit`. */
export function failoverCoverage(scenario: Scenario, hasPromoted: boolean): CheckCoverage[] {
  if (replicasOf(scenario.protocol, nodesOf(scenario)).length === 0) return [];
  const { kinds = [], families = [] } = scenario.swarm ?? {};
  const advice = [...kinds, ...families].includes('failover') ? '' : '; fuzz with swarm: { kinds: [failover] }';
  return [optional('failovers', hasPromoted ? null : `no standby was promoted${advice}`)];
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
