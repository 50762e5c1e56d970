/** An exported variable, together with the imports that mirror it. */
export class Binding {
  private value: unknown;
  /** Most exports of a package are never imported, so the list and the function are created on first use. */
  private setters: ((value: unknown) => void)[] | undefined;
  private boundRead: (() => unknown) | undefined;

  /** @param get returns the variable, and throws if it has not been initialised yet */
  constructor(private get: () => unknown) {}

  read(): unknown {
    return this.get();
  }

  /** The accessor of the variable in a namespace. */
  get getter(): () => unknown {
    return (this.boundRead ??= this.read.bind(this));
  }

  /** Exports a constant in place of the variable. */
  replace(value: unknown): void {
    this.get = () => value;
    this.publish();
  }

  subscribe(set: (value: unknown) => void): void {
    if (this.setters === undefined) this.setters = [set];
    else this.setters.push(set);
    set(this.value);
  }

  /** Copies the variable to its imports. */
  publish(): void {
    let value: unknown;
    try {
      value = this.read();
    } catch {
      // The assignment was to an inner variable with the same name, and the exported one does not exist yet.
      return;
    }
    if (Object.is(value, this.value)) return;
    this.value = value;
    if (this.setters !== undefined) for (const set of this.setters) set(value);
  }
}

/** A constant that is created on first use. A package exports many namespaces that no module imports. */
export class LazyBinding extends Binding {
  constructor(create: () => object) {
    let value: object | undefined;
    super(() => (value ??= create()));
  }

  override subscribe(set: (value: unknown) => void): void {
    set(this.read());
  }
}

export type Names = ReadonlySet<string> | ReadonlyMap<string, unknown>;

/** One process's instance of a module, as an ES module sees it. The fields are those of "Cyclic Module Records". */
export abstract class ModuleRecord {
  status: 'linked' | 'evaluating' | 'evaluated' = 'linked';
  failure: { readonly error: unknown } | null = null;
  /** The first module of this module's cycle to be visited. The cycle is finished when that module is. */
  cycleRoot: ModuleRecord = this;
  /** The module's position among those that had to wait for a top-level `await`, or null if it is not waiting. */
  asyncOrder: number | null = null;
  pendingDependencies = 0;
  readonly asyncParents: ModuleRecord[] = [];
  /** The callbacks of the `import()` calls that are waiting for this module. */
  readonly waiters: (() => void)[] = [];
  readonly dependencies: ModuleRecord[] = [];

  /** True if the module has a top-level `await`. */
  abstract readonly isAsync: boolean;

  /** Runs the module's body. The result is a promise if `isAsync`. */
  abstract execute(): unknown;

  /** Returns an export, or undefined if it is missing or ambiguous. */
  abstract binding(name: string): Binding | undefined;

  /** Returns the export for a named import. That can be more than `export *` sees. */
  importedBinding(name: string): Binding | undefined {
    return this.binding(name);
  }

  /** Returns the exported names, except those that come from `export *`. The result never changes. */
  abstract declaredNames(): Names;

  /** Returns the modules of the module's `export *` statements. */
  starSources(): ModuleRecord[] {
    return [];
  }

  /** Returns the binding for `import * as`. */
  abstract namespace(): Binding;
}
