import type * as Fs from 'node:fs';
import { posix } from 'node:path';
import util from 'node:util';
import { asyncContextModules } from './async-context.js';
import { binding } from './bindings.js';
import { computerModules } from './computer.js';
import { cryptoModule } from './crypto.js';
import { moduleCopy } from './module-copy.js';
import { refusedModules } from './refused-modules.js';
import { timerPromisesModule, timersModule } from './timers.js';
import { withUnknownMembers } from './unknown-members.js';
import { utilityModules } from './utilities.js';
import { vmModule } from './vm.js';
import { clusterModule } from '../children/cluster.js';
import { childProcessModule } from '../children/module.js';
import { fsModules } from '../fs/modules.js';
import { consoleObject } from '../globals/console.js';
import { nodeError } from '../globals/node-error.js';
import { performanceModule } from '../globals/performance.js';
import { processObject, workingDirectory } from '../globals/process-globals.js';
import { sharedObjects } from '../globals/shared-objects.js';
import { watchClassesOf } from '../globals/shared-roots.js';
import { httpModules } from '../http/modules.js';
import { http2Module } from '../http2/module.js';
import { netModules } from '../net/modules.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import { sqliteModule } from '../sqlite/node/sqlite-module.js';
import { realModule, type BuiltInModules } from './built-in-module.js';
import { zlibModule } from './zlib.js';

/** Real modules whose value is a function or a class. All processes share it. */
const SHARED = ['assert', 'assert/strict', 'events', 'stream'];

/** Real modules of which each process gets a shallow copy. */
// oxfmt-ignore
const COPIED = [
  'path/win32', 'punycode', 'querystring', 'string_decoder', 'util/types',
  'stream/consumers', 'stream/promises', 'stream/web',
  '_http_client', '_http_common', '_http_incoming', '_http_outgoing', '_http_server',
];

const MODULES: BuiltInModules = {
  ...Object.fromEntries(SHARED.map((name) => [name, () => sharedObjects.watch(realModule(name))])),
  ...Object.fromEntries(COPIED.map((name) => [name, () => moduleCopy(name)])),
  ...refusedModules,
  ...asyncContextModules,
  ...computerModules,
  ...utilityModules,
  ...netModules,
  ...httpModules,
  ...fsModules,
  // The global is the patched class, which takes the time of a new file from the simulated clock.
  buffer: () => moduleCopy('buffer', { File }),
  child_process: childProcessModule,
  cluster: clusterModule,
  console: consoleObject,
  crypto: cryptoModule,
  http2: (process) => http2Module({ process, load: (name) => builtIn(process, name) }),
  perf_hooks: (process) => moduleCopy('perf_hooks', process.local(performanceModule)),
  process: processModule,
  sqlite: sqliteModule,
  timers: timersModule,
  'timers/promises': timerPromisesModule,
  vm: vmModule,
  zlib: zlibModule,
};

/** The imitations that do not start from a copy of the real module. */
// oxfmt-ignore
const WRITTEN = [
  'child_process', 'cluster', 'dgram', 'dns', 'dns/promises', 'fs', 'inspector', 'inspector/promises', 'sea', 'sqlite',
  'timers/promises', 'tls', 'tty',
];

const COMPLETED: BuiltInModules = Object.fromEntries(
  WRITTEN.map((name) => [
    name,
    (process) => withUnknownMembers(name, process.local(MODULES[name]!), () => realModule(name)),
  ]),
);

/**
 * Returns a process's view of one of Node's modules, by name without `node:`. The loader handles `module` and
 * `worker_threads` itself.
 *
 * @throws UsageError if the module is not in the table, such as one that a later version of Node adds
 */
export function builtIn(process: SimulatedProcess, name: string): object {
  watchClassesOf(name);
  if (Object.hasOwn(MODULES, name)) return process.local(COMPLETED[name] ?? MODULES[name]!);
  throw process.refuse(`the module node:${name}`, 'import it only outside simulations, where splitbrain is undefined');
}

/** Adds the members of `process` that need the file system. */
export function processModule(process: SimulatedProcess): NodeJS.Process {
  const self = process.local(processObject);
  const fs = (): typeof Fs => builtIn(process, 'fs') as typeof Fs;
  return Object.assign(self, {
    binding: (name: string) => binding(process, name, (module) => builtIn(process, module)),
    chdir(directory: string): void {
      const path = posix.resolve(process.local(workingDirectory).path, directory);
      if (!fs().statSync(path).isDirectory())
        throw nodeError(Error, 'ENOTDIR', `ENOTDIR: not a directory, chdir '${path}'`);
      process.local(workingDirectory).path = path;
    },
    loadEnvFile(path = '.env'): void {
      const variables = Object.entries(util.parseEnv(fs().readFileSync(path, 'utf8')));
      for (const [name, value] of variables) self.env[name] ??= String(value);
    },
  });
}
