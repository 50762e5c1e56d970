import { ms, type Micros } from '../../../engine/index.js';
import { orchestrator } from '../../../protocols/orchestrator/protocol.js';
import { cluster } from '../cluster.js';
import { defineScenario } from '../../../harness/schema/scenario.js';
import { lineChart } from '../../../harness/experiment/chart.js';
import { compare } from '../../../harness/experiment/experiment.js';
import {
  type Bench,
  benchExperiment,
  exactly,
  Mean,
  MEAN_NOTE,
  sampleSize,
} from '../../../harness/experiment/measure.js';

/** T: the period of every control loop. */
const SYNC_MS = 200;
/** S: the time that a pod takes to start. */
const START_MS = 200;
/** The values of m, the number of missed heartbeats after which a worker counts as lost. */
const MISSES = [2, 4, 8];
/** k: the number of further missed heartbeats after which its pods are evicted. */
const TOLERATED = 2;
const CRASH_MS = 1_600;
/** An allowance for the calls to the store on the critical path, which take 0.2 ms each. */
const CALLS_MS = 2;

/** Returns the time from the crash of a worker until the replacement of its pod is ready. */
function recoveryMs(bench: Bench, seed: string, missedHeartbeats: number): number {
  const scenario = defineScenario({
    name: 'orchestrator/recovery',
    summary: 'One crash of a worker.',
    parts: cluster({ missedHeartbeats, toleratedHeartbeats: TOLERATED, syncMs: SYNC_MS, startMs: START_MS }),
    network: { latency: '100us' },
    faults: [{ do: 'crash', target: 'w1', at: ms(CRASH_MS) }],
    until: ms(CRASH_MS + (missedHeartbeats + TOLERATED + 4) * SYNC_MS + START_MS),
  });
  let readyAt: Micros = Infinity;
  bench.run({
    ...bench.configOf(scenario, seed),
    observer({ name, time }) {
      if (name === 'pod-ready' && time > ms(CRASH_MS)) readyAt = time;
    },
  });
  return readyAt / ms(1) - CRASH_MS;
}

export const recovery = benchExperiment({
  name: 'orchestrator/recovery',
  summary: 'The time from the death of a worker until its pod runs elsewhere, against the heartbeats that it may miss.',
  teaches:
    'Most of the recovery time is failure detection. Each further control loop on the way to a running pod adds ' +
    'half of its period on average.',
  protocol: orchestrator,
  source: 'the sum of the waits for each control loop; the notes of the report give the derivation',
  settings: { runs: sampleSize(60, 'the number of crashes for each setting') },
  run({ seed, settings }, bench) {
    const runs = settings['runs']!;
    const rows = bench.map(MISSES, (misses) => {
      const times = Array.from({ length: runs }, (_, n) => recoveryMs(bench, `${seed}/${misses}/${n}`, misses));
      const expected = (misses + TOLERATED + 1) * SYNC_MS + START_MS;
      const outliers = times.filter((time) => Math.abs(time - expected) > 2 * SYNC_MS + CALLS_MS).length;
      return { misses, times, mean: Mean.of(times), expected, outliers };
    });
    // The sum of four independent uniform waits has the standard deviation T/√3. Allow 3.5 standard errors.
    const tolerance = (3.5 * SYNC_MS) / Math.sqrt(3 * runs) + CALLS_MS;
    return {
      tables: [
        {
          title: `Recovery time in ms, with a period of ${SYNC_MS} ms and pods that start in ${START_MS} ms`,
          columns: ['missed heartbeats', 'mean', 'formula', 'shortest', 'longest', 'bounds'],
          rows: rows.map(({ misses, times, mean, expected }) => [
            misses,
            mean.tell(0),
            expected,
            Math.round(Math.min(...times)),
            Math.round(Math.max(...times)),
            `${expected - 2 * SYNC_MS} to ${expected + 2 * SYNC_MS}`,
          ]),
        },
      ],
      charts: [
        lineChart(
          'Time until the replacement is ready',
          { x: { label: 'missed heartbeats' }, y: { label: 'recovery time, ms' } },
          rows,
          ({ misses }) => misses,
          { mean: ({ mean, expected }) => ({ ...mean.estimate(), expected }) },
        ),
      ],
      comparisons: rows.flatMap(({ misses, mean, expected, outliers }) => [
        compare(`${misses} missed heartbeats: mean recovery time`, mean.mean, expected, tolerance, 'ms'),
        exactly(`${misses} missed heartbeats: runs outside the bounds`, outliers, 0, ''),
      ]),
      notes: [
        'Every loop has the period T and a random phase. The last heartbeat precedes the crash by up to T. The ' +
          'controller reads it up to T later, and then misses m heartbeats until the worker is lost, and ' +
          `k = ${TOLERATED} more until it evicts the pod. The scheduler and the new worker each take up to T to notice ` +
          'the replacement, which starts in the time S. The mean is (m + k + 1)T + S, and no run differs from it by ' +
          'more than 2T.',
        MEAN_NOTE,
      ],
    };
  },
});
