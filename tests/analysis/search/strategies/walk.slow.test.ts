import { describe, expect, it } from 'vitest';
import { readRepro, runRepro } from '../../../../analysis/diagnosis/index.js';
import { familyOf } from '../../../../engine/faults/fault.js';
import { defineProtocol, ms } from '../../../../engine/index.js';
import { defineScenario, withSettings } from '../../../../harness/index.js';
import { withConditions } from '../../../../analysis/search/strategies/additions/conditions.js';
import { fuzzSeed } from '../../../../analysis/search/index.js';
import { strategyOf } from '../../../../analysis/search/strategies/portfolio.js';
import { mostlyReads, withoutRareRequests } from '../../../../analysis/search/strategies/recipes/request-weights.js';
import { scenarioOf } from '../../../programs/programs.js';
import { sampled } from '../../../optional.js';

const seeds = (count: number): string[] => Array.from({ length: count }, (_, i) => `${i + 1}`);

/** Nodes that exchange heartbeats, and suspect a peer after a silence for which they set no timer. */
function detector(swarm: object, silenceMs = 200, faultModel = {}) {
  const protocol = defineProtocol({
    name: 'detector',
    faultModel,
    volatile: () => ({ heardAt: new Map() }),
    onStart: (node) => node.setTimer('beat', ms(50)),
    onTimer: {
      beat(node) {
        node.setTimer('beat', ms(50));
        node.broadcast({ type: 'Beat', sentAt: node.monotonic() });
        for (const at of node.volatile.heardAt.values())
          if (node.monotonic() - at > ms(silenceMs)) node.mark('suspects');
      },
    },
    onMessage: {
      Beat(node, { sentAt }, from) {
        node.volatile.heardAt.set(from, node.monotonic());
        if (node.bug('trusts-echo')) node.send(from, { type: 'Echo', sentAt });
      },
      Echo(node, { sentAt }) {
        if (sentAt > node.monotonic()) throw new Error('an echo from before the reboot');
      },
    },
    onRequest: { read: (node, { ref }) => node.reply(ref, null), resign: (node, { ref }) => node.reply(ref, null) },
    bugs: { 'trusts-echo': { summary: 'An echo may be older than the clock.', property: 'no-exceptions' } },
  });
  const clients = { count: 1, think: '100ms', timeout: '200ms', operations: [{ request: 'read' }] };
  const setup = { nodes: 3, until: '5s', progress: '1s', clients, swarm };
  return defineScenario({ name: 'detector', summary: 'A test.', protocol, ...setup });
}

/** Returns the plans of the first seeds, without the probes. */
function plansOf(scenario, count: number) {
  const plans = [];
  const onRun = (run) => void (run.seed !== 'probe' && plans.push({ faults: [], ...run, ...run.plan }));
  for (const seed of seeds(count)) {
    const { plan } = strategyOf(scenario, seed).strategy;
    if (plan) onRun(plan(scenario, seed).added);
    else expect(fuzzSeed(scenario, seed, { settings: {}, onRun, announcesSteps: true }).verdict).toBe('ok');
  }
  return plans;
}

/** Returns a request's weight in each plan without a random mix, which would weigh both requests. */
function singleWeights(plans, request: string) {
  const weights = plans.map(({ clients }) => clients?.opening?.weights ?? {});
  return weights.filter((some) => Object.keys(some).length < 2).map((some) => some[request]);
}

