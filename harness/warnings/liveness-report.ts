import { LEADING_ROLES } from '../../engine/membership/service-quorums.js';
import { definedFields } from '../../base/maps.js';
import type { NotChecked, Violation } from '../../engine/index.js';
import { isComposed, protocolsOf } from '../../engine/layout/parts-of.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import { optional, type CheckCoverage } from '../check/coverage.js';
import { historyCheckOf } from '../history/history-checks.js';
import { type JudgedRun } from '../check/scenario-run.js';
import { editAdvice } from '../wording/edit-advice.js';
import { nodesOf } from '../schema/nodes-of.js';
import type { Scenario } from '../schema/scenario.js';
import { FEW_NODES } from '../swarm/plan-frame.js';
import { type Warning } from '../wording/warning.js';
import { usedExemptions } from '../liveness/exemptions.js';
import { whyReplicasUnchecked } from '../liveness/find-unserved.js';
import { allowsPartialOutage, hasPositions } from '../liveness/lasting-faults.js';
import type { Liveness } from '../liveness/liveness-judge.js';
import type { SubjectResult } from '../liveness/unserved-subject.js';

/** The causes of a violation of `progress`, unless a hang or a part explains it. */
export const SERVICE_CAUSES = { late: 'late', stuck: 'stuck', partialOutage: 'partial outage' } as const;

export function partialOutages(scenario: Scenario): NotChecked {
  const advice = editAdvice(scenario, '; to require all, set swarm.permanent: true');
  return { check: 'partial outages', reason: `while a fault lasts, any request satisfies progress${advice}` };
}

const CUT_SHORT = 'the simulation stopped too soon to tell late from stuck';
export const EXEMPTION_ADVICE = 'if that is intended, add this to the scenario:';

export function warningOf(result: Pick<SubjectResult, 'stall' | 'cause' | 'sequel'>): Warning {
  const { stall, cause, sequel } = result;
  const message = sequel === null ? stall.message : `${stall.message}; ${sequel}`;
  return { kind: 'stall', message, cause, ...definedFields(stall, ['part', 'node']) };
}

/** Like `warningOf`, but ends with the line that would exempt the request. */
export function advisingWarningOf(result: SubjectResult): Warning {
  const warning = warningOf(result);
  if (result.exemptionLine === undefined) return warning;
  return { ...warning, message: `${warning.message}; ${EXEMPTION_ADVICE} ${result.exemptionLine}` };
}

/**
 * Says whether the service that has violated `progress` is late or stuck.
 *
 * @param stalls the run's warnings of that kind, with the likely cause first
 */
export function serviceDiagnosis(
  { scenario, result }: JudgedRun,
  { service, subjects }: Liveness,
  stalls: readonly Warning[],
): Pick<Violation, 'diagnosis' | 'cause'> {
  if (service === undefined) return {};
  if (service.answer !== 'late') {
    const { message, part } = stalls[0] ?? warningOf(service);
    if (service.answer === 'stuck')
      return { diagnosis: `service is stuck: ${message}`, cause: part ?? SERVICE_CAUSES.stuck };
    return stalls.length === 0 ? {} : { diagnosis: message, cause: part ?? 'stalled' };
  }
  const stuck = subjects.find(({ answer }) => answer === 'stuck');
  if (stuck)
    return { diagnosis: `service is partly stuck: ${advisingWarningOf(stuck).message}`, cause: SERVICE_CAUSES.stuck };
  const unserved = subjects.find(({ answer, stall }) => answer === 'by design' && stall.request !== undefined);
  if (unserved && allowsPartialOutage(scenario, result))
    return {
      diagnosis: `service is partly stuck: ${warningOf(unserved).message}`,
      cause: SERVICE_CAUSES.partialOutage,
    };
  // A warning such as a silent server would contradict the words "not stuck".
  const isAllServed = stalls.every(({ node }) => node === undefined) && subjects.every(isSettled);
  return {
    diagnosis: `service is late${isAllServed ? ', not stuck' : ''}: ${service.sequel}`,
    cause: SERVICE_CAUSES.late,
  };
}

function isSettled({ answer, isReported, sequel }: SubjectResult): boolean {
  return answer === 'late' || !isReported || sequel === null;
}

/** Lists the ways in which a subject of this run may be stuck without a failure or a warning. */
export function livenessLimits(run: JudgedRun, { subjects }: Liveness): CheckCoverage[] {
  const { scenario, result } = run;
  if (run.violations.length > 0) return [];
  const limits = new Map<string, string>();
  for (const { check, reason } of usedExemptions(scenario, result.history)) limits.set(check, reason);
  for (const subject of subjects) {
    const { answer, isReported, isCutShort = false } = subject;
    const { message } = warningOf(subject);
    // A longer continuation might have turned the warning into a violation.
    if (answer === 'late' || (isReported && !isCutShort)) continue;
    limits.set(limitNameOf(subject), isCutShort ? `${message}; ${CUT_SHORT}` : message);
  }
  if (scenario.progress !== undefined) {
    const whyUnchecked = protocolsOf(scenario.protocol).some(hasPositions)
      ? whyReplicasUnchecked(run)
      : whyNoPositions(scenario);
    // Nodes without roles are more often a register than a log, so reports rank this name as a minor gap.
    const check = scenario.protocol.role === undefined ? 'positions of replicas' : 'stuck replicas';
    if (whyUnchecked !== null) limits.set(check, whyUnchecked);
    const partial = partialOutages(scenario);
    if (allowsPartialOutage(scenario, result)) limits.set(partial.check, partial.reason);
  }
  return Array.from(limits, ([check, reason]) => optional(check, reason));
}

function limitNameOf({ stall, sequel }: SubjectResult): string {
  if (stall.node !== undefined) return 'recovery of some replicas';
  return sequel === null ? 'requests that nobody sent again' : 'recovery of some requests';
}

/** Returns null unless the nodes look like the replicas of a consensus protocol. */
function whyNoPositions(scenario: Scenario): string | null {
  const { protocol } = scenario;
  const { canHoldMessages = false, hasUserHandlers } = nodeKindOf(protocol);
  if (!canHoldMessages || isComposed(protocol) || nodesOf(scenario).length < FEW_NODES) return null;
  const hasLeader = protocol.roles?.some((role) => LEADING_ROLES.includes(role)) === true;
  if (!hasLeader && historyCheckOf(scenario)?.name !== 'linearizable') return null;
  if (scenario.isBuiltIn === true) return 'the protocol does not report how far each node has got in a log';
  const remedy = hasUserHandlers ? 'give the protocol a function "position"' : 'set "consensus"';
  return `if the nodes replicate a log, ${remedy}`;
}
