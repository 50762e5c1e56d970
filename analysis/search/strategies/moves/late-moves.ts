// The moves in which messages arrive after the situation in which they were sent.
import { definedFields } from '../../../../base/maps.js';
import type { Action, Micros, NodeSelector } from '../../../../engine/index.js';
import { DEFAULT_LATENCY } from '../../../../engine/network/links.js';
import { nodeKindOf } from '../../../../engine/protocol/node-kind.js';
import { withTail } from '../additions/late-messages.js';
import { ifAllowed, type Frame } from '../frame.js';
import { cutOff, together, type Part, type Pattern, type Site } from './move.js';

/**
 * Delays the messages to or from a node for a moment, so that they arrive one or more rounds late. Usually its later
 * messages are lost, so that no newer message corrects the old ones. For example, a lease renewal reaches a node that
 * the others have already given up on.
 */
export function stragglers({ node }: Site, frame: Frame): Pattern {
  const { random, roundTrip, longest, delayMax } = frame;
  const peers = frame.hasOtherNodes ? frame.nodes : 'all';
  const links = random.chance(0.6) ? { from: peers, to: node } : { from: node, to: peers };
  const momentMax = random.logUniform(roundTrip, longest / 8);
  const delay = 0.3 + 0.45 * random.unit();
  const isCutOff = random.chance(0.7);
  return (lasts) => {
    const moment = Math.min(momentMax, Math.ceil(lasts / 4));
    const latency = { constant: Math.min(delayMax, Math.floor(delay * lasts)) };
    const late: Part = { action: { do: 'link', ...links, rule: { latency } }, offset: 0, lasts: moment };
    const cut: Action = { do: 'link', ...links, bothWays: true, rule: { loss: 1 } };
    return isCutOff && lasts > moment ? [late, { action: cut, offset: moment, lasts: lasts - moment }] : [late];
  };
}

/** Some messages of one link arrive in a later period. */
export function lateLink({ node, peer }: Site, { delayMax }: Frame): Pattern {
  return (lasts) => {
    const latency = { uniform: [0, Math.min(3 * lasts, delayMax)] } as const;
    return [
      { action: { do: 'link', from: node, to: peer, rule: { latency } }, offset: 0, lasts: Math.ceil(lasts / 3) },
    ];
  };
}

/** Many messages of the site's types are late by a few round trips, or by more than a timeout. */
export function lateMessages(site: Site, { scenario, random, roundTrip, timeout, delayMax }: Frame): Pattern {
  const isLong = random.chance(0.6);
  const drawn = isLong ? Math.ceil(timeout * (1 + random.unit())) : random.logUniform(2 * roundTrip, 10 * roundTrip);
  const delay = Math.min(drawn, 2 * timeout, delayMax);
  const late = { uniform: [isLong ? Math.floor(delay / 2) : 0, delay] } as const;
  const latency = withTail(scenario.network?.latency ?? DEFAULT_LATENCY, random.pick([15, 40, 80]), late);
  return together({
    do: 'link',
    from: site.target,
    to: site.peer,
    ...definedFields(site, ['types']),
    rule: { latency },
  });
}

/**
 * Delays the site's types of message everywhere, and cuts off each sender as its message arrives. For example, a leader
 * has given up its hand-over when `TakeOver` arrives, and does not hear of the election that follows.
 */
export function lateLastWord({ types = [] }: Site, { random, timeout, delayMax }: Frame): Pattern {
  const latency = { uniform: [0, Math.min(delayMax, Math.ceil(timeout * random.pick([0.5, 1, 2])))] } as const;
  const cut = { action: cutOff('peer'), offset: 0, lasts: Math.ceil(timeout / 2) };
  return (lasts) =>
    types.flatMap((delivered): Part[] => [
      { action: { do: 'link', types: [delivered], rule: { latency } }, offset: 0, lasts },
      { ...cut, upon: { event: { delivered }, within: lasts } },
    ]);
}

/**
 * Lets the others move on without a node, which then gets the messages of the time at which it stopped. Clients reach it
 * without that delay, so it handles new requests among old replies. The move takes its length from the timeout.
 *
 * For example, with a timeout of 1.5 s: n1's messages to n2 take 0.7 s, so n2 repeats a request. n1 is paused for 3 s,
 * in which n3 becomes the leader. When n1 resumes, it gets that repetition, and n2's answers to its old heartbeats.
 */
export function leaveBehind({ target }: Pick<Site, 'target'>, frame: Frame): Pattern {
  const { scenario, random, allowed, timeout } = frame;
  const fractionOf = (time: Micros, min: number, max: number): Micros =>
    Math.ceil(time * (min + (max - min) * random.unit()));
  const others: NodeSelector = { not: target };
  // The slow link provokes retries, but is too short for its receiver to give up on the victim.
  const slowness = fractionOf(timeout, 0.2, 0.7);
  const stop = fractionOf(slowness, 0.4, 1);
  const absence = slowness + fractionOf(timeout, 1.3, 2.2);
  const shift = absence + fractionOf(slowness, 0, 0.5);
  const slowLink = { from: target, to: { random: 1, of: others } };
  const pause: Action = { do: 'pause', target };
  if (!allowed.families.includes('link')) {
    // TCP retransmits what a partition has dropped, which is the only other way to make a message late.
    const partitions: Part[] = [
      { action: { do: 'partition', shape: slowLink }, offset: 0, lasts: slowness },
      { action: { do: 'partition', shape: { from: others, to: target } }, offset: stop, lasts: shift },
    ];
    const paused = { action: pause, offset: stop, lasts: absence };
    return () => [...(allowed.families.includes('partition') ? partitions : []), paused];
  }
  // The messages of this period keep their distances, and later ones wait, so that news of a successor comes last.
  const replayed = Math.ceil(timeout + slowness);
  const inbound = { do: 'link', from: others, to: target } as const;
  const mayRestart = nodeKindOf(scenario.protocol).hasProcesses !== true;
  const absent = random.weighted<Action>([
    [ifAllowed(frame, 'pause', 6), pause],
    [1.5, { do: 'link', from: target, to: others, rule: { hold: true } }],
    [mayRestart ? ifAllowed(frame, 'crash', 1.5) : 0, { do: 'crash', target }],
  ]);
  return () => [
    { action: { do: 'link', ...slowLink, rule: { latency: { constant: slowness } } }, offset: 0, lasts: stop },
    { action: { ...inbound, rule: { hold: true } }, offset: stop, lasts: shift + replayed },
    { action: { ...inbound, rule: { hold: false, latency: { constant: shift } } }, offset: stop, lasts: replayed },
    // A node that has crashed has no role, so this fault comes last.
    { action: absent, offset: stop, lasts: absence },
  ];
}
