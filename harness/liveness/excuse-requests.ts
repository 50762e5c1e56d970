import type { Micros, ScriptedOperation } from '../../engine/index.js';
import { editAdvice } from '../wording/edit-advice.js';
import { nameList } from '../wording/name-list.js';
import type { Repetitions } from '../run/repetitions.js';
import type { JudgedRun } from '../check/scenario-run.js';
import { alsoStuckIn } from './control-run.js';
import { exemptionLine } from './exemptions.js';
import { lostScript, ownScript } from './lost-script.js';
import { lastingRefusals } from './service-record.js';
import type { StuckAttempts, SubjectResult } from './unserved-subject.js';

/** Each omission costs a run, so only this many lost requests are also left out one by one. */
const SINGLE_OMISSIONS_MAX = 4;

/**
 * Revises the answers for stuck requests that a healthy system would not serve either: with the whole script, or without
 * the scripted requests that the faults took away.
 */
export function excuseRequests(
  run: JudgedRun,
  results: readonly SubjectResult[],
  repetitions: Repetitions,
  horizon: Micros,
): readonly SubjectResult[] {
  const { scenario } = run;
  const requests = results.flatMap(({ stuck }) => stuck ?? []);
  if (requests.length === 0) return results;

  const stuckWithout = (omitted: readonly ScriptedOperation[], asked: readonly StuckAttempts[]): StuckAttempts[] => {
    if (asked.length === 0) return [];
    const script = ownScript(scenario).filter((scripted) => !omitted.includes(scripted));
    const comparison = { original: run.result.history, horizon, omitsRequests: omitted.length > 0 };
    return repetitions.withoutFaults(scenario, (control) => alsoStuckIn(control, asked, comparison), script) ?? [];
  };
  const waiting = requests.filter(({ failures }) => lastingRefusals(failures).length === 0);
  const blocking = stuckWithout([], waiting);
  const dependencies = new Map<StuckAttempts, readonly ScriptedOperation[]>();
  for (const omitted of omissionsOf(lostScript(run))) {
    const unexplained = requests.filter((stuck) => !blocking.includes(stuck) && !dependencies.has(stuck));
    for (const stuck of stuckWithout(omitted, unexplained)) dependencies.set(stuck, omitted);
  }

  return results.map((result) => {
    const { stuck } = result;
    if (stuck === undefined) return result;
    const needed = dependencies.get(stuck);
    if (needed !== undefined) return asDependent(run, result, needed);
    const advised =
      scenario.isBuiltIn === true
        ? result
        : { ...result, exemptionLine: exemptionLine(scenario, stuck.request, stuck.failures) };
    return blocking.includes(stuck) ? asBlocking(advised) : advised;
  });
}

/** The results for the whole service, and for its subjects. */
interface Answers {
  readonly service: SubjectResult | undefined;
  readonly subjects: readonly SubjectResult[];
}

/**
 * Revises the answer for a service that serves nothing, given the results of `excuseRequests`. Returns null unless a
 * request depends on a lost scripted one, and no other subject is stuck.
 */
export function excuseStoppedService({ scenario }: JudgedRun, { service, subjects }: Answers): Answers | null {
  const isDependent = ({ answer, stuck }: SubjectResult): boolean => answer === 'excused' && stuck !== undefined;
  if (!subjects.some(isDependent) || subjects.some(({ answer }) => answer === 'stuck')) return null;
  const advice = editAdvice(scenario, '; to repeat it, set clients.retry, with a timeout that outlasts the faults');
  return {
    service: service?.answer === 'stuck' ? { ...service, answer: 'excused' } : service,
    subjects: subjects.map((result) => (isDependent(result) ? { ...result, sequel: result.sequel + advice } : result)),
  };
}

/**
 * Returns the sets of requests to leave out of the control runs. A request that timed out may still have taken effect. For
 * example, if both `freeze` and `thaw` timed out, only a run that lacks just `thaw` stays frozen.
 */
function omissionsOf(lost: readonly ScriptedOperation[]): (readonly ScriptedOperation[])[] {
  const singles = lost.slice(-SINGLE_OMISSIONS_MAX).map((scripted) => [scripted]);
  return lost.length > 1 ? [lost, ...singles] : singles;
}

function asDependent(
  { stalls }: JudgedRun,
  result: SubjectResult,
  needed: readonly ScriptedOperation[],
): SubjectResult {
  const names = nameList([...new Set(needed.map(({ request }) => request))], 'or');
  const sequel = `${result.sequel}; it depends on the scripted ${names}, which did not succeed`;
  return { ...result, answer: 'excused', sequel, isReported: stalls.includes(result.stall) };
}

function asBlocking(result: SubjectResult): SubjectResult {
  const sequel = `${result.sequel}; it also waits without faults, so it is a blocking call or a deadlock`;
  return { ...result, answer: 'blocking', sequel };
}
