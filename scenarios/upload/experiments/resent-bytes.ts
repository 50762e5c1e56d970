import { ms, type Observer } from '../../../engine/index.js';
import { raft } from '../../../protocols/raft/protocol.js';
import { upload } from '../../../protocols/upload/protocol.js';
import { defineScenario } from '../../../harness/schema/scenario.js';
import { lineChart, seriesBy } from '../../../harness/experiment/chart.js';
import { compare, type Comparison } from '../../../harness/experiment/experiment.js';
import { type Bench, benchExperiment, Mean, sampleSize } from '../../../harness/experiment/measure.js';

/* Sizes are in megabytes. The uplink sends one megabyte, which is one chunk, in CHUNK_MS. */
const MB = 1_000_000;
const FILE = 100;
const CHUNK_MS = 100;
const ONE_WAY_MS = 10;
/** The time that a device takes to notice a broken connection. It keeps sending until then. */
const NOTICE_MS = 200;
/** W: the data that is sent into the broken connection. */
const WASTED = (ONE_WAY_MS + NOTICE_MS) / CHUNK_MS;
/** The values of P. A part of the file's size is a single request. */
const PARTS = [FILE, 25, 5];

interface Row {
  readonly part: number;
  /** x: the data that has reached the server when the connection breaks. */
  readonly received: number;
  readonly resent: number;
  readonly expected: number;
}

function nameOf(part: number): string {
  return part === FILE ? 'restart from the beginning' : `resume, ${part} MB parts`;
}

function measure(bench: Bench, seed: string, part: number, received: number): Row {
  const options = {
    fileBytes: FILE * MB,
    partBytes: part === FILE ? null : part * MB,
    chunkBytes: MB,
    bytesPerSecond: (1_000 * MB) / CHUNK_MS,
    abandonMs: 30_000,
  };
  // The first chunk arrives after four one-way trips: the client's request, Create, Parts and the chunk itself.
  const breaksAtMs = 4 * ONE_WAY_MS + (received - 0.5) * CHUNK_MS;
  const scenario = defineScenario({
    name: 'upload/resent-bytes',
    summary: 'One upload whose connection breaks once.',
    parts: {
      files: { protocol: upload, nodes: ['www', 'phone'], uses: { store: 'db' }, options },
      db: { protocol: raft },
    },
    clocks: true,
    network: { latency: ms(ONE_WAY_MS), notice: ms(NOTICE_MS) },
    clients: { count: 0, operations: [], timeout: '30s' },
    script: [{ at: 0, client: 'c1', request: 'write', args: { key: 'video', value: 1 }, target: 'phone' }],
    faults: [{ do: 'partition', shape: { groups: [['www'], ['phone']] }, at: ms(breaksAtMs), for: '1s' }],
    until: '25s',
  });
  let resent = NaN;
  const observer: Observer = ({ name, body }) => {
    if (name === 'uploaded') resent = (body as { resentBytes: number }).resentBytes / MB;
  };
  bench.run({ ...bench.configOf(scenario, seed), observer });
  return { part, received, resent, expected: (received % part) + Math.min(WASTED, FILE - received) };
}

/** The simulation sends whole chunks, so the tolerance is half of a chunk. */
function worstOf(name: string, rows: readonly Row[]): Comparison {
  const error = ({ resent, expected }: Row): number => (Number.isNaN(resent) ? Infinity : Math.abs(resent - expected));
  const { received, resent, expected } = rows.reduce((worst, row) => (error(row) > error(worst) ? row : worst));
  return compare(`${name}: resent after ${received} MB`, resent, expected, 0.5, 'MB');
}

export const resentBytesExperiment = benchExperiment({
  name: 'upload/resent-bytes',
  summary: 'The bytes resent after a broken connection, with resumable parts and with a restart from the beginning.',
  teaches:
    'A restart resends everything that had arrived, which is half of the file on average. A multipart upload resends ' +
    'only the incomplete part, however large the file is.',
  protocol: upload,
  source: 'the formula is derived in the notes of the report',
  settings: {
    breaks: sampleSize(49, 'the number of evenly spaced positions at which the connection breaks, up to 99'),
  },
  run({ seed, settings }, bench) {
    const breaks = Math.min(settings['breaks']!, FILE - 1);
    const positions = Array.from({ length: breaks }, (_, i) => Math.round((FILE * (i + 1)) / (breaks + 1)));
    const designs = bench.map(PARTS, (part) => {
      const rows = positions.map((received) => measure(bench, seed, part, received));
      const [resent, expected] = [rows.map((row) => row.resent), rows.map((row) => row.expected)];
      return { name: nameOf(part), rows, resent, expected };
    });
    const rows = designs.flatMap((design) => design.rows);
    const series = seriesBy(
      rows,
      ({ part }) => nameOf(part),
      ({ resent, expected }) => ({ measured: resent, expected }),
    );
    const axes = { x: { label: 'received before the break, MB', max: FILE }, y: { label: 'resent, MB' } };
    const summary = (values: number[]) => [Mean.of(values).mean.toFixed(1), Math.max(...values).toFixed(1)];
    return {
      tables: [
        {
          title: `A ${FILE} MB file at ${1_000 / CHUNK_MS} MB/s, with one break at each of ${breaks} positions`,
          columns: ['design', 'mean resent, MB', 'most resent, MB', 'formula, mean', 'formula, most'],
          rows: designs.map(({ name, resent, expected }) => [name, ...summary(resent), ...summary(expected)]),
        },
      ],
      charts: [lineChart('Data resent after a broken connection', axes, rows, ({ received }) => received, series)],
      comparisons: designs.map(({ name, rows: own }) => worstOf(name, own)),
      notes: [
        'If the connection breaks after x bytes have arrived, and parts have P bytes, then (x mod P) + W bytes are sent ' +
          `again. W is the data that is sent before the device notices the break, here ${WASTED} MB. The mean over all ` +
          'positions is about P/2 + W, where a restart has P equal to the size of the file.',
        'Each comparison shows the position at which the measurement is furthest from the formula.',
      ],
    };
  },
});
