import { MEASURED_UNKNOWN_MAX } from '../../engine/clients/operation-ledger.js';
import type { Violation } from '../../engine/index.js';
import { isElectionRule } from '../../engine/programs/election-rules.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import type { BackOff, ProgramTrouble } from '../../engine/programs/wait.js';
import { formatDuration, US_PER_SECOND } from '../../engine/time.js';
import type { CheckCoverage } from '../check/coverage.js';
import { isLiveness } from '../check/liveness.js';
import { excuseBlockedClients } from './blocked-clients.js';
import { findUnserved } from '../liveness/find-unserved.js';
import { followUnserved, needsUndisturbedEnd, type FollowedSubjects } from '../liveness/follow-unserved.js';
import type { Liveness } from '../liveness/liveness-judge.js';
import { advisingWarningOf, livenessLimits, serviceDiagnosis, warningOf } from './liveness-report.js';
import { patienceOf } from '../liveness/recovery-period.js';
import { causeOfStall } from '../liveness/stalls.js';
import { beforeFinalReads } from '../description/final-reads.js';
import {
  type ContinuationShortcuts,
  type JudgedRun,
  type RunOptions,
  type RunEvidence,
} from '../check/scenario-run.js';
import { withoutNames } from '../without-names.js';
import { findChatter, mayChatter, withExhaustingLoop } from './chatter.js';
import { findWarnings, isMerelyLong, lateViolation, type Findings } from './find-warnings.js';
import { followUp, type EndedRun } from './follow-up.js';
import { lostCommits } from './lost-commits.js';
import { assertionCoverage, programFailures } from './program-failures.js';
import { unseenValueCoverage } from './unseen-values.js';
import { roughly } from '../wording/warning-text.js';
import { DEFECTS, WARNING_KINDS, type Warning } from '../wording/warning.js';
import { stuckRuleOf, findDefects } from './defects.js';
import { hasPassedChecks } from '../liveness/has-passed-checks.js';

const WARNINGS_MAX = 50;

/** The result of following a run beyond its end. */
interface Accounts extends Pick<RunEvidence, 'stalls' | 'warnings' | 'coverage' | 'symptoms'> {
  readonly liveness: Liveness;
  readonly findings?: Findings;
}

/** Accounts for every operation and replica of a run that its checks have passed, and diagnoses a liveness violation. */
export function account(ended: EndedRun): RunEvidence {
  const { run, aftermath } = ended;
  const isLate = run.violations[0] !== undefined && isLiveness(run.violations[0]);
  // The continuation heals the lasting faults, and so must come second.
  const backOffs = isLate ? aftermath.trouble().backOffs : undefined;
  const trouble = nodeKindOf(run.scenario.protocol).boot === undefined ? undefined : aftermath.trouble();
  const defects = trouble === undefined ? [] : defectsOfPrograms(trouble, ended);
  const ofWork = accountForWork(ended);
  const accounted =
    trouble === undefined
      ? ofWork
      : {
          ...ofWork,
          warnings: merged(ofWork.warnings, defects),
          coverage: [
            ...ofWork.coverage,
            ...assertionCoverage(trouble, run),
            ...unseenValueCoverage(trouble, run.scenario),
          ],
        };
  return backOffs === undefined ? accounted : withBackOff(accounted, backOffs);
}

/** These need no continuation, so even a run that looks for no warnings has them. */
function defectsOfPrograms(trouble: ProgramTrouble, { run, options }: EndedRun): Warning[] {
  if (run.violations.length > 0 && typeof run.scenario.expects !== 'object') return [];
  const failures = programFailures(trouble, Infinity, options.host?.locate);
  return failures.filter(({ kind }) => DEFECTS.includes(kind));
}

