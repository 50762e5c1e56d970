import { describe, expect, it } from 'vitest';
import { runRepro, shrink, tryRepro, writtenOut } from '../../../analysis/diagnosis/index.js';
import { defineProtocol, ms } from '../../../engine/index.js';
import { defineScenario, runScenario, type Scenario } from '../../../harness/index.js';
import { fuzzSeed } from '../../../analysis/search/index.js';

/** Returns a store whose nodes send their whole state to each other every 200 ms. */
function gossiping(initial, merge, onRequest) {
  const gossip = (node) => {
    node.broadcast({ type: 'State', state: node.durable.state });
    node.setTimer('gossip', ms(200));
  };
  return defineProtocol({
    name: 'gossiping',
    durable: () => ({ state: initial() }),
    onStart: gossip,
    onTimer: { gossip },
    onMessage: { State: (node, { state }) => void (node.durable.state = merge(node.durable.state, state)) },
    onRequest,
  });
}

/** The broken register has no tie-break for equal timestamps. */
function register(isCorrect: boolean, fields = {}): Scenario {
  const isNewer = (a, b) => a.time > b.time || (isCorrect && a.time === b.time && a.value > b.value);
  const protocol = gossiping(
    () => ({ time: 0, value: null }),
    (own, other) => (isNewer(other, own) ? { ...other } : own),
    {
      read: (node, { ref }) => node.reply(ref, node.durable.state.value),
      write(node, { ref, args: { value } }) {
        node.durable.state = { time: node.durable.state.time + 1, value };
        node.reply(ref, null);
      },
    },
  );
  const check = { consistency: 'eventual', model: 'kv' };
  return scenarioOf(protocol, [{ request: 'read' }, { request: 'write' }], { check, ...fields });
}

/** The broken set takes a list that is not longer than its own for old news. */
function growingSet(isCorrect: boolean, fields = {}): Scenario {
  const protocol = gossiping(
    () => [],
    (own, other) => (isCorrect || other.length > own.length ? [...new Set([...own, ...other])] : own),
    {
      read: (node, { ref }) => node.reply(ref, [...node.durable.state]),
      add(node, { ref, args: { value } }) {
        node.durable.state.push(value);
        node.reply(ref, null);
      },
    },
  );
  const operations = [
    { request: 'read', args: {} },
    { request: 'add', args: { value: '$unique' } },
  ];
  return scenarioOf(protocol, operations, { check: { workload: 'set-full' }, ...fields });
}

function scenarioOf(protocol, operations, fields): Scenario {
  const clients = { count: 3, target: 'random', operations };
  return defineScenario({
    name: 'store',
    summary: 'A test.',
    protocol,
    nodes: 3,
    until: '1s',
    clients,
    swarm: {},
    ...fields,
  });
}

function firstFailure(scenario: Scenario) {
  for (let seed = 1; seed <= 25; seed++) {
    const outcome = fuzzSeed(scenario, String(seed), { settings: {} });
    if (outcome.verdict !== 'ok') return outcome;
  }
  return undefined;
}

describe.each([
  ['eventual', register],
  ['lost', growingSet],
])('the violation %s', (property, store) => {
  it('is not reported for a correct store, with or without final reads', () => {
    expect(firstFailure(store(true))).toBeUndefined();
    expect(firstFailure(store(true, { finalReads: false }))).toBeUndefined();
  });

  it('is found by default, and its shrunk repro leaves a correct store the time to converge', async () => {
    const broken = store(false);
    const host = {
      run: (repros) => Promise.resolve(repros.map((repro) => tryRepro(broken, repro))),
      writeOut: (repro) => Promise.resolve(writtenOut(broken, repro)),
      stopped: () => false,
    };
    const { repro } = await shrink(firstFailure(broken).repro, host, { runsMax: 60 });
    expect(runRepro(broken, repro).violations[0].property).toBe(property);
    expect(runRepro(store(true), repro).verdict).toBe('ok');
  });
});

describe('a run without final reads', () => {
  const without = runScenario(growingSet(true, { finalReads: false }), { seed: '1' });

  it('says that convergence was not checked', () => {
    expect(without.violations).toEqual([]);
    expect(without.coverage.find(({ check }) => check === 'final reads').reason).toContain('no read followed a quiet');
  });

  it.each([
    ['100ms', false],
    ['2s', true],
  ])('takes a read at %s as evidence of a loss: %s', (at, isLost) => {
    const script = [
      { at: '20ms', client: 'c1', target: 'n1', request: 'add', args: { value: 1 } },
      { at: '20ms', client: 'c2', target: 'n2', request: 'add', args: { value: 2 } },
      { at, client: 'c1', target: 'n1', request: 'read', args: {} },
    ];
    const scenario = growingSet(false, { nodes: 2, clients: undefined, script, until: '3s', finalReads: false });
    expect(runScenario(scenario, { seed: '1' }).verdict).toBe(isLost ? 'violation' : 'undecided');
  });
});
