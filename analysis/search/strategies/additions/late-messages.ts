import type { Distribution, Fault, FaultFamily, Micros, NodeSelector } from '../../../../engine/index.js';
import { DEFAULT_LATENCY } from '../../../../engine/network/links.js';
import { US_PER_MS } from '../../../../engine/time.js';
import type { Scenario, SeededDraws } from '../../../../harness/search-entry.js';

/**
 * The latency of a late message. It exceeds typical election timeouts, so the message can arrive under a later leader.
 */
const LATE: Distribution = { uniform: [300 * US_PER_MS, 1_500 * US_PER_MS] };
/**
 * The possible percentages of late messages, by transport. They are lower for connections, because on a connection one
 * late message blocks all the messages behind it.
 */
const LATE_PERCENT = { datagram: [2, 5, 10], connection: [0.5, 1, 2] } as const;

/**
 * Returns faults that make a few messages very late during part of the run, while nodes restart or leaders are isolated
 * repeatedly. A reply can then arrive long after its request was abandoned, or after the leader that sent the request
 * was deposed.
 *
 * @param allowed the permitted fault families; restarts require `crash`, and isolating the leader requires `partition`
 */
export function lateMessages(
  draws: SeededDraws,
  { until, network = {}, protocol }: Scenario,
  allowed: readonly FaultFamily[],
): readonly Fault[] {
  const transport = network.transport ?? protocol.transport ?? 'datagram';
  const at = Math.floor(draws.unit('late from') * 0.2 * until);
  const lasts = Math.floor((0.4 + 0.2 * draws.unit('late for')) * until);
  const percent = draws.pick('late percent', LATE_PERCENT[transport]);
  const links = network.links ?? [];
  // A link with its own latency setting needs a separate fault, which mixes the late messages into that link's latency
  // distribution.
  const scopes = [
    { latency: network.latency ?? DEFAULT_LATENCY },
    ...links.filter(({ latency }) => latency !== undefined),
  ];
  const tails = scopes.map(({ latency, ...scope }: (typeof links)[number]): Fault => {
    const { from, to, types } = scope;
    return {
      do: 'link',
      ...(from === undefined ? {} : { from }),
      ...(to === undefined ? {} : { to }),
      ...(types === undefined ? {} : { types }),
      rule: { latency: withTail(latency!, percent, LATE) },
      at,
      for: lasts,
    };
  });
  return [...tails, ...disturbance(draws, at, lasts, allowed)];
}

/** True for a generated fault that makes some messages late. No other generated fault uses a latency mixture. */
export function isLateMessages(fault: Fault): boolean {
  return fault.do === 'link' && fault.rule.latency !== undefined && 'mixture' in fault.rule.latency;
}

/** Returns a latency that is `late` for this percentage of the messages, and `usual` for the others. */
export function withTail(usual: Distribution, percent: number, late: Distribution): Distribution {
  return {
    mixture: [
      { weight: 100 - percent, of: usual },
      { weight: percent, of: late },
    ],
  };
}

/**
 * Returns a crash or partition that repeats during the period in which messages are late. For example, a leader that is
 * isolated about half the time keeps losing and regaining leadership, and can then receive messages that were meant for
 * one of its earlier terms.
 */
function disturbance(draws: SeededDraws, at: Micros, lasts: Micros, allowed: readonly FaultFamily[]): readonly Fault[] {
  const families = (['crash', 'partition'] as const).filter((family) => allowed.includes(family));
  if (families.length === 0) return [];
  const every = draws.integer('disturbed every', 400, 1_000) * US_PER_MS;
  const recurring = { at, every, times: Math.max(1, Math.floor(lasts / every)) };
  if (draws.pick('disturbed by', families) === 'partition') {
    const away = 0.4 + 0.3 * draws.unit('cut off for');
    return [{ do: 'partition', shape: { isolate: 'leader' }, for: Math.floor(every * away), ...recurring }];
  }
  const target: NodeSelector = draws.chance('restarts leader', 0.5) ? 'leader' : { random: 1 };
  return [{ do: 'crash', target, for: Math.floor(every * draws.pick('restarts after', [0.01, 0.5])), ...recurring }];
}
