import type { ProtocolFault } from '../../../../engine/errors.js';
import { positionOf } from './blocked-goroutines.js';

const NAMES_SHOWN_MAX = 20;

/** Collects the verdict of each test of a binary. A subtest is named only if it has failed. */
export class TestVerdicts {
  /** The first failure of each test or subtest, in their order. */
  private readonly failures = new Map<string, ProtocolFault>();
  private readonly outcomes = new Map<string, 'passed' | 'skipped' | 'unfinished' | 'not run'>();

  get firstFailure(): ProtocolFault | undefined {
    return this.failures.values().next().value;
  }

  note(test: string, outcome: 'passed' | 'skipped' | 'unfinished' | 'not run'): void {
    if (!test.includes('/')) this.outcomes.set(test, outcome);
  }

  /** True if the test or one of its subtests has failed. */
  hasFailed(test: string): boolean {
    return [...this.failures.keys()].some((name) => name === test || name.startsWith(`${test}/`));
  }

  noteFailure(test: string, failure: ProtocolFault): void {
    this.failures.set(test, failure);
  }

  /**
   * Returns one line for each failure after the first, and one for each other kind of verdict.
   * @param ending the panic or hang that has stopped the tests, with the test that it concerns
   */
  describe(ending?: { readonly test: string | undefined; readonly fault: ProtocolFault }): string[] {
    const faults = [...this.failures.values(), ...(ending === undefined ? [] : [ending.fault])];
    const lines = faults.flatMap(({ message, frames = [], details = [] }, i) =>
      i === 0 ? details : [frames.length === 0 ? message : `${message}, at ${positionOf(frames)}`, ...details],
    );
    const stopped = ending?.test?.split('/')[0];
    const others = [...this.outcomes].filter(([test]) => test !== stopped && !this.hasFailed(test));
    for (const outcome of ['passed', 'skipped', 'unfinished', 'not run']) {
      const names = others.filter(([, other]) => other === outcome).map(([test]) => test);
      const more = names.length > NAMES_SHOWN_MAX ? ` and ${names.length - NAMES_SHOWN_MAX} more` : '';
      if (names.length > 0) lines.push(`${outcome}: ${names.slice(0, NAMES_SHOWN_MAX).join(', ')}${more}`);
    }
    return lines;
  }
}
