import type { AnyRequest, Plain } from '../../engine/index.js';
import { GLOBAL_NAMES } from './instrument.js';

export type Exported = Record<string, unknown>;
type Require = (specifier: string) => unknown;

/** A user's file as a CommonJS function (see `asFunction`), and the index of each user's file that it imports. */
export type OwnModule = readonly [
  (exports: Exported, module: { exports: Exported }, require: Require, instance: ModuleInstance, index: number) => void,
  Readonly<Record<string, number>>,
];

/** A variable of a module, or of a closure that was created while the modules were loading. */
export interface ModuleVariable {
  readonly name: string;
  /** The position of its declaration in the compiled code. */
  readonly line: number;
  readonly column: number;
  /** The index of the module that declares it. */
  readonly module: number;
  readonly read: () => unknown;
}

/** Reads a variable. Its function may have returned before it reached the declaration. */
export function valueIfSet({ read }: ModuleVariable): unknown {
  try {
    return read();
  } catch {
    return undefined;
  }
}

/** A call of the labs' `execute` with any command but a read. */
export interface Update {
  /** The version of the store afterwards. */
  readonly version: number;
  readonly command: Pick<AnyRequest, 'name' | 'args'>;
  readonly result: unknown;
}

/** The request that a handler has received, and the updates that it has executed. */
export interface ObservedStep {
  readonly request: AnyRequest | undefined;
  readonly updates: Update[];
  /** Present if the node has become the leader in this step. */
  term?: number;
}

type ExecuteArguments = readonly [store?: { readonly version?: unknown }, command?: Update['command']];

// An instance passes on whichever globals its host has.
// oxlint-disable-next-line no-restricted-globals
const HOST_GLOBALS: object = globalThis;
/** The globals from before any user's code ran. One that such code has added since must not reach an instance. */
const BUILT_IN_GLOBALS = new Set<PropertyKey>(Object.getOwnPropertyNames(HOST_GLOBALS));

/** One evaluation of a user's modules, with its own variables and its own global object, as in a new process. */
export class ModuleInstance {
  /** The globals that the code has defined, and the names of the global object. */
  readonly globals = Object.create(null) as Record<PropertyKey, unknown>;
  /** The properties that the handlers have added to `node`. */
  readonly nodeProperties: Record<string, unknown> = {};
  /** `withHooks` fills these lists while `isLoading` is true. */
  readonly variables: ModuleVariable[] = [];
  readonly privateFields: ((owner: object) => unknown)[] = [];
  isLoading = false;
  latestStep: ObservedStep = { request: undefined, updates: [] };
  /** An explanation repeats handlers outside any step, and must not see the reads of `executed`. */
  isInStep = false;
  readonly imported = new Set<unknown>();
  private readonly loaded = new Map<number, { exports: Exported }>();

  /** @param external returns a module that is not the user's, which all instances share */
  constructor(
    readonly modules: readonly OwnModule[],
    private readonly external: Require,
    private readonly entry = 0,
  ) {
    const globalObject = new Proxy(this.globals, {
      get: (own, name): unknown =>
        name in own || !BUILT_IN_GLOBALS.has(name) ? own[name] : Reflect.get(HOST_GLOBALS, name),
    });
    for (const name of GLOBAL_NAMES) Object.defineProperty(this.globals, name, { value: globalObject });
  }

  /** Returns another instance of the same modules, just after loading. */
  reloaded(): ModuleInstance {
    const other = new ModuleInstance(this.modules, this.external, this.entry);
    other.load();
    return other;
  }

  /** Evaluates an entry module and its imports, and returns its exports. */
  load(entry: number = this.entry): Exported {
    this.isLoading = true;
    const exported = this.exportsOf(entry);
    this.isLoading = false;
    return exported;
  }

  /** The exports of each module that has been loaded. */
  get namespaces(): Exported[] {
    return [...this.loaded.values()].map(({ exports }) => exports);
  }

  private exportsOf(index: number): Exported {
    const known = this.loaded.get(index);
    if (known !== undefined) return known.exports;
    const module = { exports: {} };
    // Register the exports before running the module, to support circular imports.
    this.loaded.set(index, module);
    const [run, indices] = this.modules[index]!;
    const require: Require = (specifier) => {
      if (Object.hasOwn(indices, specifier)) return this.exportsOf(indices[specifier]!);
      const shared = this.external(specifier);
      this.imported.add(shared);
      return shared;
    };
    run(module.exports, module, require, this, index);
    return module.exports;
  }

  marked(name: string, detail: Plain): void {
    if (name === 'became-leader')
      this.latestStep.term = Number((detail as { readonly term?: Plain } | undefined)?.term);
  }

  /**
   * Called after a function named `execute` has returned. The call counts only if it has the arguments of the labs'.
   */
  executed([store, command]: ExecuteArguments, result: unknown): unknown {
    if (!this.isInStep || typeof store?.version !== 'number') return result;
    if (typeof command?.args === 'object' && command.name !== 'read') {
      // The command may be a part of the node's state, which the rest of the step can change.
      const copy = { name: command.name, args: { ...(command.args as Record<string, Plain>) } };
      this.latestStep.updates.push({ version: store.version, command: copy, result });
    }
    return result;
  }
}
