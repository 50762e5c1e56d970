import { ms, type Simulation, type AnyProtocol, type NodeView, type ScriptedOperation } from '../../engine/index.js';
import { type Bench, Mean } from '../../harness/experiment/measure.js';
import { hash32 } from '../../protocols/parts/hash.js';

export const KEYS = 512;
const GAP = ms(1);

export type StorageRequest = Pick<ScriptedOperation, 'request' | 'args'>;

export const keyName = (index: number): string => String(index).padStart(3, '0');
export const put = (index: number): StorageRequest => ({ request: 'write', args: { key: keyName(index), value: 1 } });
export const randomKey = (seed: string, label: string): number => hash32(`${seed} ${label}`) % KEYS;

/** Writes every key once, in random order. */
export function load(seed: string): StorageRequest[] {
  const keys = Array.from({ length: KEYS }, (_, index) => ({ index, rank: hash32(`${seed} load ${index}`) }));
  return keys.sort((a, b) => a.rank - b.rank).map(({ index }) => put(index));
}

/** A storage engine, with options that let its background work end within a millisecond. */
export interface StorageEngine<P> {
  readonly protocol: AnyProtocol;
  readonly options: Readonly<Record<string, unknown>>;
  size(node: NodeView<P>): number;
}

/**
 * Runs the operations one by one.
 * @returns the work done for `measured`, and the mean size of the store meanwhile
 */
export function runStore<P extends { volatile: { counters: object } }>(
  bench: Bench,
  seed: string,
  engine: StorageEngine<P>,
  warmUp: StorageRequest[],
  measured: StorageRequest[],
): { work: (counter: keyof P['volatile']['counters']) => number; size: number } {
  type Counters = Record<keyof P['volatile']['counters'], number>;
  const script = [...warmUp, ...measured].map((operation, i) => ({ ...operation, at: i * GAP, client: 'c1' }));
  const size = new Mean();
  let before: Counters | undefined;
  const node = () => simulation.world.nodes[0] as unknown as NodeView<P>;
  const counters = () => (node().volatile as unknown as { counters: Counters }).counters;
  const simulation: Simulation = bench.simulation({
    // The storms check the invariants. Here they would take most of the time.
    protocol: { ...engine.protocol, invariants: [] },
    nodes: 1,
    seed,
    options: engine.options,
    network: { latency: { constant: 1 } },
    script,
    until: script.length * GAP,
    observer({ time }) {
      if (time < (warmUp.length + size.count) * GAP) return;
      before ??= { ...counters() };
      size.add(engine.size(node()));
    },
  });
  bench.count(simulation.run());
  return { work: (counter) => counters()[counter] - before![counter], size: size.mean };
}
