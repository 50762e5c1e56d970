import { posix } from 'node:path';
import type { MessagePort } from 'node:worker_threads';
import { Addons } from '../addons/addons.js';
import { builtIn } from '../built-ins/built-ins.js';
import { locationOf, pathOfUrl, posixPath } from '../../../base/node/native-paths.js';
import { WORKING_DIRECTORY } from '../fs/project-image.js';
import { processObject } from '../globals/process-globals.js';
import { noteLimit } from '../process/limits.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import { workerThreadsModule } from '../threads/module.js';
import type { WorkerSource } from '../threads/worker-setup.js';
import { compileText, type CompiledEsModule, type CompiledFile } from './compile-file.js';
import { EsModuleLoader, type CommonJsSide } from './es-module-loader.js';
import { attempt, unlessFailed } from './load-failure.js';
import {
  createRequire,
  moduleAt,
  moduleClass,
  WRAPPER,
  type CommonJsLoader,
  type CommonJsModule,
  type LoaderStatics,
  type ModuleClass,
  type Parent,
} from './module-class.js';
import { noteCompilerOptions } from './compiler-stand-ins.js';
import { ModuleFiles } from './module-files.js';
import { RegisteredHooks, urlOf, type AsyncHooks, type Hooks } from './registered-hooks.js';
import { RequireResolver } from './require-resolver.js';
import { isBuiltIn } from './resolve-module.js';
import { excusedModule } from './excused-module.js';
import { isTypeScript } from './source-files.js';
import { noteStart } from './typescript/plain-node.js';
import { withRealCase } from '../fs/letter-case.js';
import { noteAssertionLibrary } from './assertion-library.js';

/** The tracing packages, whose asynchronous hooks need a thread of their own and would wrap every module at each start. */
const INSTRUMENTATION =
  /(^|\/node_modules\/)(import-in-the-middle|dd-trace|newrelic|elastic-apm-node|@(opentelemetry|sentry|instana|apm-js-collab))\//;
const EMPTY_WRAPPER = WRAPPER.join('');

/** The effects of Node's flags on the start of a process. Modules are resolved from the working directory. */
export interface Startup {
  /** The values of `--require`. */
  readonly require?: readonly string[];
  /** The values of `--loader`. */
  readonly loader?: readonly string[];
  /** The values of `--import`. */
  readonly import?: readonly string[];
  readonly hasTypeScriptHook?: boolean;
  /** True for the command `node` without a loader. */
  readonly isPlainNode?: boolean;
  /** The value of `--eval`, which runs as if it were in the main file. */
  readonly code?: string | undefined;
}

interface RegisterOptions {
  readonly parentURL?: string | URL;
  readonly data?: { readonly addHookMessagePort?: MessagePort };
}

/** The modules of one process. It implements CommonJS, and passes ES modules on. */
class ModuleLoader implements CommonJsLoader, CommonJsSide {
  readonly files: ModuleFiles;
  readonly hooks: RegisteredHooks;
  main: CommonJsModule | undefined;
  mainFile: string | undefined;
  /** Creating the class is a large part of a start, and a program of ES modules seldom needs it. */
  private commonJs: { readonly Module: ModuleClass; readonly resolver: RequireResolver } | undefined;
  private readonly firstNodePath: string | undefined;
  private readonly esModules = new EsModuleLoader(this);
  /** The `module` variable of each TypeScript file that has one although it is loaded as an ES module. */
  private readonly typeScriptModules = new Map<string, CommonJsModule>();
  readonly addons: Addons;
  private readonly originals = this.statics();
  /** The loader of asynchronous hooks. As on Node's hooks thread, they have their own instances of modules. */
  private hookLoader: ModuleLoader | undefined;

  constructor(readonly process: SimulatedProcess) {
    this.addons = new Addons(process);
    this.files = new ModuleFiles(process);
    this.hooks = new RegisteredHooks(process, this.files);
    this.firstNodePath = process.local(processObject).env['NODE_PATH'];
  }

  get Module(): ModuleClass {
    return (this.commonJs ??= this.createCommonJs()).Module;
  }

