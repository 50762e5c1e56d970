import { nodesOf } from '../schema/nodes-of.js';
import type { Scenario } from '../schema/scenario.js';

/** Says that a plan has fewer nodes than its scenario, because the quorums of the run then differ from the expected ones. */
export function smallerClusterNotes(scenario: Scenario): string[] {
  const { length } = nodesOf(scenario);
  const { replacedNodeCount = length } = scenario;
  return length < replacedNodeCount ? [`the cluster was shrunk from ${replacedNodeCount} nodes to ${length}`] : [];
}
