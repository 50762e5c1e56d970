import type { History, HistoryEvent, Value } from '../../../engine/history.js';
import type { ScenarioInput } from '../../index.js';
import { grudgeOf, namesIn, perNode, type Grudge } from './nemesis-value.js';

type Timing = 'at' | 'for' | 'times' | 'every' | 'when' | 'after';
type WithoutTiming<F> = F extends unknown ? Omit<F, Timing> : never;
export type Deed = WithoutTiming<NonNullable<ScenarioInput['faults']>[number]>;

/** What was wrong from a time on, with the names of the history. Times are its microseconds. */
export interface Strike {
  readonly from: number;
  /** Null: to the end. */
  to: number | null;
  readonly deed: Deed;
  /** Again and again, so many microseconds apart, until `to`. */
  readonly every?: number;
}

/** An event that has no counterpart here. */
export interface Untold {
  /** Its place in the history, from 0. */
  readonly at: number;
  readonly why: string;
}

export interface NemesisFaults {
  readonly strikes: readonly Strike[];
  readonly untold: readonly Untold[];
}

/**
 * The faults that the nemeses of Jepsen noted (jepsen.nemesis, .combined and .time), and those of our own histories.
 *
 * A nemesis notes an operation twice: what it was asked for, `:kill :minority`, and what it did, `:kill {"n1" :killed}`. The second counts.
 */
export function nemesisFaults(history: History): NemesisFaults {
  const faults = new NemesisReader();
  const events = [...history.entries()].filter(([, { process }]) => process === 'nemesis');
  for (let i = 0; i < events.length; i++) {
    const [at, event] = events[i]!;
    const next = events[i + 1]?.[1];
    if (next !== undefined && isAnsweredBy(event, next)) continue;
    const why = faults.read(event);
    if (why !== null) faults.untold.push({ at, why });
  }
  return faults;
}

function isAnsweredBy(asked: HistoryEvent, next: HistoryEvent): boolean {
  if (asked.f !== next.f || ownFault(asked.value) !== undefined) return false;
  // The answer to `{"n1" #{"n2"}}` is `[:isolated {"n1" #{"n2"}}]`.
  return !isDone(asked.value) || JSON.stringify(next.value).includes(JSON.stringify(asked.value));
}

/** Does the value say what was done, and where? */
function isDone(value: Value): boolean {
  if (Array.isArray(value)) return value[0] === 'isolated';
  return perNode(value) !== undefined || (typeof value === 'string' && HEALED.test(value));
}

const HEALED = /healed|fully.connected/;
/** Leaders, and what ends something that was told already. */
const IGNORED = /leader|^check|^stop/;
const CRASHED = /kill|crash/;
const PAUSED = /paus/;
const BACK = /^(re)?start$|^(resume|recover|stop)$|^(re)?(start|resume|stop)-(all|db|kill|node|pause|process)/;

/** Ours: the fault itself, beside what it is called. */
function ownFault(value: Value): Value | undefined {
  return typeof value === 'object' && value !== null && 'says' in value ? (value['fault'] ?? null) : undefined;
}

class NemesisReader implements NemesisFaults {
  readonly strikes: Strike[] = [];
  readonly untold: Untold[] = [];
  /** By node: how far its clock was put forward since it was last right, in milliseconds. */
  private readonly clocks = new Map<string, number>();

  /** @returns why it could not be understood, or null */
  read({ f, value, time }: HistoryEvent): string | null {
    const own = ownFault(value);
    if (own !== undefined) {
      if (own !== null) this.strikes.push(ownStrike(own, time));
      return own === null && !/^stop|leader/.test(f) ? `${f} does not say what the fault was` : null;
    }
    if (/clock|bump|strobe|reset/.test(f)) return this.clock(f, value, time);
    const grudge = grudgeOf(value);
    if (grudge !== undefined) {
      for (const deed of partitionsOf(grudge)) this.strikes.push({ from: time, to: null, deed });
      return null;
    }
    if (/partition|heal/.test(f) || (typeof value === 'string' && HEALED.test(value))) {
      if (!/^start/.test(f)) this.end(time, ({ do: kind }) => kind === 'partition');
      return /^start/.test(f) ? `${f} does not say who was cut off` : null;
    }
    return this.processes(f, value, time);
  }

