// Compares exploration with the engine: every state that runs of a random protocol reach must also be explored,
// and every invariant, final check or goal that such a run violates must be reported.

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { invariant, ms, Simulation } from '../../../../engine/index.js';
import { defineScenario } from '../../../../harness/index.js';
import { confirm, startingRepro } from '../../../../analysis/search/explore/confirm/confirm.js';
import { buildModel } from '../../../../analysis/search/explore/model/build-model.js';
import { byTier } from '../../../optional.js';
import { descriptions, focusedDescriptions, protocolOf } from './random-protocol.js';
import { searchToEnd } from './search-to-end.js';

const PROTOCOLS = byTier(5, 40) * Number(process.env['SOAK'] ?? 1);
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

type Observer = (states: string[]) => string | undefined;

/** The properties that a protocol checks, as functions of the nodes' states. */
interface Checks {
  readonly afterStep?: Observer;
  readonly atEnd?: Observer;
  readonly goal?: (states: string[]) => boolean;
}

function protocolWith(description, { afterStep, atEnd, goal }: Checks) {
  const recorder = invariant({
    name: 'recorder',
    says: '',
    memory: () => null,
    afterStep: (_, __, world) => afterStep?.(statesOf(world)) ?? null,
    ...(atEnd && { atEnd: (_, world) => atEnd(statesOf(world)) ?? null }),
  });
  return protocolOf(description, [recorder], goal && [{ name: 'progress', holds: (world) => goal(statesOf(world)) }]);
}

const FIRST = { request: 'put', args: { value: '$unique', last: null }, keep: 'last' };
const SECOND = { request: 'put', args: { value: '$unique', last: '$last' } };
const SCRIPTS = {
  none: [],
  two: ['c1', 'c2'].map((client) => ({ ...FIRST, client })),
  retry: [FIRST, SECOND].map((one) => ({ ...one, client: 'c1' })),
};

const DISTURBANCES = await fc.sample(
  fc.record({
    at: fc.nat(ms(8)),
    node: fc.constantFrom('n1', 'n2'),
    fault: fc.constantFrom('pause', 'slow', 'none'),
    hasDisk: fc.boolean(),
  }),
  { seed: 1, numRuns: SEEDS },
);

