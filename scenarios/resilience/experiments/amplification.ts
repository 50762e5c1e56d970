import { ms, pow } from '../../../engine/index.js';
import { appServer } from '../../../protocols/app-server/protocol.js';
import { resilience } from '../../../protocols/resilience/protocol.js';
import { defineScenario } from '../../../harness/schema/scenario.js';
import { compareFrequency, percent, percentEstimate, Z_9999 } from '../../../harness/experiment/binomial.js';
import { lineChart, seriesBy } from '../../../harness/experiment/chart.js';
import { compare, type Comparison, type ExperimentReport } from '../../../harness/experiment/experiment.js';
import { atMost, type Bench } from '../../../harness/experiment/measure.js';

const RETRIES = 3;
const BUDGET = 0.1;
const BURST = 10;
const ERROR_FRACTIONS = [0.05, 0.25, 0.5, 0.75, 1];

interface Row {
  readonly hasBudget: boolean;
  /** The probability that one attempt fails: x in the formulas. */
  readonly x: number;
  readonly failed: number;
  /** Calls to the server per request. */
  readonly load: number;
}

const nameOf = ({ hasBudget }: Row): string => (hasBudget ? '3 retries, 10% budget' : '3 retries');
/** Attempt k + 1 happens with probability xᵏ. These sum to (1 − x^(N+1)) / (1 − x). */
const attemptProbabilities = (x: number): number[] => Array.from({ length: RETRIES + 1 }, (_, k) => pow(x, k));

/**
 * A budget b pays for b retries per success, and L calls per request bring L (1 − x) successes. In a long run, the load
 * is therefore at most the solution of L = 1 + b L (1 − x).
 */
function expectedLoad({ x, hasBudget }: Row): number {
  const unlimited = attemptProbabilities(x).reduce((sum, p) => sum + p);
  return hasBudget ? Math.min(unlimited, 1 / (1 - BUDGET * (1 - x))) : unlimited;
}

/** Without a budget, this is x^(N+1). */
const expectedFailures = (row: Row): number => 1 - expectedLoad(row) * (1 - row.x);

function measure(bench: Bench, seed: string, requests: number, hasBudget: boolean, x: number): Row {
  const options = { retries: RETRIES, backoffMs: 0, retryBudget: hasBudget ? BUDGET : null, retryBurst: BURST };
  const scenario = defineScenario({
    name: 'resilience/policies',
    summary: 'A server fails at random, whatever its load.',
    parts: {
      proxy: { protocol: resilience, uses: { backend: 'app' }, options },
      app: { protocol: appServer, options: { serviceMs: 1, serviceTimes: 'constant', errorFraction: x } },
    },
    network: { latency: '1ms' },
    clients: { count: 1, think: 0, operationsMax: requests, operations: [{ request: 'work' }] },
    history: 'measured',
    until: ms(20) * requests,
  });
  const { latencies, parts } = bench.run(bench.configOf(scenario, seed)).result;
  const { ok, failed } = parts![1]!.total;
  return { hasBudget, x, failed: latencies.all.failed, load: (ok + failed) / requests };
}

function comparisonsOf(row: Row, requests: number): Comparison[] {
  const { x, failed, load } = row;
  const name = `${nameOf(row)}, x = ${x}`;
  if (row.hasBudget) {
    const limit = (BURST + BUDGET * (requests - failed)) / requests;
    return [atMost(`${name}: retries per request`, load - 1, limit + 1e-9, '')];
  }
  const mean = expectedLoad(row);
  const variance = attemptProbabilities(x).reduce((sum, p, k) => sum + (2 * k + 1) * p, 0) - mean * mean;
  return [
    compareFrequency(`${name}: failure rate`, failed, requests, expectedFailures(row)),
    compare(`${name}: load`, load, mean, Z_9999 * Math.sqrt(variance / requests), ''),
  ];
}

/** Reproduces Brooker's model, in which each attempt fails independently with probability x. */
export function amplification(
  bench: Bench,
  seed: string,
  requests: number,
): Required<Pick<ExperimentReport, 'tables' | 'charts' | 'comparisons'>> {
  const rows = [false, true].flatMap((hasBudget) =>
    ERROR_FRACTIONS.map((x) => measure(bench, seed, requests, hasBudget, x)),
  );
  const x = { label: 'attempts that fail, %', max: 100 };
  const xOf = (row: Row): number => 100 * row.x;
  const loads = seriesBy(rows, nameOf, (row) => ({
    measured: row.load,
    expected: expectedLoad(row),
  }));
  const failures = seriesBy(rows, nameOf, (row) => ({
    ...percentEstimate(row.failed, requests),
    expected: 100 * expectedFailures(row),
  }));
  return {
    tables: [
      {
        title: 'Each attempt fails with probability x, whatever the load',
        columns: ['policy', 'x', 'failed requests', 'formula', 'calls per request', 'formula'],
        rows: rows.map((row) => [
          nameOf(row),
          row.x,
          percent(row.failed / requests),
          percent(expectedFailures(row)),
          row.load.toFixed(2),
          expectedLoad(row).toFixed(2),
        ]),
      },
    ],
    charts: [
      lineChart('Load on a server that fails at random', { x, y: { label: 'calls per request' } }, rows, xOf, loads),
      lineChart('Failures that clients see', { x, y: { label: 'failed requests, %', max: 100 } }, rows, xOf, failures),
    ],
    comparisons: rows.flatMap((row) => comparisonsOf(row, requests)),
  };
}
