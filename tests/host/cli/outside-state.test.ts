import { readFileSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { FuzzReport } from '../../../analysis/report/json/campaign-reports.js';
import { NIGHTLY } from '../../optional.js';
import { IN_DURABLE, IN_MODULE, IN_VOLATILE, protocolFile, scenarioFile, WORLD, type Tickets } from './ticket-files.js';
import { Workplace } from './workplace.js';

let place: Workplace;
let files = 0;
beforeAll(() => {
  place = new Workplace();
  place.write('helper.ts', 'interface Unused {\n  n: number;\n}\nexport const counter = { issued: 0 };\n');
  place.write('protocol.ts', protocolFile(IN_MODULE));
});
afterAll(() => place.remove());

function write(tickets: Tickets, fields?: string): string {
  return place.write(`tickets-${++files}.ts`, scenarioFile(tickets, fields));
}

async function fuzz(file: string, ...flags: string[]): Promise<FuzzReport> {
  const { stdout, stderr } = await place.run(['fuzz', file, '-n', '2', '--no-shrink', '--json', ...flags]);
  expect(stderr).toBe('');
  return JSON.parse(stdout) as FuzzReport;
}

/** Points a repro at other code. An edit of the same file would cost a new worker. */
function edit(repro: string, tickets: Tickets): void {
  const stored = JSON.parse(readFileSync(place.path(repro), 'utf8')) as object;
  writeFileSync(place.path(repro), JSON.stringify({ ...stored, file: write(tickets) }));
}

describe('fuzz', () => {
  it.each([
    { ...IN_MODULE, variable: { name: 'issued', line: 2 } },
    {
      declared: "import { counter } from './helper.js';",
      next: '++counter.issued',
      variable: { name: 'counter', file: 'helper.ts', line: 4 },
    },
    {
      declared: 'const take = (() => { let last = 0; return () => ++last; })();',
      next: 'take()',
      variable: { name: 'last' },
    },
    { declared: 'class Ids { static last = 0; }', next: '++Ids.last', variable: { name: 'Ids' } },
    {
      declared: 'class Ids { static #last = 0; static take() { return ++Ids.#last; } }',
      next: 'Ids.take()',
      variable: { name: 'Ids' },
    },
    { declared: 'const seen = new Set();', next: 'seen.add(seen.size).size', variable: { name: 'seen' } },
    { next: '++(globalThis.tickets ??= { last: 0 }).last', variable: { name: 'globalThis.tickets' } },
    { next: '++(node.own ??= { last: 0 }).last', variable: { name: 'node.own' } },
  ])('fails, and names the variable, if a protocol relies on $next', async ({ variable, ...tickets }) => {
    expect(await fuzz(write(tickets))).toMatchObject({
      verdict: 'violation',
      failures: [{ property: 'Fresh' }],
      outsideState: { variables: [variable] },
    });
  });

  it.each<Tickets>([
    { declared: 'const STEPS = [1]; const loadedAt = Date.now();', next: 'node.durable.ticket + STEPS[0]' },
    { declared: 'const cache = {};', next: 'cache[node.durable.ticket] ??= node.durable.ticket + 1' },
    { declared: 'let calls = 0;', next: '(calls++, node.durable.ticket + 1)', holds: 'calls > 0' },
  ])('says nothing about $declared', async (tickets) => {
    const report = await fuzz(write(tickets));
    expect(report.outsideState).toBeUndefined();
    expect(JSON.stringify(report)).not.toContain('outside the nodes');
  });

  it.each([
    { next: 'node.durable.ticket + 1 + Math.random()', status: 3 },
    { next: '(Math.random(), node.durable.ticket + 1)', status: 0 },
  ])('is undecided only if $next changes the runs', async ({ next, status }) => {
    const done = await place.run(['fuzz', write({ declared: '', next }), '-n', '2']);
    expect(done.status).toBe(status);
    expect(done.stdout.includes('the same seed gives different runs')).toBe(status === 3);
  });

  it(
    'searches with separate modules if a variable carries state, although the compared runs are the same',
    NIGHTLY,
    async () => {
      // The compared seeds are those from 1 to 20, and none of them draws the 0.
      const declared = 'let issued = 0;';
      const next =
        '(node.setTimer("check", 1000), ++issued, node.random.integer("rare", 0, 59) === 0 ? issued : node.durable.ticket + 1)';
      const timer = 'onTimer: { check: (node) => node.mark("started", issued > 0) }, $&';
      const file = place.write('rare.ts', scenarioFile({ declared, next }).replace('onStart', timer));
      const short = await fuzz(file);
      expect(short.verdict).toBe('ok');
      expect(short.outsideState).toBeUndefined();
      expect(short.notChecked[0]?.reason).toContain('steps depend on issued (rare.ts:2)');
      expect(await fuzz(file, '-n', '200')).toMatchObject({
        verdict: 'violation',
        outsideState: { variables: [{ name: 'issued' }] },
      });
    },
  );

  it('is undecided about a difference that violates nothing', async () => {
    const { status, stdout } = await place.run([
      'fuzz',
      write({ ...IN_MODULE, holds: 'durable.ticket > 0' }),
      '-n',
      '2',
    ]);
    expect(status).toBe(3);
    expect(stdout).toMatch(/^\? .*state is kept outside.*issued\s+\(tickets-\d+\.ts:2\)/s);
  });

  it('is only undecided if an invariant reads the variable too', async () => {
    const report = await fuzz(write({ ...IN_MODULE, holds: 'durable.ticket === issued' }));
    expect(report).toMatchObject({ verdict: 'undecided', outsideState: { variables: [{ name: 'issued' }] } });
  });

  it('says why it has not looked', async () => {
    const check = 'state outside the nodes';
    const waiting = await fuzz(write({ ...IN_DURABLE, declared: 'await 1;' }));
    expect(waiting.notChecked).toContainEqual({ check, reason: expect.stringContaining('await') as string });
    const exempt = await fuzz(write(IN_MODULE, `protocol, nodes: 1, notChecked: { '${check}': 'an oracle' }`));
    expect(exempt.verdict).toBe('ok');
    expect(exempt.notChecked).toContainEqual({ check, reason: 'an oracle' });
  });

  it('gives the same failure when it is resumed, and when shards are merged', async () => {
    const file = write(IN_MODULE);
    const { failures, outsideState, campaign } = await fuzz(file);
    const expected = { verdict: 'violation', failed: 1, failures, outsideState };
    expect(await fuzz(file, '--resume')).toMatchObject({ ...expected, campaign });
    const shards = [await fuzz(file, '--shard', '2/2'), await fuzz(file, '--shard', '1/2')];
    const { stdout } = await place.run(['merge', '--json', ...shards.map((shard) => shard.campaign)]);
    expect(JSON.parse(stdout)).toMatchObject(expected);
  });

  it.each([
    { file: 'single.yaml', fields: { protocol: './protocol.ts', nodes: 1 } },
    { file: 'composed.yaml', fields: { parts: { desk: { protocol: './protocol.ts' } } } },
  ])('writes a repro of $file that can be shrunk, replayed and explained', async ({ file, fields }) => {
    const { failures } = await fuzz(place.write(file, JSON.stringify({ ...WORLD, ...fields })));
    const small = `${file}.json`;
    await place.run(['shrink', failures[0]!.repro, '--out', small]);
    expect((await place.run(['replay', small])).stdout).toContain('✗ the failure still occurs');
    expect((await place.run(['explain', small])).stdout).toContain('reused');
  });
});

describe('replay', () => {
  it('rejects a move of the state into the module, and accepts a move into durable state', async () => {
    const { repro } = (await fuzz(write(IN_VOLATILE))).failures[0]!;
    edit(repro, IN_MODULE);
    expect((await place.run(['replay', repro, '-n', '1'])).stdout).toMatch(/^\? .*issued/s);
    const moved = await place.run(['replay', repro, '-n', '10']);
    expect(moved.status).toBe(1);
    expect(moved.stdout).toMatch(/^✗ .*own modules.*issued/s);

    const separated = /splitbrain replay (\S+)/.exec(moved.stdout)![1]!;
    expect((await place.run(['replay', separated])).stdout).toContain('✗ the failure still occurs');
    edit(separated, IN_DURABLE);
    expect((await place.run(['replay', separated, '-n', '100'])).stdout).toMatch(/^✓ the failure is gone/);
    expect(await place.refusal(['replay', separated, '--set', 'modules=own'])).toContain('expected shared or per-node');
  });
});
