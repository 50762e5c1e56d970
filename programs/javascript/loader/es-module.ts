import type { CompiledEsModule } from './compile-file.js';
import { positionAt, syntaxFailure } from './load-failure.js';
import type { ImportEntry } from './module-interface.js';
import { Binding, LazyBinding, ModuleRecord, type Names } from './module-record.js';
import { createNamespace } from './create-namespace.js';

type Setter = (value: unknown) => void;
type Body = Iterator<unknown> | AsyncIterator<unknown>;

/** One process's instance of an ES module. */
export class EsModule extends ModuleRecord {
  readonly isAsync: boolean;
  private variables: Binding[] = [];
  private setters: readonly Setter[] = [];
  private readonly body: Body;
  /** The results of `export *` lookups. An entry is undefined during its lookup, which ends cycles of re-exports. */
  private readonly reExports = new Map<string, Binding | undefined>();
  private namespaceBinding: Binding | undefined;

  /**
   * Creates the module's variables and functions, but does not run it.
   *
   * @param scope the values of the module's parameters after the first two
   */
  constructor(
    readonly file: string,
    readonly compiled: CompiledEsModule,
    scope: readonly unknown[],
  ) {
    super();
    this.isAsync = compiled.isAsync;
    const link = (getters: readonly (() => unknown)[], setters: readonly Setter[]): void => {
      this.variables = getters.map((get) => new Binding(get));
      this.setters = setters;
    };
    const announce = (result: unknown, ...indices: number[]): unknown => {
      for (const index of indices) this.variables[index]!.publish();
      return result;
    };
    const generator = compiled.instantiate(link, announce, ...scope) as () => Body;
    this.body = generator();
    void this.body.next();
  }

  /**
   * Connects the imports, once the whole graph has its `dependencies`.
   *
   * @throws LoadFailure if an imported name is not exported
   */
  link(): void {
    const { imports, exports } = this.compiled.face;
    let index = 0;
    for (const entry of imports.values()) {
      const set = this.setters[index++]!;
      this.checked(entry)?.subscribe(set);
    }
    for (const entry of exports.values()) if (typeof entry !== 'number') this.checked(entry);
  }

  execute(): unknown {
    return this.body.next();
  }

  binding(name: string): Binding | undefined {
    const { reExports } = this;
    const entry = this.compiled.face.exports.get(name);
    if (typeof entry === 'number') return this.variables[entry];
    if (entry?.name === null) return this.imported(entry);
    if (entry === undefined && this.compiled.face.stars.length === 0) return undefined;
    if (reExports.has(name)) return reExports.get(name);
    reExports.set(name, undefined);
    const found = entry === undefined ? this.starBinding(name) : this.imported(entry);
    if (found === undefined) reExports.delete(name);
    else reExports.set(name, found);
    return found;
  }

  declaredNames(): Names {
    return this.compiled.face.exports;
  }

  override starSources(): ModuleRecord[] {
    return this.compiled.face.stars.map((request) => this.dependencies[request]!);
  }

  namespace(): Binding {
    return (this.namespaceBinding ??= new LazyBinding(() => createNamespace(this)));
  }

  private starBinding(name: string): Binding | undefined {
    if (name === 'default') return undefined;
    let found: Binding | undefined;
    for (const request of this.compiled.face.stars) {
      const binding = this.dependencies[request]!.binding(name);
      if (found !== undefined && binding !== undefined && binding !== found) return undefined;
      found ??= binding;
    }
    return found;
  }

  private imported({ request, name }: ImportEntry): Binding | undefined {
    const dependency = this.dependencies[request]!;
    return name === null ? dependency.namespace() : dependency.importedBinding(name);
  }

  private checked(entry: ImportEntry): Binding | undefined {
    const { face, text } = this.compiled;
    const binding = this.imported(entry);
    if (binding !== undefined || this.mayBeType(entry)) return binding;
    const { specifier } = face.requests[entry.request]!;
    throw syntaxFailure(
      `The requested module '${specifier}' does not provide an export named '${entry.name}'`,
      positionAt(this.file, text, entry.offset),
      this.dependencies[entry.request] instanceof EsModule
        ? 'check the name, and that only one `export *` provides it'
        : `check the name, or use the default export: import all from '${specifier}'`,
    );
  }

  /** If a file is compiled on its own, the import of a type remains when it is exported again. */
  private mayBeType(entry: ImportEntry): boolean {
    return this.compiled.followsTsc && [...this.compiled.face.exports.values()].includes(entry);
  }
}
