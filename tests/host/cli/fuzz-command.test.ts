import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { ShrinkReport } from '../../../analysis/report/json/reports.js';
import { NIGHTLY } from '../../optional.js';
import { Workplace } from './workplace.js';

let place: Workplace;
beforeAll(() => {
  place = new Workplace();
});
afterAll(() => place.remove());

describe('fuzz', () => {
  // executor.test.ts has a shorter campaign that compares numbers of workers.
  it('finds the same failures with one worker and with two', NIGHTLY, async () => {
    const line = 'fuzz raft/bug-stale-read --bug reads-local --set until=1s --seed a --runs 40 --keep-going --json';
    const outputs: object[] = [];
    for (const workers of ['1', '2']) {
      const { stdout } = await place.run([...line.split(' '), '--workers', workers, '--no-shrink', '--out', 'same']);
      outputs.push({ ...(JSON.parse(stdout) as object), seconds: 0 });
    }
    expect(outputs[0]).toEqual(outputs[1]);
  });
  it('names the default that may explain a violation in its short report', async () => {
    const file = place.write(
      'primary.mjs',
      `import { defineProtocol } from 'splitbrain';
      import { defineScenario } from 'splitbrain/scenarios';
      const read = (node, { ref }) => (node.id === 'n1' ? node.reply(ref, null) : node.redirect(ref, 'n1'));
      const protocol = defineProtocol({ name: 'primary', onRequest: { read }, onTimer: { elect() {} } });
      export const scenario = defineScenario({ protocol, name: 'primary', summary: 'Only n1 serves.', nodes: 3, swarm: {},
        until: '2s', progress: '500ms', clients: { count: 2, timeout: '100ms', operations: [{ request: 'read' }] } });`,
    );
    const { status, stdout } = await place.run(['fuzz', file]);
    expect([status, stdout]).toEqual([1, expect.stringMatching(/key steps.*\n +note .* set swarm.permanent: false/s)]);
  });
  it('gives a rate only for a search that is long enough to have one', async () => {
    const headline = async (runs) => (await place.run(['fuzz', 'lcr/random-placement', '--runs', runs])).stdout;
    expect(await headline('7')).toMatch(/ 7 runs in [\d.]+ s {3}0 failures/);
    expect(await headline('30')).toMatch(/ 30 runs in [\d.]+ s \([\d.]+ runs\/s\) {3}0 failures/);
  });
  it('is undecided if the time runs out before the first run', async () => {
    const { status, stdout } = await place.run('fuzz raft/leader-crash --time 1us --junit none.xml'.split(' '));
    expect([status, stdout]).toEqual([3, expect.stringMatching(/^\? .* 0 runs .*undecided: no run finished/)]);
    expect(readFileSync(place.path('none.xml'), 'utf8')).toMatch(/<error [^>]*no run finished/);
  });
  it('shuts down gracefully when interrupted', async () => {
    const argv = ['fuzz', 'raft/leader-crash', '--time', '1h', '--out', 'cut', '--json'];
    const { status, stdout } = await place.interrupted(argv, / [1-9][\d,]* runs? /);
    expect(status).toBe(130);
    expect(JSON.parse(stdout)).toMatchObject({ interrupted: true });
  });
});

describe('Ctrl-C during shrinking', () => {
  it.each([
    ['fuzz', 'fuzz raft/bug-stale-read --seed a --runs 1 --out early'],
    ['shrink', 'shrink early/raft-bug-stale-read-reads-local-a-1.json --out early/other.json'],
  ])('leaves %s with the smallest repro so far, which still fails', async (command, line) => {
    const { status, stdout } = await place.run(line.split(' '), { interruptAt: /^shrinking +\d\d runs +now \d/ });
    if (command === 'fuzz') expect(stdout).toMatch(/^seed a-1 violates linearizable: early\S+-a-1\.json\n/);
    const [, small] = /to shrink it further: npx splitbrain shrink (\S+)/.exec(stdout)!;
    expect([status, /shrunk +to .* in \d\d runs/.test(stdout)]).toEqual([130, true]);
    expect(JSON.parse((await place.run(['replay', small!, '--json'])).stdout)).toMatchObject({ failure: 'there' });
  });
});

describe('shrink', () => {
  it('writes a minimized repro next to the original, which can be explained, replayed and traced', async () => {
    const fuzzed = await place.run(
      'fuzz raft/bug-stale-read --seed a --runs 1 --out found --no-shrink --json'.split(' '),
    );
    const [failure] = (JSON.parse(fuzzed.stdout) as { failures: { repro: string; small?: object }[] }).failures;
    expect(failure!.small).toBeUndefined();
    const shrunk = await place.run(['shrink', failure!.repro, '--json']);
    const { repro, faults, operations } = JSON.parse(shrunk.stdout) as ShrinkReport;
    expect([shrunk.status, repro, faults + operations]).toEqual([0, failure!.repro.replace('.json', '-small.json'), 3]);
    const explained = await place.run(['explain', repro]);
    expect(explained.stdout).toMatch(
      /needed to reproduce\n +1 fault and 2 operations; removing any one of them makes the failure disappear/,
    );
    expect(explained.stdout).toMatch(/key steps\n(.*\n)*.*read x.*\s+\S*protocols\/raft\/\S+\.ts:\d+/);
    const replayed = await place.run(['replay', repro, '--trace', 'small.jsonl', '--json']);
    expect([replayed.status, JSON.parse(replayed.stdout)]).toMatchObject([1, { failure: 'there' }]);
    expect((await place.run(['replay', 'small.jsonl'])).stdout).toContain('identical to the recorded run');
  });
  it('rejects a repro that does not fail', async () => {
    place.write(
      'fine.json',
      '{ "format": "splitbrain-repro", "version": 1, "scenario": "abd/happy-path", "seed": "1" }',
    );
    const { status, stderr } = await place.run(['shrink', 'fine.json']);
    expect([status, stderr]).toEqual([2, expect.stringContaining('fine.json does not fail') as string]);
  });
});
