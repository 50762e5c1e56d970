import { hasTarget, targetOf, targeted } from '../../engine/faults/target-key.js';
import type { History, HistoryEvent, Value } from '../../engine/history.js';
import type { ScenarioInput } from '../../harness/index.js';
import { grudgeOf, namesIn, perNode, type Grudge } from './nemesis-value.js';

type Timing = 'at' | 'for' | 'times' | 'every' | 'when' | 'after';
type WithoutTiming<F> = F extends unknown ? Omit<F, Timing> : never;
export type FaultAction = WithoutTiming<NonNullable<ScenarioInput['faults']>[number]>;

/** A fault and its duration. Node names and times (in microseconds) are those of the history. */
export interface TimedFault {
  readonly from: number;
  /** Null if the fault lasts until the end. */
  to: number | null;
  readonly action: FaultAction;
  /** If set, the fault repeats at this interval in microseconds until `to`. */
  readonly every?: number;
}

/** A history event that cannot be translated. */
export interface Untranslated {
  /** The event's zero-based index in the history. */
  readonly at: number;
  readonly why: string;
}

export interface NemesisFaults {
  readonly timedFaults: readonly TimedFault[];
  readonly untold: readonly Untranslated[];
}

/**
 * Extracts the faults recorded by Jepsen's nemeses (jepsen.nemesis, .combined and .time) or by splitbrain itself.
 *
 * A nemesis logs each operation twice: first the request, such as `:kill :minority`, and then the result, such as
 * `:kill {"n1" :killed}`. Only the result is used.
 */
export function nemesisFaults(history: History): NemesisFaults {
  const faults = new NemesisReader();
  const events = [...history.entries()].filter(([, { process }]) => process === 'nemesis');
  for (let i = 0; i < events.length; i++) {
    const [at, event] = events[i]!;
    const next = events[i + 1]?.[1];
    if (next !== undefined && isFollowedByResult(event, next)) continue;
    const why = faults.read(event);
    if (why !== null) faults.untold.push({ at, why });
  }
  return faults;
}

function isFollowedByResult(asked: HistoryEvent, next: HistoryEvent): boolean {
  if (asked.f !== next.f || ownFault(asked.value) !== undefined) return false;
  // A request can look like a result: the request `{"n1" #{"n2"}}` is followed by the result `[:isolated {"n1"
  // #{"n2"}}]`.
  return !isResult(asked.value) || JSON.stringify(next.value).includes(JSON.stringify(asked.value));
}

/** True if the value looks like the result of a nemesis operation, which lists the affected nodes. */
function isResult(value: Value): boolean {
  if (Array.isArray(value)) return value[0] === 'isolated';
  return perNode(value) !== undefined || (typeof value === 'string' && HEALED.test(value));
}

const HEALED = /healed|fully.connected/;
/**
 * Matches the nemesis operations to ignore: leader changes, checks, and operations that stop a fault that was already
 * handled.
 */
const IGNORED = /leader|^check|^stop/;
const CRASHED = /kill|crash/;
const PAUSED = /paus/;
const RECOVERY = /^(re)?start$|^(resume|recover|stop)$|^(re)?(start|resume|stop)-(all|db|kill|node|pause|process)/;

/**
 * Extracts the fault from a nemesis event written by splitbrain, whose value contains both the fault and its
 * description. Returns undefined for events written by Jepsen.
 */
function ownFault(value: Value): Value | undefined {
  return typeof value === 'object' && value !== null && 'says' in value ? (value['fault'] ?? null) : undefined;
}

class NemesisReader implements NemesisFaults {
  readonly timedFaults: TimedFault[] = [];
  readonly untold: Untranslated[] = [];
  /** Each node's total clock shift since its last reset, in milliseconds. */
  private readonly clocks = new Map<string, number>();

  /** @returns the reason why the event cannot be translated, or null on success */
  read({ f, value, time }: HistoryEvent): string | null {
    const own = ownFault(value);
    if (own !== undefined) {
      if (own !== null) this.timedFaults.push(ownTimedFault(own, time));
      return own === null && !/^stop|leader/.test(f) ? `${f} does not describe the fault` : null;
    }
    if (/clock|bump|strobe|reset/.test(f)) return this.clock(f, value, time);
    const grudge = grudgeOf(value);
    if (grudge !== undefined) {
      for (const action of partitionsOf(grudge)) this.timedFaults.push({ from: time, to: null, action });
      return null;
    }
    if (/partition|heal/.test(f) || (typeof value === 'string' && HEALED.test(value))) {
      if (!/^start/.test(f)) this.end(time, ({ do: kind }) => kind === 'partition');
      return /^start/.test(f) ? `${f} does not say which nodes were partitioned` : null;
    }
    return this.processes(f, value, time);
  }

