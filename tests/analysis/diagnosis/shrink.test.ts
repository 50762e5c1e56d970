import { readdirSync, readFileSync } from 'node:fs';
import { afterAll, describe, expect, it } from 'vitest';
import { getOrInsert } from '../../../base/maps.js';
import type { Fault } from '../../../engine/index.js';
import {
  readRepro,
  runRepro,
  shrink,
  tryRepro,
  writtenOut,
  type Repro,
  type ShrinkHost,
  type ShrinkState,
} from '../../../analysis/diagnosis/index.js';
import { fuzzSeed } from '../../../analysis/search/index.js';
import { reproText } from '../../../analysis/diagnosis/repro/repro-text.js';
import { withSettings, type Scenario, type Settings } from '../../../harness/index.js';
import { scenarioNamed } from '../../../scenarios/index.js';
import { SOAK } from '../../checkers/soak.js';
import { NIGHTLY, optional, sampled } from '../../optional.js';

/** Several tests shrink the same failure, and so try the same candidates. */
const outcomes = new Map<string, ReturnType<typeof tryRepro>>();
afterAll(() => outcomes.clear());

function hostFor(scenario: Scenario): ShrinkHost {
  const outcomeOf = (repro: Repro) => getOrInsert(outcomes, JSON.stringify(repro), () => tryRepro(scenario, repro));
  return {
    run: (repros) => Promise.resolve(repros.map(outcomeOf)),
    writeOut: (repro) => Promise.resolve(writtenOut(scenario, repro)),
    stopped: () => false,
  };
}

/** Some failures were chosen for their shapes, which the long runs of this strategy give. */
const UNIFORM = { 'swarm.strategies': 'uniform' };

async function shrunk(
  name: string,
  bug: string | undefined,
  seed: string,
  runsMax = 5_000,
  settings: Settings = {},
): Promise<[Scenario, Repro, ShrinkState]> {
  const scenario = withSettings(scenarioNamed(name) as Scenario, settings);
  const { repro } = fuzzSeed(scenario, seed, { settings, ...(bug && { bug }) });
  const small = await shrink(repro!, hostFor(scenario), { runsMax });
  return [scenario, repro!, small!];
}

const folder = new URL('minima/', import.meta.url);
/** Model-written minimal repros that serve as references, one for each of these planted bugs. */
const minima = readdirSync(folder).map((file) => readRepro(readFileSync(new URL(file, folder), 'utf8'), file));

it.each(minima.map((repro) => [repro.scenario, repro.bug!, repro] as const))(
  'the reference repro for %s demonstrates %s',
  (name, _, repro) => {
    const scenario = scenarioNamed(name) as Scenario;
    expect(runRepro(scenario, repro).violations[0]?.property).toBe(repro.property);
    const { bug: __, ...without } = repro;
    expect(runRepro(scenario, without).verdict).not.toBe('violation');
  },
);

/** Bugs that shrink in about a second each. */
const QUICK = [
  'counts-promises-not-promisers',
  'reads-local',
  'upgrades-beside-readers',
  'ignores-drift',
  'acknowledges-before-processing',
  'forgets-next-check',
];

describe.each(
  sampled(
    minima.filter(({ bug }) => QUICK.includes(bug!)),
    { every: 6 },
  ),
)('$scenario with $bug', (least) => {
  it('shrinks to at most 1.5 times the size of the reference repro', async () => {
    const [scenario, found, { repro, faults, operations }] = await shrunk(least.scenario, least.bug!, '1');
    const { faults: needed = [], script = [] } = least.plan!;
    expect(faults + operations).toBeLessThanOrEqual(1.5 * (needed.length + script.length));
    // The repro still gives the same run after being saved and loaded.
    const read = readRepro(reproText(repro), 'small.json');
    const run = runRepro(scenario, read);
    expect(run.violations[0]?.property).toBe(found.property);
    expect(run.result.digest).toBe(runRepro(scenario, repro, { executionMode: 'recorded' }).result.digest);
    // The failure is caused by this bug alone.
    const { bug: _, ...without } = read;
    expect(runRepro(scenario, without).verdict).not.toBe('violation');
  });
});

