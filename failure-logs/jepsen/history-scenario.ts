import { UsageError, type AnyProtocol, type Micros } from '../../engine/index.js';
import type { History } from '../../engine/history.js';
import type { ScenarioInput } from '../../harness/index.js';
import { clientScript } from './client-script.js';
import { nemesisFaults, type TimedFault, type Untranslated } from './nemesis-faults.js';
import { STORED_TARGET_KEY } from '../../engine/faults/target-key.js';

type Faults = NonNullable<ScenarioInput['faults']>;

export interface HistoryReplayOptions {
  /** The names of the nodes in the history that are mapped to n1, n2, and so on. Default: all nodes, sorted by name. */
  readonly nodes?: readonly string[];
  /** The start of the window to replay, in microseconds since the start of the history. */
  readonly from: Micros;
  /** The length of the window, in microseconds. */
  readonly length: Micros;
  /** The speed-up factor. */
  readonly speed: number;
  readonly protocol: AnyProtocol;
}

/** A history's nemesis faults and client operations, with their original order and timing. */
export interface RelivedHistory {
  readonly faults: Faults;
  readonly script: NonNullable<ScenarioInput['script']>;
  /** Pairs of simulated and original node names. */
  readonly nodes: readonly (readonly [simulated: string, recorded: string])[];
  /** The events that could not be translated. */
  readonly untold: readonly Untranslated[];
}

export function scenarioOfHistory(
  history: History,
  { nodes, from: begin, length, speed, protocol }: HistoryReplayOptions,
): RelivedHistory {
  const { timedFaults, untold } = nemesisFaults(history);
  const clients = clientScript(history, protocol);
  const end = begin + length;
  const isInside = (time: number): boolean => time >= begin && time <= end;
  const lasting = (time: number): string => `${Math.round(time / speed) / 1_000} ms`;
  const names = nodes ?? usualNames(timedFaults.flatMap(({ action }) => nodesIn(action)));
  const simulated = new Map(names.map((name, place) => [name, `n${place + 1}`]));
  const faults = [...timedFaults]
    .sort((a, b) => a.from - b.from)
    .filter(
      (timedFault) =>
        isInside(timedFault.from) ||
        (timedFault.from < begin && (timedFault.to ?? end) > begin && isLasting(timedFault)),
    )
    .map(({ from: began, to, action, every }) => {
      const at = Math.max(began, begin);
      const left = Math.min(to ?? end, end) - at;
      const again =
        every === undefined ? {} : { every: `${every / 1_000} ms`, times: Math.ceil(left / speed / every) || 1 };
      const over = every !== undefined || to === null || to > end ? {} : { for: lasting(left) };
      return { ...renamed(action, simulated), at: lasting(at - begin), ...again, ...over } as unknown as Faults[number];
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

/**
 * True if the fault has a duration. A clock jump is instantaneous, so a jump that happened before the replayed window
 * is not replayed.
 */
function isLasting({ action }: TimedFault): boolean {
  return action.do !== 'clock' || action.driftPpm !== undefined;
}

/**
 * Returns the history's node names in the order in which they are mapped to n1, n2, … If the names already have that
 * form, they are kept, and any gaps in the numbering are filled. Otherwise the names are sorted.
 */
function usualNames(named: readonly string[]): readonly string[] {
  const names = [...new Set(named)].filter((name) => !isClient(name));
  const numbers = names.map((name) => Number(/^n([1-9]\d?)$/.exec(name)?.[1]));
  if (numbers.some(Number.isNaN)) return names.sort();
  return Array.from({ length: Math.max(0, ...numbers) }, (_, place) => `n${place + 1}`);
}

function isClient(name: string): boolean {
  return /^c\d+$/.test(name);
}

/** The fields of a fault that can contain node names. */
const NODE_FIELDS = [STORED_TARGET_KEY, 'from', 'to', 'shape'] as const;

function nodesIn(action: object): readonly string[] {
  return NODE_FIELDS.flatMap((place) => stringsIn((action as Readonly<Record<string, unknown>>)[place]));
}

function stringsIn(value: unknown): readonly string[] {
  if (typeof value === 'string') return [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(stringsIn) : [];
}

function renamed(action: object, names: ReadonlyMap<string, string>): object {
  const parts = Object.entries(action).map(([part, value]) => {
    const isPlace = (NODE_FIELDS as readonly string[]).includes(part);
    return [part, isPlace ? withRenamedNodes(value, names) : (value as unknown)];
  });
  return Object.fromEntries(parts) as object;
}

function withRenamedNodes(value: unknown, names: ReadonlyMap<string, string>): unknown {
  if (typeof value === 'string') {
    const name = isClient(value) ? value : names.get(value);
    if (name === undefined) throw new UsageError('record', `--nodes must include ${value}, because a fault affects it`);
    return name;
  }
  if (Array.isArray(value)) return value.map((item) => withRenamedNodes(item, names));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, withRenamedNodes(item, names)]));
}
