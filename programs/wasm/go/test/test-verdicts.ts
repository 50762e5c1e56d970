import type { ProtocolFault } from '../../../../base/errors.js';
import { positionOf } from './blocked-goroutines.js';

const NAMES_SHOWN_MAX = 20;
const OUTCOMES = ['passed', 'skipped', 'unfinished', 'not run'] as const;

type TestOutcome = (typeof OUTCOMES)[number];

/** Collects the verdict of each test of a binary. A subtest is named only if it has failed. */
export class TestVerdicts {
  /** The first failure of each test or subtest, in their order. */
  private readonly failures = new Map<string, ProtocolFault>();
  /** The tests and subtests whose failure may be the simulator's, each with a sentence that says why. */
  private readonly undecided = new Map<string, string>();
  private readonly outcomes = new Map<string, TestOutcome>();
  /** The step in which `firstFailure` occurred. */
  firstFailingStep: ProtocolFault['origin'];

  get firstFailure(): ProtocolFault | undefined {
    return this.failures.values().next().value;
  }

  /** True if Go considers a test failed, even if its verdict here is undecided. */
  get hasAnyFailed(): boolean {
    return this.failures.size > 0 || this.undecided.size > 0;
  }

  /** Returns the reasons of the undecided tests, and the tests that they have kept from running. */
  get whyUndecided(): string | undefined {
    if (this.undecided.size === 0) return undefined;
    return [...this.undecided.values(), ...this.outcomeLines(['unfinished', 'not run'])].join('; ');
  }

  /** Returns `TestB (2 of 5)`, also for its subtests.  */
  withPosition(name: string): string {
    const test = name.split('/')[0]!;
    const tests = [...this.outcomes.keys()];
    return `${test} (${tests.indexOf(test) + 1} of ${tests.length})`;
  }

  note(test: string, outcome: TestOutcome): void {
    if (!test.includes('/')) this.outcomes.set(test, outcome);
  }

  /** True if the test or one of its subtests has failed. */
  hasFailed(test: string): boolean {
    const failed = [...this.failures.keys(), ...this.undecided.keys()];
    return failed.some((name) => name === test || name.startsWith(`${test}/`));
  }

  noteFailure(test: string, failure: ProtocolFault, step: ProtocolFault['origin']): void {
    this.firstFailingStep ??= step;
    this.failures.set(test, failure);
  }

  noteUndecided(test: string, reason: string): void {
    this.undecided.set(test, reason);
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
    const undecided = Array.from(this.undecided.values(), (reason) => `undecided: ${reason}`);
    return [...lines, ...undecided, ...this.outcomeLines(OUTCOMES, ending?.test?.split('/')[0])];
  }

  /** @param stopped a test that has its own line */
  private outcomeLines(outcomes: readonly TestOutcome[], stopped?: string): string[] {
    const lines: string[] = [];
    const others = [...this.outcomes].filter(([test]) => test !== stopped && !this.hasFailed(test));
    for (const outcome of outcomes) {
      const names = others.filter(([, other]) => other === outcome).map(([test]) => test);
      const more = names.length > NAMES_SHOWN_MAX ? ` and ${names.length - NAMES_SHOWN_MAX} more` : '';
      if (names.length > 0) lines.push(`${outcome}: ${names.slice(0, NAMES_SHOWN_MAX).join(', ')}${more}`);
    }
    return lines;
  }
}
