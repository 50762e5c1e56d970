import type { PartySilence } from '../../engine/clients/operation-ledger.js';
import type { Micros, RunResult, Violation } from '../../engine/index.js';
import { isServed, TIMED_OUT } from '../../engine/operations/is-served.js';
import type { JudgedRun } from '../check/scenario-run.js';
import { descriptionOf } from '../description/system-description.js';
import { exemptionLine, isExempt } from '../liveness/exemptions.js';
import { lastingFaultsOf } from '../liveness/lasting-faults.js';
import type { Liveness } from '../liveness/liveness-judge.js';
import { FAILURES_MIN } from '../liveness/service-record.js';
import type { SubjectResult } from '../liveness/unserved-subject.js';
import type { Scenario } from '../schema/scenario.js';
import { asViolation, STUCK, warningKindOf, type Warning, type WarningKind } from '../wording/warning.js';
import type { Findings } from './find-warnings.js';
import type { EndedRun } from './follow-up.js';
import { EXEMPTION_ADVICE, warningOf } from './liveness-report.js';
import { beforeFinalReads } from '../description/final-reads.js';

/** The kinds of warning that can be defects, if the continuation leaves no doubt. */
const ENDLESS: readonly (WarningKind | undefined)[] = ['stall', 'hang', 'chatter'];
/** A lossy network can defeat a few attempts in a row, but not this many. */
const VAIN_ATTEMPTS_MIN = 20;
/** With this many changes between the nodes that answer, serving is no duty of a single leader. */
const ALTERNATIONS_MIN = 4;

/** Returns the option by which endless waiting fails a run. A scenario that shows another violation is broken on purpose. */
export function stuckRuleOf({ expects }: Scenario): { failsIfStuck: boolean } {
  return { failsIfStuck: typeof expects !== 'object' || ENDLESS.includes(warningKindOf(expects.violation)) };
}

/**
 * Returns the violations that a continuation has proved: something has stopped serving for good, or never comes to rest.
 *
 * @param findings undefined if the continuation has followed only the unserved subjects
 */
export function findDefects(
  { run, repetitions }: Pick<EndedRun, 'run' | 'repetitions'>,
  warnings: readonly Warning[],
  { subjects }: Liveness,
  findings: Findings | undefined,
): Violation[] {
  const stuck = subjects.filter((subject) => isNeverServed(subject, run)).map(stuckViolation);
  const unanswered =
    findings === undefined || findings.outstanding.hasActiveFault
      ? []
      : waitsIn(warnings, { ...findings, repetitions });
  const chatter = warnings.filter(({ kind }) => kind === 'chatter').map(asViolation);
  // A hang has a source line, and so says more, unless the scenario has asked for `progress` by name.
  const ofService = run.scenario.progress === undefined ? [unanswered, stuck] : [stuck, unanswered];
  return ofService.find(({ length }) => length > 0) ?? chatter;
}

/** Only `progress` claims service within the clients' timeout, or under a lasting fault that the scenario has written. */
function isNeverServed({ answer, stall }: SubjectResult, run: JudgedRun): boolean {
  if (answer !== 'stuck' && answer !== 'blocking') return false;
  if (answer === 'stuck' && run.scenario.progress !== undefined) return true;
  return !(stall.request !== undefined && answersTooLate(run)) && !isExplainedByFault(run);
}

/** True if the nodes still reply, but only after the clients have given up. */
function answersTooLate({ result }: JudgedRun): boolean {
  const { recovery, quietSince, virtualTime } = beforeFinalReads(result);
  return recovery?.lateReplies?.some((time) => time > (quietSince + virtualTime) / 2) === true;
}

/** The fuzzer's permanent outages are left to its judge, which knows whether the scenario claims them. */
function isExplainedByFault({ scenario, result }: JudgedRun): boolean {
  const lasting = lastingFaultsOf(result);
  if (scenario.progress !== undefined || lasting.length === 0) return false;
  if (lasting.some(({ fault }) => fault.do !== 'crash')) return true;
  return scenario.plan === undefined && descriptionOf(scenario).timeline.hasLastingFault;
}