// This takes twenty seconds, so it runs only with `SOAK=2`. The README's first command shrinks the same bug.
it(
  'shrinks a timing-dependent storm failure from over a hundred faults and operations to a few',
  { ...optional('SOAK=2', SOAK !== 1), timeout: 300_000 },
  async () => {
    const [scenario, , { repro, faults, operations }] = await shrunk('raft/stormy', 'counts-votes-not-voters', '11');
    expect(faults + operations).toBeLessThanOrEqual(6);
    expect(runRepro(scenario, readRepro(reproText(repro), 'small.json')).violations[0]?.property).toBe(
      'Leader Completeness',
    );
  },
);

// Each of these takes more than ten seconds, so the second runs only with `SOAK=2`.
it.each(
  [
    ['raft/stormy-snapshots', 'trusts-log-behind-snapshot', '4'],
    ['multi-paxos/stormy-reconfiguration', 'leaves-window', '1'],
  ].slice(0, SOAK),
)(
  'escapes a local minimum and reaches the reference size in %s',
  { ...NIGHTLY, timeout: 300_000 },
  async (name, bug, seed) => {
    const { faults: needed = [], script = [] } = minima.find((least) => least.bug === bug)!.plan!;
    const [, , { faults, operations }] = await shrunk(name, bug, seed, 5_000, UNIFORM);
    expect(faults + operations).toBeLessThanOrEqual(needed.length + script.length);
  },
);

it('starts by switching to a seed that fails earlier', NIGHTLY, async () => {
  const [scenario, found, { repro }] = await shrunk(
    'raft/stormy-snapshots',
    'trusts-log-behind-snapshot',
    '239',
    100,
    UNIFORM,
  );
  expect(tryRepro(scenario, repro).at).toBeLessThan(tryRepro(scenario, found).at / 4);
});

it('cuts a storm down to the operations of its counterexample before any search', async () => {
  const { scenario: name, bug } = minima.find((least) => least.bug === 'snapshot-per-statement')!;
  const [scenario, found, { faults, operations }] = await shrunk(name, bug, '1', 8);
  expect(writtenOut(scenario, found).plan.script!.length).toBeGreaterThan(50);
  expect(faults + operations).toBeLessThanOrEqual(3);
});

it('shrinks a lost update to two reads and two writes', async () => {
  const [, , { repro, faults, operations }] = await shrunk('raft/lost-update', undefined, '1');
  expect([faults, operations]).toEqual([0, 4]);
  const asked = repro.plan!.script!.map(({ client, request }) => `${request} by ${client}`);
  expect(asked.slice(0, 2).sort()).toEqual(['read by c1', 'read by c2']);
  expect(asked.slice(2).sort()).toEqual(['write by c1', 'write by c2']);
});

it('an explicit plan still refers to saved results by name', () => {
  const scenario = scenarioNamed('raft/compare-and-set') as Scenario;
  const repro: Repro = { format: 'splitbrain-repro', version: 1, scenario: scenario.name, seed: '1' };
  const written = readRepro(reproText({ ...repro, plan: writtenOut(scenario, repro).plan }), 'written.json');
  const found = written.plan!.script!.find(({ request }) => request === 'cas')!;
  expect(found.args).toMatchObject({ from: '$found' });
  expect(runRepro(scenario, written).result.history).toEqual(runRepro(scenario, repro).result.history);
});

it.each(['sagas/stormy', 'caching/stormy'])(
  'records the nodes that clients retried on in an explicit plan of %s',
  (name) => {
    const scenario = { ...(scenarioNamed(name) as Scenario), until: 1_000_000 };
    const repro: Repro = { format: 'splitbrain-repro', version: 1, scenario: name, seed: '1' };
    const { plan } = writtenOut(scenario, repro);
    expect(plan.script!.some(({ target }) => Array.isArray(target))).toBe(true);
    expect(runRepro(scenario, { ...repro, plan }).result.history).toEqual(runRepro(scenario, repro).result.history);
  },
);

