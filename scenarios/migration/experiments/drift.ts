import { keyName } from '../../../engine/clients/workload.js';
import { exp, ms, seconds, type Simulation, type NodeId, type SimulationInput } from '../../../engine/index.js';
import { migration, type Migration } from '../../../protocols/migration/protocol.js';
import { STORES } from '../../../protocols/migration/shape.js';
import { raft, type Raft } from '../../../protocols/raft/protocol.js';
import { defineScenario } from '../../../harness/schema/scenario.js';
import { staleReads } from '../../caching/experiments/stale-reads.js';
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

type Strategy = Migration['options']['strategy'];

/** K: the number of keys. */
const KEYS = Array.from({ length: 200 }, (_, i) => keyName(i));
/** μ: the writes per second of one key. */
const WRITE_RATE = 0.25;
/** The timeline, in seconds. The new store is unreachable from `OUTAGE.from` to `OUTAGE.to`. */
const OUTAGE = { from: 1, to: 2 };
const WRITES = { from: 0.5, to: 4 };
const CUTOVER = 5;
const TIMES = Array.from({ length: 19 }, (_, i) => WRITES.from + i / 4);

interface Sample {
  /** The number of keys on which the stores differ, at each of `TIMES`. */
  readonly differing: readonly number[];
  /** The number of keys that have lost their last acknowledged write, as a client sees them after the cutover. */
  readonly lost: number;
}

/** A key differs if it was written during the outage, and has not been written since. */
function expectedDrift(time: number): number {
  const exposed = Math.max(0, Math.min(time, OUTAGE.to) - OUTAGE.from);
  const healing = Math.max(0, Math.min(time, WRITES.to) - OUTAGE.to);
  return KEYS.length * (1 - exp(-WRITE_RATE * exposed)) * exp(-WRITE_RATE * healing);
}

function configOf(bench: Bench, strategy: Strategy, seed: string): SimulationInput {
  const options = { strategy, fenced: STORES, timeoutMs: 100 };
  const scenario = defineScenario({
    name: 'migration/drift',
    summary: 'One strategy with one outage.',
    parts: {
      proxy: { protocol: migration, uses: { old: 'old', new: 'new' }, options },
      old: { protocol: raft },
      new: { protocol: raft },
    },
    network: { latency: '100us' },
    clients: {
      count: 30,
      keys: KEYS.length,
      start: seconds(WRITES.from),
      stop: seconds(WRITES.to),
      rate: KEYS.length * WRITE_RATE,
      operations: [{ request: 'write' }],
    },
    script: [
      { at: '400ms', client: 'c31', request: 'backfill' },
      { at: seconds(CUTOVER), client: 'c31', request: 'cutover' },
      ...KEYS.map((key, i) => ({ at: seconds(CUTOVER) + ms(1 + i), client: 'c31', request: 'read', args: { key } })),
    ],
    faults: [
      {
        do: 'link',
        from: 'proxy',
        to: 'new',
        rule: { loss: 1 },
        at: seconds(OUTAGE.from),
        for: seconds(OUTAGE.to - OUTAGE.from),
      },
    ],
    until: seconds(CUTOVER + 0.5),
  });
  return bench.configOf(scenario, seed);
}

/** Compares the state machines of the two stores, without asking the proxy. */
function differingKeys({ world }: Simulation): number {
  const [from, to] = STORES.map(
    (store) => (world.node(`${store}-1` as NodeId)!.volatile as Raft['volatile']).machine.data,
  );
  return KEYS.filter((key) => from!.get(key) !== to!.get(key)).length;
}

function measure(bench: Bench, strategy: Strategy, seed: string): Sample {
  const simulation = bench.simulation(configOf(bench, strategy, seed));
  const differing = TIMES.map((time) => {
    simulation.runUntil(({ nextTime }) => nextTime >= seconds(time));
    return differingKeys(simulation);
  });
  const result = simulation.run();
  bench.count(result);
  const { reads, stale } = staleReads(result.history.filter(({ f }) => f === 'read' || f === 'write'));
  if (reads !== KEYS.length) throw new Error(`expected ${KEYS.length} reads after the cutover, but got ${reads}`);
  return { differing, lost: stale };
}

export const drift = benchExperiment({
  name: 'migration/drift',
  summary: 'The keys on which two stores differ during and after an outage, with dual writes and with a change feed.',
  teaches:
    'Both strategies fall equally far behind during the outage. The change feed then catches up at once. Dual writes ' +
    'repair only the keys that happen to be written again, and the cutover loses the rest.',
  protocol: migration,
  source: 'Poisson arrivals; the formula is derived in scenarios/migration/experiments/drift.ts',
  settings: { runs: sampleSize(6, 'the number of runs of each strategy') },
  run({ seed, settings, progress }, bench) {
    const runs = settings['runs']!;
    const [dual, feed] = (['dual-writes', 'change-feed'] as const).map((strategy, i) => {
      const samples = Array.from({ length: runs }, (_, n) => {
        progress((i + n / runs) / 2);
        return measure(bench, strategy, `${seed}/${n}`);
      });
      const at = (time: number) => Mean.of(samples.map(({ differing }) => differing[TIMES.indexOf(time)]!));
      return { strategy, at, lost: Mean.of(samples.map(({ lost }) => lost)) };
    });
    // The count is binomial, so this tolerance is more than three standard errors.
    const near = (name: string, { mean }: Mean, time: number) =>
      compare(name, mean, expectedDrift(time), 3.5 * Math.sqrt(expectedDrift(time) / runs), 'keys');
    return {
      tables: [
        {
          title:
            `${KEYS.length} keys and ${KEYS.length * WRITE_RATE} writes per second until ${WRITES.to} s; ` +
            `the new store is unreachable from ${OUTAGE.from} to ${OUTAGE.to} s`,
          columns: ['strategy', `keys that differ at ${OUTAGE.to} s`, `at ${CUTOVER} s`, 'writes lost by the cutover'],
          rows: [dual!, feed!].map(({ strategy, at, lost }) => [
            strategy,
            ...[at(OUTAGE.to), at(CUTOVER), lost].map((mean) => mean.tell(1)),
          ]),
        },
      ],
      charts: [
        lineChart(
          'Keys on which the stores differ',
          { x: { label: 'time, s' }, y: { label: 'keys' } },
          TIMES,
          (t) => t,
          {
            'dual writes': (time) => ({ ...dual!.at(time).estimate(), expected: expectedDrift(time) }),
            'change feed': (time) => ({
              ...feed!.at(time).estimate(),
              expected: time > OUTAGE.to ? 0 : expectedDrift(time),
            }),
          },
        ),
      ],
      comparisons: [
        near('dual writes: keys that differ after the outage', dual!.at(OUTAGE.to), OUTAGE.to),
        near('dual writes: writes lost by the cutover', dual!.lost, CUTOVER),
        near('change feed: keys that differ after the outage', feed!.at(OUTAGE.to), OUTAGE.to),
        exactly('change feed: keys that differ before the cutover', feed!.at(CUTOVER).mean, 0, 'keys'),
        exactly('change feed: writes lost by the cutover', feed!.lost.mean, 0, 'keys'),
      ],
      notes: [
        'Each of K keys is written at the rate μ, so an outage of length D leaves K(1 − e^(−μD)) keys out of date. With ' +
          'dual writes, only the next write of a key repairs it: after a further time t, the fraction e^(−μt) remains.',
        MEAN_NOTE,
      ],
    };
  },
});
