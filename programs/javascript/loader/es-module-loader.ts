import { isBuiltin } from 'node:module';
import { importedUrl, locationOf } from '../../../base/node/native-paths.js';
import type { StackFrame } from '../../../base/stack-frames.js';
import type { Addons } from '../addons/addons.js';
import { compiledFrames } from '../addons/fallbacks.js';
import { realModule } from '../built-ins/built-in-module.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import type { CompiledEsModule } from './compile-file.js';
import { EsModule } from './es-module.js';
import { Evaluator } from './evaluate-modules.js';
import { detectedExports, ForeignModule } from './foreign-module.js';
import { LoadFailure, positionAt, unlessFailed, type Position } from './load-failure.js';
import type { ModuleFiles } from './module-files.js';
import type { ModuleRequest } from './module-interface.js';
import type { ModuleRecord } from './module-record.js';
import { createNamespace } from './create-namespace.js';
import { queryOf, urlOf, type HookRequest, type RegisteredHooks, type Resolution } from './registered-hooks.js';
import { isPath } from './resolve-module.js';
import { withFunctionConstructor } from './rewrite-module.js';
import { excusedModule } from './excused-module.js';

/** The operations of the CommonJS loader that ES modules need. */
export interface CommonJsSide {
  readonly process: SimulatedProcess;
  readonly mainFile: string | undefined;
  readonly addons: Addons;
  readonly files: ModuleFiles;
  readonly hooks: RegisteredHooks;
  /** Resolves an import of a TypeScript file as `require` would. */
  resolveRequire(specifier: string, importer: string): string;
  /** Loads a resolved module that is not an ES module. */
  load(id: string, importer: string): unknown;
  /** Returns the five variables of CommonJS for a TypeScript file. */
  scopeOf(file: string): unknown[];
}

interface Importer {
  readonly file: string;
  readonly query?: string;
  readonly isCommonJsLike?: boolean;
}

type Request = Omit<ModuleRequest, 'offset'>;
type ImportOptions = { readonly with?: { readonly type?: unknown } } | undefined;

/** The ES modules of one process. */
export class EsModuleLoader {
  /** By resolved module. A query, as in `./x.js?v=2`, is part of the key, and so selects a separate instance. */
  private readonly records = new Map<string, ModuleRecord>();
  private readonly importers = new Map<EsModule, Importer>();
  private readonly evaluator = new Evaluator();

  constructor(private readonly commonJs: CommonJsSide) {}

  /** Returns the function that replaces `import()` in a file. */
  dynamicImport(importer: Importer): (specifier: unknown, options?: ImportOptions) => Promise<unknown> {
    return withFunctionConstructor(
      (specifier: unknown, options?: ImportOptions) =>
        this.import({ specifier: String(specifier), type: options?.with?.type }, importer, compiledFrames()),
      importer.file,
    );
  }

  /**
   * Runs a module, and returns its namespace.
   * @param frames the stack of the program's `import()`, if it has made one
   */
  async import(request: Request, importer: Importer, frames: readonly StackFrame[] = []): Promise<unknown> {
    if (this.commonJs.hooks.hasAsynchronous) await this.prefetch(request, importer, new Set());
    const record = this.link(importer, (added) => this.request(request, importer, added));
    await this.evaluate(record, frames);
    return record.namespace().read();
  }

  /** Implements `require` of an ES module. */
  require(file: string, compiled: CompiledEsModule, importer: string): unknown {
    const record = this.link({ file: importer }, (added) => this.instantiate(file, '', compiled, added));
    const fail = (code: string, problem: string): Error =>
      new LoadFailure(`require() cannot load an ES module ${problem}`, { code, hint: 'use import() instead' }).toError(
        this.commonJs.process,
        { file: importer },
      );
    if (hasTopLevelAwait(record)) throw fail('ERR_REQUIRE_ASYNC_MODULE', 'with top-level await');
    if (record.status === 'evaluating' && !compiled.isCommonJsLike)
      throw fail('ERR_REQUIRE_CYCLE_MODULE', 'in a cycle');
    this.evaluator.start(record);
    const chosen = record.binding('module.exports');
    if (chosen !== undefined) return chosen.read();
    // The flag lets code that was converted to CommonJS find the default export.
    return record.binding('default') === undefined
      ? record.namespace().read()
      : createNamespace(record, { __esModule: true });
  }

