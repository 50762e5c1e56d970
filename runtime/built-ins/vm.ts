import vm from 'node:vm';
import { simulatedDate } from '../globals/clocks.js';
import { randomDouble } from '../globals/randomness.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import { moduleCopy, refusedMembers } from './module-copy.js';

/** `node:vm`. A new context has its own `Date` and `Math`, so they are replaced there too. */
export function vmModule(process: SimulatedProcess): object {
  const createContext = (sandbox?: vm.Context, options?: vm.CreateContextOptions): vm.Context => {
    const context = vm.createContext(sandbox, options);
    const [math, date] = vm.runInContext('[Math, Date]', context) as [Math, DateConstructor];
    if (!Object.hasOwn(context, 'Math')) math.random = () => randomDouble(process);
    const value = Object.hasOwn(context, 'Date') ? date : simulatedDate();
    return Object.defineProperty(context, 'Date', { value, writable: true, configurable: true });
  };
  class Script extends vm.Script {
    override runInNewContext(sandbox?: vm.Context, options?: vm.RunningScriptInNewContextOptions): unknown {
      return this.runInContext(createContext(sandbox), options);
    }
  }
  return moduleCopy('vm', {
    createContext,
    Script,
    runInNewContext: (code: string, sandbox?: vm.Context, options?: vm.RunningCodeOptions): unknown =>
      vm.runInContext(code, createContext(sandbox), options),
    ...refusedMembers(process, 'vm', 'measureMemory SourceTextModule SyntheticModule', 'use vm.Script or import()'),
  });
}