  private get resolver(): RequireResolver {
    return (this.commonJs ??= this.createCommonJs()).resolver;
  }

  /** Returns the file's exports, or a promise of them if an ES module is involved. */
  start(path: string, { require = [], loader = [], import: imports = [], code, hasTypeScriptHook }: Startup): unknown {
    this.files.startsWithTypeScript = hasTypeScriptHook === true || isTypeScript(path);
    const self = this.process.local(processObject);
    if (code === undefined) self.argv[1] = path;
    Object.assign(self, { getBuiltinModule: (id: string) => (isBuiltIn(id) ? this.builtIn(id) : undefined) });
    noteCompilerOptions(this.process, self);
    const origin = this.files.importerIn('.');
    for (const request of require) moduleAt(this.Module, origin).require(request);
    for (const specifier of loader) this.register(specifier, urlOf(origin));
    const run = (): unknown =>
      code === undefined ? this.runMain(path) : this.runText(moduleAt(this.Module, path), code, path);
    if (imports.length === 0) return run();
    const preload = async (): Promise<void> => {
      for (const specifier of imports) await this.esModules.import({ specifier, type: undefined }, { file: origin });
    };
    return this.whileLoading(preload()).then(run);
  }

  load(id: string, importer: string): unknown {
    noteAssertionLibrary(this.process, id, importer);
    if (id.startsWith('node:')) return this.builtIn(id);
    const isHooked = this.Module._load !== this.originals._load && !this.files.supplied.has(id);
    return isHooked ? this.Module._load(id, undefined, id === this.mainFile) : this.loadFile(id, undefined, importer);
  }

  resolveRequire(specifier: string, importer: string): string {
    const { Module } = this;
    const parent = this.typeScriptModules.get(importer) ?? moduleAt(Module, importer);
    const id =
      Module._resolveFilename === this.originals._resolveFilename
        ? this.resolver.resolveFilename(specifier, parent)
        : Module._resolveFilename(specifier, parent, false);
    return isBuiltIn(id) ? urlOf(id) : id;
  }

  runText(module: CommonJsModule, text: string, file: string, format?: string): unknown {
    const compiled = attempt(this.process, file, () => this.compile(text, file, format));
    if (compiled.format === 'json') return void (module.exports = compiled.create());
    if (compiled.format === 'module') return this.requireEsModule(module, compiled, file);
    const { exports } = module;
    const dynamicImport = this.esModules.dynamicImport({ file });
    const { filename, dirname } = locationOf(file);
    return compiled.run.call(exports, exports, createRequire(this, module), module, filename, dirname, dynamicImport);
  }

  scopeOf(file: string): unknown[] {
    const module = this.noteMain(moduleAt(this.Module, file));
    this.typeScriptModules.set(file, module);
    const { filename, dirname } = locationOf(file);
    return [module.exports, createRequire(this, module), module, filename, dirname];
  }

  private createCommonJs(): NonNullable<ModuleLoader['commonJs']> {
    const Module = moduleClass(this, this.originals);
    Module.globalPaths = foldersIn(this.firstNodePath);
    return { Module, resolver: new RequireResolver(Module, this.files) };
  }

  private statics(): LoaderStatics {
    const read = (module: CommonJsModule, file: string): string =>
      attempt(this.process, module.parent?.filename ?? file, () => this.files.textOf(file));
    const extensions: LoaderStatics['_extensions'] = {
      '.js': (module, file) => void module._compile(read(module, file), file),
      '.json': (module, file) => void this.runText(module, read(module, file), file, 'json'),
      '.node': (module, file) => void (module.exports = this.addons.open(file, module.parent?.filename ?? file)),
    };
    return {
      _extensions: Object.setPrototypeOf(extensions, null) as typeof extensions,
      _load: (request, parent, isMain) =>
        excusedModule(this.process, request, () => this.resolver.resolveFilename(request, parent)) ??
        this.require(request, parent, isMain),
      _resolveFilename: (request, parent, isMain, options) =>
        attempt(this.process, parent?.filename ?? request, () =>
          this.resolver.resolveFilename(request, parent, isMain, options),
        ),
      _findPath: (request, paths) => this.resolver.findPath(request, paths ?? []),
      _initPaths: () => {
        this.Module.globalPaths = foldersIn(this.process.local(processObject).env['NODE_PATH']);
      },
      runMain: (path) => void this.runMain(this.files.absolute(path ?? this.process.local(processObject).argv[1]!)),
      register: (...args: Parameters<ModuleLoader['register']>) => this.register(...args),
      registerHooks: (hooks: Hooks) => this.hooks.add(hooks),
    };
  }

