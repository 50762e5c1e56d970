import type { HostServices, Micros } from '../../engine/index.js';
import type { CheckCoverage } from '../../harness/check/coverage.js';
import { runScenario, type Scenario, type ScenarioRun } from '../../harness/index.js';
import { simulationConfig } from '../../harness/run/run.js';
import { LINEARIZABLE, outcomeCoverage, settleTime } from '../../harness/self/check-run.js';
import { asRun, type Experiment } from '../../harness/self/experiment.js';
import { errorOf, isSuccess } from '../../harness/self/requests.js';
import { recoveryTime, subjectOf, type PlannedRound } from './rounds.js';
import { screen } from './screen.js';
import type { Subject } from './subjects.js';
import { groupBy } from '../../checkers/maps.js';

export interface SubjectResult {
  /** The worst run from a fresh start. It is absent if screening has left no doubt. */
  readonly run: ScenarioRun | undefined;
  readonly coverage: readonly CheckCoverage[];
  readonly family?: Subject['family'];
}

/** Makes the experiments of one seed of a scenario with `model: self`. */
export function trySubject(scenario: Scenario, seed: string, host: HostServices): SubjectResult {
  const config = simulationConfig(scenario, { seed, host });
  const [round, subject] = subjectOf(scenario, config) ?? [];
  if (round === undefined || subject === undefined) {
    const run = runScenario(scenario, { seed, host });
    return { run, coverage: run.coverage };
  }
  const { family, prefix, experiments } = subject;
  // Every third round does without screening, which memory could mislead.
  const isScreened = family === undefined && !scenario.faults?.length && subject.isStored && round.number % 3 !== 2;
  const { suspects, passed } = isScreened ? screen(scenario, config, subject) : { suspects: experiments, passed: [] };
  const settle: Micros = settleTime(scenario.selfCheck!, family !== undefined) + (family ? recoveryTime(scenario) : 0);
  const start = (experiment: Experiment): ScenarioRun =>
    runScenario(scenario, {
      ...asRun(scenario, prefix, round.gap, experiment, settle),
      seed,
      host,
      evidence: false,
      requireChecks: false,
    });
  const runs: ScenarioRun[] = [];
  for (const suspect of suspects) {
    const run = start(suspect);
    runs.push(run);
    if (run.verdict === 'violation' || (isScreened && run.warnings.length > 0)) break;
  }
  const entries = [...passed.flatMap(outcomeCoverage), ...runs.flatMap(({ coverage }) => coverage)];
  const own = entries.filter(({ check }) => check === LINEARIZABLE);
  const reason = own.some((one) => one.reason === null) ? null : (own[0]?.reason ?? 'the run failed');
  const severity = ({ verdict, warnings }: ScenarioRun): number =>
    verdict === 'violation' ? 3 : warnings.length > 0 ? 2 : Number(verdict !== 'ok');
  return {
    run: runs.toSorted((a, b) => severity(b) - severity(a))[0],
    coverage: merged([...entries, { check: subject.name, reason, isRequired: false }, ...roundCoverage(round)]),
    family,
  };
}

function roundCoverage({ subjects, requests }: PlannedRound): CheckCoverage[] {
  return [
    ...subjects.map(({ name }) => ({ check: name, reason: 'not tried; run more seeds', isRequired: false })),
    ...requests.map(({ name, reply }) => ({
      check: `request ${name}`,
      reason: isSuccess(reply) ? null : `never succeeded (${errorOf(reply)})`,
      isRequired: false,
    })),
  ];
}

/** Keeps one entry for each check: the first that was performed, or else the first. */
function merged(entries: readonly CheckCoverage[]): CheckCoverage[] {
  return Array.from(
    groupBy(entries, ({ check }) => check).values(),
    (all) => all.find(({ reason }) => reason === null) ?? all[0]!,
  );
}
