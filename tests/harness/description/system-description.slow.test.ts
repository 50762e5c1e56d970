import { describe, expect, it } from 'vitest';
import { runRepro, writtenOut } from '../../../analysis/diagnosis/index.js';
import { isPermanentCrash } from '../../../engine/faults/fault.js';
import { agreedLeader, defineProtocol, invariant, ms } from '../../../engine/index.js';
import { descriptionOf } from '../../../harness/description/system-description.js';
import { defineScenario, runScenario, withSettings } from '../../../harness/index.js';
import { mainGaps } from '../../../analysis/report/main-gaps.js';
import { fuzzSeed } from '../../../analysis/search/index.js';
import { strategyOf } from '../../../analysis/search/strategies/portfolio.js';
import { NIGHTLY, sampled } from '../../optional.js';

const hears = (node, peer) => peer === node.id || node.monotonic() - node.volatile.heardAt[peer] < ms(120);

/** A node answers while it hears all nodes in the option `needs`. */
const HANDLERS = {
  name: 'dependent',
  options: { needs: [] },
  volatile: () => ({ heardAt: {} }),
  onStart: (node) => node.setTimer('tick', ms(50)),
  onTimer: {
    tick(node) {
      node.broadcast({ type: 'Beat' });
      node.setTimer('tick', ms(50));
    },
  },
  onMessage: { Beat: (node, _, from) => void (node.volatile.heardAt[from] = node.monotonic()) },
  onRequest: {
    read: (node, { ref }) => void (node.options.needs.every((peer) => hears(node, peer)) && node.reply(ref, null)),
  },
};

const CLIENTS = { count: 2, timeout: '200ms', operations: [{ request: 'read' }] };
const NAMED = { nodes: ['n1', 'n2', 'n3'] };
const PAUSE = { do: 'pause', target: 'n1', at: '1ms', for: '1ms' };

function scenarioWith(fields, handlers = {}) {
  const protocol = defineProtocol({ ...HANDLERS, ...handlers });
  const world = { name: 'a', summary: 'A.', nodes: 3, until: '3s', progress: '1s', clients: CLIENTS, swarm: {} };
  return defineScenario({ protocol, ...world, ...fields });
}

const walking = (scenario) => withSettings(scenario, { 'swarm.strategies': 'walk' });
const seedsUpTo = (length) => Array.from({ length }, (_, i) => String(i + 1));
const fuzz = (scenario, seeds, options = {}) =>
  seedsUpTo(seeds).map((seed) => fuzzSeed(scenario, seed, { settings: {}, ...options }));
const failuresIn = (outcomes) => outcomes.filter(({ verdict }) => verdict !== 'ok');
const warningsIn = (outcomes) => outcomes.flatMap(({ warnings = [] }) => warnings);

const firstFailure = (scenario) => {
  for (const seed of seedsUpTo(40)) {
    const outcome = fuzzSeed(scenario, seed, { settings: {} });
    if (outcome.verdict !== 'ok') return outcome;
  }
  return undefined;
};

function walksOf(scenario, seeds) {
  const plans = [];
  const outcomes = fuzz(walking(scenario), seeds, { onRun: (plan) => plans.push(plan) });
  expect(failuresIn(outcomes)).toEqual([]);
  return plans.filter(({ seed }) => seed !== 'probe');
}

function shortReport(scenario) {
  const notChecked = fuzz(scenario, 1)[0].checks.filter(({ runs }) => runs === 0);
  return Object.fromEntries(mainGaps({ notChecked }, 'campaign').shown.map(({ check, reason }) => [check, reason]));
}

