import { ms, seconds } from '../../../engine/index.js';
import { orchestrator } from '../../../protocols/orchestrator/protocol.js';
import { cluster, work, WORKERS } from '../cluster.js';
import { defineScenario } from '../../../harness/schema/scenario.js';
import type { LineChart } from '../../../harness/experiment/chart.js';
import { compare } from '../../../harness/experiment/experiment.js';
import { type Bench, benchExperiment, exactly } from '../../../harness/experiment/measure.js';

/** The period of the autoscaler. It is long enough for a decision to take full effect before the next one. */
const ROUND_MS = 2_000;
const INITIAL = 3;
const CLIENTS = 14;
/** Each client sends one request per cycle: it thinks for 245 ms, and is served in 5 ms. */
const THINK_MS = 245;
const SERVICE_MS = 5;
/** A low target keeps the queues short, so that the load does not depend on the number of pods. */
const TARGET = 0.05;
/** N: the number of pods at which the utilisation equals the target. */
const NEEDED = (CLIENTS * SERVICE_MS) / (THINK_MS + SERVICE_MS) / TARGET;

interface Design {
  readonly name: string;
  readonly delayRounds: number;
  readonly windowRounds: number;
}

const FRESH: Design = { name: 'fresh metric', delayRounds: 0, windowRounds: 0 };
const DELAYED: Design = { name: 'delayed metric', delayRounds: 1, windowRounds: 0 };
const STABILISED: Design = { name: 'delayed metric, with a window', delayRounds: 1, windowRounds: 3 };

interface Row {
  readonly design: Design;
  /** The number of running pods at the end of each round. */
  readonly pods: readonly number[];
}

function measure(bench: Bench, seed: string, rounds: number, design: Design): Row {
  const scenario = defineScenario({
    name: 'orchestrator/oscillation',
    summary: 'One autoscaler under constant load.',
    parts: cluster({
      replicas: INITIAL,
      replicasMax: 30,
      startMs: 100,
      serviceMs: SERVICE_MS,
      autoscale: true,
      scaleMs: ROUND_MS,
      targetUtilisation: TARGET,
      metricDelayMs: design.delayRounds * ROUND_MS,
      stabilisationMs: design.windowRounds * ROUND_MS,
    }),
    clocks: true,
    network: { latency: '100us' },
    clients: { count: CLIENTS, target: { nodes: WORKERS }, think: ms(THINK_MS), operations: work },
    until: ms(rounds * ROUND_MS),
  });
  const changes = Array<number>(rounds + 1).fill(0);
  bench.run({
    ...bench.configOf(scenario, seed),
    observer({ name, time }) {
      if (name === 'pod-ready' || name === 'pod-stopped')
        changes[Math.floor(time / ms(ROUND_MS))]! += name === 'pod-ready' ? 1 : -1;
    },
  });
  let running = 0;
  return { design, pods: changes.slice(0, rounds).map((change) => (running += change)) };
}

/** Returns the number of rounds in the second half of a run in which the number of pods changed. */
function lateChanges({ pods }: Row): number {
  return pods.filter((count, round) => round >= pods.length / 2 && count !== pods[round - 1]).length;
}

/** Returns the mean number of rounds between the starts of two descents, or 0 if there are fewer than two. */
function period({ pods }: Row): number {
  const moves = pods.flatMap((count, round) => {
    const step = count - (pods[round - 1] ?? count);
    return step === 0 ? [] : [{ round, isDown: step < 0 }];
  });
  const turns = moves.filter(({ isDown }, i) => isDown && moves[i - 1]?.isDown === false);
  return turns.length < 2 ? 0 : (turns.at(-1)!.round - turns[0]!.round) / (turns.length - 1);
}

function chartOf(rows: readonly Row[]): LineChart {
  return {
    kind: 'line',
    title: 'Running pods under constant load',
    x: { label: 'time, s' },
    y: { label: 'pods' },
    series: rows.map(({ design, pods }) => ({
      name: design.name,
      style: 'curve',
      points: pods.map((measured, round) => ({ x: ms((round + 1) * ROUND_MS) / seconds(1), measured })),
    })),
  };
}

export const oscillation = benchExperiment({
  name: 'orchestrator/oscillation',
  summary: 'The number of pods under constant load, with a fresh metric, a delayed one, and a stabilisation window.',
  teaches:
    'An autoscaler with a delayed metric corrects the same error twice, and oscillates although the load is ' +
    'constant. A stabilisation window that is longer than the delay ends the oscillation.',
  protocol: orchestrator,
  source: 'the rule of the Horizontal Pod Autoscaler as a difference equation; the notes of the report solve it',
  settings: {
    rounds: { default: 30, summary: 'the number of autoscaler periods in each run', valid: { min: 20, integer: true } },
  },
  run({ seed, settings }, bench) {
    const rows = bench.map([FRESH, DELAYED, STABILISED], (design) => measure(bench, seed, settings['rounds']!, design));
    const [fresh, delayed, stabilised] = rows as [Row, Row, Row];
    return {
      tables: [
        {
          title: `The load needs ${NEEDED.toFixed(1)} pods; a round lasts ${ROUND_MS} ms`,
          columns: ['design', 'delay, rounds', 'window, rounds', 'peak', 'changes in the second half', 'first rounds'],
          rows: rows.map((row) => [
            row.design.name,
            row.design.delayRounds,
            row.design.windowRounds,
            Math.max(...row.pods),
            lateChanges(row),
            row.pods.slice(0, 14).join(' '),
          ]),
        },
      ],
      charts: [chartOf(rows)],
      comparisons: [
        compare(`${DELAYED.name}: period of the oscillation`, period(delayed), 6, 0.5, 'rounds'),
        ...[fresh, stabilised].flatMap((row) => [
          exactly(`${row.design.name}: final size`, row.pods.at(-1)!, Math.ceil(NEEDED), 'pods'),
          exactly(`${row.design.name}: changes in the second half`, lateChanges(row), 0, ''),
        ]),
      ],
      notes: [
        'If the load needs N pods and the metric is d rounds old, the rule gives n(t + 1) = n(t) · N / n(t − d). ' +
          'With x = ln(n/N), that is x(t + 1) = x(t) − x(t − d). For d = 0, x is 0 after one round. For d = 1, x ' +
          'repeats every six rounds and never decays. Rounding and the tolerance change the amplitude.',
        'The window does not prevent the first overshoot. It keeps the autoscaler from scaling down on a metric that ' +
          'was measured with more pods, so no second one follows.',
        'The first measurement is too low, because the pods are still starting during part of it.',
      ],
    };
  },
});
