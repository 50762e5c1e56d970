// The moves that combine a quick restart with other faults.
import type { Micros, NodeSelector, PartitionShape } from '../../../../engine/index.js';
import type { Frame } from '../frame.js';
import { cutOff, type Part, type Pattern, type Site } from './move.js';

function reboot(target: NodeSelector, offset: Micros, downtime: Micros): Part {
  return { action: { do: 'crash', target }, offset, lasts: downtime };
}

/** The node rebuilds its state without one of its peers. */
export function rebootApart({ node, peer, downtime }: Site, { random }: Frame): Pattern {
  const shape: PartitionShape = random.chance(0.5) ? { groups: [node, peer] } : { isolate: peer };
  return (lasts) => [
    reboot(node, 0, Math.min(downtime, lasts)),
    { action: { do: 'partition', shape }, offset: 0, lasts },
  ];
}

/** The node acts on the first few messages after its restart, and no later message corrects it. */
export function rebootIntoIsolation({ node, downtime }: Site, { random, roundTrip, timeout }: Frame): Pattern {
  const heardFor = random.logUniform(roundTrip / 2, Math.max(2 * roundTrip, timeout / 3));
  return (lasts) => [reboot(node, 0, downtime), { action: cutOff(node), offset: heardFor, lasts }];
}

/** The next incarnation of a node gets only the messages that were meant for the last one. */
export function rebootIntoOldMessages({ node, downtime }: Site, frame: Frame): Pattern {
  const { random, timeout, roundTrip, delayMax } = frame;
  const lead = random.logUniform(timeout / 8, timeout / 2);
  const latency = { constant: Math.min(lead + roundTrip, delayMax) };
  const inbound = { do: 'link', from: 'all', to: node } as const;
  return (lasts) => [
    { action: { ...inbound, rule: { latency } }, offset: 0, lasts: lead },
    reboot(node, lead, downtime),
    { action: { ...inbound, bothWays: true, rule: { loss: 1 } }, offset: lead, lasts },
  ];
}

/** Several nodes restart, each while the one before it is still down or is recovering. */
export function overlappingRestarts(_: Site, { random, nodes, timeout, roundTrip }: Frame): Pattern {
  const downtimeMax = random.logUniform(roundTrip / 2, timeout / 2);
  let offset = 0;
  const victims = random.shuffled(nodes).slice(0, random.integer(2, nodes.length));
  const parts = victims.map((victim) => {
    const part = reboot(victim, offset, random.integer(1, downtimeMax));
    offset += random.chance(0.5) ? random.integer(0, part.lasts) : part.lasts + random.integer(1, 3 * roundTrip);
    return part;
  });
  return (lasts) => parts.filter((part) => part.offset < lasts);
}

/**
 * The node loses touch with one or two peers, and every node reboots as soon as it has handled one of two types of
 * message. For example, a replica forgets that it was fenced while the old leader can still reach it.
 */
export function forgetfulNodes({ node, downtime }: Site, { random, labels }: Frame): Pattern {
  const unreachable = { random: random.chance(0.3) ? 2 : 1, of: { not: node } };
  const forgotten = random.sample([...new Set(labels)], 2);
  return (lasts) => [
    { action: { do: 'partition', shape: { groups: [node, unreachable] } }, offset: 0, lasts },
    ...forgotten.map((delivered) => ({
      ...reboot('subject', 0, downtime),
      upon: { event: { delivered }, within: lasts },
    })),
  ];
}
