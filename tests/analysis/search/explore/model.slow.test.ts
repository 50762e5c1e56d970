import { describe, expect, it } from 'vitest';
import { getOrInsert } from '../../../../base/maps.js';
import { canonical } from '../../../../checkers/values.js';
import {
  defineProtocol,
  invariant,
  ms,
  Simulation,
  type AnyProtocol,
  type Definition,
  type Invariant,
  type NodeView,
  type RequestRef,
} from '../../../../engine/index.js';
import { paxos } from '../../../../protocols/paxos/protocol.js';
import { twoGenerals } from '../../../../protocols/two-generals/protocol.js';
import { twoPhaseCommit } from '../../../../protocols/two-phase-commit/protocol.js';
import {
  defineScenario,
  runScenario,
  simulationConfig,
  type Scenario,
  type ScenarioInput,
} from '../../../../harness/index.js';
import type { Bounds } from '../../../../analysis/search/explore/model/limits/bounds.js';
import { buildModel, type BuildModelOptions } from '../../../../analysis/search/explore/model/build-model.js';
import { sampled } from '../../../optional.js';
import { searchToEnd } from './search-to-end.js';

function scenarioOf(protocol: AnyProtocol, input: Partial<ScenarioInput> = {}): Scenario {
  return defineScenario({ protocol, name: 'test', summary: 'A test.', nodes: 3, until: '1s', ...input });
}

/** `failed` is the violated property, or null if the search completed without a violation. */
function explore(scenario: Scenario, bounds: Partial<Bounds> = {}, options: BuildModelOptions = {}) {
  const model = buildModel(scenario, { bounds: { faults: 0, ...bounds }, ...options });
  const result = searchToEnd(model, { statesMax: 200_000 });
  const found = result.counterexample;
  expect(result.verdict).not.toBe('undecided');
  if (found === undefined) return { model, result, failed: null };
  if (found.kind === 'deadlock') return { model, result, failed: model.endViolation()!.property };
  return { model, result, failed: found.kind === 'safety' ? found.violation.property : found.goal };
}

interface Counting {
  volatile: { senders: string[]; count: number };
  messages: { Hello: object };
  timers: { again: void };
}

/** Every node greets its peers. */
function greeters(changes: Partial<Definition<Counting>> = {}): Scenario {
  const protocol = defineProtocol<Counting>({
    name: 'greeters',
    volatile: () => ({ senders: [], count: 0 }),
    onStart: (node) => node.broadcast({ type: 'Hello' }),
    onMessage: { Hello: (node, _, from) => void node.volatile.senders.push(from) },
    onTimer: {
      again(node) {
        node.volatile.count++;
        node.setTimer('again', ms(10));
      },
    },
    ...changes,
  });
  return scenarioOf(protocol);
}

function never(isWrong: (node: NodeView<Counting>) => boolean): Invariant<Counting> {
  return invariant({
    name: 'never',
    says: '',
    memory: () => null,
    afterStep: (_, node) => (isWrong(node) ? 'wrong' : null),
  });
}

interface Register {
  volatile: { value: number | null };
  messages: { Copy: { value: number; ref: RequestRef<Register, 'write'> } };
  requests: {
    read: { args: { key: string }; result: number | null };
    write: { args: { key: string; value: number }; result: null };
  };
  bugs: 'reads-locally' | 'never-replies';
}

/** The first node holds the value, and the others forward writes to it. */
const register = scenarioOf(
  defineProtocol<Register>({
    name: 'register',
    volatile: () => ({ value: null }),
    onRequest: {
      read(node, { ref }) {
        if (node.id === 'n1' || node.bug('reads-locally')) node.reply(ref, node.volatile.value);
        else node.redirect(ref, node.members[0]!);
      },
      write: (node, { ref, args }) => node.send(node.members[0]!, { type: 'Copy', value: args.value, ref }),
    },
    onMessage: {
      Copy(node, { value, ref }) {
        node.volatile.value = value;
        if (!node.bug('never-replies')) node.reply(ref, null);
      },
    },
    bugs: {
      'reads-locally': { summary: '', property: 'linearizable' },
      'never-replies': { summary: '', property: 'deadlock' },
    },
  }),
  {
    clients: { count: 2, operations: [{ request: 'read' }, { request: 'write' }] },
    check: { model: 'register', consistency: 'linearizable' },
  },
);