/** Returns the states of runs with random latencies, slow nodes and disks, pauses, retries and at most one crash. */
function engineStates(description) {
  const all: string[][] = [];
  /** The states after all nodes have started, and those in which nothing more can happen. */
  const [started, final] = [[], []] as [string[][], string[][]];
  let last: string[];
  const protocol = protocolWith(description, {
    afterStep: (states) => void all.push(states),
    atEnd: (states) => void (last = states),
  });
  for (const [seed, { at, node, fault, hasDisk }] of DISTURBANCES.entries()) {
    const slow = { do: 'slow', target: node, processing: { uniform: [0, ms(4)] }, at: 0 };
    const faults = [
      ...(fault === 'slow' ? [slow] : fault === 'pause' ? [{ do: 'pause', target: node, at: 1, for: ms(6) }] : []),
      ...(description.crashes ? [{ do: 'crash', target: { random: 1 }, at: at + 1, for: ms(3) }] : []),
    ];
    const first = all.length;
    const simulation = new Simulation({
      protocol,
      nodes: description.nodes,
      seed: String(seed),
      until: ms(40),
      faults,
      choices: { rarely: 0.5 },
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

function modelOf(description, checks: Checks, tighter = {}) {
  const { nodes, clients, crashes } = description;
  const scenario = defineScenario({
    protocol: protocolWith(description, checks),
    name: 'random',
    summary: 'A test.',
    nodes,
    until: '1s',
    script: SCRIPTS[clients].map((one) => ({ ...one, at: '1ms' })),
    ...(clients !== 'none' && { clients: { count: 2, operations: [], retry: clients === 'retry' } }),
  } as never);
  const bounds = {
    attempts: clients === 'none' ? 1 : 2,
    faults: Number(crashes),
    faultKinds: ['crash'],
    timeouts: Infinity,
    messages: Infinity,
    ...tighter,
  } as const;
  return { scenario, model: buildModel(scenario, { bounds }) };
}

/** Returns the engine's states that a search misses, or null if the search gives no proof. */
function missed(description, reductions, reached: () => string[][]): string[] | null {
  const explored = new Set<string>();
  const { model } = modelOf(description, { afterStep: (states) => void explored.add(joined(states)) });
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
 * Returns the states after the nodes' starts that a bound on messages keeps a search from visiting. A goal records the
 * states, because an invariant would also see the steps that a bound cuts off.
 */
function missedStarts(description, started: string[][]): string[] {
  const visited = new Set<string>();
  const goal = (states: string[]) => Boolean(visited.add(joined(states)));
  const { model } = modelOf(description, { goal }, { messages: 1, timeouts: 0, faults: 0, requests: 0 });
  expect(searchToEnd(model, REDUCTIONS[0]).verdict).toBe('ok');
  return started.map(joined).filter((state) => !visited.has(state));
}

/** Returns true if a search with both reductions finds a violation, which the engine must confirm. */
function violates(description, { scenario, model }: ReturnType<typeof modelOf>): boolean {
  const { counterexample } = searchToEnd(model, REDUCTIONS.at(-1));
  if (counterexample === undefined) return false;
  const repro = startingRepro(scenario, {}, undefined);
  expect(confirm(scenario, { counterexample, bounds: model.limits, repro }), JSON.stringify(description)).toEqual(
    expect.objectContaining({ repro: expect.anything() }),
  );
  return true;
}

/** Searches for one state as a violation. The order of the nodes counts here, so the invariant is not symmetric. */
function finds(description, wanted: string[], when: 'afterStep' | 'atEnd'): boolean {
  const check: Observer = (states) => (states.join() === wanted.join() ? 'found' : undefined);
  return violates(description, modelOf(description, { [when]: check }));
}

/** Checks the verdicts for properties that fail at the end of a run on the engine. */
function compareEnds(description, final: string[][]): void {
  const name = JSON.stringify(description);
  const end = hardest(final);
  // Symmetry keeps only one of the states that differ in the order of their nodes.
  const orders = new Map(final.filter((one) => joined(one) === joined(end)).map((one) => [one.join(), one]));
  for (const one of orders.values()) expect(finds(description, one, 'atEnd'), name).toBe(true);
  const goal = (states: string[]) => states.join().length > end.join().length;
  const tight = modelOf(description, { goal }, { timeouts: 0, messages: 1 });
  if (violates(description, tight)) return;
  // The bounds have cut that run off. The result must say so, and a search without them must find the run.
  const { obstacles, caveats } = tight.model.coverage();
  expect([...obstacles, ...caveats].join(), name).toContain('the goal "progress"');
  expect(violates(description, modelOf(description, { goal })), name).toBe(true);
}

/** Returns a state in which the nodes have taken many steps, and have different logs if possible. */
function hardest(states: string[][]): string[] {
  const weight = (nodes: string[]) => (nodes.includes('down') ? 0 : [...new Set(nodes)].join().length);
  return states.reduce((a, b) => (weight(b) > weight(a) ? b : a));
}

const themes = Object.entries(focusedDescriptions);

it.each([
  ...themes.map(([theme, arbitrary]) => [theme, Math.ceil(PROTOCOLS / themes.length), arbitrary] as const),
  ['all features', PROTOCOLS, descriptions] as const,
])('exploration agrees with the engine, with each reduction on and off: %s', async (_, count, arbitrary) => {
  let compared = 0;
  for (const description of await fc.sample(arbitrary, { seed: 1, numRuns: 20 * count })) {
    // Retries together with a crash exceed `STATES_MAX`, which takes long to find out.
    if (description.clients === 'retry' && description.crashes) continue;
    let states: ReturnType<typeof engineStates> | undefined;
    const reached = () => (states ??= engineStates(description)).all;
    const first = missed(description, REDUCTIONS[0], reached);
    if (first === null) continue;
    const { all, started, final } = states;
    const name = JSON.stringify(description);
    expect(first, name).toEqual([]);
    // Without symmetric nodes, a search with symmetry is the same as one without.
    const isSymmetric = modelOf(description, {}).model.permutationCount > 1;
    for (const reductions of REDUCTIONS.slice(1))
      if (isSymmetric || !reductions.symmetry) expect(missed(description, reductions, reached), name).toEqual([]);
    expect(missedStarts(description, started), name).toEqual([]);
    expect(finds(description, hardest(all), 'afterStep'), name).toBe(true);
    if (final.length > 0) compareEnds(description, final);
    if (++compared === count) break;
  }
  expect(compared).toBe(count);
});