  private runMain(path: string): unknown {
    const file = (this.mainFile = this.resolveMain(path));
    this.main = undefined;
    // A hook may make sense of a file that does not compile. Otherwise loading it reports the error.
    const compiled = unlessFailed(() => this.files.compile(file));
    if (compiled?.format !== 'module' && !this.hooks.hasAsynchronous) return this.Module._load(file, null, true);
    const evaluation = this.whileLoading(this.esModules.import({ specifier: urlOf(file), type: undefined }, { file }));
    return evaluation.then((namespace) => (compiled && this.assignedExports(file, compiled)) ?? namespace);
  }

  private resolveMain(path: string): string {
    if (this.commonJs !== undefined || isBuiltIn(path)) return this.Module._resolveFilename(path, null, true);
    return attempt(this.process, path, () => this.files.resolve(path, this.files.importerIn('.'), 'require'));
  }

  private whileLoading<T>(evaluation: Promise<T>): Promise<T> {
    const settle = (): void => void (this.process.isLoading = false);
    this.process.isLoading = true;
    evaluation.then(settle, settle);
    return evaluation;
  }

  private require(request: string, parent: Parent, isMain = false): unknown {
    const { Module, hooks } = this;
    const importer = this.resolver.importerOf(parent);
    noteAssertionLibrary(this.process, request, importer);
    const binding = this.addons.substitute(request, importer);
    if (binding !== undefined) return binding;
    if (!hooks.hasSynchronous) {
      if (request.startsWith('node:') && isBuiltIn(request)) return this.builtIn(request);
      return this.loadFile(Module._resolveFilename(request, parent, isMain), parent, importer);
    }
    const resolve = (specifier: string, from: string): string =>
      Module._resolveFilename(
        specifier.startsWith('file:') ? pathOfUrl(specifier) : specifier,
        from === importer ? parent : moduleAt(Module, from),
        isMain,
      );
    const resolution = hooks.resolve({ specifier: request, parentURL: urlOf(importer), mode: 'require', resolve });
    if (Module._cache[resolution.id] === undefined) hooks.load(resolution);
    return this.loadFile(resolution.id, parent, importer);
  }

  private loadFile(id: string, parent: Parent, importer: string): unknown {
    const { Module, files } = this;
    const cached = Module._cache[id];
    if (cached) {
      if (parent?.children?.includes(cached) === false) parent.children.push(cached);
      return cached.exports;
    }
    if (isBuiltIn(id) && !files.supplied.has(id)) return this.builtIn(id);
    // A hook may return a path in the working directory.
    if (id.startsWith(`${WORKING_DIRECTORY}/`) && files.idOf(id) !== id)
      return this.loadFile(files.idOf(id), parent, importer);
    const module = (Module._cache[id] = this.noteMain(new Module(id, parent)));
    try {
      module.load(id);
    } catch (error) {
      delete Module._cache[id];
      if (parent?.children) parent.children = parent.children.filter((child) => child !== module);
      if (id.endsWith('.node')) throw error;
      return this.addons.recover(error, id, this.mainFile);
    }
    return module.exports;
  }

  private builtIn(id: string): unknown {
    const name = id.startsWith('node:') ? id.slice('node:'.length) : id;
    if (name === 'worker_threads') return this.process.local(workerThreads);
    return name === 'module' ? this.Module : builtIn(this.process, name);
  }

