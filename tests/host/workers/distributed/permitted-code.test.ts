import { existsSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { ended, Workplace } from '../../cli/workplace.js';
import { sampled } from '../../../optional.js';
import { LACKS_REDIS, TestRedis } from './test-redis.js';

/** Leaves a file behind if the worker executes it. */
const TRACE = `import { writeFileSync } from 'node:fs';
if (process.env.ON_WORKER) writeFileSync('executed', '');`;
const FILES = {
  'model.mjs': `${TRACE}\nimport { defineModel } from 'splitbrain/checkers';
export const model = defineModel({ name: 'any', init: () => ({}), requests: { ping: () => null } });`,
  'echo.mjs': `import { defineProtocol } from 'splitbrain';
export const protocol = defineProtocol({ name: 'echo', onRequest: { ping: (node, { ref }) => node.reply(ref, null) } });`,
  'other.mjs': `${TRACE}\nexport { protocol } from './echo.mjs';`,
  'mine.yaml': `{ name: mine, summary: a, protocol: ./echo.mjs, nodes: 1, until: 100ms,
  clients: { count: 1, operations: [{ request: ping, args: {} }] } }`,
  'steps.txt': 'protocol: ./other.mjs\nnodes: 2\n',
  'server.cjs': 'setInterval(() => {}, 1000);',
  'programs.yaml': '{ name: programs, summary: a, programs: ./server.cjs, nodes: 1, until: 10ms }',
};

describe.skipIf(LACKS_REDIS)("a job that names code outside a worker's list", () => {
  const place = new Workplace();
  let redis: TestRedis;
  beforeAll(async () => {
    redis = await TestRedis.start();
    for (const [file, text] of Object.entries(FILES)) place.write(file, text);
  });
  afterAll(() => Promise.all([redis.remove(), place.remove()]));

  function fuzzOn(listed: readonly string[], command: string) {
    const worker = place.start(['worker', redis.url, '--workers', '1', ...listed], { ON_WORKER: '1' });
    onTestFinished(() => void worker.kill('SIGKILL'));
    const flags = ['--runs', '2', '--workers', '1', '--no-shrink', '--pool', redis.url];
    return ended(place.start(['fuzz', ...command.split(' '), ...flags], { SPLITBRAIN_LEASE_MS: '3000' }));
  }

  it.each(
    sampled(
      [
        ['mine.yaml --set check={"model":"./model.mjs"}', "model.mjs is not among the worker's files"],
        ['steps.txt', "steps.txt is not among the worker's files"],
        ['programs.yaml --set programs=./other.mjs', 'a worker does not accept --set programs'],
      ],
      { every: 3 },
    ),
  )('is refused: %s', async (command, message) => {
    const { status, stderr } = await fuzzOn(['mine.yaml', 'programs.yaml'], command);
    expect([status, stderr]).toEqual([2, expect.stringContaining(message)]);
    expect(existsSync(place.path('executed'))).toBe(false);
  });

  it('runs once the list has that file', async () => {
    const { stderr } = await fuzzOn(['mine.yaml', 'model.mjs'], 'mine.yaml --set check={"model":"./model.mjs"}');
    expect([stderr, existsSync(place.path('executed'))]).toEqual([expect.not.stringContaining('not among'), true]);
  });
});
