import { Console } from 'node:console';
import { US_PER_MS, type Micros } from '../../../engine/time.js';
import { realModule } from '../built-ins/built-in-module.js';
import { withUnknownMembers } from '../built-ins/unknown-members.js';
import { programFrames } from '../process/call-site.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import { outputOf, type OutputDescriptor } from './standard-streams.js';

const METHODS = {
  1: 'log info debug dir dirxml table count countReset group groupCollapsed groupEnd'.split(' '),
  2: ['warn', 'error', 'trace', 'assert'],
};

type Methods = Record<string, (...args: unknown[]) => void>;

/** The value of `console` in a program. It formats its arguments only if something would see the output. */
export function consoleObject(process: SimulatedProcess): Console {
  const methods: Methods = {};
  for (const fd of [1, 2] as const) {
    const output = outputOf(process, fd);
    for (const name of METHODS[fd]) {
      methods[name] = (...args) => {
        output.countEffect();
        if (output.isObserved) process.local(formattingConsole)[name]!(...args);
      };
    }
  }
  const { assert } = methods;
  if (process.host.machine.isClient)
    methods['assert'] = (holds, ...args) => {
      assert!(holds, ...args);
      const { trouble, cluster } = process.host;
      trouble.hasAssertions = true;
      if (holds) return;
      const message = typeof args[0] === 'string' ? args[0] : 'console.assert';
      trouble.noteAssertion({ message, stack: programFrames(true), calledAt: cluster.now() });
    };
  const ignore = (): void => {};
  // A task only links stack traces in a debugger.
  const createTask = (): object => ({ run: (callback: () => unknown) => callback() });
  const others = { Console, createTask, clear: ignore, profile: ignore, profileEnd: ignore, timeStamp: ignore };
  // Loggers such as winston write to these two streams directly.
  const imitation = Object.defineProperties(Object.assign(methods, others, stopwatches(process, methods['log']!)), {
    _stdout: { get: () => outputOf(process, 1).stream, configurable: true },
    _stderr: { get: () => outputOf(process, 2).stream, configurable: true },
  }) as unknown as Console;
  return withUnknownMembers('console', imitation, () => realModule('console'));
}

/** It bypasses the streams, whose ticks would make a traced run differ from an untraced one. */
function formattingConsole(process: SimulatedProcess): Methods {
  const sink = (fd: OutputDescriptor): NodeJS.WritableStream => {
    const output = outputOf(process, fd);
    const write = (text: string): unknown => (output.isIntercepted ? output.stream : output).write(text);
    return { write } as NodeJS.WritableStream;
  };
  return new Console({ stdout: sink(1), stderr: sink(2), ignoreErrors: false, colorMode: false }) as unknown as Methods;
}

function stopwatches(process: SimulatedProcess, log: (...args: unknown[]) => void): Partial<Console> {
  const starts = new Map<string, Micros>();
  const timeLog = (label = 'default', ...data: unknown[]): void => {
    const start = starts.get(label);
    if (start !== undefined) log('%s: %dms', label, (process.uptime() - start) / US_PER_MS, ...data);
  };
  return {
    time: (label = 'default') => void (starts.has(label) || starts.set(label, process.uptime())),
    timeLog,
    timeEnd: (label = 'default') => void (timeLog(label), starts.delete(label)),
  };
}