  private compile(text: string, file: string, format: string | undefined): CompiledFile {
    const { Module, files } = this;
    const isJson = format === 'json';
    const isUnchanged = isJson === file.endsWith('.json') && unlessFailed(() => files.textOf(file)) === text;
    const compiled = isUnchanged
      ? files.compile(file)
      : compileText(file, text, isJson || format === 'module' ? format : undefined);
    if (compiled.format !== 'commonjs' || Module.wrap('') === EMPTY_WRAPPER) return compiled;
    return compileText(
      file,
      `const $sbBody = ${Module.wrap(compiled.text)}; return $sbBody.apply(this, arguments);`,
      'commonjs',
    );
  }

  private requireEsModule(module: CommonJsModule, compiled: CompiledEsModule, file: string): void {
    const { _cache } = this.Module;
    const isCached = _cache[file] === module;
    // In a cycle, the module's empty `exports` must not be found.
    if (isCached) delete _cache[file];
    const namespace = this.esModules.require(file, compiled, module.parent?.filename ?? file);
    module.exports = this.assignedExports(file, compiled) ?? namespace;
    if (isCached) _cache[file] = module;
  }

  private noteMain(module: CommonJsModule): CommonJsModule {
    if (module.id === this.mainFile && this.main === undefined) {
      this.main = Object.assign(module, { id: '.', parent: null });
      Object.assign(this.process.local(processObject), { mainModule: module });
    }
    return module;
  }

  /** Returns `module.exports` for a TypeScript file that has imports, but exports with `export =` or an assignment. */
  private assignedExports(file: string, compiled: CompiledFile): unknown {
    const hasNoExports = compiled.format === 'module' && compiled.face.exports.size + compiled.face.stars.length === 0;
    return hasNoExports ? this.typeScriptModules.get(file)?.exports : undefined;
  }

  private register(given: string | URL, second?: string | URL | RegisterOptions, third?: RegisterOptions): void {
    const isUrl = typeof second === 'string' || second instanceof URL;
    const { parentURL = 'data:', data } = isUrl ? { ...third, parentURL: second } : { ...second, ...third };
    const [specifier, parent] = [String(given), String(parentURL)];
    if (INSTRUMENTATION.test(specifier) || INSTRUMENTATION.test(parent)) {
      // import-in-the-middle lets a program wait until the hook has acknowledged its messages.
      const port = data?.addHookMessagePort;
      port?.on('message', () => port.postMessage('ack')).unref();
      return noteLimit(this.process, 'import instrumentation');
    }
    const file = this.files.importerIn(parent.startsWith('file:') ? pathOfUrl(new URL('.', parent)) : '.');
    const { esModules } = (this.hookLoader ??= new ModuleLoader(this.process));
    const loading = esModules.import({ specifier, type: undefined }, { file }).then(async (namespace) => {
      const hooks = namespace as AsyncHooks;
      await hooks.initialize?.(data);
      return hooks;
    });
    this.hooks.addAsynchronous(loading);
  }
}

function foldersIn(searchPath = ''): string[] {
  return searchPath.split(':').filter(Boolean);
}

/** The folder of a program may come from the command line, where a user can type it in any letter case. */
function mainPath(path: string): string {
  const file = posixPath(path);
  return posix.isAbsolute(file) ? posix.join(withRealCase(posix.dirname(file)), posix.basename(file)) : file;
}

function workerThreads(process: SimulatedProcess): object {
  return workerThreadsModule(process, (thread, { file, code }: WorkerSource) =>
    new ModuleLoader(thread).start(file, { code }),
  );
}

/** Starts a file as the main module of a process, and returns its exports once any top-level `await` has finished. */
export async function runMain(process: SimulatedProcess, path: string, startup: Startup = {}): Promise<unknown> {
  return startMain(process, path, startup);
}

/** Like `runMain`, but creates no promise for a CommonJS file, so that it can run while its parent is blocked. */
export function startMain(process: SimulatedProcess, path: string, startup: Startup): unknown {
  noteStart(process, startup.isPlainNode === true);
  return new ModuleLoader(process).start(mainPath(path), startup);
}
