/** The services of a host that intercepts the functions of `AMBIENT_SOURCES`. */
export interface AmbientWatch {
  /** The number of times that protocol code has read a real clock or randomness. */
  readonly readings: number;
  /** The fields of `HostServices` by which the watch recognizes protocol code, for a run whose host lacks them. */
  readonly services?: { readonly progress: Int32Array; keyOf(handler: string): number } | undefined;
  /**
   * Repeats a run with very different readings.
   *
   * @param digestOf makes the run
   * @returns the calls that change the run, each with its line
   */
  callsThatChange(digestOf: () => string): readonly string[];
}

let watch: AmbientWatch | undefined;

/** Sets the watch of this thread. It replaces globals, so it cannot belong to a single run. */
export function setAmbientWatch(given: AmbientWatch | undefined): void {
  watch = given;
}

export function ambientWatch(): AmbientWatch | undefined {
  return watch;
}
