import type { Violation } from '../../engine/index.js';
import { descriptionOf } from '../description/system-description.js';
import { permanentCrashesIn } from '../faults/unrepaired-faults.js';
import { nameList } from '../wording/name-list.js';
import type { ScenarioRun } from '../check/scenario-run.js';
import { editAdvice } from '../wording/edit-advice.js';
import { nodesOf } from '../schema/nodes-of.js';
import type { Settings } from '../schema/settings.js';
import type { Warning } from '../wording/warning.js';
import { findDuties } from './duties.js';
import type { JudgedSystem } from './profile.js';
import { isSafety } from '../check/liveness.js';

/**
 * Adds the warning that a system lacked service in an outage which its scenario does not claim to survive.
 *
 * @param passed the same plan's run without that outage
 */
export function withOutageWarning(failed: ScenarioRun, passed: ScenarioRun, system: JudgedSystem): ScenarioRun {
  if (harmOf(failed, passed) === undefined) return passed;
  const down = lostNodesOf(failed);
  const claimed = peersOf(down, system);
  // JSON is valid in YAML, in TypeScript and after --set.
  const claim =
    claimed.length === nodesOf(system.scenario).length
      ? 'true'
      : `[${claimed.map((node) => JSON.stringify(node)).join(', ')}]`;
  const others = claimed.length === 1 ? ', with any other nodes that may stay down (true selects all)' : '';
  const untried = claimed.filter((node) => !down.includes(node));
  return withClaimWarning(failed, passed, {
    ...(untried.length > 0 && { remark: `; losing ${nameList(untried, 'or')} instead may have the same effect` }),
    cause: `permanent outage of ${claim}`,
    condition: `while ${nameList(down, 'and')} ${down.length === 1 ? 'stays' : 'stay'} down`,
    claim: { 'swarm.permanent': claim },
    ifRequired: `swarm: { permanent: ${claim} }${others}`,
    ifNot: 'swarm: { permanent: false }',
  });
}

/** A fault in the table of assumptions about which a scenario says nothing. */
interface OpenQuestion extends Pick<Warning, 'cause'> {
  /** Begins the warning's sentence. */
  readonly condition: string;
  /** Follows the symptom. */
  readonly remark?: string;
  /** The settings that make the failure a violation. */
  readonly claim: Settings;
  /** The lines to add for either answer. */
  readonly ifRequired: string;
  readonly ifNot: string;
}

/**
 * Adds the warning that a run has failed under a fault which nobody has claimed or denied.
 *
 * @param passed the same plan's run without that fault
 */
export function withClaimWarning(failed: ScenarioRun, passed: ScenarioRun, question: OpenQuestion): ScenarioRun {
  const harm = harmOf(failed, passed);
  if (harm === undefined) return passed;
  const { cause, condition, remark = '', claim, ifRequired, ifNot } = question;
  const isViolation = 'property' in harm;
  const kindOfViolation = failed.violations.some(isSafety) ? 'error' : 'stall';
  const symptom = isViolation ? `${harm.property} is violated` : harm.message;
  const advice = `. If the system must survive that, add ${ifRequired}; if not, add ${ifNot}`;
  const warning: Warning = {
    kind: isViolation ? kindOfViolation : harm.kind,
    ...((isViolation || harm.isQuestion) && { isQuestion: true }),
    cause,
    message: `${condition}, ${symptom}${remark}${editAdvice(failed.scenario, advice)}`,
  };
  return { ...passed, warnings: [warning, ...passed.warnings], trial: { warning, claim, run: failed } };
}

/** Returns the violation or the warning that only the failed run has, if the other one has passed. */
function harmOf(failed: ScenarioRun, passed: ScenarioRun): Violation | Warning | undefined {
  if (passed.verdict !== 'ok') return undefined;
  const isNew = ({ cause }: Warning): boolean => !passed.warnings.some((usual) => usual.cause === cause);
  return failed.violations[0] ?? failed.warnings.find(isNew);
}

/** Returns the nodes and their peers, except for masters. The peers of a node with a duty of its own are its spares. */
function peersOf(nodes: readonly string[], { scenario, profile }: JudgedSystem): string[] {
  const { peerGroups, showsDuties } = descriptionOf(scenario);
  const peers = peerGroups.filter((group) => group.some((node) => nodes.includes(node))).flat();
  if (!showsDuties) return peers;
  const { masters, unclear, spares } = profile(findDuties);
  if (spares.length > 0 && nodes.some((node) => unclear.includes(node)))
    return peers.filter((node) => nodes.includes(node) || spares.includes(node));
  return peers.filter((node) => !masters.includes(node));
}

/**
 * Adds the warning that service was late under the fuzzer's load, although no backlog explains that.
 *
 * @param passed the same plan's run with the scenario's own workload
 */
export function withLoadWarning(failed: ScenarioRun, passed: ScenarioRun): ScenarioRun {
  return withTrial(failed, passed, {
    kind: 'late',
    cause: 'late under another load',
    message:
      'under a workload that the fuzzer chose, service resumed after the limit of progress, and no backlog explains ' +
      `the delay${editAdvice(failed.scenario, '. If the delay is acceptable, raise "progress"')}`,
  });
}

/**
 * Adds the warning that service ended in an outage which may have taken most of the voters.
 *
 * @param passed the same plan's run without that outage
 */
export function withVotersWarning(failed: ScenarioRun, passed: ScenarioRun): ScenarioRun {
  return withTrial(failed, passed, {
    kind: 'stall',
    cause: 'undeclared voters',
    ...(failed.verdict === 'violation' && { isQuestion: true }),
    message:
      `the membership can change, and service was lacking without ${nameList(lostNodesOf(failed), 'and')}. ` +
      'That is right if no majority of the voters was left' +
      editAdvice(
        failed.scenario,
        '. To find out, declare the voters in "position", or with the hook exposeConfiguration; if no node may stay down, add swarm: { permanent: false }',
      ),
  });
}

/** A run has room for one trial, so it keeps that of a milder plan. */
function withTrial(failed: ScenarioRun, passed: ScenarioRun, warning: Warning): ScenarioRun {
  if ((failed.verdict === 'ok' && failed.stalls.length === 0) || passed.verdict !== 'ok' || passed.trial !== undefined)
    return passed;
  return { ...passed, warnings: [warning, ...passed.warnings], trial: { warning, run: failed } };
}

/** Returns the nodes that crashed, and that no fault restarts. */
export function lostNodesOf({ result }: ScenarioRun): string[] {
  return [...new Set(permanentCrashesIn(result.struckFaults).flatMap(({ nodes }) => nodes))];
}
