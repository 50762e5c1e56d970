import type { Budget, Fault } from '../../engine/index.js';
import { nodesOf } from '../schema/nodes-of.js';
import type { Scenario } from '../schema/scenario.js';

/** The pending events that a run with duplicated messages may have, in all and for each pair of nodes. */
const QUEUE_MAX = { base: 20_000, perPair: 20 };

/**
 * Returns a run's budget. If each message of a loop is answered, duplicates multiply the loop in every round trip. For
 * example, a leader resends after each rejection, and a third of the messages arrive twice. Such a run would need minutes
 * to reach the engine's own limits, so added duplicates come with a smaller limit on the queue.
 */
export function budgetWith(scenario: Scenario, added: readonly Fault[] = []): Budget | undefined {
  if (!added.some((fault) => fault.do === 'link' && fault.rule.duplicate !== undefined)) return scenario.budget;
  const { length } = nodesOf(scenario);
  return { queue: QUEUE_MAX.base + QUEUE_MAX.perPair * length * length, ...scenario.budget };
}
