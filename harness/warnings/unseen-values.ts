import type { ProgramTrouble, UnseenValue } from '../../engine/programs/wait.js';
import { asLimit, type CheckCoverage } from '../check/coverage.js';
import { historyCheckOf } from '../history/history-checks.js';
import type { HistoryCheck } from '../history/history-check.js';
import type { Scenario } from '../schema/scenario.js';

const SUBJECTS: Readonly<Record<UnseenValue['use'], string>> = {
  command: 'the command of',
  state: 'the exposed',
  mark: 'the detail of the mark',
  result: 'the result of',
};

/** Lists the values of programs that a check has read only in part, so that its success proves nothing. */
export function unseenValueCoverage({ unseenValues = [] }: ProgramTrouble, scenario: Scenario): CheckCoverage[] {
  const checked = unseenValues.filter((value) => isChecked(value, scenario));
  const bySubject = Map.groupBy(checked, ({ use, name }) => `${SUBJECTS[use]} ${name}`);
  return [...bySubject].flatMap(([check, [first]]) => {
    if (scenario.notChecked?.[check] !== undefined) return [];
    const { part, site } = first!;
    const place = site === undefined ? '' : ` (${site})`;
    const reason = `a check cannot see ${part}${place}; pass plain data, or give the object a toJSON`;
    return asLimit({ check, reason, code: 'unseen-value' });
  });
}

/** The runtime knows its own invariants, and reports only the states and the commands that they read. */
function isChecked({ use, name }: UnseenValue, scenario: Scenario): boolean {
  if (use === 'command' || use === 'state') return true;
  if ((scenario.properties ?? []).length > 0) return true;
  if (use === 'mark') return false;
  const checks = [scenario, ...Object.values(scenario.parts ?? {})].flatMap((owner) => historyCheckOf(owner) ?? []);
  const readsAll = scenario.session !== undefined || scenario.selfCheck !== undefined;
  return readsAll || checks.some((check) => readsResultOf(name, check));
}

/** A write often returns the object of a driver, which no built-in check reads. */
function readsResultOf(request: string, { leaveOut, reads, model, isOwnFunction }: HistoryCheck): boolean {
  const readsAll = isOwnFunction === true || model?.definedBy !== undefined;
  return !leaveOut.includes(request) && (readsAll || reads.names.includes(request));
}
