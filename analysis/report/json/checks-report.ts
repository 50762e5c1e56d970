import { isPrecondition, levelCoverage, notCheckedIn } from '../../../harness/check/coverage.js';
import { runGaps } from '../../../harness/reach/gaps.js';
import { ReachRecord } from '../../../harness/reach/reach-record.js';
import { disabledBugOfRun } from '../../../harness/check/disabled-bug.js';
import type { ScenarioRun } from '../../../harness/index.js';
import type { RunReport } from './reports.js';
import { TIMED_OUT } from '../../../engine/operations/is-served.js';
import { errorKey, oneLine } from '../../../harness/wording/warning-text.js';
import { claimGaps } from '../../../harness/reach/claim-gaps.js';
import { ONE_RUN } from '../../../harness/verdict/outcome.js';

const ERRORS_MAX = 3;

/**
 * Builds the part of a run's report that lists which checks were performed, which were not, and what the online checks
 * found.
 */
export function checksReport(
  run: ScenarioRun,
): Pick<RunReport, 'checked' | 'notChecked' | 'reach' | 'warnings' | 'errors' | 'stalls' | 'online'> {
  const errors = commonErrors(run);
  const idle = notCheckedIn(run.coverage);
  const reach = run.verdict === 'violation' ? undefined : new ReachRecord(run.scenario).takeRun(run).reach();
  return {
    checked: checkedBy(run),
    notChecked: [
      ...disabledBugOfRun(run),
      ...idle,
      ...(reach ? runGaps(reach, idle) : []),
      ...claimGaps(reach, ONE_RUN),
    ],
    ...(reach && { reach }),
    ...(run.warnings.length > 0 && { warnings: run.warnings }),
    ...(errors.length > 0 && { errors }),
    ...(run.stalls.length > 0 && { stalls: run.stalls }),
    online: onlineReport(run),
  };
}

/**
 * Lists the checks that had data to examine. The entry for a consistency level includes the name of the model and the
 * size of the history. The entry for a violated property ends with `(violation)`.
 */
function checkedBy({ scenario, coverage, judgement, properties }: ScenarioRun): string[] {
  const violated = new Set(properties.filter(({ verdict }) => verdict === 'violation').map(({ property }) => property));
  const level = judgement === null ? undefined : levelCoverage(scenario, coverage);
  return coverage
    .filter((one) => one.reason === null && !isPrecondition(one))
    .flatMap((one) =>
      one === level ? judgement!.judged : violated.has(one.check) ? `${one.check} (violation)` : one.check,
    );
}

/** Errors that a fault excuses are listed too, because the fault may not be their real cause. Timeouts say nothing. */
function commonErrors({ result }: ScenarioRun): NonNullable<RunReport['errors']> {
  const errors = result.history.flatMap(({ type, error = TIMED_OUT }) =>
    type === 'info' && error !== TIMED_OUT ? error : [],
  );
  return Array.from(Map.groupBy(errors, errorKey).values(), (alike) => ({
    error: oneLine(alike[0]!),
    operations: alike.length,
  }))
    .sort((a, b) => b.operations - a.operations)
    .slice(0, ERRORS_MAX);
}

function onlineReport({ online, scenario, coverage }: ScenarioRun): RunReport['online'] {
  if (online === null) return null;
  const { refuted, gaveUp } = online;
  const idle = new Set(notCheckedIn(coverage).map(({ check }) => check));
  const judged = online.judged.filter((check) => !idle.has(check));
  const afterwards = online.afterwards.filter((check) => !idle.has(check));
  const ended = refuted === null ? null : { property: refuted.property, event: refuted.event, timeUs: refuted.time };
  return { judged, afterwards, refuted: ended, untilUs: scenario.until, gaveUp };
}
