import { posix } from 'node:path';
import { pathOfUrl } from '../../../base/node/native-paths.js';
import { realModule } from '../built-ins/built-in-module.js';
import { withUnknownMembers } from '../built-ins/unknown-members.js';
import { nodeError } from '../globals/node-error.js';
import { sharedObjects } from '../globals/shared-objects.js';
import { cachedByPath } from './file-cache.js';
import { isBuiltIn, isPath, PREFIXED, UNPREFIXED } from './resolve-module.js';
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
  parent: Parent;
  require(specifier: string): unknown;
  load(file: string): void;
  _compile(text: string, file: string, format?: string): unknown;
}

/** Packages also pass plain objects with some of a module's fields. */
export type Parent = Partial<CommonJsModule> | null | undefined;

export interface ResolveOptions {
  readonly paths?: readonly string[];
}

/** The members of `node:module` that the loader implements. */
export interface LoaderStatics {
  _extensions: Record<string, (module: CommonJsModule, file: string) => void>;
  _load(request: string, parent?: Parent, isMain?: boolean): unknown;
  _resolveFilename(request: string, parent?: Parent, isMain?: boolean, options?: ResolveOptions): string;
  _findPath(request: string, paths?: readonly string[] | null, isMain?: boolean): string | false;
  _initPaths(): void;
  runMain(path?: string): void;
  register(...args: never[]): void;
  registerHooks(hooks: never): unknown;
}

/** The loader calls these members in the same order as Node's does, so a program can replace any of them. */
export interface ModuleClass extends LoaderStatics {
  new (id: string, parent?: Parent): CommonJsModule;
  _cache: Record<string, CommonJsModule | undefined>;
  _nodeModulePaths(folder: string): string[];
  _resolveLookupPaths(request: string, parent?: Parent): string[] | null;
  globalPaths: string[];
  wrapper: string[];
  wrap(text: string): string;
}

/** The operations of the loader on which the instances of the class are built. */
export interface CommonJsLoader {
  readonly Module: ModuleClass;
  readonly main: CommonJsModule | undefined;
  runText(module: CommonJsModule, text: string, file: string, format?: string): unknown;
}

export const WRAPPER = ['(function (exports, require, module, __filename, __dirname) { ', '\n});'] as const;

const COMPILE_CACHE_STATUS = { FAILED: 0, ENABLED: 1, ALREADY_ENABLED: 2, DISABLED: 3 };

/** Creates one process's `node:module`. */
export function moduleClass(loader: CommonJsLoader, statics: LoaderStatics): ModuleClass {
  const Module: ModuleClass = Object.assign(bareClass(loader), statics, {
    _cache: Object.create(null) as ModuleClass['_cache'],
    _pathCache: Object.create(null) as object,
    _nodeModulePaths: (folder: string) => [...packageFolders(folder)],
    _resolveLookupPaths(request: string, parent?: Parent) {
      if (isBuiltIn(request)) return null;
      const isRelative = isPath(request) && !posix.isAbsolute(request);
      return isRelative ? [posix.dirname(parent?.filename ?? '')] : [...(parent?.paths ?? []), ...Module.globalPaths];
    },
    _preloadModules: (requests: readonly string[] = []) => requests.forEach((request) => Module._load(request)),
    globalPaths: [],
    wrapper: [...WRAPPER],
    wrap: (text: string) => Module.wrapper[0]! + text + Module.wrapper[1]!,
    builtinModules: [...UNPREFIXED, ...PREFIXED],
    isBuiltin: (specifier: string) => isBuiltIn(specifier),
    createRequire: (location: string | URL) => createRequire(loader, moduleAt(Module, fileOf(location))),
    SourceMap: sharedObjects.watch(realModule<{ readonly SourceMap: unknown }>('module').SourceMap),
    findSourceMap: () => undefined,
    getSourceMapsSupport: () => ({ enabled: false, nodeModules: false, generatedCode: false }),
    setSourceMapsSupport() {},
    syncBuiltinESMExports() {},
    constants: { compileCacheStatus: { ...COMPILE_CACHE_STATUS } },
    enableCompileCache: () => ({ status: COMPILE_CACHE_STATUS.DISABLED }),
    flushCompileCache() {},
    getCompileCacheDir: () => undefined,
  });
  return withUnknownMembers('module', Object.assign(Module, { Module }), () => realModule('module'));
}

/** Creates the module of a file without loading it. */
export function moduleAt(Module: ModuleClass, file: string): CommonJsModule {
  return Object.assign(new Module(file), { filename: file, paths: Module._nodeModulePaths(posix.dirname(file)) });
}

export function createRequire({ Module, main }: CommonJsLoader, module: CommonJsModule): unknown {
  const require = (request: string): unknown => module.require(request);
  const resolve = (request: string, options?: ResolveOptions): string =>
    Module._resolveFilename(checked(request), module, false, options);
  resolve.paths = (request: string) => Module._resolveLookupPaths(request, module);
  require.resolve = resolve;
  require.main = main;
  require.extensions = Module._extensions;
  require.cache = Module._cache;
  return require;
}

function bareClass(loader: CommonJsLoader): new (id: string, parent?: Parent) => CommonJsModule {
  return class Module implements CommonJsModule {
    path: string;
    exports: unknown = {};
    filename: string | null = null;
    loaded = false;
    children: CommonJsModule[] = [];
    paths: string[] = [];
    #parent: Parent;

    constructor(
      public id = '',
      parent?: Parent,
    ) {
      this.path = partsOf(id).folder;
      this.#parent = parent;
      parent?.children?.push(this);
    }

    get parent(): Parent {
      return this.#parent;
    }

    set parent(parent) {
      this.#parent = parent;
    }

    require(request: string): unknown {
      return loader.Module._load(checked(request), this, false);
    }

    load(file: string): void {
      const { _extensions } = loader.Module;
      this.filename = file;
      const { folder, extensions } = partsOf(file);
      this.paths = loader.Module._nodeModulePaths(folder);
      _extensions[extensions.find((one) => _extensions[one]) ?? '.js']!(this, file);
      this.loaded = true;
    }

    _compile(text: string, file = '', format?: string): unknown {
      return loader.runText(this, text, file, format);
    }
  };
}

/** Returns a file's folder and its possible extensions, longest first. */
const partsOf = cachedByPath((file) => {
  const name = posix.basename(file);
  return {
    folder: posix.dirname(file),
    extensions: [...name.matchAll(/(?!^)\./g)].map(({ index }) => name.slice(index)),
  };
});

function checked(request: unknown): string {
  if (typeof request === 'string' && request !== '') return request;
  const [code, given] = request === '' ? ['ERR_INVALID_ARG_VALUE', "''"] : ['ERR_INVALID_ARG_TYPE', typeof request];
  throw nodeError(TypeError, code, `require: expected the name of a module, got ${given}`);
}

function fileOf(location: string | URL): string {
  const path = String(location).startsWith('file:') ? pathOfUrl(location) : location;
  if (typeof path === 'string' && posix.isAbsolute(path))
    return path.endsWith('/') ? posix.join(path, 'noop.js') : path;
  const message = `createRequire: expected a file URL or an absolute path, got ${String(location)}`;
  throw Object.assign(new TypeError(message), { code: 'ERR_INVALID_ARG_VALUE' });
}
