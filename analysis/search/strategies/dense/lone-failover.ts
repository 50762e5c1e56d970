import type { Fault } from '../../../../engine/index.js';
import type { SeededDraws } from '../../../../harness/search-entry.js';
import { drawDuration } from './disturbances.js';
import type { WindowFrame } from './window.js';

/** The fraction of the seeds with this plan, if failovers are allowed. */
const LONE_FAILOVER = 0.5;

/**
 * Returns one failover of an otherwise healthy system, or null for the seeds that mix failovers with other faults. The
 * standbys fall behind first. Otherwise only a commit of the last few milliseconds could be lost.
 */
export function loneFailover(draws: SeededDraws, frame: WindowFrame): Fault[] | null {
  const { random, allowed, begin, end } = frame;
  if (!allowed.families.includes('failover') || !draws.chance('lone failover', LONE_FAILOVER)) return null;
  const lag = Math.ceil((end - begin) * (0.2 + 0.3 * random.unit()));
  const from = begin + Math.floor((end - begin) * 0.3 * random.unit());
  const lasts = Math.max(1, Math.min(drawDuration(frame), end - from - lag));
  const failover: Fault = { do: 'failover', target: 'primary', for: lasts };
  const period = { at: from, for: lag + lasts };
  const delays: Fault[] = [
    { do: 'link', from: 'primary', to: 'standby', rule: { hold: true }, ...period },
    { do: 'partition', shape: { from: 'primary', to: 'standby' }, ...period },
  ];
  const delay = delays.find((fault) => allowed.families.some((family) => family === fault.do));
  if (delay !== undefined) return [delay, { ...failover, at: from + lag }];
  return [{ ...failover, when: { sent: 'WAL', from, until: from + lag } }];
}
