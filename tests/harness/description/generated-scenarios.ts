import * as fc from 'fast-check';
import { defineProtocol, ms } from '../../../engine/index.js';
import { defineScenario } from '../../../harness/index.js';
import { NO_ADDITIONS } from '../../../harness/swarm/swarm-plan.js';
import { fuzzSeed } from '../../../analysis/search/index.js';
import { STRATEGIES } from '../../../analysis/search/strategies/portfolio.js';

const optional = (arbitrary) => fc.option(arbitrary, { nil: undefined, freq: 2 });
const indices = (length) => Array.from({ length }, (_, i) => i);

/** Lists of seven names each. Numbers group them in different ways, or not at all. */
export const NAMINGS = [
  ['n1', 'n2', 'n3', 'n4', 'n5', 'n6', 'n7'],
  ['s7', 's6', 's5', 's4', 's3', 's2', 's1'],
  ['oslo', 'bern', 'rome', 'kyiv', 'lima', 'doha', 'baku'],
  ['master', 'r1', 'r2', 'r3', 'r4', 'r5', 'r6'],
  ['a1', 'a2', 'a3', 'b1', 'b2', 'b3', 'c1'],
];

/** An outage of some nodes, by their indices. Without a duration, it lasts. Times are in milliseconds. */
const outages = (size) =>
  fc.record({
    kind: fc.constantFrom('crash', 'pause', 'partition'),
    victims: fc.subarray(indices(size), { minLength: 1, maxLength: Math.min(2, size) }),
    begin: fc.integer({ min: 0, max: 600 }),
    duration: fc.option(fc.oneof(fc.integer({ min: 1, max: 300 }), fc.constant(5_000)), { nil: undefined, freq: 3 }),
  });

const areApart = (list) => {
  const victims = list.flatMap((outage) => outage.victims);
  return new Set(victims).size === victims.length;
};

/** Scenarios without names for their nodes, and without a spelling for their faults. */
export const setups = fc.constantFrom(1, 2, 3, 5, 5, 7).chain((size) =>
  fc.record({
    size: fc.constant(size),
    hasMaster: fc.boolean(),
    outages: fc.array(outages(size), { maxLength: size > 2 ? 2 : 0 }).filter(areApart),
    permanent: optional(fc.oneof(fc.boolean(), fc.subarray(indices(size), { minLength: Math.ceil(size / 2) }))),
    faultsMax: fc.constantFrom(undefined, undefined, undefined, 3),
    hasProperty: fc.constantFrom(false, false, true),
  }),
);

const REPAIRS = { crash: 'restart', pause: 'resume' };

function actionOf(kind, target, name) {
  return kind === 'partition' ? { do: kind, shape: { isolate: target }, name } : { do: kind, target };
}

const repairOf = (kind, target, name) => (kind === 'partition' ? { do: 'heal', name } : { do: REPAIRS[kind], target });
const endOf = ({ begin, duration }, repair) =>
  duration === undefined ? [] : [{ ...repair, at: ms(begin + duration) }];

/** Equivalent ways to write an outage. A partition needs the name. */
export const SPELLINGS = {
  duration: ({ kind, begin, duration }, target, name) => [
    { ...actionOf(kind, target, name), at: ms(begin), ...(duration && { for: ms(duration) }) },
  ],
  repair: (outage, target, name) => [
    { ...actionOf(outage.kind, target, name), at: ms(outage.begin) },
    ...endOf(outage, repairOf(outage.kind, target, name)),
  ],
  'repair first': (...outage) => SPELLINGS.repair(...outage).toReversed(),
  'a delay': (...outage) => SPELLINGS.repair(...outage).map(({ at, ...fault }) => ({ ...fault, at: 0, after: at })),
  'node by node': (outage, target, name) => target.flatMap((node) => SPELLINGS.repair(outage, node, `${name}-${node}`)),
  'stop and start': (...outage) =>
    SPELLINGS.repair(...outage).map((fault) => ({
      ...fault,
      do: { crash: 'stop', restart: 'start' }[fault.do] ?? fault.do,
    })),
  'crash and start': (...outage) =>
    SPELLINGS.repair(...outage).map((fault) => ({ ...fault, do: fault.do === 'restart' ? 'start' : fault.do })),
};

/** It has no randomness of its own, so its profiling runs do not depend on the names. */
function beats(hasMaster) {
  const tick = (node) => {
    if (!hasMaster || node.id === node.members[0]) node.broadcast({ type: 'Beat' });
    node.setTimer('tick', ms(100));
  };
  return defineProtocol({
    name: 'beats',
    onStart: tick,
    onTimer: { tick },
    onMessage: { Beat: (node, _, from) => node.send(from, { type: 'Ack' }), Ack() {} },
    onRequest: { read: (node, { ref }) => node.reply(ref, null), ping: (node, { ref }) => node.reply(ref, null) },
  });
}

const NEVER_BROKEN = { property: 'always', holds: { not: { mark: 'broken' } } };

/** @param extra further fields, whose `faults` are added to the outages */
export function scenarioOf(setup, { naming = NAMINGS[0], spelling = 'duration', extra = {} } = {}) {
  const { size, hasMaster, permanent, faultsMax, hasProperty } = setup;
  const named = (nodes) => nodes.map((index) => naming[index]);
  // The judge gives its own `heal` the name "none".
  const faults = setup.outages.flatMap((outage, i) =>
    SPELLINGS[spelling](outage, named(outage.victims), ['none', 'other'][i]),
  );
  return defineScenario({
    name: 'generated',
    summary: 'A generated scenario.',
    protocol: beats(hasMaster),
    nodes: named(indices(size)),
    until: '2s',
    progress: '600ms',
    network: { latency: '2ms' },
    clients: { count: 2, think: '100ms', timeout: '200ms', operations: [{ request: 'read' }] },
    properties: hasProperty ? [NEVER_BROKEN] : [],
    swarm: {
      ...(permanent !== undefined && { permanent: Array.isArray(permanent) ? named(permanent) : permanent }),
      ...(faultsMax && { faultsMax }),
    },
    ...extra,
    faults: [...faults, ...(extra.faults ?? [])],
  });
}

/** Twins need a Byzantine protocol, and `self-model` an application. */
export const PLANNING_STRATEGIES = STRATEGIES.filter(({ name }) => name !== 'self-model' && name !== 'twins');

/** Returns the plans that a strategy proposes for its first seeds, without running them. */
export function plansOf(scenario, strategy, seeds) {
  const plans = [];
  function* propose(context) {
    const { run } = yield { plan: NO_ADDITIONS, checks: 'safety' };
    // `phases` makes its own runs, so it only shows whether it applies.
    for (const turn of indices(strategy.name === 'phases' ? 1 : seeds)) {
      const earlier = plans.length;
      const proposals = strategy.propose({ ...context, seed: String(turn + 1), turn });
      let next = proposals.next();
      for (; !next.done; next = proposals.next({ run })) plans.push(next.value.plan);
      if (plans.length === earlier && next.value === undefined) plans.push(null);
    }
  }
  fuzzSeed(scenario, '1', {
    settings: {},
    warnings: false,
    assignment: { strategy: { name: 'law', propose }, turn: 0 },
  });
  return plans;
}
