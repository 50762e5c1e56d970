import type { NotChecked } from '../../../engine/index.js';
import { isServed } from '../../../engine/operations/is-served.js';
import { notCheckedIn, warningKindOf, type Scenario, type ScenarioRun } from '../../../harness/search-entry.js';
import type { Repro } from '../../diagnosis/repro/repro.js';
import { neededRequests } from './fix-plan.js';
import { missingCheck, reportingChecks } from './reporting-checks.js';

/** The value of one passing run as evidence of a fix. */
export interface RunEvidence {
  /**
   * False if the check is missing, or every request was refused. A check without input is only a gap, because a correct
   * fix can cause that: the only read of a repro, which used to be stale, may now time out.
   */
  readonly isChecked: boolean;
  /** The gaps that could hide the failure. */
  readonly notChecked: readonly NotChecked[];
}

/** @param scenario the scenario without the repro's plan */
export function runEvidence(scenario: Scenario, repro: Repro, { coverage, result }: ScenarioRun): RunEvidence {
  const { property } = repro;
  if (property === undefined) return { isChecked: true, notChecked: [] };
  const names = reportingChecks(scenario, repro);
  const reporting = coverage.filter(({ check }) => names?.includes(check));
  if (names !== null && reporting.length === 0) return { isChecked: false, notChecked: [missingCheck(property)] };
  const idle = reporting.some(({ reason }) => reason === null) ? [] : reporting;
  const unfinished = warningKindOf(property) === 'hang' ? coverage.filter(({ check }) => check === 'hangs') : [];

  const replies = result.history.filter(({ type }) => type !== 'invoke');
  const refused = [...new Set(neededRequests(scenario, repro))].filter((request) => {
    const own = replies.filter(({ f }) => f === request);
    return own.length > 0 && !own.some(isServed);
  });
  const notChecked = [
    ...notCheckedIn([...idle, ...unfinished]),
    ...refused.map((check) => ({ check, reason: 'never succeeded in this run' })),
  ];
  const refusesAll = replies.length > 0 && replies.every((reply) => reply.type === 'fail' && !isServed(reply));
  return { isChecked: notChecked.length === 0 || !refusesAll, notChecked };
}
