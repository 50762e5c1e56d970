/**
 * The value of `globalThis.splitbrain` in a simulated program. The global is undefined elsewhere, so a call such as
 * `globalThis.splitbrain?.mark('elected')` can stay in production code.
 */
export interface ProgramHooks {
  /** Records a mark, which properties can check and which can trigger faults. */
  mark(name: string, detail?: unknown): void;
  /**
   * Registers a function that returns the state to show to invariants and in the visualizer, as the node's `volatile`
   * state. It is called after every step, and must not change anything. The fields `role` and `term` set the node's
   * role. The results of several functions are merged.
   */
  expose(state: () => object): void;
}

declare global {
  var splitbrain: ProgramHooks | undefined;
}
