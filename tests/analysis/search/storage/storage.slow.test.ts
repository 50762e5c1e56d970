import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { runRepro } from '../../../../analysis/diagnosis/index.js';
import { defineProtocol, ms } from '../../../../engine/index.js';
import { descriptionOf } from '../../../../harness/description/system-description.js';
import { defineScenario, withSettings } from '../../../../harness/index.js';
import { untriedAssumptions } from '../../../../harness/reach/assumptions-reach.js';
import { addedReach } from '../../../../harness/reach/reach.js';
import { PlanRandom } from '../../../../harness/swarm/plan-random.js';
import { mainGaps } from '../../../../analysis/report/main-gaps.js';
import { inMacrotask } from '../../../../host/api/runtime.js';
import { fuzzSeed } from '../../../../analysis/search/index.js';
import { isWipe } from '../../../../engine/faults/fault.js';
import { maintenanceOf } from '../../../../analysis/search/strategies/storage/maintenance.js';
import { scenarioOf as ofPrograms } from '../../../programs/programs.js';
import { byTier, NIGHTLY, sampled } from '../../../optional.js';
import { journalScenario } from './journal.js';

const FAMILIES = ['crash', 'pause', 'partition', 'link', 'clock'];
const ALL_CLAIMS = { lostWrites: true, tornWrites: true, reorderedWrites: true, slowSyncs: true, failedSyncs: true };

function* outcomesOf(scenario, bug, seeds, firstSeed = 1) {
  for (let seed = firstSeed; seed <= seeds; seed++) yield fuzzSeed(scenario, String(seed), { settings: {}, bug });
}

/** Returns the first outcome with a failure or a warning. */
function firstReport(scenario, bug, seeds = 400) {
  for (const outcome of outcomesOf(scenario, bug, seeds))
    if (outcome.verdict !== 'ok' || outcome.warnings !== undefined) return outcome;
  return undefined;
}

/** @param firstSeed a seed that is known to fail, which saves the search for one */
function firstFailure(scenario, bug, firstSeed = 1) {
  for (const { property } of outcomesOf(scenario, bug, 200, firstSeed)) if (property !== null) return property;
  return undefined;
}

const reachOf = (outcomes) => outcomes.reduce((sum, { reach }) => addedReach(sum, reach), undefined);
const assumedBy = (outcomes) => untriedAssumptions(reachOf(outcomes)).map(({ fault }) => fault);

describe.each(
  sampled(
    [
      { bug: 'keeps-torn-record', fault: 'tornWrites', swarm: {}, property: 'linearizable', firstSeed: 71 },
      { bug: 'gives-up-on-damage', fault: 'tornWrites', swarm: {}, property: 'progress' },
      { bug: 'cuts-log-early', fault: 'reorderedWrites', swarm: {}, property: 'linearizable' },
      { bug: 'retries-failed-sync', fault: 'failedSyncs', swarm: {}, property: 'linearizable' },
      { bug: 'gives-up-on-slow-disk', fault: 'slowSyncs', swarm: { families: ['pause'] }, property: 'progress' },
    ],
    { every: 5 },
  ),
)('the bug $bug', ({ bug, fault, swarm, property, firstSeed }) => {
  it('is a warning if nobody has claimed its fault, with a repro that fails until the bug is gone', () => {
    const scenario = journalScenario(swarm);
    const { verdict, warnings } = firstReport(scenario, bug);
    const [{ message, repro }] = warnings;
    expect(verdict).toBe('ok');
    expect(message).toContain(
      `add swarm: { tolerates: { ${fault}: true } }; if not, add swarm: { tolerates: { ${fault}: false } }`,
    );
    const claiming = withSettings(scenario, repro.settings);
    expect(runRepro(claiming, repro).violations[0].property).toBe(property);
    expect(runRepro(claiming, { ...repro, bug: undefined }).verdict).toBe('ok');
  });

  it('fails if the scenario or the protocol claims it', () => {
    const tolerates = { [fault]: true };
    for (const scenario of [
      journalScenario({ ...swarm, tolerates }),
      journalScenario(swarm, { faultModel: { tolerates } }),
    ])
      expect(firstFailure(scenario, bug, firstSeed)).toBe(property);
  });

  it('passes if the scenario denies it, and the result then assumes that', () => {
    const outcomes = [...outcomesOf(journalScenario({ ...swarm, tolerates: { [fault]: false } }), bug, 100)];
    expect(outcomes.filter(({ verdict, warnings }) => verdict !== 'ok' || warnings)).toEqual([]);
    expect(assumedBy(outcomes)).toContain(fault);
  });
});

it('a failure in a trial that does not need its fault is no warning', NIGHTLY, () => {
  const outcomes = [...outcomesOf(journalScenario(), 'replies-early', 150)];
  const inTrials = outcomes.filter(({ repro }) => repro?.disk.torn === 0 || repro?.disk.reorder === 0);
  expect(inTrials.length).toBeGreaterThan(10);
  // Without the tear, a run can take another course, which happens to miss this bug.
  expect(outcomes.filter(({ warnings }) => warnings !== undefined).length).toBeLessThanOrEqual(1);
});

