import { descriptionOf, findDuties, lacksService, nodesOf } from '../../../../harness/search-entry.js';
import { askingRunningNodes } from '../additions/permanent-outage.js';
import { planOf } from '../plan-of.js';
import type { SearchContext } from '../strategy.js';
import { observe } from './observe.js';
import { ProbeCache } from './probe-cache.js';
import { profileOf } from './profile-of.js';
import type { Fault } from '../../../../engine/index.js';

const known = new ProbeCache(measure);

/** Returns the nodes without a peer that the system always needs, as it does a master. A trial does not lose them. */
export function neededNodes(context: SearchContext): readonly string[] {
  const { outages, mayHaveDuties } = descriptionOf(context.scenario);
  if (outages.mode !== 'trial') return [];
  return mayHaveDuties ? profileOf(context)(findDuties).masters : known.get(context);
}

function measure(context: SearchContext): string[] {
  const { peerGroups, mayElectLeader } = descriptionOf(context.scenario);
  const alone = peerGroups.filter(({ length }) => length === 1);
  // If each node has a program of its own, a leader that is always needed is more likely a broken failover than a master.
  if (alone.length === peerGroups.length && mayElectLeader) return [];
  return alone.flat().filter((node) => isNeeded(context, node));
}

/** Replicas may ask their master only when they start, so they all restart once it is gone. */
function isNeeded(context: SearchContext, node: string): boolean {
  const { scenario, probe } = context;
  const { peerGroups } = descriptionOf(scenario);
  const { settled, roundTrip } = observe(context);
  const replicas = peerGroups.filter(({ length }) => length > 1).flat();
  const faults: Fault[] = [
    { do: 'crash', target: node, at: settled },
    ...(replicas.length === 0
      ? []
      : [{ do: 'crash', target: replicas, at: settled + roundTrip, for: roundTrip } as const]),
  ];
  const clients = askingRunningNodes({ scenario, nodes: nodesOf(scenario), end: settled });
  return lacksService(scenario, probe(planOf(scenario, { faults, ...(clients && { clients }) })));
}