describe.each(
  sampled(
    [
      ['named nodes', NAMED],
      ['a script', { script: [{ at: '1ms', client: 'c1', request: 'read', args: { key: 'x' } }] }],
      ['a fault', { faults: [PAUSE] }],
      ['a warm-up', { clients: { ...CLIENTS, warmUp: {}, start: '500ms' } }],
      ['a list of targets', { clients: { ...CLIENTS, target: NAMED } }],
      ['swarm.requests', { swarm: { requests: [{ request: 'read', args: { key: 'x' } }] } }],
    ],
    { every: 3 },
  ),
)('a scenario with %s', (_, spelling) => {
  it('gives each seed the strategy that it has without', () => {
    const strategies = (scenario) => seedsUpTo(80).map((seed) => strategyOf(scenario, seed).strategy.name);
    expect(strategies(scenarioWith(spelling))).toEqual(strategies(scenarioWith({})));
  });

  it('fails for a missing failover, and passes after the fix', () => {
    const broken = walking(scenarioWith({ ...spelling, options: { needs: ['n2'] } }));
    const fixed = walking(scenarioWith(spelling));
    const { message, repro } = firstFailure(broken);
    expect(message).toContain('while n2 is down');
    const replayed = runRepro(broken, repro);
    expect(replayed).toMatchObject({ verdict: 'violation', result: { digest: repro.digest } });
    expect(runRepro(fixed, repro).verdict).toBe('ok');
    expect(warningsIn(fuzz(fixed, Number(repro.seed)))).toEqual([]);
  });
});

describe('permanent outages of named nodes', () => {
  const underMaster = (needs, swarm = {}) =>
    walking(scenarioWith({ nodes: ['master', 'r1', 'r2'], options: { needs }, swarm }));

  it('are not tried if the scenario denies them', () => {
    const walks = walksOf(scenarioWith({ ...NAMED, swarm: { permanent: false } }), 10);
    expect(walks.flatMap(({ faults }) => faults.filter(isPermanentCrash))).toEqual([]);
  });

  it('fail for a needed node that does the same as the others, even if it is called master', () => {
    expect(firstFailure(underMaster(['master'])).message).toContain('while master is down');
  });

  it.each([[['r1', 'r2']], [{ not: 'master' }]])('take only the nodes that %j selects, and then fail', (permanent) => {
    expect(failuresIn(fuzz(underMaster(['master'], { permanent }), 15))).toEqual([]);
    expect(failuresIn(fuzz(underMaster(['master', 'r1'], { permanent }), 6))[0].message).toContain('while r1 is down');
  });

  it.each(sampled([NAMED, {}], { every: 2 }))(
    'fail for a single stuck key only with a claim, among the nodes %j',
    (nodes) => {
      const read = (node, { ref, args }) => void ((args.key === 'x' || hears(node, 'n2')) && node.reply(ref, null));
      const clients = { ...CLIENTS, count: 4, keys: 2 };
      const sharded = (swarm) => walking(scenarioWith({ ...nodes, clients, swarm }, { onRequest: { read } }));
      expect(failuresIn(fuzz(sharded({}), 20))).toEqual([]);
      expect(firstFailure(sharded({ permanent: true })).message).toContain('while n2 is down');
    },
  );

  it.each([[['n1', 'n2', 'n3']], [['oslo', 'paris', 'rome']]])('fail a final check among %j', (nodes) => {
    const invariants = [agreedLeader(({ members }) => members[0], { withinMs: 500 })];
    const election = scenarioWith({ nodes, clients: undefined, progress: undefined }, { invariants });
    expect(firstFailure(walking(election)).property).toBe('Agreed Leader');
  });

  it('keep all nodes when they are shrunk, because the claim is about this cluster', () => {
    const scenario = underMaster(['r1'], { permanent: ['r1', 'r2'] });
    const [{ repro }] = failuresIn(fuzz(scenario, 6));
    expect(new Set(writtenOut(scenario, repro).special)).toEqual(new Set(['master', 'r1', 'r2']));
  });

  it('reject an unknown name', () => {
    expect(() => underMaster([], { permanent: ['r3'] })).toThrow('swarm.permanent: unknown node, zone or part "r3"');
  });
});

describe('the short report', () => {
  it.each([
    ['a long sequence of overlapping faults', { swarm: { faultsMax: 3 } }, 'swarm.faultsMax'],
    ['permanent outages', { faults: [{ do: 'crash', target: 'n1', at: '1s' }] }, 'own lasting faults'],
    ['permanent outages', { nodes: 2 }, 'fewer than three nodes'],
  ])('says why it lacks %s with %j', (check, fields, reason) => {
    expect(shortReport(scenarioWith(fields))[check]).toContain(reason);
  });

  it('does not mention outages that the user has switched off', () => {
    expect(shortReport(scenarioWith({ nodes: 2, swarm: { permanent: false } }))).not.toHaveProperty(
      'permanent outages',
    );
  });
});