function stuckViolation(result: SubjectResult): Violation {
  return { ...asViolation(warningOf(result)), property: STUCK, ...exemptionDetails(result.exemptionLine) };
}

function exemptionDetails(line: string | undefined): Pick<Violation, 'details'> {
  return line === undefined ? {} : { details: [EXEMPTION_ADVICE, line] };
}

type Evidence = Findings & Pick<EndedRun, 'repetitions'>;

function waitsIn(warnings: readonly Warning[], findings: Evidence): Violation[] {
  const { scenario } = findings.run;
  return warnings.flatMap((warning) => {
    const request = unansweredRequest(warning, findings);
    if (request === undefined) return [];
    const line = scenario.isBuiltIn === true ? undefined : exemptionLine(scenario, request, []);
    return { ...asViolation(warning), ...exemptionDetails(line) };
  });
}

/** Returns the request of the workload that a warning shows to be unanswered for good, if there is one. */
function unansweredRequest({ kind, node }: Warning, findings: Evidence): string | undefined {
  const { run, outstanding, trouble } = findings;
  if (kind === 'stall')
    return outstanding.silences(trouble).find((silence) => silence.party === node && isForGood(silence, findings))
      ?.request;
  if (kind !== 'hang') return undefined;
  const overdue = outstanding.overdue(trouble).find((operation) => operation.node === node);
  if (overdue !== undefined) return overdue.request;
  const calls = outstanding.waits(trouble).filter((wait) => wait.node === node && wait.isRequest === true);
  // An operation without a result has waited for the call, whether the simulator or its client then gave up.
  const unanswered = [...trouble.unknown, ...trouble.open.map((operation) => ({ ...operation, endedAt: Infinity }))];
  return unanswered.find(
    ({ request, startedAt, endedAt }) =>
      !isExempt(run.scenario, request) && calls.some(({ since }) => since >= startedAt && since <= endedAt),
  )?.request;
}

/** True if a party's requests time out, and either no node answers them, or only a node that should has fallen silent. */
function isForGood(silence: PartySilence, evidence: Evidence): boolean {
  const { run, trouble, probes, outstanding } = evidence;
  const { request, party, attempts } = silence;
  const last = trouble.unknown.findLast((one) => one.request === request && [one.node, one.client].includes(party));
  // An operation that succeeds at another node leaves no unknown outcome.
  const isRetried = Boolean(run.scenario.clients?.retry) && (last?.endedAt ?? -1) < silence.since;
  if (!(isRetried || last?.error === TIMED_OUT) || answersTooLate(run)) return false;
  if (probes.servedAt.has(request)) return isDeadNode(silence, evidence);
  if (!outstanding.isLossy) return attempts >= FAILURES_MIN;
  // The attempts are spread over the clients and the requests, so a silence of the whole system counts as one.
  return (probes.servedAt.size === 0 ? Math.max(attempts, probes.completed) : attempts) >= VAIN_ATTEMPTS_MIN;
}

/**
 * True for a node that used to answer and has fallen silent, in a system whose nodes take turns in answering. A former
 * leader may ignore clients by design, and so may a node that is no longer a member.
 */
function isDeadNode(silence: PartySilence, { run: { scenario, result }, repetitions }: Evidence): boolean {
  const { request, isClient, hasAnswered, attempts, since } = silence;
  if (isClient || !hasAnswered || attempts < FAILURES_MIN) return false;
  if ((scenario.membership ?? scenario.standby) !== undefined) return false;
  if (takeTurns(result, request, Math.max(since, result.quietSince))) return true;
  // If only one node is left, a run without faults shows whether it should have been alone.
  const healthy = { until: scenario.until, clientsStop: undefined };
  return repetitions.undisturbed(healthy, (aftermath) => takeTurns(aftermath.result, request, 0)) === true;
}

function takeTurns({ history }: RunResult, request: string, from: Micros): boolean {
  const answers = history.filter((event) => event.f === request && event.time > from && isServed(event));
  return answers.filter(({ node }, i) => i > 0 && node !== answers[i - 1]!.node).length >= ALTERNATIONS_MIN;
}
