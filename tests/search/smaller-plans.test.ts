import { expect, it } from 'vitest';
import { idleTimes, planWithout } from '../../search/shrink/idle-times.js';
import { asNetworkSetting } from '../../search/shrink/merged-links.js';
import { nearbyPlan, randomSubplan, type Constraints } from '../../search/shrink/nearby-plans.js';
import { fewerNodes } from '../../search/shrink/node-names.js';
import type { RunPlan } from '../../scenarios/index.js';

const plan: RunPlan = {
  nodes: 4,
  script: [{ at: 3_100_000, client: 'c1', request: 'read', target: 'n2' }],
  faults: [
    { do: 'partition', shape: { groups: [['n1', 'n2', 'n3'], ['n4']] }, at: 100_000, for: 4_000_000 },
    { do: 'crash', whom: 'n1', at: 3_000_000, for: 50_000 },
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

const constraints: Constraints = {
  special: ['n1'],
  counts: { snapshotAfter: 100 },
  uponFirstEvents: [{ do: 'crash', whom: 'n1', when: { mark: 'compacted-log', node: 'n1' }, for: 50_000 }],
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
  const crashed = parts.flatMap(({ faults }) => faults!.flatMap((fault) => (fault.do === 'crash' ? [fault.whom] : [])));
  expect(new Set(crashed)).toEqual(new Set(['n1']));
});
