/** The path of a JavaScript or TypeScript file, or a program that ships with splitbrain, such as `redis()`. */
export type Program = string | BuiltInProgram;

/** A program that ships with splitbrain. */
export interface BuiltInProgram {
  /** The name that messages use for the program. */
  readonly name: string;
}

/** The second argument of a client function. The first is the operation's `args`. */
export interface ClientContext {
  /** The node that the workload has chosen for this operation; see `clients.target`. */
  readonly host: string;
  /** The client's own name, such as `c1`. */
  readonly client: string;
}
