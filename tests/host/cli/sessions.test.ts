// A user's session works in every command, with a broken and with a correct system.

import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Repro } from '../../../analysis/diagnosis/index.js';
import { NIGHTLY } from '../../optional.js';
import { fenceFile, INCREMENT, UNFENCED_INCREMENT } from './fence-file.js';
import { vitestResults } from './vitest-results.js';
import { Workplace } from './workplace.js';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
/** On a busy machine, this search can reach the default time limit. */
const TWO_INCREMENTS = ['--bound', 'requests=6', '--bound', 'faults=0', '--bound', 'timeouts=1', '--time', '4m'];
const LOST_UPDATE = 'the counter is 1 after 2 increments';

const REGISTER = `import { raft } from 'splitbrain/protocols/raft';
import { defineScenario } from 'splitbrain/scenarios';

export function* swap(client) {
  const { key } = client;
  const read = yield* client.request('read', { key });
  if (read.outcome === 'ok') yield* client.request('cas', { key, from: read.value, to: client.unique() });
}

export const scenario = defineScenario({
  protocol: raft,
  name: 'register',
  summary: 'Clients replace the value that they have read.',
  nodes: 3,
  until: '5s',
  clients: { count: 3, keys: 2, session: swap },
  check: { consistency: 'linearizable', model: 'kv' },
  progress: '2s',
});
`;

/** The lock service and the store as parts, which the session names as its targets. */
const PARTS = fenceFile()
  .replace("  protocol,\n  name: 'fence',", "  parts: { locks: { protocol }, store: { protocol } },\n  name: 'fence',")
  .replace("  nodes: ['locks', 'store'],\n", '')
  .replace('count: 3,', "count: 3, to: 'store',");

let place: Workplace;
beforeAll(() => {
  place = new Workplace();
  place.write('fence.ts', fenceFile());
  place.write('register.ts', REGISTER);
  place.write('package.json', '{ "type": "module" }');
  mkdirSync(place.path('node_modules'));
  symlinkSync(ROOT, place.path('node_modules/splitbrain'));
  symlinkSync(`${ROOT}/node_modules/vitest`, place.path('node_modules/vitest'));
});
afterAll(() => place.remove());

async function expectStatus(status: number, ...argv: string[]): Promise<string> {
  const done = await place.run(argv);
  expect(done.status, done.stdout + done.stderr).toBe(status);
  return done.stdout + done.stderr;
}

const read = (file: string): string => readFileSync(place.path(file), 'utf8');
const latestRepro = (): string => read('.splitbrain/latest').trim();

/** Copies a repro for another version of its file. Workers keep a file that they have loaded. */
function withFile(repro: string, file: string): string {
  return place.write(`.splitbrain/for-${file}.json`, JSON.stringify({ ...JSON.parse(read(repro)), file }));
}

/** Five runs are too few to confirm a fix, so the result is undecided. */
async function expectPassWithFixedClient(repro: string): Promise<void> {
  const screen = await expectStatus(3, 'replay', withFile(repro, 'fence.ts'), '--runs', '5');
  expect(screen).toContain('there is no violation of No Lost Update in the saved run');
}

