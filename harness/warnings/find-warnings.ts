import { TIMED_OUT } from '../../engine/operations/is-served.js';
import type { PartySilence, UnknownOutcome } from '../../engine/clients/operation-ledger.js';
import type { Continuation } from '../../engine/control/aftermath.js';
import { kindOf } from '../../engine/faults/fault.js';
import type { Micros, StackFrame } from '../../engine/index.js';
import type { ProgramTrouble, Wait } from '../../engine/programs/wait.js';
import { withoutNames } from '../without-names.js';
import { growingQueues } from '../load/growing-queues.js';
import { isExempt, exemptionLine } from '../liveness/exemptions.js';
import { recoveryStart } from '../liveness/recovery-period.js';
import type { Stall } from '../liveness/stalls.js';
import type { LivenessJudge } from '../liveness/liveness-judge.js';
import { advisingWarningOf, warningOf } from './liveness-report.js';
import type { SubjectResult } from '../liveness/unserved-subject.js';
import { beforeFinalReads } from '../description/final-reads.js';
import type { JudgedRun } from '../check/scenario-run.js';
import { Excuses } from '../liveness/excuses.js';
import { FollowerRefusals } from './follower-refusals.js';
import { lostCommits } from './lost-commits.js';
import { located } from './located.js';
import { programFailures } from './program-failures.js';
import type { AwaitedCondition } from './awaited-condition.js';
import type { Outstanding } from './outstanding.js';
import type { SteadyContinuation } from './steady-continuation.js';
import { atLine, errorKey, oneLine, roughly } from '../wording/warning-text.js';
import type { Warning } from '../wording/warning.js';
import { lastingFaultsOf } from '../liveness/lasting-faults.js';
import { editAdvice } from '../wording/edit-advice.js';

const NAMES_MAX = 4;

/** A run, and its state at the end of its continuation. A run with nothing outstanding is its own continuation. */
export interface Findings extends Continuation {
  readonly run: JudgedRun;
  /** The state before the continuation. */
  readonly atEnd: ProgramTrouble;
  readonly outstanding: Outstanding;
  readonly judge: LivenessJudge;
  readonly awaited: AwaitedCondition | undefined;
  /** False if the continuation was cut too short to tell late from never. */
  readonly isConclusive: boolean;
  /** Present if the continuation was allowed to end before its limits. */
  readonly steady: SteadyContinuation | undefined;
  readonly locate: (frame: StackFrame) => StackFrame;
}

/** @param reported the subjects that were not served in time */
export function findWarnings(findings: Findings, reported: readonly SubjectResult[]): Warning[] {
  const stopped = findings.isConclusive ? [...waits(findings), ...silences(findings, reported)] : [];
  return [
    ...lostCommits(findings.atEnd, findings.run.scenario),
    ...programFailures(findings.trouble, findings.outstanding.end, findings.locate),
    ...stalls(findings, reported),
    ...stopped,
    ...queues(findings),
    ...guesses(findings.atEnd),
    ...unknownOutcomes(findings),
    // A node that the scenario had left down for good need not be able to restart, so its failure does not count.
    ...(findings.outstanding.hasActiveFault ? [] : lateViolation(findings, findings.outstanding.end)),
  ];
}

/** True for a request that takes longer than the whole run, such as a long poll, but then succeeds in time. */
export function isMerelyLong({ request, part }: Stall, { run, probes, trouble }: Findings): boolean {
  if (part !== undefined || !probes.servedAt.has(request!)) return false;
  const hasEnded = run.result.history.some(({ f, type }) => f === request && type !== 'invoke');
  return !hasEnded && !trouble.unknown.some((one) => one.request === request);
}

function queues(findings: Findings): Warning[] {
  const { scenario, result, added, violations } = findings.run;
  if (violations[0]?.property === 'recovery') return [];
  const workload = beforeFinalReads(result);
  return growingQueues(scenario, workload, recoveryStart(workload.quietSince, scenario, added))
    .filter((queue) => !isMerelyLong(queue, findings))
    .map(({ part, request, message }) => ({ kind: 'queue', message, cause: part ?? request!, ...(part && { part }) }));
}