it('keeps each event-triggered fault once, in its original form', () => {
  const scenario = scenarioNamed('raft/bug-torn-snapshot') as Scenario;
  const repro: Repro = { format: 'splitbrain-repro', version: 1, scenario: scenario.name, seed: '1' };
  const { plan, uponEvents } = writtenOut({ ...scenario, until: 3_000_000 }, repro);
  const crashes = plan.faults!.filter((fault) => fault.do === 'crash');
  expect(crashes.length).toBeGreaterThan(1);
  expect(uponEvents).toHaveLength(plan.faults!.length - crashes.length + 1);
  expect(uponEvents!.at(-1)).toMatchObject({ do: 'crash', when: { mark: 'truncated-log' } });
  expect(uponEvents![0]).toMatchObject({ do: 'partition', at: 500_000 });
});

it('returns a failing repro even if the budget runs out', async () => {
  const [scenario, , { repro, runs }] = await shrunk('abd/bug-new-old-inversion', 'reads-without-write-back', '1', 60);
  expect(runs).toBeLessThan(60 + 8);
  expect(runRepro(scenario, repro).verdict).toBe('violation');
});

it('returns null for a repro that does not fail', async () => {
  const scenario = scenarioNamed('abd/happy-path') as Scenario;
  const repro: Repro = { format: 'splitbrain-repro', version: 1, scenario: scenario.name, seed: '1' };
  expect(await shrink(repro, hostFor(scenario), { runsMax: 100 })).toBeNull();
});

it('does not count a failing candidate if its plan is invalid', () => {
  const repro = minima.find(({ bug }) => bug === 'reads-local')!;
  const scenario = scenarioNamed(repro.scenario) as Scenario;
  const withFault = (fault: Fault): Repro => ({
    ...repro,
    plan: { ...repro.plan!, faults: [...repro.plan!.faults!, fault] },
  });
  const idle = { do: 'crash', target: 'n1', when: { sent: 'InstallSnapshot' } } as const;
  expect(tryRepro(scenario, withFault(idle)).cause).not.toBeNull();
  expect(tryRepro(scenario, withFault({ ...idle, when: { sent: 'NoSuchMessage' } })).cause).toBeNull();
});

it('gives the same result and run count for any number of workers', async () => {
  const scenario = scenarioNamed('leases/stormy') as Scenario;
  const { repro } = fuzzSeed(scenario, '1', { settings: {}, bug: 'forgets-leases' });
  const withWorkers = (workers: number): Promise<ShrinkState | null> =>
    shrink(repro!, { ...hostFor(scenario), workers }, { runsMax: 300 });
  expect(await withWorkers(3)).toEqual(await withWorkers(1));
});

it('uses default choices before the recovery period, and random choices during it', NIGHTLY, async () => {
  const [scenario, , { repro }] = await shrunk('quorum/stormy-small', 'hashes-keys-only', '1', 750, UNIFORM);
  expect(repro.others).toBe('default');
  const lastAsked = Math.max(...repro.plan!.script!.map(({ at }) => at));
  const [reseed] = readRepro(reproText(repro), 'small.json').interventions!;
  expect(reseed).toMatchObject({ do: 'reseed' });
  expect(reseed!.afterTime).toBeLessThanOrEqual(lastAsked + 500_000);
  expect(repro.plan!.until - reseed!.afterTime!).toBeGreaterThan(10_000_000);
  expect(runRepro(scenario, repro).violations[0]?.property).toBe('Convergence');
});

it('falls back to a seeded repro if it is stopped with hundreds of overrides', async () => {
  const [, , { repro }] = await shrunk('bully/stormy-quorum', 'forgets-next-check', '352', 150, UNIFORM);
  expect(repro.overrides).toBeUndefined();
});
