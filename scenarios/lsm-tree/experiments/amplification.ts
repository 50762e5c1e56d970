import { bestHashCount } from '../../../protocols/lsm-tree/bloom-filter.js';
import { lsmTree, type LsmTree } from '../../../protocols/lsm-tree/protocol.js';
import { totalSize } from '../../../protocols/lsm-tree/tables.js';
import { lineChart, seriesBy, type Chart } from '../../../harness/experiment/chart.js';
import { compare } from '../../../harness/experiment/experiment.js';
import { type Bench, benchExperiment, sampleSize } from '../../../harness/experiment/measure.js';
import {
  keyName,
  KEYS,
  load,
  put,
  randomKey,
  runStore,
  type StorageRequest,
  type StorageEngine,
} from '../../shared/storage-bench.js';
import { falsePositiveRate, leveled, sizeTiered, type Amplification } from './model.js';

const MEMTABLE_SIZE = 8;
const SIZE_RATIOS = [2, 4, 8];
const MODELS = { leveled, 'size-tiered': sizeTiered };
const METRICS = ['write', 'read', 'space'] as const;
/** The models use mean sizes, and ignore that tables at the end of a compaction are only partly filled. */
const TOLERANCE = 0.15;
const BITS_PER_KEY = [2, 4, 6, 8, 10];
const FILTERED_TABLES = 8;

interface Row {
  readonly compaction: keyof typeof MODELS;
  readonly sizeRatio: number;
  readonly measured: Amplification;
  readonly expected: Amplification;
}

/** Reads a key that was never written, and that sorts between two keys that were. */
function getAbsent(seed: string, i: number): StorageRequest {
  return { request: 'read', args: { key: `${keyName(randomKey(seed, `read ${i}`))}-${i}` } };
}

/** An LSM tree whose size is the number of entries in the manifest's tables. */
export function lsmEngine(options: Partial<LsmTree['options']>): StorageEngine<LsmTree> {
  return {
    protocol: lsmTree,
    options: { ...options, entryWriteMs: 0.0001 },
    size: ({ durable }) => durable.manifest.levels.reduce((sum, level) => sum + totalSize(level), 0),
  };
}

function measureTree(
  bench: Bench,
  seed: string,
  rounds: number,
  compaction: Row['compaction'],
  sizeRatio: number,
): Row {
  const size = { keys: KEYS, memtableSize: MEMTABLE_SIZE, sizeRatio };
  const overwrite = (i: number): StorageRequest => put(randomKey(seed, `write ${i}`));
  // The last level of a size-tiered tree is merged once every K(T − 1) writes, so measure whole cycles.
  const cycle = KEYS * (sizeRatio - 1);
  const writes = Math.ceil((rounds * KEYS) / cycle) * cycle;
  const { work, size: entries } = runStore(
    bench,
    seed,
    lsmEngine({ compaction, sizeRatio, memtableSize: MEMTABLE_SIZE, bloomBitsPerKey: 0 }),
    [...load(seed), ...Array.from({ length: KEYS }, (_, i) => overwrite(-1 - i))],
    Array.from({ length: writes }, (_, i) =>
      i % 5 === 0 ? [overwrite(i), getAbsent(seed, i)] : [overwrite(i)],
    ).flat(),
  );
  const measured = {
    write: work('entriesWritten') / work('updates'),
    read: work('tablesRead') / work('lookups'),
    space: entries / KEYS,
  };
  return { compaction, sizeRatio, measured, expected: MODELS[compaction](size) };
}

/** Measures the percentage of false positives in a level 0 that has several tables and is never compacted. */
function measureFilters(bench: Bench, seed: string, rounds: number, bloomBitsPerKey: number) {
  const options = { memtableSize: KEYS / FILTERED_TABLES, sizeRatio: FILTERED_TABLES + 1, bloomBitsPerKey };
  const reads = Array.from({ length: 400 * rounds }, (_, i) => getAbsent(seed, i));
  const { work } = runStore(bench, seed, lsmEngine(options), load(seed), reads);
  const hashes = bestHashCount(bloomBitsPerKey);
  const tests = work('filtersTested');
  const rate = falsePositiveRate(bloomBitsPerKey, hashes);
  // Four standard errors, and a tenth for the variation in the number of bits that eight small filters have set.
  const tolerance = 100 * (4 * Math.sqrt((rate * (1 - rate)) / tests) + rate / 10);
  return { bloomBitsPerKey, hashes, measured: (100 * work('falsePositives')) / tests, expected: 100 * rate, tolerance };
}

