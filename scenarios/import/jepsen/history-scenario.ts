import { UsageError, type AnyProtocol, type Micros } from '../../../engine/index.js';
import type { History } from '../../../engine/history.js';
import type { ScenarioInput } from '../../index.js';
import { clientScript } from './client-script.js';
import { nemesisFaults, type Strike, type Untold } from './nemesis-faults.js';

type Faults = NonNullable<ScenarioInput['faults']>;

export interface HistoryWish {
  /** Of the history, n1 first; default: in the order of their names. */
  readonly nodes?: readonly string[];
  /** In microseconds of the history, and for how long. */
  readonly from: Micros;
  readonly length: Micros;
  /** So much faster than it was. */
  readonly speed: number;
  readonly protocol: AnyProtocol;
}

/** The faults of a history's nemesis and the operations of its clients, in order and in their timing. */
export interface RelivedHistory {
  readonly faults: Faults;
  readonly script: NonNullable<ScenarioInput['script']>;
  /** By simulated node. */
  readonly nodes: readonly (readonly [simulated: string, recorded: string])[];
  /** What could not be translated. */
  readonly untold: readonly Untold[];
}

export function reliveHistory(
  history: History,
  { nodes, from: begin, length, speed, protocol }: HistoryWish,
): RelivedHistory {
  const { strikes, untold } = nemesisFaults(history);
  const clients = clientScript(history, protocol);
  const end = begin + length;
  const isInside = (time: number): boolean => time >= begin && time <= end;
  const lasting = (time: number): string => `${Math.round(time / speed) / 1_000} ms`;
  const names = nodes ?? usualNames(strikes.flatMap(({ deed }) => nodesIn(deed)));
  const simulated = new Map(names.map((name, place) => [name, `n${place + 1}`]));
  const faults = [...strikes]
    .sort((a, b) => a.from - b.from)
    .filter(
      (strike) => isInside(strike.from) || (strike.from < begin && (strike.to ?? end) > begin && isLasting(strike)),
    )
    .map(({ from: began, to, deed, every }) => {
      const at = Math.max(began, begin);
      const left = Math.min(to ?? end, end) - at;
      const again =
        every === undefined ? {} : { every: `${every / 1_000} ms`, times: Math.ceil(left / speed / every) || 1 };
      const over = every !== undefined || to === null || to > end ? {} : { for: lasting(left) };
      return { ...renamed(deed, simulated), at: lasting(at - begin), ...again, ...over } as unknown as Faults[number];
    });
  const script = clients.asked
    .filter(({ time }) => isInside(time))
    .map(({ time, ...operation }) => ({ at: lasting(time - begin), ...operation }));
  return {
    faults,
    script: script as RelivedHistory['script'],
    nodes: [...simulated].map(([recorded, name]) => [name, recorded]),
    untold: [...untold, ...clients.untold].filter(({ at }) => isInside(history[at]!.time)).sort((a, b) => a.at - b.at),
  };
}

/** A jump of a clock that was before the window is over. */
function isLasting({ deed }: Strike): boolean {
  return deed.do !== 'clock' || deed.driftPpm !== undefined;
}

/** Nodes that are called as ours are keep their names, also those to which nothing happened. Others follow in the order of theirs. */
function usualNames(named: readonly string[]): readonly string[] {
  const names = [...new Set(named)].filter((name) => !isClient(name));
  const numbers = names.map((name) => Number(/^n([1-9]\d?)$/.exec(name)?.[1]));
  if (numbers.some(Number.isNaN)) return names.sort();
  return Array.from({ length: Math.max(0, ...numbers) }, (_, place) => `n${place + 1}`);
}

function isClient(name: string): boolean {
  return /^c\d+$/.test(name);
}

/** All that say of a fault which nodes it is about. */
const PLACES = ['whom', 'from', 'to', 'shape'] as const;

function nodesIn(deed: object): readonly string[] {
  return PLACES.flatMap((place) => textsIn((deed as Readonly<Record<string, unknown>>)[place]));
}

function textsIn(value: unknown): readonly string[] {
  if (typeof value === 'string') return [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(textsIn) : [];
}

function renamed(deed: object, names: ReadonlyMap<string, string>): object {
  const parts = Object.entries(deed).map(([part, value]) => {
    const isPlace = (PLACES as readonly string[]).includes(part);
    return [part, isPlace ? inOtherNames(value, names) : (value as unknown)];
  });
  return Object.fromEntries(parts) as object;
}

function inOtherNames(value: unknown, names: ReadonlyMap<string, string>): unknown {
  if (typeof value === 'string') {
    const name = isClient(value) ? value : names.get(value);
    if (name === undefined) throw new UsageError('record', `--nodes leaves out ${value}, which had a fault`);
    return name;
  }
  if (Array.isArray(value)) return value.map((item) => inOtherNames(item, names));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, inOtherNames(item, names)]));
}