const transaction = { script: [{ at: '1ms', client: 'c1', request: 'begin', args: {}, target: 'n1' }] };
const proposal = { script: [{ at: '1ms', client: 'c1', request: 'propose', args: { value: 7 }, target: 'n1' }] };

describe('properties', () => {
  it('checks linearizability, also with redirects and client timeouts', () => {
    const { model, failed } = explore(register, { requests: 3, attempts: 2 });
    expect([failed, model.coverage().checked]).toEqual([null, ['linearizable', 'deadlock']]);
    expect(explore(register, {}, { bug: 'reads-locally' }).failed).toBe('linearizable');
  });

  it('finds a write that takes effect twice because its message is duplicated', () => {
    expect(explore(register, { requests: 3, faults: 1, faultKinds: ['lose'] }).failed).toBeNull();
    expect(explore(register, { requests: 3, faults: 1, faultKinds: ['duplicate'] }).failed).toBe('linearizable');
  });

  it('injects only the faults that the scenario allows', () => {
    const kinds = (swarm: NonNullable<ScenarioInput['swarm']>) =>
      buildModel(scenarioOf(register.protocol, { swarm })).limits.faultKinds;
    expect([kinds({ duplicates: false }), kinds({ families: ['crash'] })]).toEqual([['crash', 'lose'], ['crash']]);
  });

  it('lists only the marks of steps within the bounds', () => {
    const scenario = greeters({
      onStart: (node) => node.setTimer('again', 1),
      onTimer: {
        again(node) {
          node.mark(`fired-${++node.volatile.count}`);
          node.setTimer('again', 1);
        },
      },
    });
    expect(explore(scenario, { timeouts: 2 }).model.coverage().marks).toEqual(['fired-1', 'fired-2']);
  });

  it('reports a client that waits forever without any fault as a deadlock', () => {
    expect(explore(register, {}, { bug: 'never-replies' }).failed).toBe('deadlock');
  });

  it('checks invariants that share a memory, through crashes and restarts', () => {
    const scenario = scenarioOf(twoPhaseCommit, transaction);
    const bounds = { nodes: 2, faults: 1 };
    const { model, failed } = explore(scenario, bounds);
    expect(failed).toBeNull();
    expect(model.coverage().notChecked.map(({ check }) => check)).toEqual(['AC4 non-triviality', 'AC5 termination']);
    expect(explore(scenario, bounds, { bug: 'forgets-decision' }).failed).toMatch(/^AC[12]/);
  });

  it('checks the final condition of an invariant only when nothing more can happen', () => {
    const allHeard: Invariant<Counting> = invariant({
      name: 'all heard',
      says: '',
      memory: () => null,
      afterStep: () => null,
      atEnd: (_, { nodes }) => (nodes.every(({ volatile }) => volatile.senders.length === 2) ? null : 'one is missing'),
    });
    const scenario = greeters({ invariants: [allHeard] });
    expect(explore(scenario).failed).toBeNull();
    expect(explore(scenario, { faults: 1, faultKinds: ['lose'] }).failed).toBe('all heard');
  });

  it('checks liveness goals under the declared fairness', () => {
    const eventually = [
      { name: 'heard', holds: ({ nodes }) => nodes[0]!.volatile.senders.length > 0 },
    ] satisfies NonNullable<NonNullable<Definition<Counting>['exploration']>['eventually']>;
    const withFairness = (fair: readonly ('deliver' | 'timer')[]): Scenario =>
      greeters({
        onStart(node) {
          node.broadcast({ type: 'Hello' });
          node.setTimer('again', 1);
        },
        exploration: { eventually, fair, ignored: ['volatile.count'] },
      });
    const bounds = { nodes: 2, timeouts: Infinity };
    expect(explore(withFairness(['deliver', 'timer']), bounds).failed).toBeNull();
    expect(explore(withFairness(['timer']), bounds).failed).toBe('heard');
  });

  it('branches on random choices, and reports the ranges that it only samples', () => {
    const drawing = (max: number): Scenario =>
      greeters({
        onStart: (node) => void (node.volatile.count = node.random.integer('count', 0, max)),
        invariants: [never(({ volatile }) => volatile.count === 5)],
      });
    expect(explore(drawing(15)).failed).toBe('never');
    const { model, failed } = explore(drawing(100));
    expect(failed).toBeNull();
    expect(model.coverage().caveats.join()).toContain('"count" takes only the lowest and the highest value');
  });

  it('reports a handler that throws', () => {
    const scenario = greeters({ onMessage: { Hello: () => void JSON.parse('{') } });
    expect(explore(scenario).failed).toBe('no-exceptions');
  });

  it('keeps to the declared clock bounds', () => {
    const scenario = scenarioOf(twoGenerals, { nodes: 2 });
    expect(explore(scenario).failed).toBeNull();
    expect(explore(scenario, { faults: 1, faultKinds: ['lose'] }).failed).toBe('coordinated attack');
    expect(explore(scenarioOf({ ...twoGenerals, exploration: {} }), { nodes: 2 }).failed).toBe('coordinated attack');
  });
});

