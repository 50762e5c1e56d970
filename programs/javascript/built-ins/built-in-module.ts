import { outsideProcess, type SimulatedProcess } from '../process/simulated-process.js';

/** Simulated versions of Node's modules, by name without `node:`. Each process calls a factory at most once. */
export type BuiltInModules = Readonly<Record<string, (process: SimulatedProcess) => object>>;

// Unlike `require`, this runs none of the host's module hooks, which would then act in the middle of a step. Those of
// vitest replace `process.nextTick`.
const load = process.getBuiltinModule;

/** Returns one of Node's real modules. Whatever the module starts while it loads belongs to no process. */
export function realModule<T = object>(name: string): T {
  return outsideProcess(() => load(`node:${name}`) as T);
}
