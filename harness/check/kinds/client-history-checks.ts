import type { Breach, Judgement } from '../../../checkers/index.js';
import { isHistoryKept } from '../../../engine/config.js';
import type { History, Violation, ViolationKind } from '../../../engine/index.js';
import type { Scenario } from '../../schema/scenario.js';
import type { Check, CheckResult, Corruptions, FinishedRun } from '../check.js';
import { historyCorruptions, withHistory } from '../corruptions.js';
import { checkedPart, type HistoryCheck } from '../../history/history-check.js';
import { historyCheckOf } from '../../history/history-checks.js';
import { judgeWithResends, withRetryEvidence } from '../../history/retry-evidence.js';
import { withOrigin } from '../origin.js';
import { checkRunHistory, timeOfViolation } from '../../history/run-history.js';
import { whyGivenUp, whyHistoryUnchecked } from '../undecided.js';
import { breachKind } from '../../history/breach-kind.js';

/** The scenario's `check`, applied to the history of the clients. */
export function clientHistoryChecks(scenario: Scenario): Check[] {
  const check = historyCheckOf(scenario);
  if (check === undefined) return [];
  return [
    {
      name: check.name,
      stage: 'history',
      configure: (config) => ({
        ...config,
        isAnswer: check.isAnswer,
        recordsFates: check.usesFates === true && isHistoryKept(config),
      }),
      judge: (run) => judge(check, run),
      corruptions: (run) => corruptions(check, run),
    },
  ];
}

function judge(check: HistoryCheck, { scenario, result, evidence, needsQuietPeriod }: FinishedRun): CheckResult {
  const judged = (history: History): Judgement | null =>
    checkRunHistory(check, history, result, evidence, needsQuietPeriod);
  const asRecorded = judged(result.history);
  // Operations with unknown outcomes only add ways to pass, and make the check much slower.
  const needsResends = !check.hasSessions && asRecorded?.verdict === 'violation';
  const checked = needsResends ? judgeWithResends(check, result, judged) : asRecorded;
  const judgement = evidence && checked !== null ? withRetryEvidence(checked, check, result) : checked;
  const violations = (judgement?.breaches ?? []).map((breach) =>
    asViolation(breach, breachKind(check, judgement!, breach.property, result), result.history),
  );
  const reason = whyHistoryUnchecked(judgement, result.history);
  return {
    // Finding the origin checks every boundary, so it is skipped along with the evidence, as when shrinking.
    violations: violations.map((one, i) => (evidence && i === 0 ? withOrigin(one, scenario, result) : one)),
    coverage: [{ check: check.name, reason, isRequired: check.isRequired }],
    unfinished: whyGivenUp(judgement),
    details: { judgement },
  };
}

function corruptions(check: HistoryCheck, run: FinishedRun): Corruptions {
  const replace = (corrupted: History): FinishedRun => withHistory(run, corrupted);
  const { history } = run.result;
  function* asRuns(copies: Iterable<History>): Iterable<FinishedRun> {
    for (const copy of copies) yield replace(copy);
  }
  const removals = [...(check.updateRemovals?.(checkedPart(check, history)) ?? [])];
  return {
    ...historyCorruptions(check, [{ history, replace }]),
    removals: removals.map((removal) => ({ ...removal, copies: asRuns(removal.copies) })),
  };
}

function asViolation(breach: Breach, kind: ViolationKind, history: History): Violation {
  const { property, message, evidence } = breach;
  const time = timeOfViolation(breach, history);
  return { kind, property, message, ...(time !== undefined && { time }), evidence };
}
