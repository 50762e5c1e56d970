import { descriptionOf, findDuties, minoritiesOf } from '../../../../harness/search-entry.js';
import { selectsByDuty, victimsAmongPeers, type Victims } from '../additions/permanent-outage.js';
import type { ProfiledFrame } from '../profiled-frame.js';
import { neededNodes } from '../probes/needed-nodes.js';
import { profileOf } from '../probes/profile-of.js';

/**
 * Returns the nodes that may stay down after a walk, which knows their duties from a profiling run. For example, of two
 * writers and five replicas in `swarm.permanent`, some walks may lose any one node, and the others two replicas.
 */
export function drawVictims({ context, scenario, nodes, random }: ProfiledFrame): Victims {
  const { peerGroups, outages, hasEndings } = descriptionOf(scenario);
  const needed = hasEndings ? neededNodes(context) : [];
  const tried = peerGroups.flat().filter((node) => !needed.includes(node));
  const victims = victimsAmongPeers(scenario, nodes, tried);
  if (!hasEndings || !selectsByDuty(scenario) || victims.countMax < 2) return victims;
  const minorities = minoritiesOf(profileOf(context)(findDuties), outages.selected!);
  const selected = victims.among ?? nodes;
  const anyOne = { ...victims, countMax: 1 };
  for (let countMax = victims.countMax; countMax > 1; countMax--) {
    const tooSmall = minorities.filter(({ minority }) => minority < countMax);
    const among = selected.filter((node) => !tooSmall.some(({ duty }) => duty.includes(node)));
    if (among.length === selected.length) return { ...victims, countMax };
    if (among.length >= countMax) return random.pick([anyOne, { among, countMax }]);
  }
  return anyOne;
}