describe('a walk', () => {
  it("lasts as long as the scenario's own faults", () => {
    const scenario = walking(
      scenarioWith({ until: '10s', faults: [{ ...PAUSE, at: '7s' }], swarm: { permanent: false } }),
    );
    for (const { faults } of fuzz(scenario, 6)) expect(faults.own).toMatchObject([{ struck: 1 }]);
  });

  it('sends the requests of administrators', () => {
    const scenario = scenarioWith({ swarm: { requests: [{ request: 'read', args: { key: 'y' } }] } });
    expect(walksOf(scenario, 4).flatMap(({ script = [] }) => script)).toContainEqual(
      expect.objectContaining({ args: { key: 'y' } }),
    );
  });

  it('uses fewer named nodes only if the code does not need the others', () => {
    const five = { nodes: ['n1', 'n2', 'n3', 'n4', 'n5'] };
    const onStart = (node) => node.send('n5', { type: 'Beat' });
    expect(walksOf(scenarioWith(five), 3).map(({ nodes }) => nodes)).toContain(3);
    expect(walksOf(scenarioWith(five, { onStart }), 3).map(({ nodes }) => nodes)).not.toContain(3);
  });

  it('has an ending without clients, which the final checks judge', () => {
    const atEnd = (_, { nodes }) => (nodes.every(({ up }) => up) ? null : 'a node is down');
    const invariants = [
      invariant({ name: 'All Up', says: 'All run.', memory: () => null, afterStep: () => null, atEnd }),
    ];
    const silent = walking(scenarioWith({ clients: undefined, progress: undefined, swarm: {} }, { invariants }));
    expect(failuresIn(fuzz(silent, 10))[0]).toMatchObject({ property: 'All Up' });
  });

  it('sometimes repeats all messages late, unless duplicates are ruled out', NIGHTLY, () => {
    const repeats = (swarm) =>
      walksOf(scenarioWith({ swarm }), 40).some(({ faults }) => faults.some(({ rule }) => rule?.duplicate === 1));
    expect(repeats({})).toBe(true);
    expect(repeats({ duplicates: false })).toBe(false);
  });
});

describe('a key of a transaction', () => {
  function runAfterRestart(txn) {
    const clients = { ...CLIENTS, keys: 2, operations: [{ request: 'txn', args: [['r', '$key', null]] }] };
    const onStart = (node, { reason }) => void (node.volatile.hasRestarted = reason !== 'first');
    const handlers = { volatile: () => ({ hasRestarted: false }), onStart, onRequest: { txn } };
    const scenario = scenarioWith({ nodes: 1, clients, faults: [{ ...PAUSE, do: 'crash', at: '500ms' }] }, handlers);
    return runScenario(scenario, { seed: '1', failsIfStuck: true });
  }
  const isLocked = (node, [[, key]]) => node.volatile.hasRestarted && key === 'y';

  it.each([
    ['waits', () => {}],
    ['is refused', (node, ref) => node.fail(ref, 'locked')],
  ])('is stuck if every transaction on it %s', (_, turnAway) => {
    const run = runAfterRestart((node, { ref, args }) =>
      isLocked(node, args) ? turnAway(node, ref) : node.reply(ref, args),
    );
    expect(run.violations).toMatchObject([{ property: 'progress/stuck', message: expect.stringContaining('key y') }]);
  });

  it('is not stuck if it is served later, in replies that do not repeat the steps', () => {
    const isBusy = (node) => node.monotonic() < ms(4_000) || node.random.chance('conflict', 0.5);
    const run = runAfterRestart((node, { ref, args }) =>
      isLocked(node, args) && isBusy(node) ? node.fail(ref, 'locked') : node.reply(ref, true),
    );
    expect(run.verdict).toBe('ok');
  });
});

it("a role as the clients' target does not limit claimed outages, but a single node must stay up", () => {
  const outagesWith = (nodes) => {
    const fields = { clients: { ...CLIENTS, target: { nodes } }, swarm: { permanent: true } };
    return descriptionOf(scenarioWith(fields, { role: () => ({ name: 'server' }) })).outages;
  };
  expect(outagesWith(['server'])).toEqual({ mode: 'required', alreadyLost: 0 });
  expect(outagesWith(['n1'])).toEqual({ mode: 'required', alreadyLost: 0, gateways: ['n1'] });
});
