import { builtinModules } from 'node:module';
import { dirname, isAbsolute, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { sharedObjects } from '../globals/shared-objects.js';
import { realModule } from '../built-ins/built-in-module.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import { isBuiltIn, isPath } from './resolve-module.js';
import { packageFolders } from './source-files.js';

/** The value of `module` in a CommonJS file. */
export interface CommonJsModule {
  id: string;
  path: string;
  exports: unknown;
  filename: string | null;
  loaded: boolean;
  children: CommonJsModule[];
  paths: string[];
  parent: CommonJsModule | null | undefined;
  require(specifier: string): unknown;
}

/** The operations of the loader on which `node:module` and `require` are built. */
export interface CommonJsLoader {
  readonly process: SimulatedProcess;
  readonly cache: Record<string, CommonJsModule | undefined>;
  readonly main: CommonJsModule | undefined;
  require(specifier: string, parent: CommonJsModule): unknown;
  /** @param folders the folders to resolve from, instead of the importer's */
  resolveRequire(specifier: string, importer: string, folders?: readonly string[]): string;
  runText(module: CommonJsModule, text: string, file: string): void;
}

interface ResolveOptions {
  readonly paths?: readonly string[];
}

/** One process's `node:module`. Its class is the process's own, because tracing libraries patch the prototype. */
export class ModuleApi {
  readonly Module: new (id: string, parent?: CommonJsModule | null) => CommonJsModule;
  private readonly extensions: object;
  private isComplete = false;

  constructor(private readonly loader: CommonJsLoader) {
    this.Module = moduleClass(loader);
    const handlers = Object.fromEntries(
      ['.js', '.json', '.node'].map((name) => [name, this.refuser('require.extensions')]),
    );
    this.extensions = new Proxy(handlers, { set: this.refuser('require.extensions') });
  }

  /** The exports of `node:module`. */
  get exports(): object {
    if (!this.isComplete) this.addStatics();
    this.isComplete = true;
    return this.Module;
  }

  createModule(file: string, parent?: CommonJsModule | null): CommonJsModule {
    const module = new this.Module(file, parent);
    module.filename = file;
    module.paths = [...packageFolders(module.path)];
    return module;
  }

  createRequire(module: CommonJsModule, file: string): unknown {
    const { loader } = this;
    const require = (specifier: string): unknown => module.require(specifier);
    const resolve = (specifier: string, options?: ResolveOptions): string =>
      loader.resolveRequire(specifier, file, options?.paths);
    resolve.paths = (specifier: string) =>
      isBuiltIn(specifier) ? null : isPath(specifier) ? [module.path] : [...module.paths];
    require.resolve = resolve;
    require.main = loader.main;
    require.extensions = this.extensions;
    require.cache = loader.cache;
    return require;
  }

  private addStatics(): void {
    const { loader, Module } = this;
    Object.assign(Module, {
      Module,
      // As on Node 20 and 22, the list omits modules such as `node:sqlite` that exist only with the prefix.
      builtinModules: builtinModules.filter((name) => !name.startsWith('node:')),
      isBuiltin: (specifier: string) => isBuiltIn(specifier),
      createRequire: (location: string | URL) => {
        const file = fileOf(location);
        return this.createRequire(this.createModule(file), file);
      },
      globalPaths: [],
      SourceMap: sharedObjects.watch(realModule<{ readonly SourceMap: unknown }>('module').SourceMap),
      findSourceMap: () => undefined,
      syncBuiltinESMExports() {},
      enableCompileCache: () => ({ status: 3 }),
      register: this.refuser('module.register'),
      registerHooks: this.refuser('module.registerHooks'),
      _cache: loader.cache,
      _extensions: this.extensions,
      _nodeModulePaths: (folder: string) => [...packageFolders(folder)],
    });
    const internals = {
      _load: (specifier: string, parent: CommonJsModule) => loader.require(specifier, parent),
      _resolveFilename: (specifier: string, parent: CommonJsModule, _?: boolean, options?: ResolveOptions) =>
        loader.resolveRequire(specifier, parent.filename ?? parent.id, options?.paths),
    };
    for (const [name, value] of Object.entries(internals))
      Object.defineProperty(Module, name, { get: () => value, set: this.refuser(`Module.${name}`), enumerable: true });
  }

  private refuser(name: string): () => never {
    return () => {
      throw this.loader.process.refuse(
        `a module hook (${name})`,
        'remove the hook in simulations; TypeScript needs none',
      );
    };
  }
}

function moduleClass(loader: CommonJsLoader): ModuleApi['Module'] {
  return class Module implements CommonJsModule {
    path: string;
    exports: unknown = {};
    filename: string | null = null;
    loaded = false;
    children: CommonJsModule[] = [];
    paths: string[] = [];
    #parent: CommonJsModule | null | undefined;

    constructor(
      public id = '',
      parent?: CommonJsModule | null,
    ) {
      this.path = dirname(id);
      this.#parent = parent;
      parent?.children.push(this);
    }

    get parent(): CommonJsModule | null | undefined {
      return this.#parent;
    }

    set parent(parent) {
      this.#parent = parent;
    }

    require(specifier: string): unknown {
      return loader.require(specifier, this);
    }

    /** Packages such as require-from-string use this method to run generated code. */
    _compile(text: string, file: string): void {
      loader.runText(this, text, file);
    }
  };
}

function fileOf(location: string | URL): string {
  const path = String(location).startsWith('file:') ? fileURLToPath(location) : location;
  if (typeof path === 'string' && isAbsolute(path)) return /[/\\]$/.test(path) ? join(path, 'noop.js') : path;
  const message = `createRequire: expected a file URL or an absolute path, got ${String(location)}`;
  throw Object.assign(new TypeError(message), { code: 'ERR_INVALID_ARG_VALUE' });
}
