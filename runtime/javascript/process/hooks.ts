import type { Plain } from '../../../engine/protocol/shape.js';
import type { ProgramHooks } from '../program-hooks.js';
import { trackCode } from './code-tracker.js';
import { portsOf } from './ports.js';
import type { SimulatedProcess } from './simulated-process.js';
import { toPlain } from './to-plain.js';

/** The functions that a process has passed to `expose`. */
export function exposers(): (() => object)[] {
  return [];
}

export function programHooks(process: SimulatedProcess): ProgramHooks {
  const mainThread = (hook: string): SimulatedProcess => {
    if (process.main === process) return process;
    throw process.refuse(`splitbrain.${hook} in a worker thread`, 'call it in the main thread');
  };
  return {
    mark(name, detail) {
      if (typeof name !== 'string') throw new TypeError(`splitbrain.mark: expected a name, got ${typeof name}`);
      trackCode(process, 'mark');
      // Promise callbacks that were already queued still run after the process has ended.
      if (process.end === null) process.host.machine.mark(name, toPlain(detail, `the detail of the mark ${name}`));
    },
    expose(state) {
      if (typeof state !== 'function') {
        throw new TypeError(`splitbrain.expose: expected a function such as () => ({ role }), got ${typeof state}`);
      }
      mainThread('expose').local(exposers).push(state);
    },
    call: (...args) =>
      mainThread('call')
        .local(portsOf)
        .call(...args) as Promise<never>,
    backends: (port) => mainThread('backends').local(portsOf).backends(port),
    serve: (functions) => mainThread('serve').local(portsOf).serve(functions),
  };
}

/** Calls a process's exposers, and returns a copy of their merged results. */
export function exposedState(process: SimulatedProcess): Record<string, Plain> {
  const merged = {};
  for (const state of process.local(exposers)) Object.assign(merged, state());
  return toPlain(merged, 'the exposed state') as Record<string, Plain>;
}