it.each(sampled([{}, { families: FAMILIES }, { families: ['crash'] }], { every: 3, from: 2 }))(
  'a lost write needs no claim in the swarm %j',
  (swarm) => {
    expect(firstFailure(journalScenario(swarm), 'replies-early')).toBe('linearizable');
    expect(
      firstFailure(journalScenario({ ...swarm, tolerates: { lostWrites: false } }), 'replies-early'),
    ).toBeUndefined();
  },
);

it('a slow sync is only timing, so it needs no claim to violate safety', () => {
  expect(firstReport(journalScenario(), 'confirms-retry-early')).toMatchObject({ property: 'linearizable' });
});

it('the default portfolio includes the trials', () => {
  const reportOf = (swarm) =>
    firstReport(journalScenario({ ...swarm, strategies: undefined }), 'keeps-torn-record', 600);
  expect(reportOf({}).warnings[0].cause).toBe('unclaimed tornWrites');
});

it('listing the fault fsync claims it', () => {
  expect(descriptionOf(journalScenario({ kinds: ['fsync'] })).stances.failedSyncs).toBe('required');
  expect(() => journalScenario({ kinds: ['fsync'], tolerates: { failedSyncs: false } })).toThrow('must not be false');
});

it('an upgrade finds a record of the old format, also on a single node', () => {
  expect(firstReport(journalScenario(), 'misreads-format-1', 60)).toBeUndefined();
  const upgrading = journalScenario({ upgrade: { options: { format: 2 } } });
  expect(firstReport(upgrading, 'misreads-format-1')).toMatchObject({ property: 'linearizable' });
});

it('upgrades are not counted as changes of membership', () => {
  const outcomes = [...outcomesOf(journalScenario({ upgrade: { options: { format: 2 } } }), undefined, 20)];
  const counted = new Set(outcomes.flatMap(({ faults }) => Object.keys(faults.swarm)));
  expect(counted).toContain('upgrade');
  expect(counted).not.toContain('membership');
});

it('the correct journal passes with every claim, and assumes only that no disk is wiped', () => {
  const scenario = journalScenario({ tolerates: ALL_CLAIMS, upgrade: { options: { format: 2 }, rollback: 'always' } });
  const outcomes = [...outcomesOf(scenario, undefined, byTier(60, 200))];
  expect(outcomes.filter(({ verdict, warnings }) => verdict !== 'ok' || warnings)).toEqual([]);
  expect(assumedBy(outcomes)).toEqual(['wipedDisks']);
  expect(firstReport(journalScenario({ wipes: true }))).toMatchObject({ property: 'linearizable' });
});

it('a mark of onStart that no run has reached is a main gap', () => {
  const gapsOf = (swarm) =>
    mainGaps({ reach: reachOf([...outcomesOf(journalScenario(swarm), undefined, 60)]) }, 'campaign').shown;
  const gap = { check: 'recovery', reason: expect.stringContaining('dropped-record') };
  expect(gapsOf({ tolerates: { tornWrites: false } })).toContainEqual(gap);
  expect(gapsOf({})).not.toContainEqual(gap);
});

describe('the stance on a crash', () => {
  const stancesOf = (...args) => {
    const { lostWrites, tornWrites, reorderedWrites } = descriptionOf(journalScenario(...args)).stances;
    return { lostWrites, tornWrites, reorderedWrites };
  };
  it.each([
    [{}, {}, 'required', 'trial', 'trial'],
    [{ families: FAMILIES }, {}, 'required', 'trial', 'trial'],
    [{ families: ['link'] }, {}, 'none', 'none', 'none'],
    [{ disk: true }, {}, 'required', 'required', 'trial'],
    [{ disk: false }, {}, 'none', 'none', 'none'],
    [{ disk: true, tolerates: { tornWrites: false } }, {}, 'required', 'none', 'trial'],
    [{ families: FAMILIES, tolerates: { reorderedWrites: true } }, {}, 'required', 'trial', 'required'],
    [{ families: FAMILIES, powerCutsAfter: ['dropped-record'] }, {}, 'required', 'required', 'trial'],
    [{ families: FAMILIES }, { faultModel: { disk: true } }, 'required', 'required', 'trial'],
    [{}, { faultModel: { disk: false } }, 'none', 'none', 'none'],
    [{ disk: true }, { faultModel: { disk: false } }, 'required', 'required', 'none'],
    [{}, { disk: { syncLatency: '1ms' } }, 'none', 'none', 'none'],
    [{ tolerates: { tornWrites: true } }, { disk: { syncLatency: '1ms' } }, 'required', 'required', 'none'],
  ])('of the swarm %j with %j', (swarm, others, lostWrites, tornWrites, reorderedWrites) =>
    expect(stancesOf(swarm, others)).toEqual({ lostWrites, tornWrites, reorderedWrites }),
  );
});