function accountForWork(ended: EndedRun): RunEvidence {
  const { run, options, aftermath } = ended;
  const [first] = run.violations;
  // A broken rule is in the run's result, so seeking it needs no continuation.
  const isSeeking = options.sought !== undefined && !isElectionRule(options.sought);
  const wantsWarnings = isSeeking || (options.warnings !== false && options.explored === undefined);
  const { failsIfStuck = wantsWarnings && stuckRuleOf(run.scenario).failsIfStuck } = options;
  if (!wantsWarnings && !failsIfStuck) return { ...run, warnings: [] };
  if (!isWorthFollowing(ended)) {
    if (!wantsWarnings) return { ...withExhaustingLoop(ended), warnings: [] };
    const lost = lostCommits(aftermath.trouble(), run.scenario);
    return withStallWarnings(withExhaustingLoop(ended), lost);
  }
  const isTalking = mayChatter(ended);
  const { liveness, findings, ...accounts } = wantsWarnings ? allAccounts(ended) : livenessAccounts(ended);
  const diagnosis = first && diagnosisOf(run, accounts.warnings, liveness, findings);
  const warnings = isTalking ? merged(accounts.warnings, findChatter(ended)) : accounts.warnings;
  const judged = excuseBlockedClients(ended, liveness);
  const mayFail = failsIfStuck && judged.violations.length === 0;
  return {
    ...judged,
    ...(mayFail && { defects: findDefects({ ...ended, run: judged }, warnings, liveness, findings) }),
    ...accounts,
    ...(liveness.traffic && { stallTraffic: liveness.traffic }),
    warnings,
    result: aftermath.result,
    violations: judged.violations.map((violation) => (violation === first ? { ...first, ...diagnosis } : violation)),
    coverage: [...judged.coverage, ...accounts.coverage, ...livenessLimits(judged, liveness)],
  };
}

function isWorthFollowing({ run, options }: EndedRun): boolean {
  const [first] = run.violations;
  if (run.result.ending !== 'finished' && !hasPassedChecks(run)) return false;
  return first === undefined ? shortcutsFor(run, options)?.isSuperseded(run) !== true : isLiveness(first);
}

function allAccounts(ended: EndedRun): Accounts {
  const { run, options, repetitions } = ended;
  const unserved = findUnserved(run);
  const isSeparate = needsUndisturbedEnd(run, unserved);
  const isJoint = !isSeparate && unserved.length > 0;
  const shortcuts = isJoint ? undefined : shortcutsFor(run, options);
  const { symptoms, ...findings } = followUp(ended, shortcuts, () => (isJoint ? findUnserved(run) : []));
  const followed: FollowedSubjects = isSeparate
    ? followUnserved(run, unserved, { unused: undefined, repetitions, isBrief: options.continuesBriefly === true })
    : findings;
  const liveness = followed.judge.conclude(repetitions);
  const reported = liveness.subjects.filter(({ isReported, stall }) => isReported && !isMerelyLong(stall, findings));
  return {
    liveness,
    findings,
    stalls: reported.map(({ stall }) => stall),
    warnings: inOrder([...findWarnings(findings, reported), ...violationIn(followed, run)]),
    coverage: limitsOf(findings),
    ...(symptoms && { symptoms }),
  };
}

/** Looks only for subjects that are never served, which is all that `failsIfStuck` needs. */
function livenessAccounts({ run, options, aftermath, repetitions }: EndedRun): Accounts {
  const unused = options.live === true ? undefined : aftermath;
  const followed = followUnserved(run, findUnserved(run), {
    unused,
    repetitions,
    isBrief: options.continuesBriefly === true,
  });
  const liveness = followed.judge.conclude(repetitions);
  const reported = liveness.subjects.filter(
    ({ isReported, answer }) => isReported && answer !== 'late' && answer !== 'by design' && answer !== 'excused',
  );
  const warnings = [...reported.map(advisingWarningOf), ...violationIn(followed, run)];
  return { liveness, stalls: reported.map(({ stall }) => stall), warnings, coverage: [] };
}

function violationIn({ continuation }: FollowedSubjects, { result }: JudgedRun): Warning[] {
  return continuation === undefined ? [] : lateViolation(continuation, beforeFinalReads(result).virtualTime);
}

/** A continuation is never shortened if a verdict or a diagnosis depends on it. */
function shortcutsFor(run: JudgedRun, options: RunOptions): ContinuationShortcuts | undefined {
  const { strict = false } = run.scenario;
  return hasPassedChecks(run) && strict === false ? options.shortcuts : undefined;
}

/** Completes a run that cannot be continued. */
export function withStallWarnings(run: JudgedRun, others: readonly Warning[] = []): RunEvidence {
  const stalls = run.stalls.map((stall) => warningOf({ stall, cause: causeOfStall(stall), sequel: null }));
  return { ...run, warnings: [...others, ...stalls] };
}

