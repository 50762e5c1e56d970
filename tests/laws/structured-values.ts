import { ms, plainEquals, type AnyProtocol, type Plain } from '../../engine/index.js';
import { defineScenario, runScenario, type Scenario } from '../../harness/index.js';
import { shown } from './describe.js';

/**
 * The requests that a store serves, and the options under which it keeps acknowledged writes and its reads return the
 * latest write.
 */
export interface StoreSetup {
  readonly nodes: number;
  readonly options: Readonly<Record<string, Plain>>;
  readonly hasCas: boolean;
}

/** Returns sample lists and maps. Each call creates new objects, so the values are equal but never identical. */
export function structuredValues(): Plain[] {
  return [[1, 2], { items: ['a', 'b'], owner: 'c1' }, [], {}, [[1, [2]], { deep: { list: [null, true, 'x'] } }]];
}

interface Step {
  readonly request: string;
  readonly args: Plain;
  /** The expected outcome in the history and, for a read, the expected value. */
  readonly outcome: 'ok' | 'fail';
  readonly value?: Plain;
}

const STEP_MS = 200;
const START_MS = 1_000;

/**
 * Asserts that a store treats lists and maps as values. The store must return them unchanged, even after every node has
 * restarted from a slow disk, and compare-and-set must compare them by content. No invariant may be violated, and both
 * execution modes must give the same run.
 * @throws Error that names the first violation or wrong response
 */
export function assertKeepsStructuredValues(protocol: AnyProtocol, setup: StoreSetup): void {
  const keys = structuredValues().map((_, i) => `k${i}`);
  const writes = structuredValues().map((value, i): Step => ({
    request: 'write',
    args: { key: keys[i], value },
    outcome: 'ok',
  }));
  const reads = structuredValues().map((value, i): Step => ({
    request: 'read',
    args: { key: keys[i] },
    outcome: 'ok',
    value,
  }));
  const after = [...reads, ...(setup.hasCas ? compareAndSets() : [])];
  const scenario = scenarioOf(protocol, setup, writes, after);
  const { verdict, violations, undecided, result } = runScenario(scenario, { seed: '1' });
  if (verdict !== 'ok') throw new Error(`${protocol.name}: ${violations[0]?.message ?? undecided}`);
  const answers = result.history.filter(({ type }) => type !== 'invoke');
  [...writes, ...after].forEach(({ request, args, outcome, value }, i) => {
    const answer = answers[i];
    if (answer?.type === outcome && (request !== 'read' || plainEquals(answer.value, value))) return;
    throw new Error(`${protocol.name}: ${request} ${shown(args)} ended as ${answer?.type} ${shown(answer?.value)}`);
  });
  const recorded = runScenario(scenario, { seed: '1', executionMode: 'recorded' });
  if (recorded.result.digest !== result.digest)
    throw new Error(`${protocol.name}: the two execution modes give different digests`);
}

function compareAndSets(): Step[] {
  return [
    { request: 'cas', args: { key: 'k0', from: [2, 1], to: 0 }, outcome: 'fail' },
    { request: 'cas', args: { key: 'k0', from: [1, 2], to: { a: 1, b: [2] } }, outcome: 'ok' },
    { request: 'cas', args: { key: 'k0', from: { a: 1, b: [3] }, to: 0 }, outcome: 'fail' },
    // The order of a map's keys is not part of its value.
    { request: 'cas', args: { key: 'k0', from: { b: [2], a: 1 }, to: [[3]] }, outcome: 'ok' },
    { request: 'read', args: { key: 'k0' }, outcome: 'ok', value: [[3]] },
  ];
}

/** Nodes restart one at a time, because a store without disks cannot survive simultaneous restarts. */
function scenarioOf(
  protocol: AnyProtocol,
  { nodes, options }: StoreSetup,
  before: readonly Step[],
  after: readonly Step[],
): Scenario {
  const restartsAtMs = START_MS + before.length * STEP_MS;
  const resumesAtMs = restartsAtMs + nodes * START_MS;
  const scripted = (steps: readonly Step[], fromMs: number) =>
    steps.map(({ request, args }, i) => ({ at: ms(fromMs + i * STEP_MS), client: 'c1', request, args }));
  return defineScenario({
    protocol,
    name: `${protocol.name}/structured-values`,
    summary: 'Lists and maps are written, all nodes restart, and the values are read.',
    nodes,
    options,
    until: ms(resumesAtMs + (after.length + 1) * STEP_MS),
    disk: { syncLatency: { uniform: ['100us', '3ms'] } },
    clients: { count: 0, operations: [], retry: true },
    script: [...scripted(before, START_MS), ...scripted(after, resumesAtMs)],
    faults: Array.from({ length: nodes }, (_, i) => ({
      do: 'crash',
      target: `n${i + 1}`,
      at: ms(restartsAtMs + i * START_MS),
      for: '50ms',
    })),
    check: { consistency: 'linearizable', model: 'kv' },
  });
}
