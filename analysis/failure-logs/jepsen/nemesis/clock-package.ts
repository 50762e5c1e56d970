import type { Value } from '../../../../engine/history.js';
import { US_PER_MS, US_PER_SECOND } from '../../../../engine/time.js';
import {
  NO_EFFECT,
  REPLAYED,
  skipped,
  type FaultAction,
  type FaultSchedule,
  type NemesisPackage,
  type Translation,
} from './fault-schedule.js';
import type { NemesisOperation } from './nemesis-operations.js';
import { namesIn, perNode } from './nemesis-value.js';

/** Moves a clock back and forth by `delta` ms, every `period` ms, for `duration` seconds. */
type Strobe = Readonly<Record<'delta' | 'period' | 'duration', number>>;

/** Reads jepsen.nemesis.time: `bump`, `strobe` and `reset`, each with or without the suffix `-clock`. */
export class ClockPackage implements NemesisPackage {
  /** Each node's total clock shift since its last reset, in milliseconds. */
  private readonly shifts = new Map<string, number>();

  constructor(private readonly schedule: FaultSchedule) {}

  read({ f, words, result, endedAt, hasError }: NemesisOperation): Translation | undefined {
    if (!/clock|^(bump|strobe|reset)(-time)?$/.test(f)) return undefined;
    if (words.includes('check')) return NO_EFFECT;
    if (hasError) return skipped(`${f} ended with an error, so its effect is unknown`);
    if (words.includes('reset')) {
      const nodes = namesIn(result) ?? [...(perNode(result) ?? this.shifts).keys()];
      const shifted = nodes.filter((node) => (this.shifts.get(node) ?? 0) !== 0);
      for (const node of shifted) this.bump(node, -this.shifts.get(node)!, endedAt);
      return shifted.length === 0 ? NO_EFFECT : REPLAYED;
    }
    const changes = perNode(result);
    if (changes === undefined) return skipped(`${f} does not say which nodes it affected`);
    if (![...changes.values()].every((change) => typeof change === 'number' || isStrobe(change)))
      return skipped(`${f} has no equivalent fault`);
    this.schedule.noteNodes(changes.keys());
    for (const [node, change] of changes) {
      if (isStrobe(change)) this.strobe(node, change, endedAt);
      else this.bump(node, change as number, endedAt);
    }
    return REPLAYED;
  }

  private bump(node: string, ms: number, time: number): void {
    if (ms === 0) return;
    this.shifts.set(node, (this.shifts.get(node) ?? 0) + ms);
    this.schedule.begin(jump(node, ms), time);
  }

  /** A strobe is logged when it ends. */
  private strobe(node: string, { delta, period, duration }: Strobe, to: number): void {
    const apart = period * US_PER_MS;
    const from = Math.max(0, to - duration * US_PER_SECOND);
    this.schedule.faults.push(
      { from, to, action: jump(node, delta), every: 2 * apart },
      { from: from + apart, to: to + apart, action: jump(node, -delta), every: 2 * apart },
    );
  }
}

function jump(node: string, ms: number): FaultAction {
  return { do: 'clock', target: node, jump: `${ms} ms` };
}

function isStrobe(change: Value): change is Strobe {
  const { delta, period, duration } = (change ?? {}) as Readonly<Record<string, unknown>>;
  return typeof delta === 'number' && [period, duration].every((length) => typeof length === 'number' && length > 0);
}