describe('declarations', () => {
  const counting: Partial<Definition<Counting>> = { onStart: (node) => node.setTimer('again', 1) };

  it('merges the orders of a set, and the renamings of symmetric nodes', () => {
    // Each node has heard from no peer, one of two, or both in one of two orders. Seven states precede the last start.
    expect(explore(greeters()).result.states).toBe(5 * 5 * 5 + 7);
    expect(explore(greeters({ exploration: { sets: ['volatile.senders'] } })).result.states).toBe(4 * 4 * 4 + 7);
    // There are 16 directed graphs on three unlabelled nodes.
    const symmetric = greeters({ exploration: { sets: ['volatile.senders'], symmetric: true } });
    expect(explore(symmetric).result.states).toBe(16 + 3);
  });

  it('detects handlers and invariants that are not symmetric', () => {
    const exploration = { symmetric: true } as const;
    const biased = greeters({
      exploration,
      onMessage: { Hello: (node, _, from) => void (node.volatile.count += Number(from === 'n1')) },
    });
    expect(explore(biased).result.symmetry.used).toBe(false);
    const invariants = [never(({ id, volatile }) => id === 'n3' && volatile.count === 1)];
    const { failed, result } = explore(greeters({ ...counting, exploration, invariants }));
    expect([failed, result.symmetry.reason]).toEqual(['never', expect.stringContaining('"never" changes when')]);
    const model = buildModel(greeters({ ...counting, exploration, invariants }));
    expect(searchToEnd(model, { symmetry: false }).verdict).toBe('violation');
  });

  it('names a counter that keeps growing, and closes once it saturates or is constrained', () => {
    const bounds = { timeouts: Infinity };
    const model = buildModel(greeters(counting), { bounds: { ...bounds, faults: 0 } });
    expect(searchToEnd(model, { statesMax: 500 }).verdict).toBe('undecided');
    expect(model.growingFields().map(({ path }) => path)).toEqual(['volatile.count']);
    expect(
      explore(greeters({ ...counting, exploration: { saturating: { 'volatile.count': 2 } } }), bounds).result.states,
    ).toBe(27);
    const constraint = { says: 'count ≤ 1', holds: ({ volatile }: NodeView<Counting>) => volatile.count <= 1 };
    const { result } = explore(greeters({ ...counting, exploration: { constraint } }), bounds);
    expect([result.states, result.cutOff['constraint']]).toEqual([8, 12]);
  });

  it('rejects invalid bounds and paths, and scenarios that it cannot model', () => {
    expect(() => explore(greeters(), { nodes: 0 })).toThrow('bound nodes: expected an integer of at least 1, got 0');
    expect(() => explore(greeters(), { faultKinds: ['reset'] })).toThrow('for datagrams, got "reset"');
    expect(() => explore(greeters({ exploration: { sets: ['senders'] } }))).toThrow('got "senders"');
    expect(() => explore(scenarioOf(paxos, { nodes: 4, groupSize: 2 }))).toThrow('cannot explore test');
  });
});

