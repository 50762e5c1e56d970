/**
 * The number of the rules by which seeds become plans, and plans become runs. Stored files carry it as a label, and it
 * selects nothing. Raise it once in each release in which a stored run could take another course.
 */
export const RUNTIME_VERSION = 12;

/** The fields of a stored run that say which rules wrote it. */
export interface StoredLabel {
  readonly runtimeVersion?: number | undefined;
  readonly property?: string | undefined;
  readonly digest?: string | null | undefined;
}

/**
 * True if a file was written under earlier rules. It then runs with today's, which may not reach its failure any more, so
 * a pass is no evidence of a fix. A run without a label is earlier if it records a result, and else written by hand.
 */
export function isEarlier({ runtimeVersion, property, digest }: StoredLabel): boolean {
  if (runtimeVersion !== undefined) return runtimeVersion < RUNTIME_VERSION;
  return (property ?? digest) !== undefined;
}

/** Labels a run that today's rules have made from a stored one. */
export function withCurrentLabel<Run extends StoredLabel>(run: Run): Run {
  return { ...run, runtimeVersion: RUNTIME_VERSION };
}
