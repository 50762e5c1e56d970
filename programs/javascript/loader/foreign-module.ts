import type { Exports } from 'cjs-module-lexer';
import { outsideProcess } from '../process/simulated-process.js';
import type { CompiledFile } from './compile-file.js';
import { library } from './libraries.js';
import { unlessFailed } from './load-failure.js';
import type { ModuleFiles } from './module-files.js';
import { Binding, ModuleRecord, type Names } from './module-record.js';
import { createNamespace } from './create-namespace.js';

export interface ForeignSource {
  /** Loads the module as `require` would. */
  load(): unknown;
  /** The named exports, which must be known before a CommonJS module has run. */
  names(): ReadonlySet<string>;
  /** True for a name that Node's own module exports. It can be imported even if the simulated module lacks it. */
  isReal(name: string): boolean;
  /** True if any name can be imported, and `__esModule` selects the default export, as in the output of tsc. */
  readonly isLenient: boolean;
}

/** A CommonJS, JSON or built-in module, as an ES module sees it. As in Node, named exports are not live. */
export class ForeignModule extends ModuleRecord {
  readonly isAsync = false;
  private loaded: { readonly exports: unknown } | undefined;
  private readonly bindings = new Map<string | null, Binding>();

  constructor(private readonly source: ForeignSource) {
    super();
  }

  execute(): void {
    this.loaded = { exports: this.source.load() };
    for (const binding of this.bindings.values()) binding.publish();
  }

  binding(name: string): Binding | undefined {
    return name === 'default' || this.source.names().has(name) ? this.bind(name) : undefined;
  }

  override importedBinding(name: string): Binding | undefined {
    const { source } = this;
    return source.isLenient
      ? this.bind(name)
      : (this.binding(name) ?? (source.isReal(name) ? this.bind(name) : undefined));
  }

  declaredNames(): Names {
    return new Set(['default', ...this.source.names()]);
  }

  namespace(): Binding {
    return this.bind(null);
  }

  private bind(name: string | null): Binding {
    let binding = this.bindings.get(name);
    if (binding === undefined) {
      let snapshot: { readonly value: unknown } | undefined;
      binding = new Binding(
        () => this.loaded && (snapshot ??= { value: this.exported(name, this.loaded.exports) }).value,
      );
      this.bindings.set(name, binding);
      binding.publish();
    }
    return binding;
  }

  private exported(name: string | null, exports: unknown): unknown {
    const fields = Object(exports) as Record<string, unknown>;
    const { isLenient } = this.source;
    if (name === null) return createNamespace(this, isLenient ? fields : {});
    return name !== 'default' || (isLenient && fields['__esModule'] === true) ? fields[name] : exports;
  }
}

const lexed = new WeakMap<CompiledFile, Exports>();

function lex(compiled: CompiledFile): Exports {
  try {
    if (compiled.format === 'commonjs') return outsideProcess(() => library('cjs-module-lexer').parse(compiled.text));
  } catch {
    // Node too treats a module that the lexer cannot read as one without named exports.
  }
  return { exports: [], reexports: [] };
}

/** Returns the named exports that Node detects in a CommonJS module without running it. */
export function detectedExports(file: string, files: ModuleFiles): ReadonlySet<string> {
  const names = new Set<string>();
  // The loop also visits the files that it adds.
  const reached = new Set([file]);
  for (const one of reached) {
    if (one.endsWith('.node')) continue;
    const compiled = files.compile(one);
    if (!lexed.has(compiled)) lexed.set(compiled, lex(compiled));
    const { exports, reexports } = lexed.get(compiled)!;
    for (const name of exports) names.add(name);
    for (const specifier of reexports) {
      const target = unlessFailed(() => files.resolve(specifier, one, 'require'));
      if (target?.startsWith('node:') === false) reached.add(target);
    }
  }
  return names;
}