describe('agreement with the engine', () => {
  const crash = { faults: [{ do: 'crash', target: { random: 1 }, at: '4ms', for: '5ms' }] } as const;
  const network = { latency: { uniform: ['1ms', '5ms'] }, notice: 0 } as const;

  it.each(
    sampled(
      [
        ['paxos', paxos, proposal, { faults: 0 }],
        [
          'two-phase commit with a crash',
          twoPhaseCommit,
          { ...transaction, ...crash },
          { faults: 1, faultKinds: ['crash'] },
        ],
      ] as const,
      { every: 2, from: 1 },
    ),
  )('contains every state that runs of %s reach', (_, protocol: AnyProtocol, input, bounds) => {
    let seen = new Set<string>();
    let textOf = canonical;
    const recorder: Invariant<object> = invariant({
      name: 'recorder',
      says: '',
      memory: () => null,
      afterStep: (__, ___, { nodes }) =>
        void seen.add(nodes.map(({ up, durable, volatile }) => [up, textOf(durable), textOf(volatile)]).join()),
    });
    const scenario = scenarioOf(
      { ...protocol, invariants: [recorder], exploration: {} },
      { ...input, network, until: '90ms' },
    );
    for (let seed = 0; seed < 60; seed++) runScenario(scenario, { seed: String(seed) });
    const reached = seen;
    seen = new Set();
    // Unlike a run, a model never modifies a node's state, and it shows each one thousands of times.
    const texts = new Map<unknown, string>();
    textOf = (state) => getOrInsert(texts, state, () => canonical(state));
    explore(scenario, { ...bounds, timeouts: 0, messages: Infinity });
    expect(reached.size).toBeGreaterThan(20);
    expect([...reached].filter((state) => !seen.has(state))).toEqual([]);
  });

  it('passes states to another thread, including memories that are class instances', () => {
    const [here, there] = [0, 1].map(() => buildModel(scenarioOf(twoPhaseCommit, transaction)));
    const imported = here!.initial().map((part) => there!.importPart(structuredClone(here!.exportPart(part))));
    expect(imported).toEqual(there!.initial());
  });

  it('continues a paused run with its messages, open requests and history', () => {
    const from = (bug: string | undefined, isDue: (simulation: Simulation) => boolean): string | null => {
      const script = [{ at: '1ms', client: 'c1', request: 'write', args: { key: 'x', value: 5 }, target: 'n2' }];
      const clients = { count: 2, operations: [{ request: 'read' }], start: '900ms' };
      const scenario = scenarioOf(register.protocol, {
        script,
        clients,
        check: { model: 'register', consistency: 'linearizable' },
      });
      const simulation = new Simulation(simulationConfig(scenario, { seed: '1', ...(bug && { bug }) }));
      expect(simulation.runUntil(isDue)).toBe(true);
      return explore(scenario, { requests: 1 }, { from: simulation }).failed;
    };
    const isForwarded = (simulation: Simulation): boolean =>
      simulation.pendingEvents().some(({ what }) => what.includes('Copy'));
    const isWritten = ({ history }: Simulation): boolean => history.length === 2;
    expect([from(undefined, isForwarded), from(undefined, isWritten)]).toEqual([null, null]);
    expect([from('reads-locally', isForwarded), from('reads-locally', isWritten)]).toEqual([
      'linearizable',
      'linearizable',
    ]);
  });
});
