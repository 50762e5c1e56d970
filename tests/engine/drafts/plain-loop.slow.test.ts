import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { buildModel } from '../../../analysis/search/explore/model/build-model.js';
import { ms, type AnyProtocol, type SimulationConfig } from '../../../engine/index.js';
import { defineScenario } from '../../../harness/index.js';
import { searchToEnd } from '../../analysis/search/explore/search-to-end.js';
import { probe, runQuiet } from '../probe.js';
import { byTier } from '../../optional.js';
import { EACH_ACTION, execute, handlers, holder, METHODS, sharingHandlers, textOf } from './generated-handlers.js';
import type { Holder, Places, Statement } from './generated-handlers.js';

/*
 * A handler behaves in every mode as it does outside the simulator. n1 broadcasts a message. Each receiver then takes the
 * generated steps, and sends a part of its state to itself between them.
 */

type Steps = readonly (readonly Statement[])[];
type Message = { readonly type: 'Step'; readonly step: number; readonly contents: Holder };

const FIRST: Message = { type: 'Step', step: 0, contents: holder(4) };

/** Adds the observations of one step to `seen`, and returns the next message. */
function takeStep(steps: Steps, id: string, state: Omit<Places, 'message'>, message: Message, seen: Set<string>) {
  const { step, contents } = message;
  const { durable, volatile } = state;
  const results = execute(steps[step] ?? [], { durable, volatile, message: contents });
  seen.add(`${id} ${step}: ${textOf([results, contents])}`);
  if (step < steps.length)
    return { type: 'Step', step: step + 1, contents: step % 2 === 0 ? durable : volatile } as const;
  seen.add(`${id} at the end: ${textOf([durable, volatile])}`);
  return undefined;
}

function onPlainLoop(steps: Steps): Set<string> {
  const seen = new Set<string>();
  for (const id of ['n2', 'n3']) {
    const state = { durable: holder(0), volatile: holder(3) };
    let message: Message | undefined = FIRST;
    while (message !== undefined) message = takeStep(steps, id, state, asReceived(message), seen);
  }
  return seen;
}

/** As on a real network, a message arrives as a tree, even if the sender has put one object into it twice. */
function asReceived(value) {
  if (value instanceof Map) return new Map([...value].map(([key, item]) => [key, asReceived(item)]));
  if (Array.isArray(value)) return value.map(asReceived);
  if (value?.constructor !== Object) return structuredClone(value);
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, asReceived(item)]));
}

function protocolOf(steps: Steps, seen: Set<string>): AnyProtocol {
  return probe({
    durable: () => holder(0),
    volatile: () => holder(3),
    onStart: (node) => void (node.id === 'n1' && node.broadcast(FIRST)),
    onMessage: {
      Step(node, message) {
        const next = takeStep(steps, node.id, node as unknown as Places, message, seen);
        if (next !== undefined) node.send(node.id, next);
      },
    },
  });
}

const MODES: Record<string, Partial<SimulationConfig>> = {
  direct: { trace: 'off' },
  recorded: { executionMode: 'recorded' },
  'direct with a disk': { disk: {}, trace: 'off' },
  'recorded with a disk and traced states': { disk: {}, trace: 'states' },
};

function seenIn(steps: Steps, config: Partial<SimulationConfig>): string[] {
  const seen = new Set<string>();
  const { violations } = runQuiet({ protocol: protocolOf(steps, seen), until: ms(500), ...config });
  expect(violations).toEqual([]);
  return [...seen].toSorted();
}

function explored(steps: Steps) {
  const seen = new Set<string>();
  const protocol = protocolOf(steps, seen);
  const scenario = defineScenario({ protocol, name: 'law', summary: 'A law.', nodes: 3, until: '1s' });
  const model = buildModel(scenario, { bounds: { faults: 0 } });
  expect(searchToEnd(model, { statesMax: 1_000 }).counterexample).toBeUndefined();
  return { seen: [...seen].toSorted(), obstacles: model.coverage().obstacles };
}

function expectAgreement(steps: Steps): void {
  const expected = [...onPlainLoop(steps)].toSorted();
  for (const [mode, config] of Object.entries(MODES)) expect(seenIn(steps, config), mode).toEqual(expected);
  expect(explored(steps).seen, 'explore').toEqual(expected);
}

describe('a handler behaves in every mode as it does on a plain loop', () => {
  it.each([
    ['Array', Array.prototype],
    ['Map', Map.prototype],
    ['Set', Set.prototype],
    ['Object', Object],
  ] as const)('the generated handlers use every method of %s', (name, owner) => {
    const methods = Object.entries(Object.getOwnPropertyDescriptors(owner))
      .filter(([key, { value }]) => typeof value === 'function' && key !== 'constructor')
      .map(([key]) => key);
    expect(Object.keys(METHODS[name]).toSorted()).toEqual(methods.toSorted());
  });

  it('with each method on its own', () => {
    for (const steps of EACH_ACTION) expectAgreement(steps);
  });

  it('with generated handlers', async () => {
    await fc.assert(
      fc.asyncProperty(handlers, async (steps) => expectAgreement(steps)),
      { seed: 1, numRuns: byTier(20, 200) },
    );
  });

  it('with handlers that keep an object in two places', async () => {
    await fc.assert(
      fc.asyncProperty(sharingHandlers, async (steps) => {
        const expected = [...onPlainLoop(steps)].toSorted();
        for (const [mode, config] of Object.entries(MODES)) expect(seenIn(steps, config), mode).toEqual(expected);
        // An exploration treats states as values, so it may end as undecided instead.
        const { seen, obstacles } = explored(steps);
        if (obstacles.length === 0) expect(seen, 'explore').toEqual(expected);
      }),
      { seed: 1, numRuns: byTier(20, 200) },
    );
  });

  it.each(Object.entries(MODES))('a value that is not plain data is refused in the mode %s', (_, config) => {
    const protocol = probe({ durable: () => ({}), onStart: (node) => void (node.durable['at'] = new Date(0)) });
    expect(runQuiet({ protocol, ...config }).violations[0]).toMatchObject({ property: 'plain-data' });
  });
});