it.each([
  [{ tolerates: { tornWrites: true, lostWrites: false } }, 'lostWrites must not be false'],
  [{ tolerates: { tornWrites: false }, powerCutsAfter: ['dropped-record'] }, 'which swarm.tolerates denies'],
  [{ wipes: 'n2' }, 'n2'],
  [{ wipes: true, families: ['link'] }, 'requires crash in swarm.families'],
  [{ upgrade: {} }, 'expected "options" or "version"'],
  [{ upgrade: { options: { formats: 2 } } }, 'formats'],
  [{ upgrade: { version: 'next' } }, 'next'],
])('the swarm %j is refused', (swarm, message) => expect(() => journalScenario(swarm)).toThrow(message));

describe('maintenance in a cluster', () => {
  const NODES = ['a', 'b', 'c', 'd'];
  const protocol = defineProtocol({
    name: 'gossip',
    options: { format: 1 },
    onStart: (node) => node.setTimer('tick', ms(50)),
    onTimer: {
      tick(node) {
        node.broadcast({ type: 'Hello' });
        node.setTimer('tick', ms(50));
      },
    },
    onMessage: { Hello: () => undefined },
    onRequest: { ping: (node, { ref }) => node.reply(ref, null) },
  });
  const clients = { count: 2, target: 'random', timeout: '100ms', operations: [{ request: 'ping', args: {} }] };
  const cluster = (swarm) =>
    defineScenario({ protocol, name: 'a', summary: 'A.', nodes: NODES, until: '2s', progress: '1s', clients, swarm });

  async function expectOfAllDraws(swarm, expectation) {
    const scenario = cluster(swarm);
    const [draw] = maintenanceOf(scenario);
    const times = { begin: ms(10), end: ms(900), timeout: ms(100), roundTrip: ms(4) };
    const links = { allowed: { families: ['crash', 'link'] }, delayMax: ms(600) };
    const property = fc.property(fc.nat(), (seed) => {
      const faults = draw({ scenario, random: new PlanRandom(String(seed)), nodes: NODES, ...links, ...times });
      expect(faults.filter(({ at, for: lasts = 0 }) => at < times.begin || at + lasts > times.end)).toEqual([]);
      expectation(faults);
    });
    await fc.assert(property, { seed: 1, numRuns: 200 });
  }

  it('wipes one of the selected nodes', () =>
    expectOfAllDraws({ wipes: { not: ['a', 'b'] } }, (faults) =>
      expect([...new Set(faults.filter(isWipe).map(({ target }) => target))].join()).toMatch(/^[cd]$/),
    ));

  it('rolls back only upgraded nodes, and by default only before the last upgrade', () =>
    expectOfAllDraws({ upgrade: { options: { format: 2 } } }, (faults) => {
      const upgraded = faults.filter(({ rollback }) => !rollback).map(({ target }) => target);
      const undone = faults.slice(upgraded.length);
      expect(faults.map(({ at }) => at)).toEqual(faults.map(({ at }) => at).sort((a, b) => a - b));
      expect(undone.every(({ rollback, target }) => rollback && upgraded.includes(target))).toBe(true);
      if (upgraded.length === NODES.length) expect(undone).toEqual([]);
    }));

  it('is part of the walks', () => {
    const scenario = cluster({ strategies: 'walk', wipes: true, upgrade: { options: { format: 2 } } });
    const { done } = reachOf([...outcomesOf(scenario, undefined, 10)]);
    expect(done.assumptions).toEqual(expect.arrayContaining(['wipedDisks', 'mixedVersions']));
  });
});

describe('a program', () => {
  const writing = (write) => `
    import fs from 'node:fs';
    const file = await fs.promises.open('/data/log', 'a');
    setInterval(async () => { ${write} }, 40);`;

  async function assumedOf(write, swarm) {
    const scenario = ofPrograms(
      { 'main.mjs': writing(write) },
      { define: { env: { FORMAT: '1' } }, until: '2s', swarm: { strategies: ['interrupt', 'storage'], ...swarm } },
    );
    const outcomes = [];
    for (let seed = 1; seed <= 14; seed++)
      outcomes.push(await inMacrotask(() => fuzzSeed(scenario, String(seed), { settings: {} })));
    expect(outcomes.map(({ message }) => message).filter(Boolean)).toEqual([]);
    return assumedBy(outcomes);
  }

  it('gets every storage fault on its files, and wipes and upgrades if it asks', async () => {
    const write = `await file.write('x'); await file.sync();`;
    expect(await assumedOf(write, {})).toEqual(['failedSyncs', 'wipedDisks', 'mixedVersions']);
    const asking = { tolerates: { failedSyncs: true }, wipes: true, upgrade: { options: { FORMAT: '2' } } };
    expect(await assumedOf(write, asking)).toEqual(['rollbacks']);
  });

  it('assumes quick syncs if they block', async () =>
    expect(await assumedOf(`fs.writeSync(file.fd, 'x'); fs.fsyncSync(file.fd);`, {})).toContain('slowSyncs'));

  it('assumes atomic and ordered writes if it uses the storage of a library', async () =>
    expect(await assumedOf(`await splitbrain.storage.append(1);`, {})).toEqual([
      'tornWrites',
      'reorderedWrites',
      'failedSyncs',
      'wipedDisks',
      'mixedVersions',
    ]));
});