function amplificationChart(rows: readonly Row[], metric: keyof Amplification, title: string, label: string): Chart {
  const series = seriesBy(
    rows,
    ({ compaction }) => compaction,
    ({ measured, expected }) => ({ measured: measured[metric], expected: expected[metric] }),
  );
  return lineChart(title, { x: { label: 'size ratio' }, y: { label } }, rows, ({ sizeRatio }) => sizeRatio, series);
}

export const amplification = benchExperiment({
  name: 'lsm-tree/amplification',
  summary:
    'Write, read and space amplification of leveled and size-tiered compaction, and Bloom filter false positives.',
  teaches:
    'Size-tiered compaction writes less. From a size ratio of 4, leveled compaction reads and stores less, and the ' +
    'gap widens with the ratio. Ten bits per key spare a lookup 99% of the tables that lack its key.',
  protocol: lsmTree,
  source: 'the usual Bloom filter estimate; the amplification is derived in scenarios/lsm-tree/experiments/model.ts',
  settings: {
    rounds: sampleSize(3, `the minimum number of measured writes per run, in multiples of ${KEYS}`),
    sizeRatioMax: {
      default: 8,
      summary: `the largest of the size ratios ${SIZE_RATIOS.join(', ')} to measure`,
      valid: { min: 2, max: 8 },
    },
  },
  run({ seed, settings, progress }, bench) {
    const rounds = settings['rounds']!;
    const ratios = SIZE_RATIOS.filter((ratio) => ratio <= settings['sizeRatioMax']!);
    const cases = (['leveled', 'size-tiered'] as const).flatMap((name) => ratios.map((ratio) => ({ name, ratio })));
    const rows = cases.map(({ name, ratio }, i) => {
      progress(i / (cases.length + 1));
      return measureTree(bench, seed, rounds, name, ratio);
    });
    const filters = BITS_PER_KEY.map((bits) => measureFilters(bench, seed, rounds, bits));
    return {
      tables: [
        {
          title: `Amplification with ${KEYS} keys, uniformly random overwrites and a memtable of ${MEMTABLE_SIZE}`,
          columns: ['compaction', 'size ratio', ...METRICS.flatMap((metric) => [metric, 'model'])],
          rows: rows.map(({ compaction, sizeRatio, measured, expected }) => [
            compaction,
            sizeRatio,
            ...METRICS.flatMap((metric) => [measured[metric].toFixed(2), expected[metric].toFixed(2)]),
          ]),
        },
        {
          title: 'Bloom filters',
          columns: ['bits per key', 'hash functions', 'false positives, %', 'formula'],
          rows: filters.map((row) => [
            row.bloomBitsPerKey,
            row.hashes,
            row.measured.toFixed(2),
            row.expected.toFixed(2),
          ]),
        },
      ],
      charts: [
        amplificationChart(rows, 'write', 'Write amplification', 'entries written per update'),
        amplificationChart(rows, 'read', 'Read amplification without Bloom filters', 'tables read per absent key'),
        amplificationChart(rows, 'space', 'Space amplification', 'entries stored per live key'),
        lineChart(
          'False positives of a Bloom filter',
          { x: { label: 'bits per key' }, y: { label: 'false positives, %', log: true } },
          filters,
          ({ bloomBitsPerKey }) => bloomBitsPerKey,
          { 'absent keys': ({ measured, expected }) => ({ measured, expected }) },
        ),
      ],
      comparisons: [
        ...rows.flatMap(({ compaction, sizeRatio, measured, expected }) =>
          METRICS.map((m) =>
            compare(`${compaction}, ratio ${sizeRatio}: ${m}`, measured[m], expected[m], TOLERANCE * expected[m], '×'),
          ),
        ),
        ...filters.map(({ bloomBitsPerKey, measured, expected, tolerance }) =>
          compare(`${bloomBitsPerKey} bits per key: false positives`, measured, expected, tolerance, '%'),
        ),
      ],
      notes: [
        'Write amplification counts the entries written to tables per update; the log adds one more. Read ' +
          'amplification counts the tables read for an absent key without Bloom filters; filters multiply it by their ' +
          'false-positive rate. Space amplification is the mean number of entries in tables per live key.',
        'With m/n bits per key and k hash functions, the false-positive rate is (1 − e^(−kn/m))^k.',
      ],
    };
  },
});
