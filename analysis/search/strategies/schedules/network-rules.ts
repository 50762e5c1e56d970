// The rules that shape the network throughout a run, beneath its moves.
import type { Distribution, Fault } from '../../../../engine/index.js';
import { withTail } from '../additions/late-messages.js';
import type { Frame } from '../frame.js';

/** The fraction of the unreliable networks with `lateCopies`. */
const LATE_COPIES = 0.05;

/** Gives all links the frame's round trip time, and lets some runs lose or delay a part of their messages. */
export function unreliableNetwork(frame: Frame): Fault[] {
  const { random, allowed, labels, isDatagram, begin, end, timeout, roundTrip, delayMax } = frame;
  if (!allowed.families.includes('link')) return [];
  const throughout = { do: 'link', at: begin, for: end - begin } as const;
  const usual: Distribution = { uniform: [0, roundTrip] };
  const late = (percent: number): Distribution =>
    withTail(usual, percent, { uniform: [0, Math.min(delayMax, random.logUniform(timeout / 2, 5 * timeout))] });
  const mayOvertake = isDatagram && delayMax > 0;
  const rule = {
    latency: mayOvertake && random.chance(0.45) ? late(random.pick([5, 25])) : usual,
    ...(isDatagram && random.chance(0.25) && { loss: 0.1 }),
  };
  const faults: Fault[] = [{ ...throughout, from: 'all', to: 'all', rule }];
  if (mayOvertake && labels.length > 0 && random.chance(0.35))
    faults.push({ ...throughout, types: random.sample(labels, random.integer(1, 2)), rule: { latency: late(60) } });
  if (mayOvertake && allowed.duplicates && random.chance(LATE_COPIES)) faults.push(lateCopies(frame));
  return faults;
}

/**
 * Repeats whole exchanges: most messages have a second copy, and all late copies have the same delay, so they keep their
 * order. For example, Lock, Prepare and Commit of one transaction all arrive again after the next one has committed.
 */
function lateCopies({ random, begin, end, timeout, roundTrip, delayMax }: Frame): Fault {
  const late = { constant: Math.min(delayMax, random.logUniform(timeout / 2, 5 * timeout)) };
  const latency = withTail({ uniform: [0, roundTrip] }, 40, late);
  return { do: 'link', from: 'all', to: 'all', rule: { duplicate: 1, latency }, at: begin, for: end - begin };
}

/** On a connection, loss only causes retransmissions, whose back-off outlasts the fault. */
export function lossyNetwork({ random, allowed, nodes, isDatagram, begin, end }: Frame): Fault[] {
  if (!isDatagram || !allowed.families.includes('link') || random.chance(0.4)) return [];
  const rule = { loss: random.integer(10, 30) / 100 };
  return [{ do: 'link', from: nodes, to: nodes, rule, at: begin, for: end - begin }];
}
