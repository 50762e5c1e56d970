import { dirname } from 'node:path';
import { createJiti, type JitiOptions, type TransformOptions } from 'jiti';
import { alter } from '../../../analysis/search/mutate/alter.js';
import type { Mutant } from '../../../analysis/search/mutate/mutant.js';
import type { SyntaxNode } from '../../../analysis/search/mutate/syntax.js';
import { shown } from '../../input/files/files.js';
import { likeTsc } from '../../input/loading/like-tsc.js';
import type { LoadExports } from '../../input/loading/load-code.js';
import { packageModules } from '../../input/loading/package-modules.js';

type Modules = Record<string, unknown>;
type Parse = (code: string, options: unknown) => SyntaxNode;

/** Evaluates files with a switch around each piece of code that can be mutated. */
export class InstrumentingLoaders {
  /** Loads a user's file, and instruments it and its imports, except for packages. */
  readonly own: LoadExports;
  /** Each scenario loads its protocol again. With this cache, a mutant keeps its number across these loads. */
  private readonly instrumented = new Map<string, string>();

  /** @param mutants receives the mutants of each file when it is first loaded */
  constructor(
    private readonly modules: Modules,
    private readonly mutants: Mutant[],
  ) {
    this.own = this.loader(modules, (file) => !/[\\/]node_modules[\\/]/.test(file));
  }

  /** Returns a loader that instruments the files in the folder of a built-in protocol. */
  builtIn(folder: string): LoadExports {
    const modules = { ...this.modules, '../../engine/index.js': this.modules['splitbrain'] };
    return this.loader(modules, (file) => dirname(file) === folder);
  }

  private loader(virtualModules: Modules, isMutated: (file: string) => boolean): LoadExports {
    const options: JitiOptions = { moduleCache: false, fsCache: false, virtualModules };
    const plain = createJiti(import.meta.url, options);
    const transform = likeTsc((given: TransformOptions): { code: string } => {
      const { filename = '', source } = given;
      // The output of tsc has other lines than its source, and helpers that are not the user's code.
      const isFromTsc = given.ts === false && /\.[cm]?ts$/.test(filename);
      if (!isMutated(filename) || isFromTsc) return { code: plain.transform(given) };
      let code = this.instrumented.get(filename);
      if (code === undefined) {
        code = plain.transform({ ...given, babel: { ...given.babel, plugins: [this.plugin(source, filename)] } });
        this.instrumented.set(filename, code);
      }
      return { code };
    });
    // This is jiti's synchronous loader. Its `import` would pass JavaScript files to Node without transforming them.
    return createJiti(import.meta.url, { ...options, transform });
  }

  /** Returns a Babel plugin that instruments the syntax tree as it is parsed. */
  private plugin(source: string, file: string): object {
    return {
      parserOverride: (code: string, options: unknown, parse: Parse): SyntaxNode => {
        const tree = parse(code, options);
        alter(tree, source, shown(file), (mutant) => this.mutants.push(mutant) - 1);
        return tree;
      },
    };
  }
}

/** Maps `splitbrain` imports to this copy of the package. */
export async function ourModules(): Promise<Modules> {
  const modules: Modules = {};
  for (const [name, { href }] of Object.entries(packageModules)) {
    // These two import optional peer dependencies, which may not be installed.
    if (name !== 'splitbrain/vitest' && name !== 'splitbrain/fast-check') modules[name] = await import(href);
  }
  return modules;
}
