import type { DiskConfig, Fault, FaultFamily, ScriptedOperation } from '../../../../engine/index.js';
import { clientsOf, type Scenario, type SeededDraws } from '../../../../harness/search-entry.js';
import { administratorRequests } from './administrators.js';
import { lateMessages } from './late-messages.js';
import { powerCuts, tearingDisk } from './power-cuts.js';

/** The fraction of a run, from its start, in which administrative requests are sent. */
const REQUEST_PERIOD = 0.6;

/** The faults and requests that a scenario asks for with `late`, `powerCutsAfter` and `requests`. */
export interface OptionalAdditions {
  readonly faults: readonly Fault[];
  readonly script: readonly ScriptedOperation[];
  /** The disk settings that the power cuts need, if there are any and the scenario has none of its own. */
  readonly disk?: DiskConfig;
}

/** @param planned the seed's other faults, to which administrators may react */
export function optionalAdditions(
  draws: SeededDraws,
  scenario: Scenario,
  families: readonly FaultFamily[],
  planned: readonly Fault[],
): OptionalAdditions {
  const { until, swarm: { late, powerCutsAfter = [], requests = [] } = {} } = scenario;
  const delays = late === true && draws.chance('late', 0.5) ? lateMessages(draws, scenario, families) : [];
  const cuts = powerCuts(draws, powerCutsAfter, until);
  const faults = [...delays, ...cuts];
  const clients = clientsOf(scenario).length;
  return {
    faults,
    script: administratorRequests(draws, requests, [...planned, ...faults], clients, REQUEST_PERIOD * until),
    ...(scenario.disk === undefined && cuts.length > 0 && { disk: tearingDisk(draws) }),
  };
}
