/** A file of a program, after a change. It is not part of the digest. */
export interface TracedFile {
  /** The absolute path on the simulated host. */
  readonly path: string;
  /** The size in bytes, a short excerpt, and whether every write has been synced. Absent if the file is gone. */
  readonly content?: Readonly<{ size: number; text: string; isSynced: boolean }>;
}

/** A statement that a program has run on an embedded database. It is not part of the digest. */
export interface TracedStatement {
  /** The start of the SQL, with the values of its parameters. */
  readonly text: string;
  /** The first rows, the number of changed rows, or an error. */
  readonly result: string;
  /** Present if the statement is not SQL, but a call of `splitbrain.storage`. */
  readonly isStorage?: true;
}

/** The effects of a program that are not events. A trace has the files and statements only at level `states`. */
export interface ProgramEffects {
  /** The files that changed in the step or the crash that the event began. */
  readonly files?: readonly TracedFile[];
  /** The SQLite statements that ended in the step that the event began. */
  readonly statements?: readonly TracedStatement[];
  /** The lines of the event's `output` that are remarks of the runtime, and that the program has not printed. */
  readonly notes?: readonly string[];
}
