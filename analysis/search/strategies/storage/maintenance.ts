import { definedFields } from '../../../../base/maps.js';
import type { Fault, Micros } from '../../../../engine/index.js';
import { descriptionOf, namedBy, serversOf, wipeableNodesOf, type Scenario } from '../../../../harness/search-entry.js';
import type { Frame } from '../frame.js';

type DrawFaults = (frame: Frame) => Fault[];

/** Returns a function for each kind of maintenance that the scenario asks for. */
export function maintenanceOf(scenario: Scenario): DrawFaults[] {
  const { wipedDisks, mixedVersions } = descriptionOf(scenario).stances;
  return [...(wipedDisks === 'none' ? [] : [wipes]), ...(mixedVersions === 'none' ? [] : [rollingUpgrade])];
}

/** Wipes only one node, because a second one could lose the last copy before the first has been repaired. */
export function wipes(frame: Frame): Fault[] {
  const { scenario, random, nodes, begin, end, timeout, roundTrip } = frame;
  const candidates = wipeableNodesOf(scenario).filter((node) => nodes.includes(node));
  if (candidates.length === 0) return [];
  const target = random.pick(candidates);
  const count = random.pick([1, 1, 2]);
  const slot = Math.floor((end - begin) / count);
  return Array.from({ length: count }, (_, i) => begin + i * slot).flatMap((from) => {
    const downtime = Math.min(Math.ceil(slot / 4), random.logUniform(roundTrip / 4, timeout));
    const at = from + random.logUniform(slot / 8, slot / 2);
    const wipe: Fault = { do: 'crash', target, disk: 'wiped', at, for: downtime };
    return [...(random.chance(0.6) ? messagesAcross(frame, at) : []), wipe];
  });
}

/** A node without its disk is most dangerous while the messages that rely on its old promises are still in flight. */
function messagesAcross({ random, allowed, nodes, begin, end, timeout, delayMax }: Frame, at: Micros): Fault[] {
  if (!allowed.families.includes('link') || delayMax === 0) return [];
  const from = Math.max(begin, at - random.logUniform(timeout / 8, timeout));
  const until = Math.min(end, at + random.integer(1, timeout));
  const delay = Math.min(end - until, delayMax, random.logUniform(timeout, 4 * timeout));
  const latency = { uniform: [Math.floor(delay / 2), delay] } as const;
  return [{ do: 'link', from: 'all', to: random.pick(nodes), rule: { latency }, at: from, for: until - from }];
}

/** Upgrades some or all of the nodes in a random order, one at a time, and then perhaps rolls some of them back. */
export function rollingUpgrade({ scenario, random, nodes, begin, end }: Frame): Fault[] {
  const { nodes: selector, rollback = 'unfinished', ...version } = scenario.swarm!.upgrade!;
  const selected = selector === undefined ? serversOf(scenario) : [...(namedBy(scenario, selector) ?? [])];
  const order = random.shuffled(selected.filter((node) => nodes.includes(node)));
  if (order.length === 0) return [];
  const upgraded = random.chance(0.5) ? order : order.slice(0, random.integer(1, order.length));
  const mayRollBack = rollback === 'always' || (rollback === 'unfinished' && upgraded.length < order.length);
  const undone = mayRollBack && random.chance(0.6) ? random.shuffled(upgraded) : [];
  const steps = [
    ...upgraded.map((target): Fault => ({ do: 'upgrade', target, ...definedFields(version, ['options', 'version']) })),
    ...undone.map((target): Fault => ({ do: 'upgrade', target, rollback: true })),
  ];
  const slot = Math.floor((end - begin) / steps.length);
  return steps.map((step, i) => ({ ...step, at: begin + i * slot + random.integer(0, Math.max(0, slot - 1)) }));
}
