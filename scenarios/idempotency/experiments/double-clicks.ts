import { ms } from '../../../engine/index.js';
import { idempotency } from '../../../protocols/idempotency/protocol.js';
import { hash32 } from '../../../protocols/parts/hash.js';
import { raft } from '../../../protocols/raft/protocol.js';
import { defineScenario } from '../../../harness/schema/scenario.js';
import { lineChart, seriesBy } from '../../../harness/experiment/chart.js';
import { compare } from '../../../harness/experiment/experiment.js';
import { type Bench, benchExperiment, sampleSize } from '../../../harness/experiment/measure.js';

const SERVERS = [1, 2, 4, 8] as const;
const DESIGNS = ['per server', 'shared'] as const;

/** Sends each order twice, each time to a random server, and returns the percentage that the ledger holds twice. */
function chargedTwice(bench: Bench, seed: string, servers: number, isShared: boolean, orders: number): number {
  const script = Array.from({ length: 2 * orders }, (_, i) => {
    const order = Math.floor(i / 2);
    return {
      at: ms(1_000 + 20 * i),
      client: 'c1',
      target: `api-${(hash32(`${seed} ${i}`) % servers) + 1}`,
      request: 'once',
      args: { idempotencyKey: order, request: 'append', args: { key: `charges-${order}`, value: 25 } },
    };
  });
  const scenario = defineScenario({
    name: 'idempotency/orders',
    summary: 'Every order is sent twice.',
    parts: {
      // The invariant would end the run at the first double charge.
      api: {
        protocol: { ...idempotency, invariants: [] },
        nodes: servers,
        uses: { backend: 'ledger', ...(isShared && { store: 'keys' }) },
      },
      ledger: { protocol: raft },
      ...(isShared && { keys: { protocol: raft } }),
    },
    network: { latency: '1ms' },
    script,
    until: ms(1_100 + 40 * orders),
  });
  const { result } = bench.run(bench.configOf(scenario, seed));
  const charges = result
    .parts![1]!.histories()
    .get('ledger')!
    .filter(({ type }) => type === 'ok').length;
  return (100 * (charges - orders)) / orders;
}

export const doubleClicks = benchExperiment({
  name: 'idempotency/double-clicks',
  summary: 'The percentage of double clicks that are charged twice, with keys per server and in a shared store.',
  teaches: 'Keys in memory pass every test on one server, and miss half of the duplicates as soon as there are two.',
  protocol: idempotency,
  source: 'The probability that two random choices among n servers differ',
  settings: { orders: sampleSize(200, 'orders per configuration') },
  run({ seed, settings }, bench) {
    const orders = settings['orders']!;
    const cases = DESIGNS.flatMap((design) => SERVERS.map((servers) => ({ design, servers })));
    const rows = bench.map(cases, ({ design, servers }) => {
      const measured = chargedTwice(bench, seed, servers, design === 'shared', orders);
      return { design, servers, measured, expected: design === 'shared' ? 0 : 100 * (1 - 1 / servers) };
    });
    const title = 'Double clicks that are charged twice';
    const axes = { x: { label: 'servers' }, y: { label: 'charged twice, %', max: 100 } };
    const series = seriesBy(
      rows,
      (row) => row.design,
      ({ measured, expected }) => ({ measured, expected }),
    );
    return {
      tables: [
        {
          title,
          columns: ['keys', 'servers', 'charged twice, %', 'formula, %'],
          rows: rows.map(({ design, servers, measured, expected }) => [
            design,
            servers,
            measured.toFixed(1),
            expected.toFixed(1),
          ]),
        },
      ],
      charts: [lineChart(title, axes, rows, (row) => row.servers, series)],
      comparisons: rows.map(({ design, servers, measured, expected }) => {
        const deviation = Math.sqrt((expected * (100 - expected)) / orders);
        return compare(`keys ${design}, n = ${servers}`, measured, expected, 4 * deviation, '%');
      }),
      notes: ['With n servers, the second click reaches another server with probability 1 − 1/n.'],
    };
  },
});
