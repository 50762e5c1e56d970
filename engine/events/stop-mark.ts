/** Ends a run before its `until`, after the step in which a node records a mark. */
export interface StopAt {
  /** The name of the mark, or several names of which any one ends the run. */
  readonly mark: string | readonly string[];
  /**
   * Ignores the mark until this event has occurred: `crash`, `fault` for the start of any fault, or the name of another
   * mark.
   */
  readonly after?: string | undefined;
}

/** The values of `StopAt.after` that name events, and not marks. */
const EVENTS: readonly unknown[] = ['crash', 'fault'];

/** Follows a run until it reaches its `stopAt`. */
export class StopMark {
  /** The name of the mark that has ended the run, or null. */
  reached: string | null = null;
  private readonly marks: readonly string[];
  private readonly after: string | undefined;
  private isArmed: boolean;

  /** @param stop ends the run, and returns false if it is too late for that */
  constructor(
    { mark, after }: StopAt,
    public stop: () => boolean,
  ) {
    this.marks = [mark].flat();
    this.after = after;
    this.isArmed = after === undefined;
  }

  noteEvent(event: 'crash' | 'fault'): void {
    this.isArmed ||= event === this.after;
  }

  noteMark(name: string): void {
    if (!this.isArmed) this.isArmed = name === this.after && !EVENTS.includes(name);
    else if (this.reached === null && this.marks.includes(name) && this.stop()) this.reached = name;
  }
}
