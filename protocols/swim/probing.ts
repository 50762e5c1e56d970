import { ms, type MessageOfType, type NodeId } from '../../engine/index.js';
import { randomPeer } from '../parts/random-peer.js';
import { applyUpdate, beliefAbout, piggyback, updateAbout } from './dissemination.js';
import { knownMembers, type Member, type Probe, type Swim } from './shape.js';

/** Sections 3.1 and 4.2: suspects the target of the last period if it has not answered, and pings the next one. */
export function startPeriod(node: Member): void {
  const { volatile, options } = node;
  const { open } = volatile;
  if (open !== null) applyUpdate(node, { member: open.target, status: 'suspect', incarnation: open.incarnation });
  volatile.open = null;
  volatile.sequence += 1;
  node.setTimer('period', ms(options.periodMs));
  const target = nextTarget(node);
  pingDeadMember(node);
  if (target === null) return;
  volatile.open = { target, incarnation: beliefAbout(node, target).incarnation };
  ping(node, { prober: node.id, target, sequence: volatile.sequence });
  node.setTimer('pingTimeout', ms(options.pingTimeoutMs));
}

/** Returns the next member that is not dead, if there is one, and queues the dead members that come before it. */
function nextTarget(node: Member): NodeId | null {
  const members = knownMembers(node);
  for (let tries = 1; tries < members.length; tries++) {
    const member = node.options.probing === 'random' ? randomPeer(node, members, 'target') : nextInPass(node, members);
    if (beliefAbout(node, member).status !== 'dead') return member;
    node.volatile.deadToPing.add(member);
  }
  return null;
}

/**
 * Deviation: dead members are pinged too, or the two sides of a healed partition would never merge. Only one is pinged
 * per period, so that a node's load stays constant (section 3.1) even if it is the only survivor of a large group.
 */
function pingDeadMember(node: Member): void {
  const { deadToPing, sequence } = node.volatile;
  const [target] = deadToPing;
  if (target === undefined) return;
  deadToPing.delete(target);
  ping(node, { prober: node.id, target, sequence });
}

/**
 * Section 4.3: visits every member once per pass, in a new order each time. Deviation: a shuffled list would take O(n)
 * memory at every node, so the order is given by a random start and a random stride that is coprime to n.
 */
function nextInPass(node: Member, members: readonly NodeId[]): NodeId {
  if (node.volatile.pass.left === 0) {
    const size = members.length;
    let stride = node.random.integer('stride', 1, size - 1);
    while (greatestCommonDivisor(stride, size) > 1) stride += 1;
    node.volatile.pass = { size, stride, index: node.random.integer('first-target', 0, size - 1), left: size };
  }
  const { pass } = node.volatile;
  const member = members[pass.index]!;
  pass.index = (pass.index + pass.stride) % pass.size;
  pass.left -= 1;
  return member === node.id ? nextInPass(node, members) : member;
}

function greatestCommonDivisor(a: number, b: number): number {
  return b === 0 ? a : greatestCommonDivisor(b, a % b);
}

function ping(node: Member, probe: Probe): void {
  const { needsView } = node.volatile;
  node.send(probe.target, { type: 'Ping', probe, needsView, updates: piggyback(node, probe.target) });
}

/** Section 3.1: asks k random members to ping the target, in case only the direct path is broken. */
export function probeIndirectly(node: Member): void {
  const { open, sequence } = node.volatile;
  if (open === null) return;
  const { indirectProbes } = node.options;
  const members = knownMembers(node);
  const probe = { prober: node.id, target: open.target, sequence };
  // The relays follow each other in the list, which avoids copying the list to draw without replacement.
  const first = node.random.integer('relays', 0, members.length - 1);
  for (let i = 0, asked = 0; i < members.length && asked < indirectProbes; i++) {
    const relay = members[(first + i) % members.length]!;
    if (relay === node.id || relay === open.target || beliefAbout(node, relay).status === 'dead') continue;
    node.send(relay, { type: 'PingReq', probe, updates: piggyback(node, relay) });
    asked += 1;
  }
}

export function onPing(node: Member, { probe, needsView, updates }: MessageOfType<Swim, 'Ping'>, from: NodeId): void {
  for (const update of updates) applyUpdate(node, update);
  const view = needsView ? [...node.volatile.view.keys()].map((member) => updateAbout(node, member)) : [];
  node.send(from, { type: 'Ack', probe, hasView: needsView, updates: [...piggyback(node, from), ...view] });
}

export function onPingReq(node: Member, { probe, updates }: MessageOfType<Swim, 'PingReq'>): void {
  for (const update of updates) applyUpdate(node, update);
  ping(node, probe);
}

/** Section 3.1: a relay forwards the Ack. The sequence number keeps a late Ack from answering a later probe. */
export function onAck(node: Member, { probe, hasView, updates }: MessageOfType<Swim, 'Ack'>): void {
  const { volatile } = node;
  for (const update of updates) applyUpdate(node, update);
  if (hasView) volatile.needsView = false;
  if (probe.prober !== node.id)
    return node.send(probe.prober, { type: 'Ack', probe, hasView: false, updates: piggyback(node, probe.prober) });
  if (probe.sequence !== volatile.sequence || probe.target !== volatile.open?.target) return;
  volatile.open = null;
  node.cancelTimer('pingTimeout');
}
