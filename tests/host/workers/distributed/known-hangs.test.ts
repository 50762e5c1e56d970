import { basename } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import type { FuzzReport } from '../../../../analysis/report/json/campaign-reports.js';
import { ended, Workplace } from '../../cli/workplace.js';
import { LACKS_REDIS, TestRedis } from './test-redis.js';

/** The planted hang: in some seeds, a node that finds a record of its earlier start loses its next three calls. */
const PROGRAM = `const isRestart = splitbrain.storage.recordsSync().length > 0;
splitbrain.storage.appendSync('started');
let lost = isRestart && Math.random() < 0.3 ? 3 : 0;
setInterval(() => {}, 1000);
splitbrain.serve({ get: () => (lost-- > 0 ? new Promise(() => {}) : null) });`;
const SCENARIO = `name: a
summary: A node loses calls after a restart.
programs: ./node.js
library: true
requests: [get]
nodes: 1
until: 5s
clients: { count: 3, think: 200ms, operations: [{ request: get }] }
faults: [{ do: crash, target: n1, at: 1s, for: 100ms }]
progress: 2s
allowStuck: [{ request: get }]
`;

const place = new Workplace();
place.write('node.js', PROGRAM);
place.write('a.yaml', SCENARIO);
afterAll(() => place.remove());

/** Each campaign has its own process, whose workers know no samples. */
async function campaign(line: string) {
  const { stdout } = await ended(place.start([...line.split(' '), '--json']));
  const { runs, failures, warnings } = JSON.parse(stdout) as FuzzReport;
  // The campaigns write to different folders.
  return { runs, failures, warnings: warnings?.map((warning) => ({ ...warning, file: basename(warning.file!) })) };
}

let local: Awaited<ReturnType<typeof campaign>>;
beforeAll(async () => {
  local = await campaign('fuzz a.yaml --runs 40 --workers 1 --out local');
});

it('warns of a hang in as many seeds as a strict campaign fails, which has no shortcut', async () => {
  const strict = await campaign('fuzz a.yaml --runs 40 --workers 1 --set strict=true -k --no-shrink --out strict');
  expect(local.warnings).toMatchObject([{ kind: 'hang', runs: strict.failures.length }]);
});

it('warns in a campaign that has only shortened continuations', async () => {
  const { stdout } = await ended(place.start('fuzz a.yaml --seed 25 --runs 16 --workers 1 --out late'.split(' ')));
  expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(/^✓ .*at node.js:5: .*never ended in sample runs/);
});

it('reports the same hangs if the campaign is merged from shards', async () => {
  for (const shard of [1, 2]) await campaign(`fuzz a.yaml --runs 20 --workers 1 --shard ${shard}/2 --out parts`);
  expect(await campaign('merge parts/a-yaml-1-of-2.campaign parts/a-yaml-2-of-2.campaign')).toEqual(local);
});

it.skipIf(LACKS_REDIS)('reports the same hangs on a pool', async () => {
  const redis = await TestRedis.start();
  const worker = place.start(['worker', redis.url, '--workers', '2']);
  onTestFinished(async () => {
    worker.kill('SIGKILL');
    await redis.remove();
  });
  expect(await campaign(`fuzz a.yaml --runs 40 --workers 1 --out pool --pool ${redis.url}`)).toEqual(local);
});
