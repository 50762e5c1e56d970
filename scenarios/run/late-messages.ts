import type { Distribution, Fault, FaultFamily, Micros, Whom } from '../../engine/index.js';
import { DEFAULT_LATENCY } from '../../engine/network/links.js';
import { US_PER_MS } from '../../engine/time.js';
import type { Dice } from '../swarm/seeded-draws.js';
import type { Scenario } from '../schema/scenario.js';

/** How much later a late message is than others: longer than the time-outs of elections, so that it may meet a later leadership. */
const LATE: Distribution = { uniform: [300 * US_PER_MS, 1_500 * US_PER_MS] };
/** Of a hundred messages. On a connection all that follows waits behind a late one: few are enough there. */
const LATE_PERCENT = { datagram: [2, 5, 10], connection: [0.5, 1, 2] } as const;

/**
 * For a part of the run a few messages are very late, and meanwhile nodes restart or leaders are cut off again and again: an
 * answer then arrives when its question, or the leadership that asked it, is long over.
 *
 * @param allowed whether nodes may restart, and leaders be cut off
 */
export function lateMessages(
  dice: Dice,
  { until, network = {}, protocol }: Scenario,
  allowed: readonly FaultFamily[],
): readonly Fault[] {
  const transport = network.transport ?? protocol.transport ?? 'datagram';
  const at = Math.floor(dice.unit('late from') * 0.2 * until);
  const lasts = Math.floor((0.4 + 0.2 * dice.unit('late for')) * until);
  const percent = dice.pick('late percent', LATE_PERCENT[transport]);
  const links = network.links ?? [];
  // An exception that has a latency of its own keeps it, with a tail of its own.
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
      rule: { latency: withTail(latency!, percent) },
      at,
      for: lasts,
    };
  });
  return [...tails, ...disturbance(dice, at, lasts, allowed)];
}

/** Is this what makes a few messages late? No other fault that is drawn mixes latencies. */
export function isLateMessages(fault: Fault): boolean {
  return fault.do === 'link' && fault.rule.latency !== undefined && 'mixture' in fault.rule.latency;
}

function withTail(usual: Distribution, percent: number): Distribution {
  return {
    mixture: [
      { weight: 100 - percent, of: usual },
      { weight: percent, of: LATE },
    ],
  };
}

/**
 * What strikes again and again while messages are late. A leader that is cut off for about half the time loses its leadership and
 * wins it again, and may then be told what was meant for the earlier one.
 */
function disturbance(dice: Dice, at: Micros, lasts: Micros, allowed: readonly FaultFamily[]): readonly Fault[] {
  const families = (['crash', 'partition'] as const).filter((family) => allowed.includes(family));
  if (families.length === 0) return [];
  const every = dice.integer('disturbed every', 400, 1_000) * US_PER_MS;
  const recurring = { at, every, times: Math.max(1, Math.floor(lasts / every)) };
  if (dice.pick('disturbed by', families) === 'partition') {
    const away = 0.4 + 0.3 * dice.unit('cut off for');
    return [{ do: 'partition', shape: { isolate: 'leader' }, for: Math.floor(every * away), ...recurring }];
  }
  const whom: Whom = dice.chance('restarts leader', 0.5) ? 'leader' : { random: 1 };
  return [{ do: 'crash', whom, for: Math.floor(every * dice.pick('restarts after', [0.01, 0.5])), ...recurring }];
}
