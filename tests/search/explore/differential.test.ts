// Compares exploration with the engine: every state that runs of a random protocol reach must also be explored.

import fc from 'fast-check';
import { expect, it } from 'vitest';
import { invariant, ms, Simulation } from '../../../engine/index.js';
import { defineScenario } from '../../../harness/index.js';
import { confirm, startingRepro } from '../../../search/explore/confirm/confirm.js';
import { buildModel } from '../../../search/explore/model/build-model.js';
import { searchToEnd } from '../../../search/explore/search/search.js';
import { descriptions, focusedDescriptions, protocolOf } from './random-protocol.js';

const PROTOCOLS = 40 * Number(process.env['SOAK'] ?? 1);
const SEEDS = 40;
const STATES_MAX = 2_500;
const REDUCTIONS = [false, true].flatMap((symmetry) =>
  [false, true].map((partialOrder) => ({ symmetry, partialOrder })),
);

/** Returns each node's state, without the fields that declarations may merge. */
const statesOf = ({ nodes }): string[] =>
  nodes.map(({ up, volatile }) => (up ? `${volatile.log}${volatile.bytes[0]}` : 'down'));

/** Leaves out the order of the nodes, which symmetry may permute. */
const joined = (states: string[]) => states.toSorted((a, b) => a.localeCompare(b)).join(' | ');

type Observer = (states: string[]) => string | null;

function protocolWith(description, afterStep: Observer, atEnd?: Observer) {
  const recorder = invariant({
    name: 'recorder',
    says: '',
    memory: () => null,
    afterStep: (_, __, world) => afterStep(statesOf(world)),
    ...(atEnd && { atEnd: (_, world) => atEnd(statesOf(world)) }),
  });
  return protocolOf(description, [recorder]);
}

const FIRST = { request: 'put', args: { value: '$unique', last: null }, keep: 'last' };
const SECOND = { request: 'put', args: { value: '$unique', last: '$last' } };
const SCRIPTS = {
  none: [],
  two: ['c1', 'c2'].map((client) => ({ ...FIRST, client })),
  retry: [FIRST, SECOND].map((one) => ({ ...one, client: 'c1' })),
};

/** Returns the states of runs with random latencies, slow nodes and disks, pauses, retries and at most one crash. */
function engineStates(description) {
  const all: string[][] = [];
  /** The states after all nodes have started, and those in which nothing more can happen. */
  const [started, final] = [[], []] as [string[][], string[][]];
  let last: string[];
  const protocol = protocolWith(
    description,
    (states) => void all.push(states) ?? null,
    (states) => void (last = states) ?? null,
  );
  const choices = fc.record({
    at: fc.nat(ms(8)),
    node: fc.constantFrom('n1', 'n2'),
    fault: fc.constantFrom('pause', 'slow', 'none'),
    hasDisk: fc.boolean(),
  });
  for (const [seed, { at, node, fault, hasDisk }] of fc.sample(choices, { seed: 1, numRuns: SEEDS }).entries()) {
    const slow = { do: 'slow', whom: node, processing: { uniform: [0, ms(4)] }, at: 0 };
    const faults = [
      ...(fault === 'slow' ? [slow] : fault === 'pause' ? [{ do: 'pause', whom: node, at: 1, for: ms(6) }] : []),
      ...(description.crashes ? [{ do: 'crash', whom: { random: 1 }, at: at + 1, for: ms(3) }] : []),
    ];
    const first = all.length;
    const simulation = new Simulation({
      ...{ protocol, nodes: description.nodes, seed: String(seed), until: ms(40), faults, choices: { rarely: 0.5 } },
      network: { latency: { uniform: [100, ms(6)] } },
      ...(hasDisk && { disk: { syncLatency: { uniform: [0, ms(5)] } } }),
      script: SCRIPTS[description.clients].map((one) => ({ ...one, at: 1 })),
      clients: {
        count: 2,
        operations: [],
        retry: description.clients === 'retry',
        attemptTimeout: ms(5),
        timeout: ms(9),
        target: 'random',
      },
    } as never);
    // A third attempt is beyond the bounds, so the rest of such a run does not count.
    const hasThirdAttempt = () =>
      simulation.pendingEvents().some(({ body }) => /\.3$/.test((body as { ref?: string })?.ref ?? ''));
    if (description.clients === 'none') simulation.run();
    else while (simulation.step() && !hasThirdAttempt());
    expect(simulation.violations).toEqual([]);
    if (fault === 'none' && !hasDisk) started.push(all[first + description.nodes - 1]);
    if (description.clients === 'none' && !description.crashes && simulation.pendingEvents().length === 0)
      final.push(last);
  }
  return { all, started, final };
}

