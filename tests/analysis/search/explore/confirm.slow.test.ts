import { describe, expect, it } from 'vitest';
import { defineProtocol, invariant, ms, type Node } from '../../../../engine/index.js';
import { defineScenario, type Scenario } from '../../../../harness/index.js';
import { scenarioNamed } from '../../../../scenarios/index.js';
import { confirm, startingRepro } from '../../../../analysis/search/explore/confirm/confirm.js';
import type { Bounds } from '../../../../analysis/search/explore/model/limits/bounds.js';
import { buildModel } from '../../../../analysis/search/explore/model/build-model.js';
import { readRepro, runRepro, shrink, tryRepro, writtenOut, type Repro } from '../../../../analysis/diagnosis/index.js';
import { reproText } from '../../../../analysis/diagnosis/repro/repro-text.js';
import { optionsOf, scenarioOf } from '../../../../analysis/diagnosis/repro/run-repro.js';
import { openRun } from '../../../../harness/run/live-run.js';
import { searchToEnd } from './search-to-end.js';

interface Race {
  volatile: { order: string[] };
  messages: { Note: { text: string } };
  timers: { fast: void; slow: void };
}

/** A scenario that fails if n1 sees the given events in this order. */
function race(forbidden: string, onStart: (node: Node<Race>) => void, transport?: 'connection'): Scenario {
  const saw = (node: Node<Race>, what: string): void => void node.volatile.order.push(what);
  const protocol = defineProtocol<Race>({
    name: 'race',
    ...(transport && {
      transport,
      onConnection: { reset: (node) => saw(node, 'reset'), open: (node) => saw(node, 'open') },
    }),
    volatile: () => ({ order: [] }),
    onStart,
    onMessage: { Note: (node, { text }) => saw(node, text) },
    onTimer: { fast: (node) => saw(node, 'fast'), slow: (node) => saw(node, 'slow') },
    invariants: [
      invariant({
        name: 'order',
        says: 'The forbidden order does not occur.',
        memory: () => ({}),
        afterStep: (_, { id, volatile }) => (id === 'n1' && volatile.order.join() === forbidden ? 'wrong order' : null),
      }),
    ],
  });
  return defineScenario({ protocol, name: 'race', summary: 'A race.', nodes: 2, until: '1s' });
}

function confirmed(scenario: Scenario, bounds: Partial<Bounds> = {}, on = scenario) {
  const model = buildModel(scenario, { bounds: { nodes: 2, ...bounds } });
  const { counterexample } = searchToEnd(model, {});
  return confirm(on, {
    counterexample: counterexample!,
    bounds: model.limits,
    repro: startingRepro(scenario, {}, undefined),
  });
}

/** Checks that the result is a repro that survives its file and still fails, and returns it. */
function failing(scenario: Scenario, result: ReturnType<typeof confirm>): Repro {
  if ('unconfirmed' in result) throw new Error(result.unconfirmed);
  const repro = readRepro(reproText(result.repro), 'repro.json');
  const run = runRepro(scenario, repro);
  expect([run.violations[0]?.property, run.result.digest]).toEqual([repro.property ?? 'a property', repro.digest]);
  return repro;
}

const actions = ({ interventions }: Repro): string[] => interventions!.map((one) => one.do);
const notes = (node: Node<Race>): void => {
  if (node.id === 'n2') for (const text of ['a', 'b', 'c']) node.send('n1', { type: 'Note', text });
};
const timers = (fastMsMax: number) => (node: Node<Race>) => {
  if (node.id !== 'n1') return;
  node.setTimer('fast', ms(node.random.integer('fast', 10, fastMsMax)));
  node.setTimer('slow', ms(100));
};

describe('a counterexample becomes a repro', () => {
  it('that reorders and duplicates messages of one type', () => {
    const scenario = race('c,a,c', notes);
    expect(actions(failing(scenario, confirmed(scenario))).toSorted()).toEqual([
      'deliver',
      'deliver',
      'deliver',
      'double',
    ]);
  });

  it('with running clocks, if a random duration allows the order', () => {
    const scenario = race('slow,fast', timers(200));
    const result = confirmed(scenario);
    expect(result).not.toHaveProperty('earlyTimer');
    expect(failing(scenario, result).interventions ?? []).toEqual([]);
  });

  it('that fires a timer early, and says so, if no duration allows the order', () => {
    const scenario = race('slow,fast', timers(90));
    const result = confirmed(scenario);
    expect(result).toHaveProperty('earlyTimer', 'the timer slow of n1');
    expect(actions(failing(scenario, result))).toEqual(['timeout', 'timeout']);
  });

  it("with the scenario's timeouts, although exploration replaces them", () => {
    const raft = scenarioNamed('raft/happy-path') as Scenario;
    const bug = 'forgets-vote';
    const model = buildModel(raft, { bug, bounds: { requests: 0, faultKinds: ['crash'] } });
    const counterexample = searchToEnd(model).counterexample!;
    const result = confirm(raft, { counterexample, bounds: model.limits, repro: startingRepro(raft, {}, bug) });
    expect(result).not.toHaveProperty('earlyTimer');
    const repro = failing(raft, result);
    expect([repro.plan!.options, actions(repro).includes('timeout')]).toEqual([{}, false]);
  });

  it('that resets and reopens a connection', () => {
    const scenario = race('a,reset,open', notes, 'connection');
    expect(actions(failing(scenario, confirmed(scenario, { faultKinds: ['reset'] })))).toEqual([
      'hold',
      'deliver',
      'partition',
      'heal',
      'release',
      'release',
    ]);
  });

  it('that continues a paused run', () => {
    const scenario = race('b,c,a', notes);
    const interventions = [{ do: 'deliver', message: 'n2>n1 Note#2', afterTime: 0 }] as const;
    const repro = { ...startingRepro(scenario, {}, undefined), interventions };
    const { simulation } = openRun(scenarioOf(scenario, repro), optionsOf(repro));
    simulation.goTo({ time: 1 });
    const model = buildModel(scenario, { from: simulation });
    const { counterexample } = searchToEnd(model, {});
    const found = { counterexample: counterexample!, bounds: model.limits, repro, at: simulation.events };
    expect(actions(failing(scenario, confirm(scenario, found)))).toEqual(['deliver', 'deliver', 'deliver']);
  });

  it('from which the shrinker removes needless interventions', async () => {
    const scenario = race('c,a', notes);
    const repro = failing(scenario, confirmed(scenario));
    const needless = { do: 'crash', target: 'n2', afterTime: 1 } as const;
    const host = {
      run: (repros: readonly Repro[]) => Promise.resolve(repros.map((one) => tryRepro(scenario, one))),
      writeOut: (one: Repro) => Promise.resolve(writtenOut(scenario, one)),
      stopped: () => false,
    };
    const small = await shrink({ ...repro, interventions: [needless, ...repro.interventions!] }, host, { runsMax: 50 });
    expect(small).toMatchObject({ faults: 0, repro: { interventions: repro.interventions } });
  });
});

describe('a counterexample is not confirmed', () => {
  it('if the engine cannot take a step', () => {
    const silent = race('c,a', () => {});
    expect(confirmed(race('c,a', notes), {}, silent)).toEqual({
      unconfirmed: expect.stringContaining('no Note from n2 to n1 is in flight'),
    });
  });

  it('if the run does not fail', () => {
    expect(confirmed(race('c,a', notes), {}, race('never', notes))).toEqual({
      unconfirmed: 'the run violates no property, whereas the model violates order',
    });
  });
});