  private async evaluate(record: ModuleRecord, importFrames: readonly StackFrame[]): Promise<void> {
    // As in Node, modules run in a microtask. By then, the generators of asynchronous modules have reached their `yield`.
    await Promise.resolve();
    return this.commonJs.addons.importing(importFrames, () => this.evaluator.evaluate(record));
  }

  /** Runs the asynchronous hooks for a graph of modules. */
  private async prefetch(request: Request, importer: Importer, visited: Set<string>): Promise<void> {
    const { hooks, files } = this.commonJs;
    const isLoaded = ({ id, query }: Resolution): boolean => this.records.has(id + query);
    const resolution = await hooks.prefetch(this.hookRequest(request, importer), isLoaded);
    const { id, query, url } = resolution;
    if (isLoaded(resolution) || visited.has(url)) return;
    visited.add(url);
    hooks.load(resolution);
    const compiled = this.hasCode(id) ? unlessFailed(() => files.compile(id)) : undefined;
    if (compiled?.format !== 'module') return;
    const { face, isCommonJsLike } = compiled;
    for (const next of face.requests) await this.prefetch(next, { file: id, query, isCommonJsLike }, visited);
  }

  private hookRequest({ specifier, type }: Request, importer: Importer): HookRequest {
    const parentURL = urlOf(importer.file) + (importer.query ?? '');
    const resolve = (other: string, file: string): string => this.resolveUnhooked(other, { ...importer, file });
    return { specifier, type, parentURL, mode: 'import', resolve };
  }

  private resolve(request: Request, importer: Importer): Resolution | Pick<Resolution, 'id' | 'query'> {
    const { hooks } = this.commonJs;
    const { specifier } = request;
    return hooks.hasSynchronous ||
      hooks.hasAsynchronous ||
      specifier.startsWith('data:') ||
      importer.file.startsWith('data:')
      ? hooks.resolve(this.hookRequest(request, importer))
      : { id: this.resolveUnhooked(specifier, importer), query: queryOf(specifier) };
  }

  private resolveUnhooked(specifier: string, { file, isCommonJsLike }: Importer): string {
    const { commonJs } = this;
    return isCommonJsLike
      ? commonJs.resolveRequire(specifier, file)
      : commonJs.files.resolve(specifier, file, 'import');
  }

  private hasCode(id: string): boolean {
    return this.commonJs.files.supplied.has(id) || !(id.startsWith('node:') || id.endsWith('.node'));
  }

  /** Loads a graph of modules and connects their imports. If that fails, the new modules are forgotten. */
  private link(importer: Position, root: (added: Map<string, EsModule>) => ModuleRecord): ModuleRecord {
    const added = new Map<string, EsModule>();
    let current: { readonly module: EsModule; readonly offset: number } | undefined;
    try {
      const record = root(added);
      // The loop also visits the modules that it adds.
      for (const module of added.values()) {
        for (const request of module.compiled.face.requests) {
          current = { module, offset: request.offset };
          module.dependencies.push(this.request(request, this.importers.get(module)!, added));
        }
      }
      for (const module of added.values()) module.link();
      return record;
    } catch (error) {
      for (const key of added.keys()) this.records.delete(key);
      if (!(error instanceof LoadFailure)) throw error;
      const position = current
        ? positionAt(current.module.file, current.module.compiled.text, current.offset)
        : importer;
      throw error.toError(this.commonJs.process, position);
    }
  }