function guesses({ guessedRole }: ProgramTrouble): Warning[] {
  if (guessedRole?.readBy === undefined) return [];
  const { node, readBy, reason } = guessedRole;
  return [
    { kind: 'guess', message: `${readBy} relies on a guess about the role of ${node}: ${reason}`, cause: readBy, node },
  ];
}

function waits(findings: Findings): Warning[] {
  const { trouble, outstanding } = findings;
  const all = outstanding.waits(trouble);
  // Calls that hang also keep their connections, and that is no leak of its own.
  const hangs = all.filter(({ kind }) => kind === 'hang');
  const isLocated = all.some(({ stack }) => stack !== undefined);
  const shown = (hangs.length > 0 ? hangs : all).filter(({ stack }) => stack !== undefined || !isLocated);
  const causeOf = ({ stack, subject }: Wait): string => atLine(stack?.slice(0, 1)) || withoutNames(subject);
  const found = Array.from(Map.groupBy(shown, causeOf), ([cause, alike]): Warning => {
    const { kind, node, subject, since, reason, stack: frames } = alike[0]!;
    const { at, ...stack } = located(frames, findings.locate);
    const state = kind === 'hang' ? `is still waiting after ${roughly(trouble.now - since)}` : 'have built up';
    const others = alike.length > 1 ? ` (and ${alike.length - 1} more like it)` : '';
    const message = `${node}: ${subject} ${state}${at}${reason === undefined ? '' : `: ${reason}`}${others}${shortcutNote(findings.steady)}`;
    return { kind, message, cause, node, ...stack };
  });
  // An operation stays open only if its client's timeout is longer than the continuation.
  const open = hangs.length > 0 ? [] : outstanding.overdue(trouble).slice(0, 1);
  return found.concat(
    open.map(({ node, request, startedAt }) => {
      const message = `${node}: the request ${request} is still unanswered after ${roughly(trouble.now - startedAt)}`;
      return { kind: 'hang', message, cause: request, node };
    }),
  );
}

function shortcutNote(steady: SteadyContinuation | undefined): string {
  return steady?.isReached === true ? ' (not followed further, because it never ended in sample runs)' : '';
}

function stalls({ run, trouble, outstanding }: Findings, reported: readonly SubjectResult[]): Warning[] {
  return reported.map((result): Warning => {
    if (isOpenQuestion(result, run)) return { ...asQuestion(result, run), isQuestion: true };
    if (result.answer !== 'late') return advisingWarningOf(result);
    // Probes are a light load, and one of them may succeed although most requests fail.
    const isDoubtful = run.scenario.clients?.rate !== undefined || outstanding.silences(trouble).length > 0;
    return isDoubtful ? warningOf({ ...result, sequel: null }) : { ...warningOf(result), kind: 'late' };
  });
}

/** True if a request had stopped, and the continuation ended too soon to say whether for good. */
function isOpenQuestion({ isCutShort = false, stall }: SubjectResult, { result }: JudgedRun): boolean {
  return isCutShort && stall.request !== undefined && lastingFaultsOf(result).length === 0;
}

function asQuestion(result: SubjectResult, { scenario }: JudgedRun): Warning {
  const warning = warningOf(result);
  const line = exemptionLine(scenario, result.stall.request!, []);
  const advice = `. If it must be served by then, add strict: [stall]; if it may wait, add ${line}`;
  return { ...warning, message: warning.message + editAdvice(scenario, advice) };
}

/** Reports the nodes that answered none of the probes either or, if there are none, the clients that got no answer. */
function silences({ trouble, probes, outstanding }: Findings, reported: readonly SubjectResult[]): Warning[] {
  const isReported = ({ request }: PartySilence): boolean =>
    reported.some(
      ({ stall, answer }) =>
        stall.request === request && (answer === 'stuck' || answer === 'blocking' || !probes.servedAt.has(request)),
    );
  const all = outstanding.silences(trouble).filter((one) => one.lastAskedAt > outstanding.end && !isReported(one));
  const ofNodes = all.filter(({ isClient }) => !isClient);
  const shown = (ofNodes.length > 0 ? ofNodes : all).sort((a, b) => a.since - b.since);
  if (shown.length === 0) return [];
  const { party, request, since, isClient } = shown[0]!;
  const error = trouble.unknown.findLast(
    (one) => one.request === request && [one.node, one.client].includes(party),
  )?.error;
  const cause = isClient ? 'stopped getting results of' : 'stopped serving';
  const message =
    `${names(shown.map((one) => one.party))} ${cause} ${names(shown.map((one) => one.request))} at ${roughly(since)}, ` +
    `and had not resumed after ${roughly(trouble.now - since)} (${oneLine(error ?? 'no answer')})`;
  return [{ kind: 'stall', message, cause, node: party }];
}

