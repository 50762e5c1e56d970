import { dirname, join, resolve } from 'node:path';
import { Addons } from '../addons/addons.js';
import { nodeError } from '../globals/node-error.js';
import { processObject } from '../globals/process-globals.js';
import { builtIn } from '../built-ins/built-ins.js';
import { outsideProcess, type SimulatedProcess } from '../process/simulated-process.js';
import { workerThreadsModule } from '../threads/module.js';
import type { WorkerSource } from '../threads/worker-setup.js';
import { compileCommonJs, compileFile, type CompiledCommonJs, type CompiledFile } from './compile-file.js';
import { EsModuleLoader, type CommonJsSide } from './es-module-loader.js';
import { LoadFailure } from './load-failure.js';
import { ModuleApi, type CommonJsLoader, type CommonJsModule } from './module-class.js';
import { isBuiltIn, realPath, resolveModule } from './resolve-module.js';

/** The modules of one process. It implements CommonJS, and passes ES modules on. */
class ModuleLoader implements CommonJsLoader, CommonJsSide {
  readonly cache = Object.create(null) as Record<string, CommonJsModule | undefined>;
  main: CommonJsModule | undefined;
  mainFile: string | undefined;
  private readonly api = new ModuleApi(this);
  private readonly esModules = new EsModuleLoader(this);
  /** The `module` variable of each TypeScript file that has one although it is loaded as an ES module. */
  private readonly typeScriptModules = new Map<string, CommonJsModule>();
  private readonly addons: Addons;

  constructor(readonly process: SimulatedProcess) {
    this.addons = new Addons(process);
  }

  /** Returns the file's exports, or a promise of them if it is an ES module. */
  runMain(path: string): unknown {
    const file = (this.mainFile = realPath(path));
    const self = this.process.local(processObject);
    self.argv[1] = path;
    const getBuiltinModule = (id: string): unknown =>
      isBuiltIn(id) ? this.load(this.resolveId(id, file), file) : undefined;
    Object.assign(self, { getBuiltinModule });
    const compiled = this.attempt(file, () => compileFile(file));
    if (compiled.format !== 'module') return this.load(file, file, null);
    const evaluation = this.esModules.run(file, compiled);
    const settle = (): void => void (this.process.isLoading = false);
    this.process.isLoading = true;
    evaluation.then(settle, settle);
    return evaluation.then((namespace) => this.assignedExports(file, compiled) ?? namespace);
  }

  runWorker({ file, code }: WorkerSource): unknown {
    if (code === undefined) return this.runMain(this.resolveId(file, file));
    return this.runText(this.createModule(file), code, file);
  }

  require(specifier: string, parent: CommonJsModule): unknown {
    const importer = parent.filename ?? parent.id;
    const binding = this.addons.substitute(specifier, importer);
    return binding ?? this.load(this.resolveId(specifier, importer), importer, parent);
  }

  resolveRequire(specifier: string, importer: string, folders?: readonly string[]): string {
    const id = this.resolveId(specifier, importer, folders);
    return id.startsWith('node:') && id.endsWith(specifier) ? specifier : id;
  }

  load(id: string, importer: string, parent?: CommonJsModule | null): unknown {
    if (id === 'node:worker_threads') return this.process.local(workerThreads);
    if (id.startsWith('node:'))
      return id === 'node:module' ? this.api.exports : builtIn(this.process, id.slice('node:'.length));
    const cached = this.cache[id];
    if (cached !== undefined) {
      if (parent && !parent.children.includes(cached)) parent.children.push(cached);
      return cached.exports;
    }
    if (id.endsWith('.node')) return this.addons.open(id, importer);
    const compiled = this.attempt(importer, () => compileFile(id));
    if (compiled.format === 'module') {
      const namespace = this.esModules.require(id, compiled, importer);
      const exports = this.assignedExports(id, compiled) ?? namespace;
      this.cache[id] = Object.assign(this.api.createModule(id, parent), { exports, loaded: true });
      return exports;
    }
    const module = (this.cache[id] = this.createModule(id, parent));
    try {
      if (compiled.format === 'json') module.exports = compiled.create();
      else this.run(module, compiled, id);
    } catch (error) {
      delete this.cache[id];
      if (parent) parent.children = parent.children.filter((child) => child !== module);
      return this.addons.recover(error, id, importer);
    }
    module.loaded = true;
    return module.exports;
  }

  runText(module: CommonJsModule, text: string, file: string): void {
    this.run(
      module,
      this.attempt(file, () => outsideProcess(() => compileCommonJs(file, text))),
      file,
    );
  }

  scopeOf(file: string): unknown[] {
    const module = this.createModule(file);
    this.typeScriptModules.set(file, module);
    return this.variablesOf(module, file);
  }

  private createModule(file: string, parent?: CommonJsModule | null): CommonJsModule {
    const module = this.api.createModule(file, parent);
    if (file === this.mainFile && this.main === undefined) {
      this.main = Object.assign(module, { id: '.', parent: null });
      Object.assign(this.process.local(processObject), { mainModule: module });
    }
    return module;
  }

  private run(module: CommonJsModule, { run }: CompiledCommonJs, file: string): void {
    const dynamicImport = this.esModules.dynamicImport({ file, isCommonJsLike: false });
    run.call(module.exports, ...this.variablesOf(module, file), dynamicImport);
  }

  private variablesOf(module: CommonJsModule, file: string): unknown[] {
    return [module.exports, this.api.createRequire(module, file), module, file, dirname(file)];
  }

  /** Returns `module.exports` for a TypeScript file that has imports, but exports with `export =` or an assignment. */
  private assignedExports(file: string, compiled: CompiledFile): unknown {
    const hasNoExports = compiled.format === 'module' && compiled.face.exports.size + compiled.face.stars.length === 0;
    return hasNoExports ? this.typeScriptModules.get(file)?.exports : undefined;
  }

  private resolveId(specifier: unknown, importer: string, folders?: readonly string[]): string {
    if (typeof specifier !== 'string' || specifier === '') {
      const code = specifier === '' ? 'ERR_INVALID_ARG_VALUE' : 'ERR_INVALID_ARG_TYPE';
      const given = specifier === '' ? "''" : typeof specifier;
      throw nodeError(TypeError, code, `require: expected the name of a module, got ${given}`);
    }
    return this.attempt(importer, () => {
      const origins = folders?.map((folder) => join(resolve(folder), 'noop.js')) ?? [];
      for (const origin of origins.slice(0, -1)) {
        try {
          return resolveModule(specifier, origin, 'require');
        } catch {
          // The last folder's failure is the one that is reported.
        }
      }
      return resolveModule(specifier, origins.at(-1) ?? importer, 'require');
    });
  }

  private attempt<T>(importer: string, body: () => T): T {
    try {
      return body();
    } catch (error) {
      throw error instanceof LoadFailure ? error.toError(this.process, { file: importer }) : error;
    }
  }
}

function workerThreads(process: SimulatedProcess): object {
  return workerThreadsModule(process, (thread, source) => new ModuleLoader(thread).runWorker(source));
}

/** Starts a file as the main module of a process, and returns its exports once any top-level `await` has finished. */
export async function runMain(process: SimulatedProcess, path: string): Promise<unknown> {
  return new ModuleLoader(process).runMain(path);
}
