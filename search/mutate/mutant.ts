/** What may be altered, by the names that `--kinds` takes. */
export const KINDS = {
  negate: 'a condition means the opposite',
  skip: 'a guard that returns early is left out',
  compare: '< and <=, > and >=, === and !== take the place of one another',
  logic: '&& and || take the place of one another',
  index: '+ 1 or - 1 is left out, or an index is one more',
  write: 'a change of the state is left out',
  send: 'a message, an answer to a client, or a timer is left out',
  sync: 'a sync of the disk is left out',
} as const;

export type Kind = keyof typeof KINDS;

/** One alteration of the code, as its author sees it. */
export interface Mutant {
  /** Relative to where the command runs. */
  readonly file: string;
  /** From 1. */
  readonly line: number;
  readonly column: number;
  readonly kind: Kind;
  /** The line as it stands in the file. */
  readonly source: string;
  /** The piece of code that is altered, on one line. */
  readonly from: string;
  /** What takes its place; empty where it is left out. */
  readonly to: string;
  /** The functions around it, the innermost first, each by the place where it begins. */
  readonly functions: readonly number[];
}

/** What is to be tried. */
export interface MutantList {
  readonly scenarios: readonly {
    /** Its file, or its name in the catalogue. */
    readonly name: string;
    /** Does each seed draw faults of its own? Otherwise one seed is much like another. */
    readonly hasSwarm: boolean;
  }[];
  readonly mutants: readonly Mutant[];
}
