import type { NotChecked } from '../../../engine/index.js';
import { protocolsOf } from '../../../engine/layout/parts-of.js';
import { electionRuleOf, isElectionRule } from '../../../engine/programs/election-rules.js';
import { TESTS_END, TESTS_PASS } from '../../../engine/programs/test-properties.js';
import { qualified } from '../../../engine/protocol/system-layout.js';
import {
  hasPositions,
  historyCheckOf,
  strictProperty,
  STUCK,
  warningKindOf,
  type Scenario,
} from '../../../harness/search-entry.js';
import type { Repro } from '../../diagnosis/repro/repro.js';

/** The rules that the simulator enforces in every run. No scenario can switch them off. */
const RULES: ReadonlySet<string> = new Set([
  'determinism',
  'handlers-return',
  'known-backends',
  'known-receivers',
  'known-requests',
  'known-timers',
  'maelstrom-protocol',
  'no-exceptions',
  'no-livelock',
  'no-waiting',
  'plain-data',
  'random',
  'timers',
  'typed-messages',
]);

const CHECK_OF_PROPERTY: ReadonlyMap<string, string> = new Map([
  [STUCK, 'progress'],
  [TESTS_END, TESTS_PASS],
  [strictProperty('lost-commit'), 'failovers'],
  // Only `model: self` looks for side effects.
  [strictProperty('side-effect'), 'linearizable'],
]);

/**
 * Returns the names under which a run's coverage lists the checks that can report a property. Returns null if the
 * property needs no check: a repro looks for its own kind of warning even without `strict`.
 */
export function reportingChecks(
  scenario: Scenario,
  { property, stuck }: Pick<Repro, 'property' | 'stuck'>,
): readonly string[] | null {
  if (property === undefined || RULES.has(property)) return null;
  if (stuck === 'replica' && !protocolsOf(scenario.protocol).some(hasPositions)) return [];
  const known = CHECK_OF_PROPERTY.get(property);
  if (known !== undefined) return [known];
  const kind = warningKindOf(property);
  const { invariants = [] } = scenario.protocol;
  if (isElectionRule(kind)) return invariants.filter((check) => electionRuleOf(check) === kind).map(({ name }) => name);
  if (kind !== undefined) return null;
  const owners = [['', scenario] as const, ...Object.entries(scenario.parts ?? {})];
  const ofHistories = owners.flatMap(([part, owner]) => {
    const check = historyCheckOf(owner);
    const isCovered = check?.covers.some((covered) => qualified(part, covered) === property);
    return check && isCovered ? [qualified(part, check.name)] : [];
  });
  return [property, ...ofHistories];
}

/** Returns the gap that a deleted or renamed check leaves. */
export function missingCheck(property: string): NotChecked {
  return { check: property, reason: 'no check reports it any more; restore the check, or fuzz again' };
}