describe('fuzz', () => {
  it('passes the correct system, also on two workers', NIGHTLY, async () => {
    await expectStatus(0, 'fuzz', 'fence.ts', '--runs', '30', '--workers', '2');
    await expectStatus(0, 'verify', 'fence.ts');
  });

  it('shrinks a failure to two whole sessions, and no longer fails with the fixed client', NIGHTLY, async () => {
    place.write('unfenced.ts', fenceFile(UNFENCED_INCREMENT));
    expect(await expectStatus(1, 'fuzz', 'unfenced.ts')).toContain(LOST_UPDATE);
    const repro = latestRepro();
    const { script = [] } = (JSON.parse(read(repro)) as Repro).plan!;
    const requests = script.map(({ request }) => request);
    expect(requests.toSorted()).toEqual(['acquire', 'acquire', 'read', 'read', 'write', 'write']);
    expect(await expectStatus(1, 'replay', repro)).toContain(LOST_UPDATE);
    expect((await place.run(['explain', repro])).stdout).toMatch(/c\d's session sends write to store/);
    await expectPassWithFixedClient(repro);
  });

  it('confirms the fix of the client with a whole search', NIGHTLY, async () => {
    place.write('unfenced.ts', fenceFile(UNFENCED_INCREMENT));
    await expectStatus(1, 'fuzz', 'unfenced.ts');
    expect(await expectStatus(0, 'replay', withFile(latestRepro(), 'fence.ts'))).toContain('the failure is gone');
  });

  it('sends the requests to the parts that the session names', NIGHTLY, async () => {
    place.write('parts.ts', PARTS);
    await expectStatus(0, 'fuzz', 'parts.ts', '--runs', '20');
    expect(await expectStatus(1, 'fuzz', 'parts.ts', '--bug', 'ignores-tokens')).toContain('shrunk to');
    await expectStatus(1, 'replay', latestRepro());
  });

  it('finds a request that is never served again, and keeps the session in the repro', NIGHTLY, async () => {
    expect(await expectStatus(1, 'fuzz', 'fence.ts', '--bug', 'stays-closed')).toContain('write');
    expect((JSON.parse(read(latestRepro())) as Repro).plan!.clients).toMatchObject({ session: true });
    await expectStatus(1, 'replay', latestRepro());
  });

  it.each([
    ...['as-written', 'dense', 'outlast', 'overtake', 'pressure', 'repeat', 'sweep', 'uniform', 'walk'].map(
      (strategy) => ({ strategy, file: 'fence.ts', bug: 'ignores-tokens' }),
    ),
    // These need peers that send messages to each other.
    ...['barrier', 'chaos', 'phases'].map((strategy) => ({ strategy, file: 'register.ts', bug: 'reads-local' })),
  ])(
    'tells a broken system from a correct one with the strategy $strategy',
    NIGHTLY,
    async ({ strategy, file, bug }) => {
      const campaign = ['fuzz', file, '--set', `swarm.strategies=${strategy}`];
      await expectStatus(0, ...campaign, '--runs', '20');
      await expectStatus(1, ...campaign, '--runs', '300', '--bug', bug, '--no-shrink');
    },
  );
});

describe('explore', () => {
  it('passes the correct system', NIGHTLY, async () => {
    const screen = await expectStatus(0, 'explore', 'fence.ts', ...TWO_INCREMENTS);
    expect(screen.replaceAll(/\s+/g, ' ')).toContain("a session's sleeps can have any length");
  });

  it('gives a counterexample that follows the session, and so ends with its fix', async () => {
    place.write('unfenced.ts', fenceFile(UNFENCED_INCREMENT));
    expect(await expectStatus(1, 'explore', 'unfenced.ts', ...TWO_INCREMENTS)).toContain(LOST_UPDATE);
    const repro = latestRepro();
    expect(await expectStatus(1, 'replay', repro)).toContain(LOST_UPDATE);
    await expectPassWithFixedClient(repro);
  });
});

it('an exported test fails until the bug is fixed', NIGHTLY, async () => {
  place.write('unfenced.ts', fenceFile(UNFENCED_INCREMENT));
  await expectStatus(1, 'fuzz', 'unfenced.ts');
  const { stdout: test } = await place.run(['export', latestRepro(), '--to', 'test']);
  place.write('broken.test.ts', test);
  place.write('fixed.test.ts', test.replace('./unfenced', './fence'));
  const testResults = vitestResults(place);
  const failuresOf = (file: string): string[] =>
    testResults.find(({ name }) => name.endsWith(file))!.assertionResults.map((test) => test.failureMessages.join());
  expect(failuresOf('broken.test.ts')).toEqual([expect.stringContaining(LOST_UPDATE)]);
  expect(failuresOf('fixed.test.ts')).toEqual(['']);
});

describe('a mistake', () => {
  const line =
    fenceFile()
      .split('\n')
      .findIndex((text) => text.includes('const lease =')) + 1;

  it.each([
    [
      'random',
      fenceFile(`Math.random(); ${INCREMENT}`),
      `calls Math.random at .*random.ts:${line}:[^]*use client.random`,
    ],
    ['clock', fenceFile(`Date.now(); ${INCREMENT}`), 'calls Date.now[^]*client.sleep'],
    ['node', fenceFile(INCREMENT.replace("'locks'", "'lock'")), `node.ts:${line}:.*expected one of locks, store`],
    ['async', fenceFile().replace('*session', 'async *session'), 'clients.session: .*got an async function'],
    ['rate', fenceFile().replace('count: 3,', 'count: 3, rate: 5,'), 'replace clients.rate'],
    ['both', fenceFile().replace('count: 3,', "count: 3, operations: [{ request: 'acquire' }],"), 'got both'],
  ])('is refused: %s', async (name, text, message) => {
    place.write(`${name}.ts`, text);
    expect(await place.refusal(['run', `${name}.ts`])).toMatch(new RegExp(message));
    expect(await place.refusal(['fuzz', `${name}.ts`])).toMatch(new RegExp(message));
  });

  it('is refused by verify and explore too', async () => {
    place.write('impure.ts', fenceFile(`Math.random(); ${INCREMENT}`));
    for (const command of ['verify', 'explore'])
      expect(await place.refusal([command, 'impure.ts'])).toMatch(/Math.random[^]*use client.random/);
  });

  it('is refused in YAML', async () => {
    const fields = { name: 'a', summary: 'A test.', protocol: './fence.ts', nodes: 2, until: '1s' };
    place.write('session.yaml', JSON.stringify({ ...fields, clients: { count: 1, session: './fence.ts' } }));
    expect(await place.refusal(['run', 'session.yaml'])).toContain('which YAML cannot hold');
  });

  it('ends a session that never yields', NIGHTLY, () => {
    place.write('loops.ts', fenceFile(`for (;;); ${INCREMENT}`));
    const { status, stdout, stderr } = place.spawn(['run', 'loops.ts'], { env: { SPLITBRAIN_HANG_MS: '500' } });
    expect(stdout + stderr).toContain('clients.session is stuck in a loop');
    expect(status).not.toBe(0);
  });
});

describe('the targets of operations in YAML', () => {
  const yaml = (target: string): string =>
    place.write(
      `to-${target.replaceAll(/\W/g, '')}.yaml`,
      `name: fence
summary: Clients take leases, and write without reading.
protocol: ./fence.ts
nodes: [locks, store, spare]
until: 1s
clients:
  count: 2
  target: { nodes: [spare] }
  operations:
    - { request: acquire, args: {}, target: locks }
    - { request: write, args: { token: $unique, value: 1 }, target: ${target}, times: 1 }
`,
    );

  it('decide where a request may go, in fuzz and in explore', async () => {
    // Two writes are a lost update if they reach the same node.
    expect(await expectStatus(1, 'fuzz', yaml('store'))).toMatch(/→ store +write/);
    expect(await expectStatus(1, 'explore', yaml('[store, locks]'), '--bound', 'faults=0')).not.toMatch(/spare +write/);
  });

  it('must exist', async () => {
    expect(await place.refusal(['run', yaml('[store, stor]')])).toMatch(
      /yaml:11:.*expected one of locks, store, spare/,
    );
  });
});
