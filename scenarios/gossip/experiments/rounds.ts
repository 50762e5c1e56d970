import { ms, TRUE_CLOCKS } from '../../../engine/index.js';
import { gossip, type Gossip } from '../../../protocols/gossip/protocol.js';
import { STYLES } from '../../../protocols/gossip/shape.js';
import { lineChart, seriesBy } from '../../../harness/experiment/chart.js';
import { compare } from '../../../harness/experiment/experiment.js';
import { type Bench, benchExperiment, Mean, MEAN_NOTE, sampleSize } from '../../../harness/experiment/measure.js';
import { NODES_MAX, sizesUpTo, SPREADING_ROUNDS } from './spreading.js';

type Style = Gossip['options']['style'];

const ROUND_MS = 100;
/** The formulas omit a constant, which may be up to this many rounds. */
const CONSTANT_MAX = 1.5;
/** An upper bound on the standard deviation of the rounds of one run, which does not grow with n. */
const DEVIATION = 1.5;

function spread(bench: Bench, seed: string, style: Style, nodes: number): { rounds: number; messages: number } {
  let uninformed = nodes - 1;
  const result = bench
    .simulation({
      protocol: gossip,
      nodes,
      seed,
      options: { style, roundMs: ROUND_MS, staggered: false },
      clocks: TRUE_CLOCKS,
      // Every Pull arrives before any Push, so a node cannot pass the write on in the round in which it learns it.
      network: { latency: { constant: ms(10) }, links: [{ types: ['Pull'], latency: { constant: ms(1) } }] },
      script: [{ at: 0, client: 'c1', request: 'write', args: { key: 'x', value: 1 }, target: 'n1' }],
      until: ms(200 * ROUND_MS),
      observer: ({ name }) => (name === 'learned' && (uninformed -= 1) === 0 ? 'stop' : undefined),
    })
    .run();
  if (uninformed > 0) throw new Error(`${uninformed} of ${nodes} nodes never received the write`);
  bench.count(result);
  return { rounds: Math.floor(result.virtualTime / ms(ROUND_MS)), messages: result.statistics.sent / nodes };
}

export const rounds = benchExperiment({
  name: 'gossip/rounds',
  summary: 'The rounds that push, pull and push–pull gossip need to reach every node, against the size of the cluster.',
  teaches:
    'Ten times as many nodes cost only a few more rounds. Push is slow at the end, when most messages go to nodes ' +
    'that already have the write. Pull is slow at the start, and push–pull avoids both.',
  protocol: gossip,
  source: 'Pittel 1987; Karp, Schindelhauer, Shenker and Vöcking 2000; Doerr and Kostrygin 2017',
  settings: { nodesMax: NODES_MAX, runs: sampleSize(8, 'the number of runs for each style and size') },
  run({ seed, settings }, bench) {
    const runs = settings['runs']!;
    const cases = sizesUpTo(settings['nodesMax']!).flatMap((nodes) => STYLES.map((style) => ({ nodes, style })));
    const rows = bench.map(cases, ({ nodes, style }) => {
      const samples = Array.from({ length: runs }, (_, sample) => spread(bench, `${seed}/${sample}`, style, nodes));
      const rounds = Mean.of(samples.map((one) => one.rounds));
      const messages = Mean.of(samples.map((one) => one.messages));
      return { nodes, style, rounds, messages, expected: SPREADING_ROUNDS[style](nodes) };
    });
    const tolerance = CONSTANT_MAX + (3 * DEVIATION) / Math.sqrt(runs);
    return {
      tables: [
        {
          title: 'The spread of one write to all nodes',
          columns: ['nodes', 'style', 'rounds', 'formula', 'messages per node'],
          rows: rows.map(({ nodes, style, rounds, expected, messages }) => [
            nodes,
            style,
            rounds.tell(1),
            ...[expected, messages.mean].map((value) => value.toFixed(1)),
          ]),
        },
      ],
      charts: [
        lineChart(
          'Rounds until every node has the write',
          { x: { label: 'nodes', log: true }, y: { label: 'rounds' } },
          rows,
          ({ nodes }) => nodes,
          seriesBy(
            rows,
            ({ style }) => style,
            ({ rounds, expected }) => ({ ...rounds.estimate(), expected }),
          ),
        ),
      ],
      comparisons: rows.map(({ nodes, style, rounds, expected }) =>
        compare(`${style}, ${nodes} nodes`, rounds.mean, expected, tolerance, 'rounds'),
      ),
      notes: [
        'The formulas are log₂ n + ln n for push, log₂ n + log₂ ln n for pull, and log₃ n + log₂ ln n for push–pull. ' +
          `Each omits a constant, for which the comparisons allow ${CONSTANT_MAX} rounds.`,
        'All nodes start their rounds together, as the formulas assume.',
        MEAN_NOTE,
      ],
    };
  },
});
