import type { HostServices, Micros } from '../../engine/index.js';
import { failoverCoverage, type CheckCoverage } from '../../harness/check/coverage.js';
import { runScenario, type Scenario, type ScenarioRun, type Settings } from '../../harness/index.js';
import { simulationConfig } from '../../harness/run/run.js';
import { runtimeVersionOf } from '../../harness/run/runtime-version.js';
import { LINEARIZABLE, outcomeCoverage, settleTime } from '../../harness/self/check-run.js';
import { asRun, type Experiment } from '../../harness/self/experiment.js';
import { errorOf, isSuccess } from '../../harness/self/requests.js';
import { reproOf } from '../../diagnosis/repro/repro.js';
import type { RequestMatrix } from './request-matrix.js';
import { recoveryTime, subjectOf, type PlannedRound } from './rounds.js';
import { screen, type Screening } from './screen.js';
import { screenedCell, seedMatrix, startedCell } from './seed-matrix.js';
import type { Subject } from './subjects.js';
import { groupBy } from '../../checkers/maps.js';
import type { Finding, OutcomeVerdict } from '../../harness/self/judge-outcome.js';
import { REPEATS_MAX } from './probes.js';

/** Bounds the fresh starts for a pair in which a field depends on memory. */
const MEMORY_STARTS_MAX = 2;

export interface SubjectResult {
  /** The worst run from a fresh start. It is absent if screening has left no doubt. */
  readonly run: ScenarioRun | undefined;
  readonly coverage: readonly CheckCoverage[];
  readonly family?: Subject['family'];
  readonly matrix?: (settings: Settings) => RequestMatrix;
}

/** Makes the experiments of one seed of a scenario with `model: self`. */
export function trySubject(scenario: Scenario, seed: string, host: HostServices): SubjectResult {
  const config = simulationConfig(scenario, { seed, host });
  const [round, subject] = subjectOf(scenario, config) ?? [];
  if (round === undefined || subject === undefined) {
    const run = runScenario(scenario, { seed, host });
    return { run, coverage: run.coverage };
  }
  const { family, prefix } = subject;
  const screening = screen(scenario, config, round, subject);
  const settle: Micros = family ? settleTime(scenario.selfCheck!, true) + recoveryTime(scenario) : subject.settle;
  const start = (experiment: Experiment): ScenarioRun =>
    runScenario(scenario, {
      ...asRun(scenario, prefix, round.gap, experiment, settle),
      seed,
      host,
      evidence: false,
      requireChecks: false,
    });
  const unstarted = new Map(screening.passed);
  const runs = confirm(screening, (experiment) => (unstarted.delete(experiment), start(experiment)));
  const unrun = { scenario, seed, digest: null, bug: undefined, property: undefined, ...runtimeVersionOf(scenario) };
  const matrix = (settings: Settings): RequestMatrix =>
    seedMatrix(round, subject, [
      ...runs.map((run) => startedCell(run, settings)),
      ...Array.from(unstarted, ([one, verdict]) =>
        screenedCell(verdict, reproOf(unrun, settings, asRun(scenario, prefix, round.gap, one, settle))),
      ),
    ]);
  const entries = [
    ...[...screening.passed.values()].flatMap((one) => outcomeCoverage({ ...one, unstable: [] })),
    ...runs.flatMap(({ coverage }) => coverage),
    ...openDoubts(screening.worst, [...unstarted.values()], runs),
    ...replicationCoverage(scenario),
  ];
  // A run takes a result with status 400 for a success, so the round's entries for requests replace its own.
  const ofRound = roundCoverage(round);
  const others = entries.filter(({ check }) => !ofRound.some((one) => one.check === check));
  const own = entries.filter(({ check }) => check === LINEARIZABLE);
  const reason = own.some((one) => one.reason === null) ? null : (own[0]?.reason ?? 'the run failed');
  const severity = ({ verdict, warnings }: ScenarioRun): number =>
    verdict === 'violation' ? 3 : warnings.length > 0 ? 2 : Number(verdict !== 'ok');
  return {
    run: runs.toSorted((a, b) => severity(b) - severity(a))[0],
    coverage: merged([...others, { check: subject.name, reason, isRequired: false }, ...ofRound]),
    family,
    matrix,
  };
}

/** Gives a fresh start to each experiment about which screening has left a doubt, up to the first finding. */
function confirm(
  { suspects, passed, worst }: Screening,
  start: (experiment: Experiment) => ScenarioRun,
): ScenarioRun[] {
  const runs: ScenarioRun[] = [];
  const isFinding = (experiment: Experiment): boolean => {
    const run = start(experiment);
    runs.push(run);
    return run.verdict === 'violation' || (worst !== undefined && run.warnings.length > 0);
  };
  if (suspects.some(isFinding)) return runs;
  // A field that screening could not compare may be a counter in memory, unless fresh starts cannot compare it either.
  for (const [experiment, { unstable }] of passed)
    if (runs.length < MEMORY_STARTS_MAX && !unstable.every((field) => isListed(field, runs)) && isFinding(experiment))
      break;
  return runs;
}

function isListed(name: string, runs: readonly ScenarioRun[]): boolean {
  return runs.some(({ coverage }) => coverage.some(({ check }) => check === name));
}

/** Lists the doubts of screening that no fresh start has settled. */
function openDoubts(
  worst: Finding | undefined,
  unstarted: readonly OutcomeVerdict[],
  runs: readonly ScenarioRun[],
): CheckCoverage[] {
  const fields = unstarted.flatMap(({ unstable }) => unstable).filter((field) => !isListed(field, runs));
  const unconfirmed = worst && !runs.some(({ finding }) => finding) ? [worst.name] : [];
  return [
    ...fields.map((check) => ({
      check,
      reason: 'depends on memory, so only every third round compares it in all interleavings',
      isRequired: false,
    })),
    ...unconfirmed.map((check) => ({
      check,
      reason: 'seen in screening, but not from a fresh start',
      isRequired: false,
    })),
  ];
}

function replicationCoverage(scenario: Scenario): CheckCoverage[] {
  const failovers = failoverCoverage(scenario, false);
  const reason = 'serial runs have the same lag; assert in the client that it sees its own writes';
  return failovers.flatMap((one) => [one, { check: 'stale reads from standbys', reason, isRequired: false }]);
}

function roundCoverage({ subjects, requests, servers, settle }: PlannedRound): CheckCoverage[] {
  const reason = 'serial runs use the same servers, so a cache that is stale without any race passes';
  return [
    ...(settle > settleTime({}, false)
      ? [
          {
            check: 'races between background jobs',
            reason: 'they may overlap in serial runs too; add an invariant for their result',
            isRequired: false,
          },
        ]
      : []),
    ...(servers.length > 1 ? [{ check: 'agreement between servers', reason, isRequired: false }] : []),
    {
      check: 'distant states',
      reason: `a limit is found only if ${REPEATS_MAX} equal requests reach it; approach others in the set-up`,
      isRequired: false,
    },
    ...subjects.map(({ name }) => ({ check: name, reason: 'not tried; run more seeds', isRequired: false })),
    ...requests.map(({ name, reply, writes, shouldWrite }) => ({
      check: `request ${name}`,
      reason: !isSuccess(reply)
        ? `never succeeded (${errorOf(reply)})`
        : shouldWrite && writes.length === 0
          ? 'never changed the stored data; if it should, check its arguments'
          : null,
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
