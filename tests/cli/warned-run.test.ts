import { expect, it, onTestFinished } from 'vitest';
import { toyScenario, Workplace } from './workplace.js';

it('a run with a warning keeps its tables for --full', async () => {
  const place = new Workplace();
  onTestFinished(() => place.remove());
  const world = "clients: { count: 2, timeout: '50ms', operations: [{ request: 'answered' }, { request: 'ignored' }] }";
  const handlers = 'onRequest: { answered: (node, { ref }) => node.reply(ref, null), ignored() {} }';
  place.write('toy.ts', toyScenario({ world }).replace('onRequest: {}', handlers));
  const tables = /^ {2}(latency|network) /m;

  const { stdout } = await place.run(['run', 'toy.ts', '--set', 'until=1s']);
  expect(stdout).toMatch(/^! toy.*\n.*ignored[^]*splitbrain explain/);
  expect(stdout).not.toMatch(tables);
  expect((await place.run(['run', 'toy.ts', '--set', 'until=1s', '--full'])).stdout).toMatch(tables);
});
