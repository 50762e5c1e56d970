import { fsModules } from '../fs/modules.js';
import { processObject } from '../globals/process-globals.js';
import { httpModules } from '../http/modules.js';
import { netModules } from '../net/modules.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import { realModule, type BuiltInModules } from './built-in-module.js';

const SIMULATED: BuiltInModules = { ...netModules, ...httpModules, ...fsModules, process: processObject };

/** Returns a process's view of one of Node's modules, by name without `node:`. The loader handles `module` itself. */
export function builtIn(process: SimulatedProcess, name: string): object {
  const create = SIMULATED[name];
  return create === undefined ? realModule(name) : process.local(create);
}