  /** Killed, paused, and started or resumed again. Older nemeses call it `start` and say in the value what they did: `{"n1" [:killed "java"]}`. */
  private processes(f: string, value: Value, time: number): string | null {
    const results = perNode(value) ?? new Map((namesIn(value) ?? []).map((node) => [node, null]));
    const isEnd = BACK.test(f);
    const isOver = ({ do: kind }: Deed): boolean => kind === 'crash' || kind === 'pause';
    // `:start :all` and `:stop nil` stand alone where a test ended before they were done.
    if (results.size === 0 && isEnd)
      this.end(time, (deed) => isOver(deed) || (f.startsWith('stop') && deed.do === 'partition'));
    else if (results.size === 0 && (CRASHED.test(f) || PAUSED.test(f))) return `${f} does not say on which nodes`;
    else if (results.size === 0) return IGNORED.test(f) ? null : `${f} has no counterpart`;
    for (const [node, result] of results) {
      const said = `${String(Array.isArray(result) ? result[0] : result)} ${isEnd ? '' : f}`;
      const kind = CRASHED.test(said) ? 'crash' : PAUSED.test(said) ? 'pause' : null;
      if (kind !== null) this.strikes.push({ from: time, to: null, deed: { do: kind, whom: node } });
      else if (isEnd) this.end(time, (deed) => isOver(deed) && 'whom' in deed && deed.whom === node);
      else return IGNORED.test(f) ? null : `${f} has no counterpart`;
    }
    return null;
  }

  private clock(f: string, value: Value, time: number): string | null {
    if (/check|offsets/.test(f)) return null;
    if (/reset/.test(f)) {
      const nodes = namesIn(value) ?? [...(perNode(value) ?? this.clocks).keys()];
      for (const node of nodes) this.jump(node, -(this.clocks.get(node) ?? 0), time);
      return null;
    }
    for (const [node, change] of perNode(value) ?? []) {
      if (typeof change === 'number') {
        this.jump(node, change, time);
        continue;
      }
      // Forth and back again: delta and period in milliseconds, duration in seconds. It is noted when it is over.
      const { delta, period, duration } = change as { readonly [name: string]: unknown };
      if (![delta, period, duration].every((part) => typeof part === 'number')) return `${f} has no counterpart`;
      const [apart, from] = [(period as number) * 1_000, time - (duration as number) * 1_000_000];
      const jump = (by: number): Deed => ({ do: 'clock', whom: node, jump: `${by} ms` });
      this.strikes.push({ from, to: time, deed: jump(delta as number), every: 2 * apart });
      this.strikes.push({ from: from + apart, to: time + apart, deed: jump(-(delta as number)), every: 2 * apart });
    }
    return perNode(value) === undefined ? `${f} does not say on which nodes` : null;
  }

  private jump(node: string, ms: number, time: number): void {
    if (ms === 0) return;
    this.clocks.set(node, (this.clocks.get(node) ?? 0) + ms);
    this.strikes.push({ from: time, to: null, deed: { do: 'clock', whom: node, jump: `${ms} ms` } });
  }

  private end(time: number, isIt: (deed: Deed) => boolean): void {
    for (const strike of this.strikes) if (strike.to === null && isIt(strike.deed)) strike.to = time;
  }
}

function ownStrike(value: Value, time: number): Strike {
  const { at: _, for: length, ...deed } = value as unknown as Deed & { readonly at?: number; readonly for?: number };
  return { from: time, to: length === undefined ? null : time + length, deed: deed as Deed };
}

/** Groups where that says it all; otherwise each node is cut off from those whose messages it drops, in this direction only. */
function partitionsOf(grudge: Grudge): Deed[] {
  const nodes = [...new Set([...grudge.keys(), ...[...grudge.values()].flat()])].sort();
  const drops = (node: string, other: string): boolean => grudge.get(node)?.includes(other) === true;
  const hears = (node: string, other: string): boolean => !drops(node, other) && !drops(other, node);
  const groups: string[][] = [];
  // A node that hears all is a bridge, and in no group.
  for (const node of nodes.filter((one) => nodes.some((other) => !hears(one, other)))) {
    const group = groups.find(([first]) => hears(first!, node));
    if (group === undefined) groups.push([node]);
    else group.push(node);
  }
  const placeOf = (node: string): number => groups.findIndex((group) => group.includes(node));
  const isWhole = nodes.every((node) =>
    nodes.every((other) => {
      const [mine, its] = [placeOf(node), placeOf(other)];
      return drops(node, other) === (mine !== its && mine !== -1 && its !== -1);
    }),
  );
  if (isWhole) return [{ do: 'partition', shape: { groups } }];
  return [...grudge]
    .filter(([, others]) => others.length > 0)
    .map(([node, others]) => ({ do: 'partition', shape: { from: [...others], to: node } }));
}
