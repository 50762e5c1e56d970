import { DEFAULT_COUNT } from '../../../../analysis/failure-logs/trace-scenario.js';
import { replacementOf, type FleetPlan, type TracePlan } from './trace-plan.js';

interface KeyRule {
  readonly note: string;
  readonly isGiven: (plan: TracePlan) => boolean;
  readonly isUsed: (fleet: FleetPlan) => boolean;
}

const RULES: readonly KeyRule[] = [
  {
    note: 'placement.over has no effect: no configuration has the policy spread',
    isGiven: ({ fleet }) => fleet.placement?.over !== undefined,
    isUsed: ({ placement }) => placement?.policy === 'spread',
  },
  {
    note: 'replacement.copy has no effect: no configuration replaces members',
    isGiven: ({ fleet }) => (fleet.replacement?.copy ?? 0) > 0,
    isUsed: (fleet) => replacementOf(fleet) !== undefined,
  },
  {
    note: 'trace.zone has no effect: it serves `means: zone`, `placement: spread` and a geography without `nodes`',
    isGiven: ({ fleet }) => fleet.trace.zone !== undefined,
    isUsed: ({ trace, placement, geography }) => {
      const spreadsOverIt = placement?.policy === 'spread' && (placement.over ?? trace.zone) === trace.zone;
      return spreadsOverIt || (geography?.file === undefined ? trace.means === 'zone' : geography.nodes === undefined);
    },
  },
  {
    note: 'the last sites in geography.nodes get no node: raise trace.nodes to use them',
    isGiven: ({ fleet }) => fleet.geography?.nodes !== undefined,
    isUsed: ({ geography, trace: { nodes = DEFAULT_COUNT } }) =>
      (geography?.nodes?.length ?? 0) <= (typeof nodes === 'number' ? nodes : nodes.length),
  },
  {
    note: 'network.latency has no effect: the latencies come from `geography`',
    isGiven: ({ runSettings }) => 'network.latency' in runSettings,
    isUsed: ({ geography }) => geography?.file === undefined,
  },
  {
    note: '`until` has no effect on the calculated uptime: to shorten the trace, set trace.for',
    isGiven: ({ runSettings }) => 'until' in runSettings,
    isUsed: () => false,
  },
];

/** Returns a note for each key of a study that none of its configurations uses. */
export function unusedKeys(plans: readonly TracePlan[]): string[] {
  return RULES.filter(({ isGiven, isUsed }) => plans.some(isGiven) && !plans.some(({ fleet }) => isUsed(fleet))).map(
    ({ note }) => note,
  );
}