describe('the walk', () => {
  it('gives an ordinary repro, which a corrected protocol passes with all checks', () => {
    const scenario = detector({ strategies: 'walk' });
    const outcomes = seeds(6).map((seed) => fuzzSeed(scenario, seed, { settings: {}, bug: 'trusts-echo' }));
    const failure = outcomes.find(({ repro }) => repro);
    const { bug, ...repro } = readRepro(JSON.stringify(failure.repro), 'repro.json');
    expect(failure.strategy).toBe('walk');
    expect(runRepro(scenario, { ...repro, bug }).result.digest).toBe(failure.digest);
    expect(runRepro(scenario, repro)).toMatchObject({ verdict: 'ok', progress: { unjudged: null } });
  });

  it('checks progress in its ending', () => {
    const { checks } = fuzzSeed(detector({ strategies: 'walk' }), '1', { settings: {} });
    expect(checks.find(({ check }) => check === 'progress').runs).toBe(1);
  });

  it('searches in the same way if a scenario lists the default endings', () => {
    const digests = (swarm) => {
      const scenario = detector({ strategies: 'walk', ...swarm });
      return seeds(6).map((seed) => fuzzSeed(scenario, seed, { settings: {} }).digest);
    };
    expect(digests({ endings: ['heal', 'idle', 'crash'] })).toEqual(digests({}));
  });

  it('lists a walk that ran out of events as not checked', () => {
    const scenario = { ...detector({ strategies: 'walk' }), budget: { events: 100 } };
    const { checks } = fuzzSeed(scenario, '1', { settings: {} });
    expect(checks).toContainEqual(
      expect.objectContaining({
        check: 'the safety of some runs with overlapping faults',
        runs: 0,
        reason: expect.stringContaining('100'),
      }),
    );
  });

  it('repeats or omits a rare request in some walks', () => {
    const check = { consistency: 'linearizable', model: 'register', leaveOut: ['resign'], requireInput: false };
    const scenario = detector({ strategies: 'walk' });
    const operations = [{ request: 'read', weight: 9 }, { request: 'resign' }];
    const plans = plansOf({ ...scenario, check, clients: { ...scenario.clients, operations } }, 6);
    expect(new Set(singleWeights(plans, 'resign'))).toEqual(new Set([0, 18, undefined]));
  });

  it('mostly reads in some walks', () => {
    const scenario = detector({ strategies: 'walk' });
    const clients = { ...scenario.clients, operations: [{ request: 'read' }, { request: 'resign', weight: 2 }] };
    const weights = singleWeights(plansOf({ ...scenario, clients }, 6), 'read');
    expect(new Set(weights)).toEqual(new Set([6, undefined]));
  });

  it.each([
    ['already mostly reads', [{ request: 'read', weight: 9 }, { request: 'write' }], undefined],
    ['never reads', [{ request: 'propose' }], undefined],
    ['has two kinds of read', [{ request: 'get' }, { request: 'get' }, { request: 'put' }], { get: 1.5 }],
  ])('weighs the reads of a workload that %s', (_, operations, weights) => {
    expect(mostlyReads({ clients: { operations } })).toEqual(weights);
  });

  it('loses one type of message on all links in some walks', () => {
    const isWithheld = ({ types, from, rule }) => types?.[0] === 'Beat' && from === undefined && rule.loss === 1;
    expect(plansOf(detector({ strategies: 'walk' }), 6).some(({ faults }) => faults.some(isWithheld))).toBe(true);
  });

  it('keeps a rare write in every walk', () => {
    const operations = [{ request: 'read', weight: 9 }, { request: 'write' }];
    expect(withoutRareRequests({ ...detector({}), clients: { count: 1, operations } })).toBeUndefined();
  });

  it.each([
    [{ resign: 1 }, 'no operation begins with "resign"; expected one of read'],
    [{ read: 0 }, 'all weights are 0'],
  ])('refuses the opening weights %j', (weights, message) => {
    const opening = JSON.stringify({ until: '1s', weights });
    expect(() => withSettings(detector({}), { 'clients.opening': opening })).toThrow(message);
  });

  it('does not depend on earlier seeds', () => {
    const scenario = detector({ strategies: 'walk' });
    const last = seeds(3).map((seed) => fuzzSeed(scenario, seed, { settings: {} }))[2];
    expect(fuzzSeed(detector({ strategies: 'walk' }), '3', { settings: {} })).toEqual(last);
  });

  it.each(sampled([100, 700], { every: 2 }))(
    'fits its partitions to a timeout of %i ms that no timer shows',
    (silenceMs) => {
      const plans = plansOf(detector({ strategies: 'walk', families: ['partition'] }, silenceMs), 80);
      const lengths = plans.map(({ faults }) => faults[0].for).sort((a, b) => a - b);
      const median = lengths[lengths.length / 2];
      expect(median).toBeGreaterThan(0.75 * ms(silenceMs));
      expect(median).toBeLessThan(3 * ms(silenceMs));
    },
  );

  it.each(['crash', 'partition', 'link'])('keeps to a fault model with only the family %s', (family) => {
    const model = { families: [family], duplicates: false, disk: false };
    const plans = plansOf(detector({ strategies: 'walk', late: false }, 200, model), 15);
    expect(new Set(plans.flatMap(({ faults }) => faults.map(familyOf)))).toEqual(new Set([family]));
    expect(JSON.stringify(plans)).not.toMatch(/duplicate|mixture|hold|resetOnRestart|syncLatency/);
  });
});

