import type { ScenarioInput } from '../../harness/schema/schema.js';
import { linearizableIfRead } from '../shared/key-value-workload.js';

export { administer, linearizableWithAdministration } from '../multi-paxos/administration.js';

type Fault = NonNullable<ScenarioInput['faults']>[number];

/** Shared settings for scripted scenarios: a fast network, and a linearizability check if there are any reads. */
export const fixedSchedule = {
  network: { latency: { uniform: ['1ms', '5ms'] } },
  check: linearizableIfRead,
} as const satisfies Partial<ScenarioInput>;

/** Drops (or holds) messages of the given types between replicas. By default the fault lasts for the whole run. */
export function cutOff(
  from: string | string[],
  to: string | string[],
  types: string[] | null,
  { at = 0, lasts, rule = { loss: 1 } }: { at?: string | 0; lasts?: string; rule?: { loss: 1 } | { hold: true } } = {},
): Fault {
  return {
    do: 'link',
    from,
    to,
    ...(types === null ? {} : { types }),
    rule,
    at,
    ...(lasts === undefined ? {} : { for: lasts }),
  };
}