function unknownOutcomes(findings: Findings): Warning[] {
  const { run, trouble, outstanding } = findings;
  if (trouble.unknown.length === 0) return [];
  const excuses = new Excuses(run, trouble);
  const silent = Map.groupBy(outstanding.silences(trouble), ({ party }) => party);
  const hasRecovered = ({ request, node, client, endedAt }: UnknownOutcome): boolean =>
    silent.size === 0 ||
    ![node, client].some((party) => silent.get(party)?.some((one) => one.request === request && one.since <= endedAt));
  const asserted = new Set(trouble.assertions.map(({ node, time }) => `${node} ${time}`));
  const refusals = new FollowerRefusals(trouble);
  const unexplained = trouble.unknown.filter(
    (one) =>
      one.startedAt <= outstanding.end &&
      !excuses.excuses(one, hasRecovered(one)) &&
      !(one.error === TIMED_OUT && isExempt(run.scenario, one.request)) &&
      !asserted.has(`${one.client} ${one.endedAt}`) &&
      !(refusals.includes(one) && hasRecovered(one)),
  );
  const groups = Map.groupBy(unexplained, ({ error, stack }) => errorKey(error) + atLine(stack?.slice(0, 1)));
  return Array.from(groups, ([cause, all]): Warning => {
    const { error, node, endedAt: time, startedAt, event, stack: frames } = all[0]!;
    const { at, ...stack } = located(frames ?? servedStack(all[0]!, findings), findings.locate);
    const requests = names(all.map(({ request }) => request));
    const often = `${all.length === 1 ? 'once' : `${all.length} times`} ${circumstancesAt(time, run)}`;
    if (error !== TIMED_OUT || frames !== undefined)
      return {
        kind: 'error',
        message: `${requests} failed ${often}${at}: ${oneLine(error)}`,
        cause,
        node,
        time,
        ...stack,
      };
    const settled = trouble.settledAt.get(event);
    const first = `the first was sent to ${node} at ${roughly(startedAt)}${settled === undefined ? '' : `, and settled at ${roughly(settled)}`}`;
    return { kind: 'timeout', message: `${requests} timed out ${often}; ${first}`, cause, node, time };
  });
}

/** Returns the stack of the error with which a function of `serve` has answered an operation, if one has. */
function servedStack(operation: UnknownOutcome, { trouble }: Findings): Warning['stack'] {
  const { error, startedAt, endedAt } = operation;
  const during = trouble.servedErrors?.filter(({ time }) => time >= startedAt && time <= endedAt);
  return during?.findLast(({ request, message }) => request === operation.request && message === error)?.stack;
}

/** A fault excuses errors only for a while, but the damage that it did to a disk stays, and may well be their cause. */
function circumstancesAt(time: Micros, { result }: JudgedRun): string {
  const damage = result.struckFaults.findLast(
    (fault) => fault.do === 'disk' && kindOf(fault).lasts?.(fault) === false && (fault.at ?? 0) <= time,
  );
  return damage === undefined
    ? 'with no fault to explain it'
    : `after a disk was damaged at ${roughly(damage.at ?? 0)}`;
}

/** @param end the time at which the run ended */
export function lateViolation({ violation, trouble }: Continuation, end: Micros): Warning[] {
  if (violation === undefined) return [];
  const { property, message, stack } = violation;
  const text = `${property} is violated ${roughly(trouble.now - end)} after the run${atLine(stack)}: ${oneLine(message)}`;
  return [{ kind: 'late-violation', message: text, cause: errorKey(message), ...(stack && { stack }) }];
}

function names(all: readonly string[]): string {
  const distinct = [...new Set(all)];
  const more = distinct.length > NAMES_MAX ? ` and ${distinct.length - NAMES_MAX} more` : '';
  return distinct.slice(0, NAMES_MAX).join(', ') + more;
}
