import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { UsageError } from '../../../engine/index.js';
import { expectHolds, expectNoFailure, ScenarioFailure, type SeedOptions } from '../../../host/api/testing.js';
import { defineScenario } from '../../../harness/index.js';
import { loadScenario } from '../../../host/input/loading/load.js';
import { missing } from '../../docs/shown-output.js';
import { fencesOf } from '../../tidy/repository.js';
import { counter, store } from './stores.js';

const folder = mkdtempSync(join(tmpdir(), 'splitbrain-testing-'));
afterAll(() => rmSync(folder, { recursive: true }));

const bug = 'writes-without-query';
const seeds = ['24'];

/** Runs a test that is expected to fail, and returns its error. */
async function failureOf(options: SeedOptions, scenario = store): Promise<Error> {
  return expectNoFailure(scenario, options).then(
    () => expect.unreachable('the test passed'),
    (error: unknown) => error as Error,
  );
}

describe('expectNoFailure', () => {
  it('passes if every seed passes', async () => {
    await expect(expectNoFailure(store, { seeds: 5 })).resolves.toBeUndefined();
  });

  it("shows the minimized run, as in docs/guides/testing.md, without splitbrain's stack frames", async () => {
    const error = await failureOf({ bug, seeds });
    expect(error).toBeInstanceOf(ScenarioFailure);
    const [, ...frames] = error.stack!.split(error.message);
    expect(frames.join('')).toMatch(/^(\n +at .*testing\.test\.ts.*)+$/);
    const page = readFileSync(new URL('../../../docs/guides/testing.md', import.meta.url), 'utf8');
    const { text } = fencesOf('docs/guides/testing.md', page).find(({ info }) => info === 'text')!;
    expect(missing(text.split('\n'), `${error.name}: ${error.message}`), error.message).toEqual([]);
  });

  it('runs saved seeds first, and saves a failing seed except in CI', async () => {
    const seedsFile = join(folder, 'counter.seeds');
    const before = process.env['CI'];
    const run = (options: SeedOptions): Promise<Error> => failureOf({ seedsFile, ...options }, counter);
    try {
      process.env['CI'] = 'true';
      const { message } = await run({});
      const [, first = ''] = /seeds: \['(\d+)'\]/.exec(message)!;
      expect(message).not.toContain('kept');
      expect(existsSync(seedsFile)).toBe(false);
      expect((await run({ keepSeeds: true, first: '20' })).message).toMatch(/kept {9}seed 2\d in /);
      delete process.env['CI'];
      await run({ seeds: [first] });
      expect(readFileSync(seedsFile, 'utf8')).toMatch(
        new RegExp(`^${first} {2}# counter: Never Falls\n#plan .*\n2\\d {2}#`, 'm'),
      );
      // The saved seed runs first, regardless of `first`.
      expect((await run({ first: '30' })).message).toContain(`{ seeds: ['${first}'] }`);
    } finally {
      if (before === undefined) delete process.env['CI'];
      else process.env['CI'] = before;
    }
  });

  it('fails if a seed is undecided', async () => {
    const hurried = defineScenario({ ...store.input, protocol: store.protocol, budget: { events: 50 } });
    expect((await failureOf({ seeds: 2 }, hurried)).message).toMatch(/^\? store {3}seed 1 {3}undecided: /);
  });

  it('accepts a violation that the scenario expects', async () => {
    const known = defineScenario({
      ...store.input,
      protocol: store.protocol,
      expects: { violation: 'linearizable' },
    });
    await expect(expectNoFailure(known, { bug, seeds })).resolves.toBeUndefined();
  });

  it.each<[string, SeedOptions]>([
    ['no seeds', { seeds: 0 }],
    ['an unknown option', { seeds: 1, runs: 1000 } as SeedOptions],
    ['an unknown bug', { seeds: 1, bug: 'sleeps' }],
    ['a folder as the seeds file', { seeds: 1, seedsFile: folder }],
  ])('rejects %s', async (_, options) => {
    const error = await failureOf(options);
    expect(error).toBeInstanceOf(UsageError);
    expect(error.stack).not.toContain('host/api/testing.ts');
  });
});

describe('expectHolds', () => {
  const lost = { do: 'link', rule: { loss: 1 }, at: '0s' } as const;
  const script = [{ at: '10ms', client: 'c1', request: 'write', args: { key: 'x', value: 1 } }];
  const plan = { nodes: 3, until: '5s', script, faults: [lost] };

  it('checks safety always, and liveness only if the run names that property', () => {
    const served = defineScenario({ ...store.input, protocol: store.protocol, progress: '1s' });
    const stuck = { ...plan, clients: { count: 1, operations: [{ request: 'write' }] } };
    const healed = { ...stuck, faults: [{ ...lost, for: '1s' }], network: { loss: 0.99 } };
    expectHolds(served, { seed: '1', plan: healed });
    expect(() => expectHolds(served, { seed: '1', plan: healed, property: 'progress' })).toThrow(/violation: progress/);
  });

  it('names the invalid field of a run', () => {
    expect(() => expectHolds(store, { seed: '1', plan: { ...plan, until: 'soon' } })).toThrow(
      /plan\.until: .*duration/,
    );
  });
});

it('refuses an experiment in place of a scenario', async () => {
  await expect(expectNoFailure(await loadScenario('compare/spectrum'))).rejects.toThrow(
    'compare/spectrum is an experiment, but a test needs a scenario',
  );
});
