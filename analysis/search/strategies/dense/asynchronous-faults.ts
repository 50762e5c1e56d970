import type { Distribution, Fault, Micros } from '../../../../engine/index.js';
import { FEW_NODES } from '../../../../harness/search-entry.js';
import { withTail } from '../additions/late-messages.js';
import { ifAllowed } from '../frame.js';
import type { WindowFrame } from './window.js';

/** The largest numbers of link faults and of restarts in one plan. */
const LINK_FAULTS_MAX = 100;
const RESTARTS_MAX = 30;
/** The largest number of periodic restarts of one node. */
const PERIODS_MAX = 150;

/** True if the seed is asynchronous, and the protocol's messages may be late and may overtake each other. */
export function isAsynchronous(frame: WindowFrame): boolean {
  const { allowed, labels, nodes, isDatagram, scenario } = frame;
  const isAllowed = allowed.families.includes('link') && scenario.swarm?.late !== false;
  return frame.isAsynchronous && isAllowed && isDatagram && labels.length > 0 && nodes.length > 1;
}

/**
 * Returns faults that separate the phases of a protocol, while its nodes stay reachable and its rounds keep completing.
 * A message is prompt, lost, or late by one or more rounds. A node therefore often misses one phase and receives the
 * next. Restarts take almost no time, so a late message reaches the next incarnation instead of a node that is down.
 */
export function asynchronousFaults(frame: WindowFrame): Fault[] {
  const { random, allowed, labels, begin, end, roundTrip, longest } = frame;
  // A round takes either a few round trips, or one of the protocol's timeouts.
  const delayMax = random.logUniform(roundTrip, Math.max(6 * roundTrip, random.chance(0.2) ? longest / 3 : 0));
  // A round completes quickly if the other messages are prompt, so more rounds overtake a late message.
  const prompt: Distribution = { uniform: [0, Math.ceil(roundTrip * random.pick([0.03, 0.1, 0.2]))] };
  const late = (percent: number): Distribution => withTail(prompt, percent, { uniform: [0, delayMax] });
  const throughout = { do: 'link', at: begin, for: end - begin } as const;
  // Many bugs need several late messages of one type while all others are prompt, which equal odds rarely produce.
  const slowTypes = random.chance(0.8) ? random.sample(labels, random.integer(1, Math.ceil(labels.length / 3))) : [];
  const hasSlowType = slowTypes.length > 0;
  const rule = {
    latency: late(hasSlowType ? random.logUniform(1, 25) : random.integer(25, 45)),
    ...(random.chance(0.25) && { loss: random.integer(5, 25) / 100 }),
    ...(allowed.duplicates && random.chance(0.3) && { duplicate: random.integer(10, 50) / 100 }),
  };
  const restarts = random.weighted<typeof quickRestarts>([
    [3, () => []],
    [ifAllowed(frame, 'crash', 2), quickRestarts],
    [ifAllowed(frame, 'crash', 5), periodicRestarts],
  ]);
  return [
    // This includes the clients' links, so that a new request can overtake the messages of the last one.
    { ...throughout, from: 'all', bothWays: true, rule: { latency: prompt } },
    { ...throughout, types: labels, rule },
    ...(hasSlowType ? [{ ...throughout, types: slowTypes, rule: { latency: late(random.integer(50, 99)) } }] : []),
    ...(random.chance(hasSlowType ? 0.3 : 0.6) ? missedPhases(frame, delayMax) : []),
    ...restarts(frame, delayMax),
  ];
}

/** Restarts some nodes so often that most late messages cross a restart. Their periods differ, so their order varies. */
function periodicRestarts({ random, nodes, begin, end, roundTrip }: WindowFrame, delayMax: Micros): Fault[] {
  const downtime = Math.ceil(roundTrip / 100);
  return random.sample(nodes, random.integer(1, Math.min(nodes.length, FEW_NODES))).flatMap((target): Fault[] => {
    const every = random.logUniform(delayMax / 5, 2 * delayMax);
    const times = Math.min(PERIODS_MAX, Math.floor((end - begin - downtime) / every));
    return times < 1
      ? []
      : [{ do: 'crash', target, at: begin + random.integer(1, every), for: downtime, every, times }];
  });
}

/** Returns faults that each drop or hold one type of message on some links to one node, for a few rounds. */
function missedPhases(frame: WindowFrame, delayMax: Micros): Fault[] {
  const { random, nodes, labels, end } = frame;
  const lasts = random.logUniform(delayMax, 3 * delayMax);
  const rule = random.chance(0.4) ? { loss: 1 } : { hold: true };
  return timesIn(frame, lasts / 4, LINK_FAULTS_MAX).map((at) => ({
    do: 'link',
    from: random.sample(nodes, Math.ceil(nodes.length / 2)),
    to: random.pick(nodes),
    types: [random.pick(labels)],
    rule,
    at,
    for: Math.min(end - at, lasts),
  }));
}

/** Returns restarts that are about as far apart as messages are late. Most wait for one type of message. */
function quickRestarts(frame: WindowFrame, delayMax: Micros): Fault[] {
  const { random, nodes, labels, end, roundTrip } = frame;
  const gap = random.logUniform(delayMax / 2, 2 * delayMax);
  const downtime = Math.ceil(roundTrip / 100);
  const victim = random.chance(0.6) ? { node: random.pick(nodes) } : {};
  const event = random.chance(0.75) ? { sent: random.pick(labels), ...victim } : null;
  return timesIn(frame, gap, RESTARTS_MAX).flatMap((at): Fault[] => {
    const after = random.logUniform(roundTrip / 100, roundTrip / 2);
    const until = Math.min(at + 2 * gap, end - after - downtime);
    if (until < at) return [];
    if (event === null) return [{ do: 'crash', target: victim.node ?? random.pick(nodes), at, for: downtime }];
    return [{ do: 'crash', target: 'subject', when: { ...event, from: at, until }, after, for: downtime, times: 3 }];
  });
}

/** Returns random times in the fault window that are `gap` apart on average, unless that would be too many. */
function timesIn({ random, begin, end }: WindowFrame, gap: Micros, countMax: number): Micros[] {
  const length = Math.min(countMax, Math.ceil((end - begin) / gap));
  return Array.from({ length }, () => random.integer(begin, end - 1)).sort((a, b) => a - b);
}
