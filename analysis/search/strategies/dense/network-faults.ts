import type { Distribution, Fault, LinkRule } from '../../../../engine/index.js';
import { DEFAULT_LATENCY } from '../../../../engine/network/links.js';
import { withTail } from '../additions/late-messages.js';
import type { WindowFrame } from './window.js';

/** Returns the faults that shape the network for the whole fault window. Each kind is enabled in only some runs. */
export function networkFaults(frame: WindowFrame): Fault[] {
  const { random, allowed, nodes, labels } = frame;
  const faults: Fault[] = [];
  if (allowed.families.includes('partition') && nodes.length > 2 && random.chance(0.4))
    faults.push(...shiftingPartitions(frame));
  if (!allowed.families.includes('link')) return faults;
  if (labels.length > 0 && random.chance(0.35)) faults.push(...blockedTypes(frame));
  const throughout = { at: frame.begin, for: frame.end - frame.begin };
  const rule = everyLinkRule(frame);
  if (Object.keys(rule).length > 0) faults.push({ do: 'link', rule, ...throughout });
  if (labels.length > 0 && random.chance(0.4)) {
    const chosen = random.pick(labels);
    const some = labels.filter((type) => type === chosen || random.chance(0.15));
    const percent = random.integer(20, 80);
    const isLate = mayBeLate(frame) && random.chance(0.7);
    const typed = isLate ? { latency: sometimesLate(frame, percent) } : { loss: percent / 100 };
    faults.push({ do: 'link', types: some, rule: typed, ...throughout });
  }
  return faults;
}

/**
 * Returns partitions that follow each other without a pause, as in Twins (Bano et al., OPODIS 2021). A node then moves
 * from one side to the other before the first side has recovered.
 */
function shiftingPartitions({ random, nodes, begin, end, longest }: WindowFrame): Fault[] {
  const faults: Fault[] = [];
  const step = random.logUniform(longest / 10, longest / 3);
  const half = Math.floor(nodes.length / 2);
  for (let at = begin + Math.floor(step * random.unit()); at < end;) {
    const lasts = Math.min(end - at, 1 + Math.floor(step * (0.3 + 1.4 * random.unit())));
    const order = random.shuffled(nodes);
    const size = random.chance(0.7) ? half : random.integer(1, half);
    const shared = random.chance(0.3) ? 1 : 0;
    const groups = [order.slice(0, size + shared), order.slice(size)];
    if (random.chance(0.9)) faults.push({ do: 'partition', shape: { groups }, at, for: lasts });
    at += lasts;
  }
  return faults;
}

/**
 * Returns faults that each hold or drop one type of message on a few links. The other messages still arrive, so no
 * timeout fires, and a held message is delivered one or more rounds late.
 */
function blockedTypes({ random, nodes, labels, isDatagram, begin, end, longest }: WindowFrame): Fault[] {
  return Array.from({ length: random.logUniform(labels.length / 3, 3 * labels.length) }, (): Fault => {
    const lasts = Math.ceil(Math.min(end - begin, longest) * (0.1 + 0.5 * random.unit()));
    const from = random.chance(0.7) ? random.pick(nodes) : 'all';
    const others = nodes.filter((node) => node !== from);
    return {
      do: 'link',
      from,
      to: others.length > 0 && random.chance(0.6) ? random.pick(others) : 'all',
      types: [random.pick(labels)],
      rule: isDatagram && random.chance(0.4) ? { loss: 1 } : { hold: true },
      // One in six is active from the start, so that it can affect the first round.
      at: begin + Math.max(0, Math.floor((end - begin - lasts) * (1.2 * random.unit() - 0.2))),
      for: lasts,
    };
  });
}

/** Draws a rule for all links, which may be empty. */
export function everyLinkRule(frame: WindowFrame): LinkRule {
  const { random, allowed, isDatagram, kind, roundTrip, longest } = frame;
  // If latencies come close to the protocol's timeouts, rounds overlap all the time.
  const slow = (): Distribution => ({
    uniform: [0, random.logUniform(2 * roundTrip, Math.max(3 * roundTrip, longest / 12))],
  });
  const latency = random.weighted<() => Distribution | undefined>([
    [4, () => undefined],
    [mayBeLate(frame) ? 3 : 0, () => sometimesLate(frame, random.logUniform(3, isDatagram ? 50 : 15))],
    [kind === 'flood' ? 0 : 3, slow],
  ])();
  return {
    ...(latency !== undefined && { latency }),
    ...(random.chance(0.1) && { loss: random.logUniform(3, isDatagram ? 40 : 10) / 100 }),
    ...(allowed.duplicates && isDatagram && random.chance(0.4) && { duplicate: random.logUniform(10, 80) / 100 }),
  };
}

function mayBeLate({ scenario }: WindowFrame): boolean {
  return scenario.swarm?.late !== false;
}

function sometimesLate(
  { random, scenario, isDatagram, roundTrip, longest }: WindowFrame,
  percent: number,
): Distribution {
  // On a connection, a late message still blocks those behind it after the fault has ended, which delays recovery.
  const delayMax = random.logUniform(Math.max(3 * roundTrip, longest / 20), longest / (isDatagram ? 2 : 4));
  return withTail(scenario.network?.latency ?? DEFAULT_LATENCY, percent, { uniform: [0, delayMax] });
}
