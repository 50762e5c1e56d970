import { describe, expect, it } from 'vitest';
import type { PartitionShape } from '../../../engine/index.js';
import { defineScenario, runScenario, serviceOf, type ScenarioRun } from '../../../harness/index.js';
import { viewstampedReplication } from '../../../protocols/viewstamped-replication/protocol.js';

const ROLES = { leader: 'n1', hub: 'n3' };

function scenarioWith(...shapes: PartitionShape[]) {
  return defineScenario({
    protocol: viewstampedReplication,
    name: 'my/constrained',
    summary: 'A partial partition lasts for three of five seconds.',
    nodes: 5,
    until: '5s',
    clients: { count: 2, retry: true, operations: [{ request: 'read' }, { request: 'write' }] },
    faults: shapes.map((shape) => ({ do: 'partition', shape, at: '1s', for: '3s' })),
  });
}

const runWith = (...shapes: PartitionShape[]): ScenarioRun => runScenario(scenarioWith(...shapes), { seed: '1' });
const uptimeOf = (run: ScenarioRun): number => serviceOf(run)!.servedTime;

describe('the partition `constrained`', () => {
  it('stops Viewstamped Replication, like an isolated leader and a hub together', () => {
    const uptime = uptimeOf(runWith({ constrained: ROLES }));
    expect(uptime).toBeLessThan(2 / 5);
    expect(uptime).toBeCloseTo(uptimeOf(runWith({ isolate: 'n1' }, { hub: 'n3' })), 2);
  });
});
