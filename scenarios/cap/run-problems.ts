import type { RunResult } from '../../engine/index.js';
import { formatDuration } from '../../engine/time.js';

const EARLY_END = 'early end';

/** Collects what went wrong in the runs of a scenario, apart from the property that `cap` checks. */
export class RunProblems {
  /** The limits of the simulation that a run came near. */
  readonly limits = new Map<string, string>();
  /** The first example of each violated property, and of an `EARLY_END`. */
  private readonly examples = new Map<string, string>();

  /** @param expected the properties whose violation is a result of the measurement, or does not concern it */
  constructor(private readonly expected: readonly string[] = []) {}

  get all(): string[] {
    return [...this.examples.values()];
  }

  /** True if a node died or a run was cut short, either of which distorts the availability. */
  get distortsService(): boolean {
    return this.examples.has('no-exceptions') || this.examples.has(EARLY_END);
  }

  note({ violations, endingMessage, virtualTime, reportedNotChecked = [] }: RunResult, seed: string): void {
    const note = (kind: string, text: string): void => void this.examples.set(kind, this.examples.get(kind) ?? text);
    for (const { property, message } of violations)
      if (!this.expected.includes(property)) note(property, `seed ${seed} violated ${property}: ${message}`);
    if (endingMessage !== '') note(EARLY_END, `seed ${seed} ended at ${formatDuration(virtualTime)}: ${endingMessage}`);
    for (const { check, reason } of reportedNotChecked) this.limits.set(check, `Not checked: ${check} (${reason}).`);
  }
}
