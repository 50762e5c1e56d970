import { isServed } from '../../../../engine/operations/is-served.js';
import { LEADING_ROLES } from '../../../../engine/membership/service-quorums.js';
import { Simulation, type Observer } from '../../../../engine/index.js';
import { simulationConfig } from '../../../../harness/run/run.js';
import type { RunOptions } from '../../../../harness/check/scenario-run.js';
import { nodesOf } from '../../../../harness/schema/nodes-of.js';
import type { Scenario } from '../../../../harness/schema/scenario.js';
import { operationIn } from '../../../../harness/run/requests.js';

/** Leaders may depose each other at first. One that lasts until this many requests are served is likely to stay. */
export const SETTLING_REQUESTS = 30;

/** Follows the leader of a run with a single group of nodes. */
export class LeaderWatch {
  /** The nodes that had the role at the last look, in the order in which they took it. */
  private leaders: readonly string[] = [];

  constructor(
    private readonly simulation: Simulation,
    private readonly nodes: readonly string[],
  ) {}

  /** Returns the index of the leader, if there is one. A leader that is cut off may keep its role, so the newest counts. */
  look(): number | undefined {
    const current = this.nodes.filter((node) => LEADING_ROLES.includes(this.simulation.role(node)?.name ?? ''));
    this.leaders = [...new Set([...this.leaders.filter((node) => current.includes(node)), ...current])];
    const newest = this.leaders.at(-1);
    return newest === undefined ? undefined : this.nodes.indexOf(newest);
  }
}

/** Returns the index of the node that leads once the service has settled, or null if none does. */
export function firstLeaderOf(scenario: Scenario, options: Pick<RunOptions, 'seed' | 'host'>): number | null {
  let served = 0;
  const observer: Observer = (event) => {
    const operation = operationIn(event);
    if (operation !== undefined && isServed(operation.event)) served++;
    return served < SETTLING_REQUESTS ? undefined : 'stop';
  };
  const config = simulationConfig(scenario, { ...options, executionMode: 'direct' });
  const simulation = new Simulation({ ...config, history: 'measured', observer });
  simulation.run();
  return new LeaderWatch(simulation, nodesOf(scenario)).look() ?? null;
}
