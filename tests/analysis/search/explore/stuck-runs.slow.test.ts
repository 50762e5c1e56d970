import { describe, expect, it } from 'vitest';
import { expectNoCounterexample } from '../../../../host/api/testing.js';
import {
  defineProtocol,
  invariant,
  ms,
  type Exploration,
  type HandAction,
  type Node,
  type RequestRef,
} from '../../../../engine/index.js';
import { twoPhaseCommit } from '../../../../protocols/two-phase-commit/protocol.js';
import { defineScenario, openRun, type Scenario } from '../../../../harness/index.js';
import { chainOf } from '../../../../analysis/diagnosis/explain/chain.js';
import { neededParts } from '../../../../analysis/diagnosis/explain/needed.js';
import { confirm, startingRepro } from '../../../../analysis/search/explore/confirm/confirm.js';
import type { Bounds } from '../../../../analysis/search/explore/model/limits/bounds.js';
import { buildModel } from '../../../../analysis/search/explore/model/build-model.js';
import {
  makeRepro,
  readRepro,
  runRepro,
  shrink,
  tryRepro,
  writtenOut,
  type Repro,
} from '../../../../analysis/diagnosis/index.js';
import { reproText } from '../../../../analysis/diagnosis/repro/repro-text.js';
import { optionsOf, scenarioOf } from '../../../../analysis/diagnosis/repro/run-repro.js';
import { searchToEnd } from './search-to-end.js';

interface Copy {
  volatile: { has: boolean; attempts: number; ref: RequestRef<Copy, 'put'> | null };
  messages: { Data: { isRetry: boolean }; Ack: object };
  timers: { retry: void };
  requests: { put: { args: object; result: null } };
  bugs: 'no-ack' | 'no-retry' | 'ignores-retries';
}

const hasData = ({ nodes }: { readonly nodes: readonly { readonly volatile: { has?: boolean } }[] }): boolean =>
  nodes.at(-1)!.volatile.has === true;

function send(node: Node<Copy>, isRetry: boolean): void {
  node.volatile.attempts++;
  node.send('n2', { type: 'Data', isRetry });
  if (node.bug('no-ack') || node.bug('no-retry')) return;
  node.setTimer('retry', ms(100));
}

/** n1 sends data to n2 until it is acknowledged: on a client's request, or else when it starts. */
function copy(checks: 'client' | 'goal' | 'final check', exploration: Exploration<Copy> = {}): Scenario {
  const protocol = defineProtocol<Copy>({
    name: 'copy',
    volatile: () => ({ has: false, attempts: 0, ref: null }),
    onStart: (node) => (node.id === 'n1' && checks !== 'client' ? send(node, false) : undefined),
    onRequest: {
      put(node, { ref }) {
        node.volatile.ref = ref;
        send(node, false);
      },
    },
    onTimer: { retry: (node) => send(node, true) },
    onMessage: {
      Data(node, { isRetry }, from) {
        if (isRetry && node.bug('ignores-retries')) return;
        node.volatile.has = true;
        if (!node.bug('no-ack')) node.send(from, { type: 'Ack' });
      },
      Ack(node) {
        node.cancelTimer('retry');
        if (node.volatile.ref !== null) node.reply(node.volatile.ref, null);
      },
    },
    invariants: [
      invariant({
        name: 'complete',
        says: 'In the end, n2 has the data.',
        memory: () => null,
        afterStep: () => null,
        atEnd: (_, world) => (checks === 'final check' && !hasData(world) ? 'n2 lacks the data' : null),
      }),
    ],
    exploration: {
      saturating: { 'volatile.attempts': 1 },
      bounds: { nodes: 2, requests: 1, faultKinds: ['lose'], timeouts: Infinity, messages: 2 },
      ...(checks === 'goal' && { eventually: [{ name: 'copied', holds: hasData }] }),
      ...exploration,
    },
    bugs: {
      'no-ack': { summary: 'n2 does not acknowledge.', property: 'deadlock' },
      'no-retry': { summary: 'n1 sends only once.', property: 'copied' },
      'ignores-retries': { summary: 'n2 ignores a repeated message.', property: 'copied' },
    },
  });
  const script = checks === 'client' ? [{ at: 0, client: 'c1', request: 'put', args: {}, target: 'n1' }] : [];
  return defineScenario({ protocol, name: 'copy', summary: 'A copy.', nodes: 2, until: '1s', script });
}

