import { familyOf, isEndless, kindOf } from '../../engine/faults/fault.js';
import { hasTarget, targetOf } from '../../engine/faults/target-key.js';
import type { Fault, Micros, NodeSelector } from '../../engine/index.js';
import { loadChangesOf } from '../check/load/load-changes.js';
import { nodesOf, type Scenario } from '../schema/scenario.js';
import { namedBy } from '../swarm/time-scales.js';

/** The events that a scenario itself puts into each run. */
export interface OwnTimeline {
  /** True if it has faults, a script, a warm-up, changes of load or optional additions. */
  readonly exists: boolean;
  /** No fault or scripted request begins or ends after this time. It is Infinity if a trigger may fire at any time. */
  readonly end: Micros;
  readonly changesLoad: boolean;
  /** The number of nodes that its faults take away for good. */
  readonly lostNodes: number;
}

const TAKES_NODES: readonly Fault['do'][] = ['crash', 'stop', 'shutdown', 'pause', 'partition'];

export function ownTimelineOf(scenario: Scenario): OwnTimeline {
  const { faults = [], script = [], swarm = {}, clients } = scenario;
  const { late, requests = [], powerCutsAfter = [] } = swarm;
  const changesLoad = clients?.load !== undefined || loadChangesOf(scenario).length > 0;
  const hasAdditions = late === true || requests.length + powerCutsAfter.length > 0;
  const nodeCount = nodesOf(scenario).length;
  const ends = [...faults.map((fault) => latestEndOf(fault, nodeCount)), ...script.map(({ at }) => at)];
  return {
    exists: changesLoad || hasAdditions || clients?.warmUp !== undefined || ends.length > 0,
    end: changesLoad ? Infinity : ends.reduce((latest, end) => Math.max(latest, end), 0),
    changesLoad,
    lostNodes: countLostNodes(scenario),
  };
}

function latestEndOf(fault: Fault, nodes: number): Micros {
  const { at = 0, when, after = 0, times = 1, every = 0, rolling, for: lasts = 0 } = fault;
  const lastStart = when === undefined ? at + (times - 1) * every : (when.until ?? Infinity);
  return lastStart + after + (rolling === undefined ? lasts : nodes * (lasts + rolling));
}

/** A lasting partition counts as one node. An estimate is enough, because no service is required without a majority. */
function countLostNodes(scenario: Scenario): number {
  const { faults = [] } = scenario;
  const repairs = faults.filter((fault) => fault.do === 'restart' || kindOf(fault).repairs === true);
  const lastRepairs = new Map(
    repairs.toSorted((a, b) => (a.at ?? 0) - (b.at ?? 0)).map((fault) => [familyOf(fault), fault]),
  );
  const isRepaired = (fault: Fault): boolean => (lastRepairs.get(familyOf(fault))?.at ?? -1) > (fault.at ?? 0);
  return faults
    .filter(
      (fault) => TAKES_NODES.includes(fault.do) && (fault.do === 'stop' || (isEndless(fault) && !isRepaired(fault))),
    )
    .reduce((lost, fault) => lost + (fault.times ?? 1) * (hasTarget(fault) ? sizeOf(scenario, targetOf(fault)) : 1), 0);
}

function sizeOf(scenario: Scenario, target: NodeSelector): number {
  return typeof target === 'object' && 'random' in target ? target.random : (namedBy(scenario, target)?.size ?? 1);
}
