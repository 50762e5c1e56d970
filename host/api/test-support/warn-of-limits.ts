import type { NotChecked } from '../../../engine/index.js';
import { namesOfChecks } from '../../../harness/check/checks.js';
import type { Scenario } from '../../../harness/index.js';
import { testConsole } from '../../../base/node/realm-bridge.js';

const omitted = new WeakMap<Scenario, Set<string>>();

/**
 * Prints the limits of a passing test, each once for its scenario. The scenario's own invariants and checks are left
 * out: a required one fails the test if it has no input, and the others are often idle by design.
 */
export function warnOfLimits(scenario: Scenario, notChecked: readonly NotChecked[]): void {
  const { invariants = [] } = scenario.protocol;
  const known = omitted.get(scenario) ?? new Set([...invariants.map(({ name }) => name), ...namesOfChecks(scenario)]);
  omitted.set(scenario, known);
  for (const entry of notChecked) {
    if (!known.has(entry.check)) testConsole().warn(`${scenario.name}: ${gapText(entry)}`);
    known.add(entry.check);
  }
}

export function gapText({ check, reason }: NotChecked): string {
  return `not checked: ${check}: ${reason}`;
}
