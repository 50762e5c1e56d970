import { afterAll, describe, expect, it, vi } from 'vitest';
import type { RunReport } from '../../../analysis/report/json/reports.js';
import type { Scenario } from '../../../harness/index.js';
import { MODULES_PER_NODE } from '../../../harness/instances/modules-setting.js';
import { loadScenario } from '../../../host/api/node.js';
import { expectNoFailure } from '../../../host/api/testing.js';
import { applySettings } from '../../../host/input/loading/apply-settings.js';
import { READ_LINE, staleStore } from './stale-store.js';
import { Workplace } from './workplace.js';

const place = new Workplace();
afterAll(() => place.remove());

let files = 0;
function store(isBroken: boolean, onRead: string, onWrite = ''): string {
  return place.write(`store-${++files}.ts`, staleStore({ rule: `const readsLocally = ${isBroken};`, onRead, onWrite }));
}

describe.each([
  "assert.notEqual(read.value, null, 'a write was lost');",
  "console.assert(read.value !== null, 'a write was lost');",
  "if (read.value === null) throw new Error('a write was lost');",
])('a session with %s', (onRead) => {
  const failure = new RegExp(`the session of c\\d threw \\w*Error: a write was lost[^]*store-\\d+\\.ts:${READ_LINE}`);

  it('fails a broken store, with a repro that shrinks and replays', async () => {
    const { status, stdout } = await place.run(['fuzz', store(true, onRead)]);
    expect([status, stdout]).toEqual([1, expect.stringMatching(failure)]);
    expect(stdout).toContain('shrunk to 2 operations');
    expect(await place.run(['replay'])).toMatchObject({ status: 1, stdout: expect.stringMatching(failure) as string });
  });

  it('fails an exploration whose last request it examines', async () => {
    const { status, stdout } = await place.run(['explore', store(true, onRead), '--bound', 'requests=2']);
    expect([status, stdout]).toEqual([1, expect.stringMatching(/a write was lost[^]*reproduce/)]);
  });

  it('passes a correct store', async () => {
    expect(await place.run(['fuzz', store(false, onRead), '--runs', '5'])).toMatchObject({ status: 0 });
  });
});

describe('console.log', () => {
  const ON_WRITE = "console.log('stored', node.durable);";
  const ON_READ = "console.log('got', read.value); yield* client.sleep(50_000); console.info('woke');";
  const reportOf = async (...argv: string[]): Promise<RunReport> =>
    JSON.parse((await place.run(['run', ...argv, '--json'])).stdout) as RunReport;

  it('shows its node and virtual time under --logs', async () => {
    const { stdout, stderr } = await place.run(['run', store(false, ON_READ, ON_WRITE), '--logs']);
    expect(stdout).toMatch(/0\.\d{3} s {2}n1 │ stored \{ value: \d \}\n[^]*0\.\d{3} s {2}c\d │ got \d\n/);
    expect(stderr).toBe('');
  });

  it('prints nothing while an exploration confirms its counterexample', () => {
    const { status, stderr } = place.spawn(['explore', store(true, '', ON_WRITE + 'assert.fail();'), '--workers', '1']);
    expect([status, stderr]).toEqual([1, '']);
  });

  it('shows the lines of a session before and after its sleep at their own times', async () => {
    const { story } = await reportOf(store(false, ON_READ));
    const [got, woke] = story.filter(({ node }) => node === 'c1');
    expect([got!.text, woke!.text, woke!.timeUs - got!.timeUs]).toEqual([
      expect.stringMatching(/^got/),
      'woke',
      50_000,
    ]);
  });

  it('changes no digest, and shows state alike in both modes', async () => {
    const quiet = await reportOf(store(false, 'yield* client.sleep(50_000);'));
    const logging = store(false, ON_READ, ON_WRITE);
    const direct = await reportOf(logging);
    const recorded = await reportOf(logging, '--trace-level', 'states');
    expect([direct.digest, recorded.digest]).toEqual([quiet.digest, quiet.digest]);
    expect(recorded.story).toEqual(direct.story);
  });

  it('prints only the lines of the failing run in a campaign', async () => {
    const onRead = "console.log('got', read.value); assert.notEqual(read.value, null);";
    const linesOf = async (isBroken: boolean): Promise<string[]> => {
      const { stdout, stderr } = await place.run(['fuzz', store(isBroken, onRead, ON_WRITE), '--runs', '5']);
      return (stdout + stderr).match(/(\w+ │ )?(stored \{|got \w+$)/gm) ?? [];
    };
    expect(await linesOf(false)).toEqual([]);
    expect(await linesOf(true)).toEqual(['n1 │ stored {', expect.stringMatching(/^c\d │ got null$/)]);
  });
});

describe('in a test', () => {
  const load = async (rule: string, onWrite = ''): Promise<Scenario> =>
    (await loadScenario(place.path(place.write(`store-${++files}.ts`, staleStore({ rule, onWrite }))))) as Scenario;

  it('passing runs print nothing', async () => {
    const scenario = await load('const readsLocally = false;', "console.log('stored');");
    using log = vi.spyOn(console, 'log');
    await expectNoFailure(scenario, { seeds: 2 });
    expect(log).not.toHaveBeenCalled();
  });

  it('top-level code may use a real timer, also if each node loads it', async () => {
    const scenario = await load('const readsLocally = false; setTimeout(() => {});');
    await expectNoFailure(await applySettings(scenario, MODULES_PER_NODE), { seeds: 2 });
  });
});