  private request(request: Request, importer: Importer, added: Map<string, EsModule>): ModuleRecord {
    const { files, hooks, process } = this.commonJs;
    const inert = excusedModule(process, request.specifier, () => this.resolveUnhooked(request.specifier, importer));
    if (inert)
      return new ForeignModule({ load: () => inert, names: () => new Set(), isReal: () => true, isLenient: true });
    const resolution = this.resolve(request, importer);
    const { id, query } = resolution;
    const known = this.records.get(id + query);
    if (!('url' in resolution)) checkType(id, request.type, files.followsTsc(importer.file));
    else if (known === undefined) hooks.load(resolution);
    if (known instanceof EsModule) return known;
    const compiled = this.hasCode(id) ? files.compile(id) : undefined;
    if (compiled?.format === 'module') return this.instantiate(id, query, compiled, added);
    const isLenient = importer.isCommonJsLike || files.followsTsc(compiled?.format === 'json' ? importer.file : id);
    const key = isLenient ? `lenient ${id}` : id;
    let record = this.records.get(key);
    if (record === undefined) {
      const load = (): unknown => this.commonJs.load(id, importer.file);
      let keys: ReadonlySet<string> | undefined;
      const names = () =>
        (keys ??= id.startsWith('node:') ? new Set(Object.keys(load() as object)) : detectedExports(id, files));
      const isReal = (name: string): boolean =>
        isBuiltin(id) && Object.hasOwn(realModule(id.slice('node:'.length)), name);
      this.records.set(key, (record = new ForeignModule({ load, names, isReal, isLenient })));
    }
    return record;
  }

  private instantiate(
    file: string,
    query: string,
    compiled: CompiledEsModule,
    added: Map<string, EsModule>,
  ): ModuleRecord {
    const key = file + query;
    const known = this.records.get(key);
    if (known !== undefined) return known;
    const { isCommonJsLike, usesImportMeta } = compiled;
    const importer = { file, query, isCommonJsLike };
    const recover = (error: unknown): unknown => this.commonJs.addons.recover(error, file, this.commonJs.mainFile);
    const module = new RecoveringModule(recover, file, compiled, [
      this.dynamicImport(importer),
      usesImportMeta ? this.importMeta(importer, query) : undefined,
      ...(isCommonJsLike ? this.commonJs.scopeOf(file) : []),
    ]);
    this.records.set(key, module);
    this.importers.set(module, importer);
    added.set(key, module);
    return module;
  }

  private importMeta(importer: Importer, query: string): object {
    const { file } = importer;
    const url = urlOf(file) + query;
    const resolve = (specifier: string): string => {
      try {
        const found = this.resolve({ specifier, type: undefined }, importer);
        return urlOf(found.id) + found.query;
      } catch (error) {
        // A path or a URL resolves even if there is no such file.
        if (isPath(specifier) || URL.canParse(specifier)) return importedUrl(specifier, url).href;
        throw error instanceof LoadFailure ? error.toError(this.commonJs.process, importer) : error;
      }
    };
    const main = file === this.commonJs.mainFile && query === '';
    return Object.assign(Object.create(null) as object, { ...locationOf(file), main, resolve, url });
  }
}

function checkType(id: string, type: unknown, isOptional: boolean): void {
  const isJson = id.endsWith('.json');
  if (isJson ? type === 'json' : type === undefined) return;
  if (type !== undefined) {
    const code = type === 'json' ? 'ERR_IMPORT_ATTRIBUTE_TYPE_INCOMPATIBLE' : 'ERR_IMPORT_ATTRIBUTE_UNSUPPORTED';
    throw new LoadFailure(`The module is not of type ${JSON.stringify(type)}`, {
      code,
      hint: 'correct the import attribute',
    });
  }
  if (isOptional) return;
  const details = { code: 'ERR_IMPORT_ATTRIBUTE_MISSING', hint: "add with { type: 'json' } to the import" };
  throw new LoadFailure('A JSON module needs an import attribute', details);
}

function hasTopLevelAwait(root: ModuleRecord): boolean {
  // The loop also visits the modules that it adds.
  const reached = new Set([root]);
  for (const { isAsync, dependencies } of reached) {
    if (isAsync) return true;
    for (const dependency of dependencies) reached.add(dependency);
  }
  return false;
}

/** An ES module whose exports become placeholders if it throws for lack of its addon. */
class RecoveringModule extends EsModule {
  /** @param recover returns an object with the exports, or throws the error again */
  constructor(
    private readonly recover: (error: unknown) => unknown,
    ...args: ConstructorParameters<typeof EsModule>
  ) {
    super(...args);
  }

  override execute(): unknown {
    try {
      return super.execute();
    } catch (error) {
      const exports = this.recover(error) as Record<string, unknown>;
      for (const [name, entry] of this.compiled.face.exports)
        if (typeof entry === 'number') this.binding(name)!.replace(exports[name]);
      return undefined;
    }
  }
}
