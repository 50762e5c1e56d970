import { cpSync, readFileSync } from 'node:fs';
import { afterAll, expect, it } from 'vitest';
import { NIGHTLY } from '../../optional.js';
import { meansOf, StudyPlace } from './study-place.js';

const place = new StudyPlace();
afterAll(() => place.remove());
cpSync(new URL('../../../examples/consensus-study', import.meta.url), place.folder, { recursive: true });
const example = (file: string): string => readFileSync(place.path(file), 'utf8').replace(/^name: .*/m, '');

const MESSAGES_PER_SECOND = 2_000;

it.each([3, 5])('on %i nodes, each capacity is within 5 % of what its messages allow', NIGHTLY, async (nodes) => {
  const keys = example('load.yaml').replace(/count: .*/, `count: [1, 16]\n  nodes: ${nodes}`);
  const result = await place.study(keys.replace(/seeds: .*/, 'seeds: 2'));
  expect(result.warnings).toEqual([]);
  const saturated = meansOf(result).filter((_, i) => result.scenarios[i]!.settings['clients.count'] === '16');
  const [raft, multiPaxos, zab, batched] = saturated;
  const followers = nodes - 1;
  // The leader receives the request and one vote from each follower. Zab also sends each of them a COMMIT.
  const capacity = MESSAGES_PER_SECOND / (1 + followers);
  const counts = [
    { means: raft!, messages: 2 + 2 * followers },
    { means: multiPaxos!, messages: 2 + 2 * followers },
    { means: zab!, messages: 2 + 3 * followers },
  ];
  for (const { means, messages } of counts) {
    expect(Math.abs(means['throughput']! / capacity - 1)).toBeLessThan(0.05);
    expect(Math.abs(means['network messages per operation']! / messages - 1)).toBeLessThan(0.05);
  }
  // The leader of Multi-Paxos also sends itself a proposal and a vote.
  expect(multiPaxos!['messages per operation']! - multiPaxos!['network messages per operation']!).toBeCloseTo(2, 1);
  expect(batched!['throughput']).toBeGreaterThan(1.2 * capacity);
  const figure = place.output('figures/latency-throughput-p50.svg');
  for (const name of ['Raft', 'Multi-Paxos', 'Zab', 'Raft with batching', 'Quorum store'])
    expect(figure).toContain(`>${name}<`);
});

it('the quorum store spreads its messages over all nodes', async () => {
  const keys = example('load.yaml').replace(/^scenarios: .*/m, 'scenarios: [quorum.yaml]');
  const set = 'count: 30\n  clients.target: sticky';
  const [means] = meansOf(await place.study(keys.replace(/count: .*/, set).replace(/seeds: .*/, 'seeds: 2')));
  // The nodes receive the request, and both halves of the exchanges with two other replicas.
  const capacity = (3 * MESSAGES_PER_SECOND) / (1 + 2 * 2);
  expect(Math.abs(means!['throughput']! / capacity - 1)).toBeLessThan(0.05);
});

it('with three seeds, the outages after a crash do not look precise', NIGHTLY, async () => {
  const result = await place.study(example('crash.yaml').replace(/seeds: .*/, 'seeds: 3'));
  expect(result.warnings.map(({ kind }) => kind)).toContain('few-seeds');
  for (const { estimates } of result.scenarios.slice(0, 3)) {
    const { low, high } = estimates['downtime']!;
    expect(high! / low!).toBeGreaterThan(2);
  }
  expect(place.output('index.html')).toContain('With only 3 runs each');
});
