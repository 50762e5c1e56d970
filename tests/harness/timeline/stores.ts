import * as fc from 'fast-check';
import { ms, type Micros } from '../../../engine/index.js';
import type { Period } from '../../../harness/load/service-sample.js';
import { defineScenario, protocolNamed, type Scenario, type ScenarioInput } from '../../../harness/index.js';

export interface NodeOutage {
  readonly do: 'crash' | 'pause';
  readonly target: string;
  readonly at: Micros;
  readonly for: Micros;
}

export function crash(target: string, atMs: number, forMs: number): NodeOutage {
  return { do: 'crash', target, at: ms(atMs), for: ms(forMs) };
}

/** Returns a scenario of three nodes and four clients that retry. */
export function store(protocol: string, until: string, faults: readonly object[], more: object = {}): Scenario {
  return defineScenario({
    name: 'store',
    summary: 'A store with outages.',
    protocol: protocolNamed(protocol),
    nodes: 3,
    until,
    network: { latency: { uniform: ['1ms', '10ms'] } },
    clients: { count: 4, keys: 3, operations: [{ request: 'read' }, { request: 'write' }], retry: true },
    faults: faults as NonNullable<ScenarioInput['faults']>,
    ...more,
  });
}

/** Generates up to two outages for each node, which do not overlap on that node. */
export function schedules(nodes: number, lengthMs: number): fc.Arbitrary<NodeOutage[]> {
  const times = fc.uniqueArray(fc.noBias(fc.integer({ min: 0, max: lengthMs })), { minLength: 4, maxLength: 4 });
  const ofNode = fc.record({ times, kind: fc.constantFrom('crash', 'pause'), count: fc.constantFrom(2, 1, 0) });
  return fc.array(ofNode, { minLength: nodes, maxLength: nodes }).map((all) =>
    all.flatMap(({ times: unsorted, kind, count }, node) => {
      const sorted = unsorted.toSorted((a, b) => a - b);
      return [0, 2]
        .slice(0, count)
        .map((i) => ({ ...crash(`n${node + 1}`, sorted[i]!, sorted[i + 1]! - sorted[i]!), do: kind }));
    }),
  );
}

/** Returns the number of nodes that are down at each step of a period. */
export function downSteps(faults: readonly NodeOutage[], { from, to }: Period, step: Micros): number[] {
  const times = Array.from({ length: Math.floor((to - from) / step) }, (_, i) => from + i * step);
  return times.map((time) => faults.filter((fault) => fault.at <= time && time < fault.at + fault.for).length);
}
