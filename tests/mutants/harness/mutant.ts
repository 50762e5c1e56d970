/**
 * A change that removes one rule from a checker, and the tests that must detect it. The lists in this folder are plain
 * data, one file per group. `npm run mutants` applies the mutants one at a time to a copy of the sources.
 */
export interface Mutant {
  /** The name of the removed rule in kebab-case, such as `certificate-order`. Unique within its list. */
  readonly name: string;
  /** The source file to change, relative to the repository root. */
  readonly file: string;
  /** The text to replace. It must occur exactly once in the file. */
  readonly find: string;
  readonly replace: string;
  /** The test files to run, quickest first, until a test fails. */
  readonly tests: readonly string[];
}

/**
 * Returns a factory for mutants that share a source folder and test files. The factory's `file` parameter is a file
 * name without the folder or extension, and its `first` parameter lists tests to run before the shared tests.
 */
export function mutantsIn(folder: string, ...tests: readonly string[]) {
  return (name: string, file: string, find: string, replace: string, ...first: readonly string[]): Mutant => ({
    name,
    file: `${folder}/${file}.ts`,
    find,
    replace,
    tests: [...first, ...tests],
  });
}
