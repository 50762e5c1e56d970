import { invariant, ms, seconds, type Invariant } from '../../../engine/index.js';
import { appServer } from '../../../protocols/app-server/protocol.js';
import { deployment, type Deployment } from '../../../protocols/deployment/protocol.js';
import { STRATEGIES, type Strategy } from '../../../protocols/deployment/shape.js';
import { countIn } from '../../../protocols/deployment/strategies.js';
import { defineScenario } from '../../../harness/schema/scenario.js';
import { barChart } from '../../../harness/experiment/chart.js';
import { compare, type ExperimentContext, type ExperimentReport } from '../../../harness/experiment/experiment.js';
import {
  type Bench,
  benchExperiment,
  exactly,
  Mean,
  MEAN_NOTE,
  sampleSize,
} from '../../../harness/experiment/measure.js';

const INSTANCES = 4;
/** Requests per second (λ), and the fraction of them that the bad version fails (e). */
const RATE = 200;
const ERRORS = 0.5;
/** The start-up time (S) and the analysis interval (T), in seconds. */
const STARTUP = 1;
const ANALYSIS = 1.5;
const CANARY = 0.1;
const COHORT = 0.5;
/** The longest rollout is the canary's: two start-ups and two analyses. A rolling one takes 4 s and one analysis. */
const RUN_SECONDS = 7;

/** Returns the expected number of requests that fail because of the rollout of a bad version. */
function expectedHarm(strategy: Strategy): number {
  const fullExposure = RATE * ERRORS * ANALYSIS;
  // When the analysis fires, k bad instances are ready. One instance is always starting, so each of the others gets
  // 1/(n − 1) of the traffic. They are removed in steps of S, as they were added, so each serves for T + S on average.
  const k = Math.floor(ANALYSIS / STARTUP) + 1;
  return {
    recreate: fullExposure + 2 * RATE * STARTUP,
    rolling: (RATE * ERRORS * k * (ANALYSIS + STARTUP)) / (INSTANCES - 1),
    'blue-green': fullExposure,
    canary: CANARY * fullExposure,
    'a-b': COHORT * fullExposure,
    shadow: 0,
  }[strategy];
}

/** Returns an invariant that never fails, and the measurements that it takes of the controller. */
function meter() {
  const seen = { readyMin: Infinity, runningMax: 0, phase: '', endedAt: 0 };
  const observer: Invariant<Deployment> = invariant({
    name: 'Meter',
    says: 'The instances are counted after every step.',
    memory: () => null,
    afterStep(_, { durable: { instances, phase } }, { now }) {
      seen.readyMin = Math.min(seen.readyMin, countIn(instances, 'ready'));
      seen.runningMax = Math.max(seen.runningMax, instances.length - countIn(instances, 'stopped'));
      if (phase !== seen.phase) Object.assign(seen, { phase, endedAt: now });
      return null;
    },
  });
  return { seen, observer };
}

const START_MS = 250;

function rollOut(bench: Bench, strategy: Strategy, errorFraction: number, seed: string) {
  const { seen, observer } = meter();
  const server = { threads: 1, serviceMs: 13 };
  const scenario = defineScenario({
    name: 'deployment/rollout',
    summary: 'One run of an experiment.',
    parts: {
      deploy: {
        protocol: { ...deployment, invariants: [...deployment.invariants!, observer] },
        uses: { old: 'stable', new: 'next' },
        options: {
          strategy,
          startAfterMs: START_MS,
          startupMs: 1_000 * STARTUP,
          analysisMs: 1_000 * ANALYSIS,
          canarySteps: [CANARY],
          cohortFraction: COHORT,
          cohortBy: 'key',
        },
      },
      stable: { protocol: appServer, nodes: INSTANCES, options: server },
      next: { protocol: appServer, nodes: INSTANCES, options: { ...server, version: 'v2', errorFraction } },
    },
    network: { latency: 0 },
    clocks: true,
    clients: { count: 20, keys: 10_000, rate: RATE, operations: [{ request: 'work', args: { key: '$key' } }] },
    history: 'measured',
    until: seconds(RUN_SECONDS),
  });
  const { total } = bench.run(bench.configOf(scenario, seed)).result.parts![0]!;
  return {
    ...seen,
    failed: total.failed,
    p99Ms: total.p99! / ms(1),
    seconds: (seen.endedAt - ms(START_MS)) / seconds(1),
  };
}

