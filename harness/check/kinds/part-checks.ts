import type { ConsistencyLevel } from '../../../checkers/index.js';
import type { Guarantee, History } from '../../../engine/index.js';
import { partsOf } from '../../../engine/layout/parts-of.js';
import { qualified } from '../../../engine/protocol/system-layout.js';
import { withFields } from '../../../engine/run-result.js';
import type { Scenario } from '../../schema/scenario.js';
import { boundaryViolations, checkBoundary, INCOMPLETE } from '../boundaries.js';
import type { Check, CheckResult, Corruptions, FinishedRun } from '../check.js';
import { historyCorruptions } from '../corruptions.js';
import { guaranteeOf } from '../guarantees.js';
import type { HistoryCheck } from '../../history/history-check.js';
import { historyCheckOf } from '../../history/history-checks.js';
import { whyGivenUp, whyHistoryUnchecked } from '../undecided.js';

/** The check of the calls to each part of a composed system: its own `check`, or else the guarantee of its protocol. */
export function partChecks({ parts = {} }: Scenario): Check[] {
  return Object.entries(parts).map(([part, settings]) => {
    const check = historyCheckOf(settings);
    return {
      name: check && qualified(part, check.name),
      stage: 'history',
      judge: (run) => judge(part, check, run),
      corruptions: (run, passed) => corruptions(part, check, run, passed),
    };
  });
}

function judge(
  part: string,
  check: HistoryCheck | undefined,
  { scenario, result, evidence, needsQuietPeriod }: FinishedRun,
): CheckResult {
  const copies = checkBoundary(part, scenario, result, evidence, needsQuietPeriod);
  if (copies.length === 0) return { violations: [], coverage: [] };
  // A part counts as checked if one of its copies was, since a short run may send nothing to some shards.
  const reasons = copies.map(({ judgement, history }) => whyHistoryUnchecked(judgement, history));
  const reason = reasons.includes(null) ? null : reasons[0]!;
  const stopped = check && copies.find(({ judgement }) => whyGivenUp(judgement) !== undefined);
  return {
    violations: boundaryViolations(copies, check, result),
    coverage: [{ check: qualified(part, copies[0]!.level), reason, isRequired: check?.isRequired === true }],
    unfinished: stopped && `at the boundary of ${stopped.copy}: ${whyGivenUp(stopped.judgement)}`,
    hasDoubt: copies.some(({ judgement }) => judgement?.open === INCOMPLETE),
    details: { boundaries: copies },
  };
}

function corruptions(part: string, own: HistoryCheck | undefined, run: FinishedRun, passed: CheckResult): Corruptions {
  const { scenario, result } = run;
  const index = partsOf(scenario).findIndex(({ name }) => name === part);
  const check = own ?? guaranteeAsCheck(guaranteeOf(partsOf(scenario)[index]!, scenario, result)!);
  const checked = passed.details!.boundaries!.filter(({ judgement }) => judgement?.verdict === 'ok');
  const withCalls = (copy: string, history: History): FinishedRun => {
    const histories = (): Map<string, History> => new Map([[copy, history]]);
    const calls = { ...result.parts![index]!, histories, guaranteedHistories: histories };
    return { ...run, result: withFields(result, { parts: result.parts!.with(index, calls) }) };
  };
  return historyCorruptions(
    check,
    checked.map(({ copy, history }) => ({ history, replace: (corrupted) => withCalls(copy, corrupted) })),
  );
}

function guaranteeAsCheck({ consistency, model }: Guarantee): HistoryCheck {
  return historyCheckOf({ check: { consistency: consistency as ConsistencyLevel, model } })!;
}
