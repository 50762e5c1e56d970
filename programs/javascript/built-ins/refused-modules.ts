import type { BuiltInModules } from './built-in-module.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import { refusedMembers } from './module-copy.js';

/** Builds a module whose `names` are refused. Its `harmless` members work. */
function refused(name: string, names: string, advice: string, harmless: () => object = () => ({})) {
  return (process: SimulatedProcess): object => Object.assign(harmless(), refusedMembers(process, name, names, advice));
}

const inspector = refused('inspector', 'open waitForDebugger Session', 'debug the splitbrain process instead', () => ({
  url: () => undefined,
  close() {},
}));

/** The modules that cannot be simulated. Packages import them without using them, so only their use is refused. */
export const refusedModules: BuiltInModules = {
  domain: refused('domain', 'create createDomain Domain', 'use AsyncLocalStorage', () => ({ active: null })),
  ffi: refused('ffi', 'DynamicLibrary dlopen dlsym', 'native code cannot be simulated: use JavaScript or WebAssembly'),
  inspector,
  'inspector/promises': inspector,
  repl: refused('repl', 'start REPLServer', 'a simulated process has no terminal: skip this call in simulations'),
  sea: refused('sea', 'getAsset getAssetAsBlob getRawAsset', 'read the asset from a file', () => ({
    isSea: () => false,
  })),
  test: testModule,
  'test/reporters': refused('test/reporters', 'dot junit lcov spec tap', 'run tests outside the simulation'),
  trace_events: refused('trace_events', 'createTracing', 'use splitbrain.mark', () => ({
    getEnabledCategories: () => undefined,
  })),
  wasi: refused('wasi', 'WASI', 'use WebAssembly that does not need WASI'),
};

function testModule(process: SimulatedProcess): object {
  const names = 'test it describe suite before after beforeEach afterEach run';
  const members = refusedMembers(process, 'test', names, 'run the scenario from a test, not a test from a program');
  return Object.assign(members['test']!, members);
}
