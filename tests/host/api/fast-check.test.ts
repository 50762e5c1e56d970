import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { runRepro, shrink, tryRepro, writtenOut } from '../../../analysis/diagnosis/index.js';
import { fuzzSeed } from '../../../analysis/search/index.js';
import { runs, workloads } from '../../../host/api/fast-check.js';
import { fails, reproOfRun } from '../../../host/api/test-support/one-run.js';
import { expectHolds, ScenarioFailure, type OneRun } from '../../../host/api/testing.js';
import { type Scenario, defineScenario } from '../../../harness/index.js';
import { catalogue, scenarioNamed } from '../../../scenarios/index.js';
import { store } from './stores.js';
import type { SessionClient } from '../../../engine/index.js';
import { checkProperty } from '../../check-property.js';
import { NIGHTLY, sampled } from '../../optional.js';

/** Counts the faults and operations in a run. */
function sizeOf({ plan }: Pick<OneRun, 'plan'>): number {
  return (plan?.faults?.length ?? 0) + (plan?.script?.length ?? 0);
}

describe('runs', () => {
  it('pass if the protocol is correct', async () => {
    await fc.assert(
      fc.property(runs(store), (run) => expectHolds(store, run)),
      { seed: 1, numRuns: 20 },
    );
  });

  it('keep the targets of operations, and are refused for a session', async () => {
    const withClients = (clients: object): Scenario =>
      defineScenario({ ...store.input, protocol: store.protocol, clients: { count: 1, ...clients } });
    const targeted = withClients({ operations: [{ request: 'read', target: 'n2' }] });
    expect((await fc.sample(workloads(targeted, { min: 1, max: 1 }), { seed: 1, numRuns: 1 })).flat()).toMatchObject([
      { target: 'n2' },
    ]);
    const coded = withClients({
      *session(client: SessionClient) {
        yield* client.request('read', { key: client.key });
      },
    });
    expect(() => runs(coded)).toThrow('its session makes them');
  });

  it('are valid for every scenario in the catalogue', async () => {
    const scenarios = catalogue.filter((one) => one.kind === 'scenario');
    expect(scenarios).not.toHaveLength(0);
    for (const scenario of sampled(scenarios, { every: 10 })) {
      for (const { plan } of await fc.sample(runs(scenario), { seed: 1, numRuns: 1 })) {
        const run: OneRun = { seed: '1', plan: { ...plan!, until: '1ms' } };
        expect(() => expectHolds(scenario, run), scenario.name).not.toThrow();
      }
    }
  });

  it('never use a saved result without the operation that saves it', async () => {
    const scripts = await fc.sample(workloads(scenarioNamed('multi-site/siblings') as Scenario), {
      seed: 1,
      numRuns: 50,
    });
    const users = scripts.filter((script) => JSON.stringify(script).includes('$found'));
    expect(users.length).toBeGreaterThan(0);
    for (const script of users) expect(script.map(({ keep }) => keep)).toContain('found');
  });

  it(
    'are shrunk by fast-check to about the size that `shrink` reaches for the same bug',
    { ...NIGHTLY, timeout: 300_000 },
    async () => {
      const bug = 'forgets-registers';
      // `expectHolds` would also explain every failing candidate, and only the last explanation is ever read.
      const holds = (run: OneRun): boolean => {
        const candidate = reproOfRun(store, { ...run, bug });
        return !fails(runRepro(store, candidate, { evidence: false, warnings: true }), candidate);
      };
      const { failed, counterexample } = await checkProperty(fc.property(runs(store), holds), {
        seed: 18,
        numRuns: 50,
      });
      expect(failed).toBe(true);
      const { repro } = fuzzSeed(store, '6', { settings: {}, bug });
      const ours = await shrink(
        repro!,
        {
          run: (repros) => Promise.resolve(repros.map((one) => tryRepro(store, one))),
          writeOut: (one) => Promise.resolve(writtenOut(store, one)),
          stopped: () => false,
        },
        { runsMax: 600 },
      );
      const [theirs] = counterexample!;
      // The run must fail because of this bug and no other.
      expect(() => expectHolds(store, { ...theirs, bug })).toThrow(ScenarioFailure);
      expectHolds(store, theirs);
      expect(Math.abs(sizeOf(theirs) - (ours!.faults + ours!.operations))).toBeLessThanOrEqual(2);
    },
  );
});
