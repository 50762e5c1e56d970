import type { ScenarioInput } from '../../../harness/schema/schema.js';

export type Fault = NonNullable<ScenarioInput['faults']>[number];

/**
 * A bug's scenario is one exact schedule, and another option may lead to a schedule that misses the bug. A witness is a
 * variant of that scenario in which the bug causes a violation with the option, and which passes without the bug.
 */
export interface Witness {
  readonly bugs: readonly string[];
  /** Settings such as `preVote=true`. Each is tried separately. */
  readonly settings: readonly string[];
  /** Default: 1. */
  readonly seed?: string;
  /** Returns the fields to replace in the bug's scenario. */
  changes?(written: ScenarioInput): Partial<ScenarioInput>;
}

/** Returns the changes that add these faults to those of the scenario. */
export function adding(...added: readonly Fault[]): NonNullable<Witness['changes']> {
  return ({ faults = [] }) => ({ faults: [...faults, ...added] });
}
