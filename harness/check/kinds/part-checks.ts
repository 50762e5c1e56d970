import { qualified } from '../../../engine/protocol/system-layout.js';
import type { Scenario } from '../../schema/scenario.js';
import { boundaryViolations, checkBoundary } from '../boundaries.js';
import type { Check, CheckResult, FinishedRun } from '../check.js';
import type { HistoryCheck } from '../history/history-check.js';
import { historyCheckOf } from '../history/history-checks.js';
import { whyGivenUp, whyHistoryUnchecked } from '../undecided.js';

/** The check of the calls to each part of a composed system: its own `check`, or else the guarantee of its protocol. */
export function partChecks({ parts = {} }: Scenario): Check[] {
  return Object.entries(parts).map(([part, settings]) => {
    const check = historyCheckOf(settings);
    return { name: check && qualified(part, check.name), stage: 'history', judge: (run) => judge(part, check, run) };
  });
}

function judge(
  part: string,
  check: HistoryCheck | undefined,
  { scenario, result, evidence }: FinishedRun,
): CheckResult {
  const copies = checkBoundary(part, scenario, result, evidence);
  if (copies.length === 0) return { violations: [], coverage: [] };
  // A part counts as checked if one of its copies was, since a short run may send nothing to some shards.
  const reasons = copies.map(({ judgement, history }) => whyHistoryUnchecked(judgement, history));
  const reason = reasons.includes(null) ? null : reasons[0]!;
  const stopped = check && copies.find(({ judgement }) => whyGivenUp(judgement) !== undefined);
  return {
    violations: boundaryViolations(copies),
    coverage: [{ check: qualified(part, copies[0]!.level), reason, isRequired: check?.isRequired === true }],
    unfinished: stopped && `at the boundary of ${stopped.copy}: ${whyGivenUp(stopped.judgement)}`,
    details: { boundaries: copies },
  };
}