function measure(bench: Bench, strategy: Strategy, { seed, settings }: ExperimentContext) {
  const runsOf = (errorFraction: number) =>
    Array.from({ length: settings['runs']! }, (_, run) => rollOut(bench, strategy, errorFraction, `${seed} ${run}`));
  const [bad, good] = [runsOf(ERRORS), runsOf(0)];
  return {
    strategy,
    harmed: Mean.of(bad.map(({ failed }) => failed)),
    expected: expectedHarm(strategy),
    recovery: Mean.of(bad.map((run) => run.seconds)),
    failed: Mean.of(good.map(({ failed }) => failed)),
    duration: Mean.of(good.map((run) => run.seconds)),
    p99Ms: Mean.of(good.map(({ p99Ms }) => p99Ms)),
    readyMin: Math.min(...good.map(({ readyMin }) => readyMin)),
    runningMax: Math.max(...good.map(({ runningMax }) => runningMax)),
    wrong: [...bad.filter(({ phase }) => phase !== 'rolled-back'), ...good.filter(({ phase }) => phase !== 'complete')],
  };
}

type Row = ReturnType<typeof measure>;

function tablesOf(rows: readonly Row[]): ExperimentReport['tables'] {
  return [
    {
      title: `A bad version that fails ${100 * ERRORS}% of its requests`,
      columns: ['strategy', 'requests harmed', 'predicted', 'rolled back after, s'],
      rows: rows.map((row) => [
        row.strategy,
        row.harmed.tell(0),
        row.expected.toFixed(0),
        row.recovery.mean.toFixed(1),
      ]),
    },
    {
      title: 'A good version',
      columns: ['strategy', 'requests failed', 'p99, ms', 'complete after, s', 'fewest ready', 'most running'],
      rows: rows.map(({ strategy, failed, p99Ms, duration, readyMin, runningMax }) => [
        strategy,
        failed.tell(0),
        p99Ms.tell(0),
        duration.mean.toFixed(1),
        readyMin,
        runningMax,
      ]),
    },
  ];
}

export const strategies = benchExperiment({
  name: 'deployment/strategies',
  summary: 'The requests that a bad version harms under each strategy, and the cost of rolling out a good one.',
  teaches:
    'Harm is the exposed traffic multiplied by the time to detect and to undo. A canary limits the exposure, ' +
    'blue-green makes undoing instant, and both pay with spare machines. A rolling update is cheap, but slow to undo.',
  protocol: deployment,
  source:
    'Warner and Davidovič, Canarying Releases, The Site Reliability Workbook, 2018; the formulas are in the notes',
  settings: { runs: sampleSize(3, 'Runs per strategy and version') },
  run(context, bench) {
    const rows = bench.map(STRATEGIES, (strategy) => measure(bench, strategy, context));
    const downtimeOf = ({ strategy }: Row): number => (strategy === 'recreate' ? RATE * STARTUP : 0);
    // The counts are Poisson, so this allows four standard errors, and 4% for the requests in flight at each change.
    const counted = (name: string, { mean, count }: Mean, expected: number) =>
      compare(name, mean, expected, 4 * Math.sqrt(expected / count) + 0.04 * expected, 'requests');
    return {
      tables: tablesOf(rows),
      charts: [
        barChart('Requests that fail during a rollout', { label: 'requests' }, rows, ({ strategy }) => strategy, {
          'bad version': ({ harmed, expected }) => ({ ...harmed.estimate(), expected }),
          'good version': (row) => ({ ...row.failed.estimate(), expected: downtimeOf(row) }),
        }),
      ],
      comparisons: [
        ...rows.map((row) => counted(`${row.strategy}: harmed by a bad version`, row.harmed, row.expected)),
        ...rows.map((row) => counted(`${row.strategy}: failed with a good version`, row.failed, downtimeOf(row))),
        exactly('rollouts with the wrong outcome', rows.flatMap(({ wrong }) => wrong).length, 0, 'runs'),
      ],
      notes: [
        `n = ${INSTANCES} instances serve λ = ${RATE} requests/s at 65% utilization, and start in S = ${STARTUP} s. ` +
          `The analysis runs T = ${ANALYSIS} s after the first request can reach the new version, and then every T.`,
        'A version with the error rate e harms λeT requests under blue-green, and the exposed fraction of that under ' +
          `canary (${100 * CANARY}%) and A/B (${100 * COHORT}%). Recreate adds two outages, 2λS. Rolling harms ` +
          'λek(T + S)/(n − 1), where k = ⌊T/S⌋ + 1 instances have been replaced when the analysis runs.',
        'A smaller canary helps only while it gets samplesMin requests per analysis. Below that, detection takes longer.',
        'Shadow harms nobody here because the versions share no state; see deployment/shadow-writes.',
        MEAN_NOTE,
      ],
    };
  },
});
