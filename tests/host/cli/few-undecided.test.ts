import { readFileSync } from 'node:fs';
import { afterAll, expect, it } from 'vitest';
import { NIGHTLY } from '../../optional.js';
import { Workplace } from './workplace.js';

/** In an unlucky run, the node hides 20 tosses before it counts the heads, so the search has 3²⁰ states to try. */
const SCENARIO = `import { defineProtocol } from 'splitbrain';
import { defineModel } from 'splitbrain/checkers';
import { defineScenario } from 'splitbrain/scenarios';

const protocol = defineProtocol({
  name: 'coins',
  options: { unlucky: 0 },
  durable: () => ({ asked: 0, isUnlucky: null }),
  onRequest: {
    ask(node, { ref }) {
      const { durable } = node;
      durable.isUnlucky ??= node.random.chance('luck', node.options.unlucky);
      durable.asked++;
      node.reply(ref, durable.isUnlucky && durable.asked <= 20 ? 'tossed' : durable.asked);
    },
  },
});

function step(sides, { outcome, output }) {
  if (output === 'tossed') return ['t', 'h', 'e'].map((side) => sides + side);
  return outcome === 'unknown' || sides + 'h' === 'h'.repeat(output) ? [sides + 'h'] : [];
}

export const scenario = defineScenario({
  name: 'coins',
  summary: 'Some runs are too hard to check.',
  protocol,
  nodes: 1,
  until: '1s',
  clients: { count: 1, think: '1ms', operations: [{ request: 'ask', args: {} }] },
  check: { consistency: 'linearizable', model: defineModel({ name: 'coins', init: () => '', operations: { ask: { step } } }) },
  swarm: { duplicates: false },
});
`;

const place = new Workplace();
afterAll(() => place.remove());

async function campaign(unlucky: number, runs: number, ...flags: string[]) {
  const file = place.write('coins.mjs', SCENARIO);
  const argv = ['fuzz', file, '--runs', String(runs), '--set', `options.unlucky=${unlucky}`, ...flags];
  const { status, stdout, stderr } = await place.run(argv);
  expect(stderr).toBe('');
  return { status, undecided: Number(/(\d+) undecided/.exec(stdout)?.[1]), stdout };
}

it('a campaign lists a few undecided runs and passes, unless it is strict', async () => {
  const { status, undecided, stdout } = await campaign(0.1, 100);
  expect([status, undecided > 0], stdout).toEqual([0, true]);
  expect((await campaign(0.1, 100, '--set', 'strict=true')).status).toBe(3);
});

it('a campaign with many undecided runs is undecided', async () => {
  const { status, undecided, stdout } = await campaign(0.5, 6);
  expect([status, undecided > 0 && undecided < 6], stdout).toEqual([3, true]);
  expect(stdout).toContain('With fewer clients');
});

it('replay replaces a few undecided seeds, and confirms a fix', NIGHTLY, async () => {
  const fixed = SCENARIO.replace('unlucky: 0', 'unlucky: 0.01').replace("until: '1s'", "until: '400ms'");
  const file = place.write('fixed.mjs', fixed.replace(': durable.asked)', ': durable.asked + 1)'));
  expect((await place.run(['fuzz', file])).status).toBe(1);
  const repro = readFileSync(place.path('.splitbrain/latest'), 'utf8').trim();
  place.write('fixed.mjs', fixed);
  const { stdout } = await place.run(['replay', repro]);
  expect(stdout).toMatch(/✓ the failure is gone[^]*undecided +\d+ seeds? \(first: \d+\)/);
});