function limitsOf({ run, isConclusive, trouble, outstanding, violation, obstacle }: Findings): CheckCoverage[] {
  const limits: CheckCoverage[] = [];
  if (!isConclusive) {
    const why = violation?.message ?? obstacle ?? 'it reached its limit of work';
    const reason = `work was still outstanding ${roughly(trouble.now - outstanding.end)} after the run, when the simulation stopped: ${why}`;
    limits.push({ check: 'hangs', reason, isRequired: false });
  }
  const { scenario, added, result } = run;
  const unexplained = (reason: string): number => limits.push({ check: 'causes of errors', reason, isRequired: false });
  const settledAt = beforeFinalReads(result).quietSince + patienceOf(scenario);
  // The fuzzer's own permanent faults are in only a few runs of a campaign.
  const isPermanent = added.faults === undefined && trouble.faults.some(({ to }) => to >= scenario.until);
  if (scenario.history === 'measured' && trouble.unknown.length >= MEASURED_UNKNOWN_MAX)
    unexplained(`history is "measured", so only the first ${MEASURED_UNKNOWN_MAX} are examined`);
  else if (isPermanent && trouble.unknown.some(({ startedAt }) => startedAt > settledAt && startedAt < scenario.until))
    unexplained('a fault lasted until the end of the run, and so could explain any error or timeout');
  return limits;
}

/** Two continuations may end in the same violation. */
function merged(known: readonly Warning[], found: readonly Warning[]): readonly Warning[] {
  const added = found.filter(({ cause }) => !known.some((warning) => warning.cause === cause));
  return added.length === 0 ? known : inOrder([...known, ...added]);
}

function inOrder(warnings: readonly Warning[]): Warning[] {
  return WARNING_KINDS.flatMap((kind) => warnings.filter((one) => one.kind === kind).slice(0, WARNINGS_MAX));
}

/** Says what is stuck in a run with a liveness violation or, if nothing is, when it recovered. */
function diagnosisOf(
  run: JudgedRun,
  warnings: readonly Warning[],
  liveness: Liveness,
  findings: Findings | undefined,
): Pick<Violation, 'diagnosis' | 'cause'> {
  // One node may serve again while another is deadlocked.
  const hang = warnings.find(({ kind }) => kind === 'hang');
  if (hang !== undefined) return { diagnosis: hang.message, cause: hang.cause };
  if (findings?.awaited === undefined)
    return serviceDiagnosis(
      run,
      liveness,
      warnings.filter(({ kind }) => kind === 'stall'),
    );
  const { awaited, outstanding, trouble } = findings;
  const { heldAt } = awaited;
  if (heldAt === undefined) return { diagnosis: awaited.waitingText(trouble) };
  if (heldAt > outstanding.end && outstanding.hasActiveFault)
    return {
      diagnosis: `the condition held at ${roughly(heldAt)}, but only after splitbrain had ended the permanent faults`,
    };
  return { diagnosis: `the condition is late, not stuck: it held at ${roughly(heldAt)}`, cause: 'late' };
}

/** Adds the warnings of invariants. They cost nothing, so even a run that looks for no other warnings has them. */
export function withBrokenRules(run: RunEvidence): RunEvidence {
  const { brokenRules = [] } = run.result;
  if (brokenRules.length === 0) return run;
  const warnings = brokenRules.map(({ event: _, ...rule }) => ({ ...rule, cause: withoutNames(rule.message) }));
  return { ...run, warnings: [...warnings, ...run.warnings] };
}

/** Adds to the diagnosis of a missed deadline, if a connection spent most of the time since the faults in back-off. */
function withBackOff(run: RunEvidence, backOffs: readonly BackOff[]): RunEvidence {
  const [first, ...others] = run.violations;
  const { quietSince, virtualTime } = run.result;
  const [longest] = backOffs.filter(({ since }) => since <= quietSince).sort((a, b) => b.until - a.until);
  if (first === undefined || longest === undefined) return run;
  const { node, peer, since, until } = longest;
  const allowed = (first.time ?? virtualTime) - quietSince;
  if (until - quietSince < Math.max(US_PER_SECOND, allowed / 2)) return run;
  const sentence =
    `TCP's back-off keeps a connection from ${node} to ${peer} silent from ${formatDuration(since)} until ` +
    `${roughly(until - quietSince)} after the last fault (reconnect after a timeout, or allow more time)`;
  const diagnosis = first.diagnosis === undefined ? sentence : `${sentence}; ${first.diagnosis}`;
  return { ...run, violations: [{ ...first, diagnosis }, ...others] };
}