function modelOf(description, afterStep: Observer, { atEnd = undefined, messages = Infinity } = {}) {
  const { nodes, clients, crashes } = description;
  const scenario = defineScenario({
    ...{
      protocol: protocolWith(description, afterStep, atEnd),
      name: 'random',
      summary: 'A test.',
      nodes,
      until: '1s',
    },
    script: SCRIPTS[clients].map((one) => ({ ...one, at: '1ms' })),
    ...(clients !== 'none' && { clients: { count: 2, operations: [], retry: clients === 'retry' } }),
  } as never);
  const bounds = {
    attempts: clients === 'none' ? 1 : 2,
    faults: Number(crashes),
    faultKinds: ['crash'],
    timeouts: Infinity,
    messages,
  } as const;
  return { scenario, model: buildModel(scenario, { bounds }) };
}

/** Returns the engine's states that a search misses, or null if the search gives no proof. */
function missed(description, reductions, reached: () => string[][], messages = Infinity): string[] | null {
  const explored = new Set<string>();
  const { model } = modelOf(description, (states) => void explored.add(joined(states)) ?? null, { messages });
  const { verdict } = searchToEnd(model, { ...reductions, statesMax: STATES_MAX });
  expect(verdict).not.toBe('violation');
  if (verdict !== 'ok' || model.coverage().obstacles.some((text) => text.includes('the same object'))) return null;
  // A paused node can handle a message whose sender has crashed since. The model reaches the same state with the crash
  // as its last step, after which no invariant runs.
  if (description.transport === 'connection')
    for (const nodes of Array.from(explored, (state) => state.split(' | ')))
      nodes.forEach((_, i) => explored.add(joined(nodes.with(i, 'down'))));
  return [...new Set(reached().map(joined))].filter((state) => !explored.has(state));
}

/**
 * Searches for one state as a violation, and has the engine confirm the path. The order of the nodes counts here, so
 * the invariant is not symmetric.
 */
function finds(description, wanted: string[], when: 'afterStep' | 'atEnd'): boolean {
  const check: Observer = (states) => (states.join() === wanted.join() ? 'found' : null);
  const { scenario, model } =
    when === 'atEnd' ? modelOf(description, () => null, { atEnd: check }) : modelOf(description, check);
  const { counterexample } = searchToEnd(model, REDUCTIONS.at(-1));
  if (counterexample === undefined) return false;
  const repro = startingRepro(scenario, {}, undefined);
  expect(confirm(scenario, { counterexample, bounds: model.limits, repro }), JSON.stringify(description)).toEqual(
    expect.objectContaining({ repro: expect.anything() }),
  );
  return true;
}

/** Returns a state in which the nodes have taken many steps, and have different logs if possible. */
function hardest(states: string[][]): string[] {
  const weight = (nodes: string[]) => (nodes.includes('down') ? 0 : [...new Set(nodes)].join().length);
  return states.reduce((a, b) => (weight(b) > weight(a) ? b : a));
}

it.each([
  ['focused', focusedDescriptions],
  ['general', descriptions],
])('exploration reaches every state that the engine does, with each reduction on and off: %s', (_, arbitrary) => {
  let compared = 0;
  for (const description of fc.sample(arbitrary, { seed: 1, numRuns: 20 * PROTOCOLS })) {
    let states: ReturnType<typeof engineStates> | undefined;
    const reached = () => (states ??= engineStates(description)).all;
    const first = missed(description, REDUCTIONS[0], reached);
    if (first === null) continue;
    const { all, started, final } = states;
    const name = JSON.stringify(description);
    expect(first, name).toEqual([]);
    for (const reductions of REDUCTIONS.slice(1)) expect(missed(description, reductions, reached), name).toEqual([]);
    // No bound on messages may keep the nodes from starting.
    expect(
      missed(description, REDUCTIONS[0], () => started, 1),
      name,
    ).toEqual([]);
    expect(finds(description, hardest(all), 'afterStep'), name).toBe(true);
    if (final.length > 0) expect(finds(description, hardest(final), 'atEnd'), name).toBe(true);
    if (++compared === PROTOCOLS) break;
  }
  expect(compared).toBe(PROTOCOLS);
});