function confirmation(scenario: Scenario, bug?: string, bounds: Partial<Bounds> = {}, on = scenario) {
  const model = buildModel(scenario, { bug, bounds });
  const counterexample = searchToEnd(model, {}).counterexample!;
  return confirm(on, { counterexample, bounds: model.limits, repro: startingRepro(scenario, {}, bug) });
}

/** Returns the repro of a counterexample, as read from its file. */
function reproFor(...args: Parameters<typeof confirmation>): Repro {
  const result = confirmation(...args);
  if ('unconfirmed' in result) throw new Error(result.unconfirmed);
  return readRepro(reproText(result.repro), 'repro.json');
}

const hostOf = (scenario: Scenario) => ({
  run: (repros: readonly Repro[]) => Promise.resolve(repros.map((one) => tryRepro(scenario, one))),
  writeOut: (one: Repro) => Promise.resolve(writtenOut(scenario, one)),
  stopped: () => false,
});

describe.each([
  { checks: 'client', bug: 'no-ack', property: 'deadlock', says: 'c1 waits forever for the reply to put' },
  { checks: 'final check', bug: 'no-retry', property: 'complete', says: 'n2 lacks the data' },
  { checks: 'goal', bug: 'no-retry', property: 'copied', says: 'the system stops without reaching the goal' },
  { checks: 'goal', bug: 'ignores-retries', property: 'copied', says: 'a fair run repeats events' },
] as const)('the repro for "$says"', ({ checks, bug, property, says }) => {
  const scenario = copy(checks);
  const violations = [{ property, message: expect.stringContaining(says) }];

  it('fails in a plain and in a live run, and passes without the bug', () => {
    const repro = reproFor(scenario, bug);
    expect(runRepro(scenario, repro)).toMatchObject({ violations, result: { digest: repro.digest } });
    const live = openRun(scenarioOf(scenario, repro), { ...optionsOf(repro), executionMode: 'recorded' }).finish();
    expect(live).toMatchObject({ violations });
    expect(makeRepro(live, {})).toMatchObject({ explored: true, property, digest: repro.digest });
    const { bug: _, ...fixed } = repro;
    expect(runRepro(scenario, fixed).verdict).toBe('ok');
  });

  it('passes if it is cut short', () => {
    const { interventions, ...repro } = reproFor(scenario, bug);
    for (const length of interventions!.keys())
      expect(runRepro(scenario, { ...repro, interventions: interventions!.slice(0, length) }).verdict).toBe('ok');
  });

  it('shrinks to the steps that matter, and is explained', async () => {
    const repro = reproFor(scenario, bug);
    const interventions = [{ do: 'advance', node: 'n2', by: 5, afterTime: 1 } as const, ...repro.interventions!];
    const small = await shrink({ ...repro, interventions }, hostOf(scenario), { runsMax: 100 });
    expect(small!.repro.interventions).toEqual(repro.interventions);
    const { cause } = tryRepro(scenario, repro);
    const { faults } = await neededParts(repro, cause!, hostOf(scenario));
    expect(faults.map(({ says: text }) => text)).toEqual(
      checks === 'client' ? [] : [expect.stringMatching(/^n1>n2 Data#1 is lost, at /)],
    );
    expect(faults).toHaveLength(small!.faults);
    expect(await chainOf(scenario, repro)).toMatchObject({ message: violations[0]!.message, mistake: {} });
  });

  it('is printed by a test like any failure', () => {
    expect(() => expectNoCounterexample(scenario, { bug })).toThrow(/reproduce: this test/);
  });
});

describe('a cycle', () => {
  const retry: HandAction = { do: 'timeout', node: 'n1', timer: 'retry' };
  const lose = (n: number): HandAction => ({ do: 'lose', message: `n1>n2 Data#${n}` });
  const deliver = (n: number): HandAction => ({ do: 'deliver', message: `n1>n2 Data#${n}` });
  function verdictOf(actions: readonly HandAction[], changes: Partial<Repro> = {}, declared: Exploration<Copy> = {}) {
    const repro = reproFor(copy('goal'), 'ignores-retries');
    const interventions = actions.map((action, i) => ({ ...action, afterTime: i + 1 }));
    return runRepro(copy('goal', declared), { ...repro, interventions, ...changes }).verdict;
  }

  it('must not starve a message, unless deliveries are not fair', () => {
    expect(verdictOf([retry, deliver(2)])).toBe('ok');
    expect(verdictOf([retry, deliver(2)], {}, { fair: ['timer'] })).toBe('violation');
  });

  it('must not leave a node down, unless restarts are not fair', () => {
    const actions = [{ do: 'crash', target: 'n2' } as const, deliver(1), retry, deliver(2)];
    expect(verdictOf(actions)).toBe('ok');
    expect(verdictOf(actions, {}, { fair: ['deliver', 'timer'] })).toBe('violation');
  });

  it('must take a step', () => {
    expect(verdictOf([lose(1), { do: 'advance', node: 'n1', by: 0 }], {}, { fair: [] })).toBe('ok');
  });

  it('must return to the same state', () => {
    expect(verdictOf([lose(1), retry, deliver(2)])).toBe('violation');
    expect(verdictOf([lose(1), retry, deliver(2)], {}, { saturating: {} })).toBe('ok');
    expect(verdictOf([lose(1), retry, deliver(2)], {}, { saturating: {}, ignored: ['volatile.*'] })).toBe('violation');
  });

  it('may contain a fault only if faults are unlimited', () => {
    expect(verdictOf([lose(1), retry, lose(2)])).toBe('ok');
    const repro = reproFor(copy('goal'), undefined, { faults: Infinity });
    expect(repro).toMatchObject({ explored: 'unlimited-faults', property: 'copied' });
  });

  it('is not confirmed if the engine does not return to its first state', () => {
    expect(confirmation(copy('goal'), 'ignores-retries', {}, copy('goal', { saturating: {} }))).toEqual({
      unconfirmed: 'the run ends while the timer retry of n1 can fire',
    });
  });
});

it('a client that waits after a fault is not in a deadlock', () => {
  const scenario = copy('client');
  const repro = reproFor(scenario, 'no-ack');
  const interventions = repro.interventions!.map((one) =>
    one.do === 'deliver' && one.message.includes('Data') ? { ...one, do: 'lose' as const } : one,
  );
  expect(runRepro(scenario, { ...repro, interventions }).coverage).toContainEqual(
    expect.objectContaining({ check: 'deadlock', reason: 'after a fault, a request may time out' }),
  );
});

it('an unmet goal does not hide an inconsistent history', () => {
  const protocol = defineProtocol<{ requests: { read: { args: object; result: number } } }>({
    name: 'liar',
    onRequest: { read: (node, { ref }) => node.reply(ref, 7) },
    exploration: { eventually: [{ name: 'never', holds: () => false }] },
  });
  const scenario = defineScenario({
    protocol,
    name: 'liar',
    summary: 'A read returns a value that nobody wrote.',
    nodes: 1,
    until: '1s',
    clients: { count: 1, operations: [{ request: 'read', args: {} }] },
    check: { consistency: 'linearizable', model: 'register' },
  });
  expect(reproFor(scenario, undefined, { nodes: 1 }).property).toBe('linearizable');
});

it('a liveness counterexample can continue a paused run', () => {
  const scenario = copy('goal');
  const repro = startingRepro(scenario, {}, 'no-retry');
  const { simulation } = openRun(scenario, optionsOf(repro));
  simulation.goTo({ event: 1 });
  const model = buildModel(scenario, { from: simulation });
  const counterexample = searchToEnd(model, {}).counterexample!;
  const found = { counterexample, bounds: model.limits, repro, at: simulation.events };
  expect(confirm(scenario, found)).toMatchObject({ repro: { property: 'copied', interventions: [{ do: 'lose' }] } });
});

it('two-phase commit blocks forever if the coordinator ignores inquiries', () => {
  const scenarioOfProtocol = (protocol: typeof twoPhaseCommit): Scenario =>
    defineScenario({
      protocol,
      name: 'commit',
      summary: 'One transaction.',
      nodes: 2,
      until: '1s',
      options: { presume: 'abort' },
      script: [{ at: 0, client: 'c1', request: 'begin', args: { no: [] }, target: 'n1' }],
    });
  const deaf = scenarioOfProtocol({
    ...twoPhaseCommit,
    onMessage: { ...twoPhaseCommit.onMessage, DecisionReq: () => {} },
  });
  const repro = reproFor(deaf, undefined, { nodes: 2, timeouts: Infinity, faultKinds: ['crash'], messages: 1 });
  expect(runRepro(deaf, repro).violations).toMatchObject([{ property: 'every participant decides' }]);
  expect(runRepro(scenarioOfProtocol(twoPhaseCommit), repro).verdict).toBe('ok');
});
