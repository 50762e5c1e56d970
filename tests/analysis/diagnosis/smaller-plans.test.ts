import { expect, it } from 'vitest';
import { withEarlierEnd } from '../../../analysis/diagnosis/shrink/passes/end-time.js';
import { idleTimes, planWithout } from '../../../analysis/diagnosis/shrink/idle-times.js';
import { asNetworkSetting } from '../../../analysis/diagnosis/shrink/merged-links.js';
import { nearbyPlan, randomSubplan, type Constraints } from '../../../analysis/diagnosis/shrink/nearby-plans.js';
import { fewerNodes } from '../../../analysis/diagnosis/shrink/node-names.js';
import { FINE_SIMPLIFICATIONS, simplerClients } from '../../../analysis/diagnosis/shrink/simplify-plan.js';
import type { RunPlan } from '../../../harness/index.js';

const plan: RunPlan = {
  nodes: 4,
  script: [{ at: 3_100_000, client: 'c1', request: 'read', target: 'n2' }],
  faults: [
    { do: 'partition', shape: { groups: [['n1', 'n2', 'n3'], ['n4']] }, at: 100_000, for: 4_000_000 },
    { do: 'crash', target: 'n1', at: 3_000_000, for: 50_000 },
  ],
  until: 5_000_000,
};

it('preserves the sides of a partition when a node is removed', () => {
  const [withoutFourth, withoutThird] = fewerNodes(plan, []);
  expect(withoutThird!.faults![0]).toMatchObject({ shape: { groups: [['n1', 'n2'], 'n3'] } });
  // A partition with only one side left is dropped.
  expect(withoutFourth!.faults).toEqual([plan.faults![1]]);
});

it('cuts the longest idle period, and shortens the faults that span it', () => {
  expect(planWithout(plan, idleTimes(plan)[0]!)).toMatchObject({
    script: [{ at: 700_000 }],
    faults: [
      { at: 100_000, for: 1_600_000 },
      { at: 600_000, for: 50_000 },
    ],
    until: 2_600_000,
  });
});

it('moves the end of a trigger and of an opening phase when it cuts an idle period', () => {
  const later: RunPlan = {
    ...plan,
    clients: { count: 1, operations: [], opening: { until: 3_500_000 } },
    faults: [{ do: 'crash', target: 'n1', when: { mark: '*', from: 3_000_000, until: 3_200_000 } }],
  };
  expect(planWithout(later, { from: 300_000, length: 2_400_000 })).toMatchObject({
    clients: { opening: { until: 1_100_000 } },
    faults: [{ when: { from: 600_000, until: 800_000 } }],
  });
});

it('ends a compressed plan earlier, but not within its first second', () => {
  const endWith = (at: number): number =>
    withEarlierEnd({ ...plan, script: [], faults: [{ do: 'crash', target: 'n1', at }] }, plan).until;
  expect([endWith(2_000_000), endWith(0)]).toEqual([2_900_000, 1_000_000]);
});

it('removes an opening phase, but keeps generating clients away from crashed nodes', () => {
  const opening = { until: 1_000, extraClients: 2, timeout: 50 };
  const target = { nodes: { random: 4 } };
  const simpler = (operations: readonly { request: string }[]): unknown[] =>
    simplerClients({ ...plan, clients: { count: 1, operations, target, opening } }).map(({ clients }) => clients);
  expect(simpler([])).toEqual([
    { count: 1, operations: [], opening },
    { count: 1, operations: [], target },
    { count: 1, operations: [], target, timeout: 50 },
    { count: 1, operations: [], target, opening: { until: 1_000, timeout: 50 } },
  ]);
  const operations = [{ request: 'read' }];
  expect(simpler(operations)).toEqual([
    { count: 1, operations, target },
    { count: 1, operations, target, opening: { until: 1_000, timeout: 50 } },
  ]);
});

const constraints: Constraints = {
  special: ['n1'],
  counts: { snapshotAfter: 100 },
  uponFirstEvents: [{ do: 'crash', target: 'n1', when: { mark: 'compacted-log', node: 'n1' }, for: 50_000 }],
};

it('generates plan variations that are never larger, some with lower thresholds or event-triggered faults', () => {
  const plans = Array.from({ length: 300 }, (_, seed) => nearbyPlan(plan, constraints, String(seed)));
  expect(Math.max(...plans.map(({ faults, script }) => faults!.length + script!.length))).toBe(3);
  expect(new Set(plans.map(({ options }) => options?.['snapshotAfter']))).toEqual(new Set([undefined, 1, 2]));
  const faults = plans.flatMap((one) => one.faults!);
  expect(faults).toContainEqual(constraints.uponFirstEvents[0]);
  expect(faults.filter(({ at = 0, for: lasts = 1 }) => at < 0 || lasts <= 0)).toEqual([]);
});

it('turns a fault on all links into a network setting, but not a fault on a single link', () => {
  const lossy = { do: 'link', rule: { loss: 0.1 }, at: 0, for: 1_000 } as const;
  const faults = [lossy, { ...lossy, from: 'n1' }];
  expect(asNetworkSetting({ ...plan, network: { duplicate: 0.2 }, faults })).toEqual([
    { ...plan, network: { duplicate: 0.2, loss: 0.1 }, faults: [faults[1]] },
  ]);
});

it('generates smaller random subplans that leave nodes with a special role unchanged', () => {
  const parts = Array.from({ length: 200 }, (_, seed) => randomSubplan(plan, constraints, String(seed)));
  expect(new Set(parts.map(({ faults, script }) => faults!.length + script!.length))).toEqual(new Set([0, 1, 2]));
  expect(new Set(parts.map(({ nodes }) => nodes))).toEqual(new Set([2, 3, 4]));
  const crashed = parts.flatMap(({ faults }) =>
    faults!.flatMap((fault) => (fault.do === 'crash' ? [fault.target] : [])),
  );
  expect(new Set(crashed)).toEqual(new Set(['n1']));
});

it('merges clients, unless their names are arguments', () => {
  const clientsIn = (ownerOf: (client: string) => string): string[] => {
    const script = ['c1', 'c2'].map((client) => ({
      at: 0,
      client,
      request: 'acquire',
      args: { owner: ownerOf(client) },
    }));
    const simpler = FINE_SIMPLIFICATIONS.flatMap((simplify) => simplify({ ...plan, script }, []));
    return [...new Set(simpler.map((one) => one.script!.map(({ client }) => client).join()))].sort();
  };
  expect(clientsIn(() => 'anyone')).toEqual(['c1,c1', 'c1,c2']);
  expect(clientsIn((client) => client)).toEqual(['c1,c2']);
  expect(clientsIn((client) => `user/${client}`)).toEqual(['c1,c2']);
});