describe('the fault model', () => {
  const some = (test) => (plan) => plan.faults.some(test);
  const standing = (test) => some((fault) => fault.at === 0 && fault.for > ms(100) && test(fault));
  const isDuring = (fault, other) => other.at <= fault.at && fault.at < other.at + other.for;

  const CONDITIONS = {
    'a clock that restarts at zero': ({ clocks }) => clocks?.resetOnRestart,
    'a crash that loses unsynced writes': ({ disk }) => disk?.syncLatency,
    'a node that stays slow': standing((fault) => fault.do === 'slow'),
    'a node whose links stay slow': standing(({ bothWays, rule }) => bothWays && rule.latency?.uniform?.[0] > 0),
    'a clock that keeps drifting': standing(({ driftPpm }) => driftPpm),
    'duplicated messages': some(({ rule }) => rule?.duplicate),
  };
  const FAULTS = {
    'a restart within a round trip': some((fault) => fault.do === 'crash' && fault.for < ms(2)),
    'a crash that outlasts the timeout': some((fault) => fault.do === 'crash' && fault.for > ms(300)),
    'a crash of all nodes': some((fault) => fault.do === 'crash' && fault.target === 'all'),
    'a permanent crash': some((fault) => fault.do === 'crash' && fault.for === undefined),
    'the loss of the first peer that reaches a returning node': some(
      (fault) => fault.target === 'peer' && fault.when.delivered === '*' && fault.for === undefined,
    ),
    'the loss of a successor while the old leader is cut off': ({ faults }) =>
      faults.at(-2)?.shape?.groups?.[0] === 'subject' && faults.at(-1).when?.nth && faults.at(-1).for === undefined,
    'a restart during a partition': ({ faults }) =>
      faults.some((fault) => fault.do === 'crash' && faults.some((other) => other.shape && isDuring(fault, other))),
    'a pause': some((fault) => fault.do === 'pause'),
    'an isolated node that clients still reach': some(({ shape }) => shape?.groups?.[1].not),
    'a partition of only two nodes': some(({ shape }) => shape?.groups?.every((side) => typeof side === 'string')),
    'a one-way partition': some(({ shape }) => shape?.from),
    'lost messages': some(({ rule }) => rule?.loss),
    'lost replies': some(({ to, rule }) => to === 'clients' && rule.loss),
    'messages that arrive rounds late': some(({ rule }) => rule?.latency?.mixture),
    'a jump of the wall clock': some(({ jump }) => jump),
  };
  const missing = (kinds, plans) => Object.keys(kinds).filter((name) => !plans.some(kinds[name]));

  it('is covered by the first tenth of a default campaign', () => {
    expect(missing({ ...CONDITIONS, ...FAULTS }, plansOf(detector({}), 100))).toEqual([]);
  });

  it.each(sampled(['walk', 'pressure', 'chaos', 'overtake', 'sweep', 'outlast'], { every: 3 }))(
    'gives %s every condition',
    (strategies) => {
      expect(missing(CONDITIONS, plansOf(detector({ strategies }), 40))).toEqual([]);
    },
  );

  it('gives phases a clock that restarts at zero', () => {
    expect(missing(CONDITIONS, plansOf(detector({ strategies: 'phases' }), 4))).not.toContain(
      'a clock that restarts at zero',
    );
  });

  it('has a disk that stays slow if it includes that family', () => {
    const plans = plansOf(detector({ strategies: 'walk', families: ['crash', 'disk'] }), 15);
    expect(plans.some(standing(({ how }) => how === 'slow'))).toBe(true);
  });

  it('leaves a denial of lost writes to the runtime of programs', () => {
    const diskOf = (swarm) => withConditions(scenarioOf({ 'main.js': '' }, { swarm }), '1', {}).disk;
    expect(diskOf({ disk: false })).toBeUndefined();
    expect(diskOf({})).toBeUndefined();
  });
});