  /**
   * Handles kill, pause, start and resume. Older nemeses name every operation `start` and put the actual action in the
   * value: `{"n1" [:killed "java"]}`.
   */
  private processes(f: string, value: Value, time: number): string | null {
    const results = perNode(value) ?? new Map((namesIn(value) ?? []).map((node) => [node, null]));
    const isEnd = RECOVERY.test(f);
    const isOver = ({ do: kind }: FaultAction): boolean => kind === 'crash' || kind === 'pause';
    // `:start :all` and `:stop nil` have no result if the test ended before they completed.
    if (results.size === 0 && isEnd)
      this.end(time, (action) => isOver(action) || (f.startsWith('stop') && action.do === 'partition'));
    else if (results.size === 0 && (CRASHED.test(f) || PAUSED.test(f)))
      return `${f} does not say which nodes it affected`;
    else if (results.size === 0) return IGNORED.test(f) ? null : `${f} has no equivalent fault`;
    for (const [node, result] of results) {
      const said = `${String(Array.isArray(result) ? result[0] : result)} ${isEnd ? '' : f}`;
      const kind = CRASHED.test(said) ? 'crash' : PAUSED.test(said) ? 'pause' : null;
      if (kind !== null) this.timedFaults.push({ from: time, to: null, action: targeted({ do: kind, target: node }) });
      else if (isEnd) this.end(time, (action) => isOver(action) && hasTarget(action) && targetOf(action) === node);
      else return IGNORED.test(f) ? null : `${f} has no equivalent fault`;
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
      // A strobe fault moves the clock back and forth, and is logged when it ends. `delta` and `period` are in
      // milliseconds, and `duration` is in seconds.
      const { delta, period, duration } = change as { readonly [name: string]: unknown };
      if (![delta, period, duration].every((part) => typeof part === 'number')) return `${f} has no equivalent fault`;
      const [apart, from] = [(period as number) * 1_000, time - (duration as number) * 1_000_000];
      const jump = (by: number): FaultAction => targeted({ do: 'clock', target: node, jump: `${by} ms` });
      this.timedFaults.push({ from, to: time, action: jump(delta as number), every: 2 * apart });
      this.timedFaults.push({
        from: from + apart,
        to: time + apart,
        action: jump(-(delta as number)),
        every: 2 * apart,
      });
    }
    return perNode(value) === undefined ? `${f} does not say which nodes it affected` : null;
  }

  private jump(node: string, ms: number, time: number): void {
    if (ms === 0) return;
    this.clocks.set(node, (this.clocks.get(node) ?? 0) + ms);
    this.timedFaults.push({ from: time, to: null, action: targeted({ do: 'clock', target: node, jump: `${ms} ms` }) });
  }

  private end(time: number, matches: (action: FaultAction) => boolean): void {
    for (const timedFault of this.timedFaults)
      if (timedFault.to === null && matches(timedFault.action)) timedFault.to = time;
  }
}

function ownTimedFault(value: Value, time: number): TimedFault {
  const {
    at: _,
    for: length,
    ...action
  } = value as unknown as FaultAction & { readonly at?: number; readonly for?: number };
  return { from: time, to: length === undefined ? null : time + length, action: action as FaultAction };
}

/**
 * Converts a Jepsen grudge to faults. A grudge maps each node to the nodes whose messages it drops. If a single
 * partition into groups describes the grudge exactly, that partition is returned. Otherwise the result has a one-way
 * partition for each node that drops messages.
 */
function partitionsOf(grudge: Grudge): FaultAction[] {
  const nodes = [...new Set([...grudge.keys(), ...[...grudge.values()].flat()])].sort();
  const drops = (node: string, other: string): boolean => grudge.get(node)?.includes(other) === true;
  const hears = (node: string, other: string): boolean => !drops(node, other) && !drops(other, node);
  const groups: string[][] = [];
  // A node that can communicate with all others is a bridge and belongs to no group.
  for (const node of nodes.filter((one) => nodes.some((other) => !hears(one, other)))) {
    const group = groups.find(([first]) => hears(first!, node));
    if (group === undefined) groups.push([node]);
    else group.push(node);
  }
  const groupOf = (node: string): number => groups.findIndex((group) => group.includes(node));
  const isExact = nodes.every((node) =>
    nodes.every((other) => {
      const [mine, its] = [groupOf(node), groupOf(other)];
      return drops(node, other) === (mine !== its && mine !== -1 && its !== -1);
    }),
  );
  if (isExact) return [{ do: 'partition', shape: { groups } }];
  return [...grudge]
    .filter(([, others]) => others.length > 0)
    .map(([node, others]) => ({ do: 'partition', shape: { from: [...others], to: node } }));
}
