import type { History, HistoryEvent, Value } from '../../engine/history.js';
import { DEFAULT_BUDGET, type Budget } from '../budget.js';
import { groupKey, isGroupKey } from '../history/group-key.js';
import { pairingOf } from '../history/operation.js';
import { HistoryError } from '../history/well-formed.js';
import { getOrInsert } from '../../base/maps.js';
import { ValueMap } from '../value-map.js';
import { showValue } from '../values.js';
import type { Workload, WorkloadResult } from './workload.js';

const KEYS_SHOWN = 5;

type KeyOf = (invocation: HistoryEvent) => Value | undefined;

/** The events of one key, and their positions in the whole history. */
interface KeyEvents {
  readonly key: Value;
  readonly events: HistoryEvent[];
  readonly places: number[];
}

/**
 * Extends a workload to histories with several keys, such as those of Jepsen's independent tests. Each key is checked
 * separately.
 */
export function eachKey<Options extends object>(workload: Workload<Options>): Workload<Options> {
  return eachPart(workload, ({ key }) => key);
}

/** Extends a workload to histories with several independent groups of nodes. Each group is checked separately. */
export function eachGroup(workload: Workload): Workload {
  return eachPart(workload, ({ nodeGroup }) => (nodeGroup === undefined ? undefined : groupKey(nodeGroup)));
}

function eachPart<Options extends object>(workload: Workload<Options>, keyOf: KeyOf): Workload<Options> {
  return {
    ...workload,
    judge(history, options) {
      const parts = partsOf(history, keyOf);
      if (parts === undefined) return workload.judge(history, options);
      const left: { -readonly [Name in keyof Budget]: Budget[Name] } = { ...DEFAULT_BUDGET, ...options?.budget };
      const results = parts.map((part) => {
        const result = located(part, () =>
          workload.judge(part.events, { ...(options as Options), budget: { ...left } }),
        );
        left.steps = Math.max(0, left.steps - result.steps);
        return [part.key, result] as const;
      });
      return merged(workload.name, results);
    },
  };
}

/**
 * Splits a history by key, or returns undefined if it has no keys. Events without a key, such as setup operations, are
 * dropped.
 */
function partsOf(history: History, keyOf: KeyOf): KeyEvents[] | undefined {
  if (!history.some((event) => keyOf(event) !== undefined && event.type === 'invoke' && event.process !== 'nemesis'))
    return undefined;
  // Validate the whole history first, since a defect may not be visible within one key.
  pairingOf(history);
  const parts = new ValueMap<KeyEvents>();
  const open = new Map<HistoryEvent['process'], KeyEvents | undefined>();
  for (const [at, event] of history.entries()) {
    if (event.process === 'nemesis') continue;
    if (event.type === 'invoke') open.set(event.process, partOf(parts, keyOf(event)));
    // A completion may omit the key, because the invocation already has it.
    const part = open.get(event.process);
    part?.events.push(event);
    part?.places.push(at);
  }
  return [...parts.values()];
}

function partOf(parts: ValueMap<KeyEvents>, key: Value | undefined): KeyEvents | undefined {
  if (key === undefined) return undefined;
  return getOrInsert(parts, key, () => ({ key, events: [], places: [] }));
}

/** Runs a check on one key, translating the positions in any `HistoryError` to the whole history. */
function located<T>({ places }: KeyEvents, judge: () => T): T {
  try {
    return judge();
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    throw new HistoryError(error.problems.map((problem) => ({ ...problem, at: places[problem.at] as number })));
  }
}

function merged(workload: string, results: readonly (readonly [Value, WorkloadResult])[]): WorkloadResult {
  const counts: Record<string, number> = {};
  for (const [, result] of results) {
    for (const [anomaly, count] of Object.entries(result.counts)) counts[anomaly] = (counts[anomaly] ?? 0) + count;
  }
  const withKey = (key: Value, text: string): string =>
    `${isGroupKey(key) ? `group ${key['#group']}` : `key ${showValue(key)}`}: ${text}`;
  const broken = results.filter(([, { verdict }]) => verdict === 'violation');
  const idle = results.filter(([, { comparedNothing }]) => comparedNothing === true);
  // A key with nothing to compare is a gap, unless the others have nothing either.
  const gaps = idle.length < results.length ? idle : [];
  const open = results.filter((entry) => entry[1].verdict === 'undecided' && !gaps.includes(entry));
  const [first] = broken.length > 0 ? [] : open;
  // Each limit is reported for one key only.
  const limits = new Map(
    results.flatMap(([key, { notChecked = [] }]) =>
      notChecked.map(({ check, reason }) => [check, withKey(key, reason)] as const),
    ),
  );
  for (const [key, result] of gaps.slice(0, 1))
    limits.set(isGroupKey(key) ? 'some groups' : 'some keys', withKey(key, result.open!));
  return {
    workload,
    verdict: broken.length > 0 ? 'violation' : open.length > 0 ? 'undecided' : 'ok',
    operations: results.reduce((sum, [, { operations }]) => sum + operations, 0),
    findings: broken
      .slice(0, KEYS_SHOWN)
      .flatMap(([key, { findings }]) => findings.map((one) => ({ ...one, says: withKey(key, one.says) }))),
    counts,
    notes: results.slice(0, KEYS_SHOWN).flatMap(([key, { notes }]) => notes.map((note) => withKey(key, note))),
    ...(limits.size > 0 && { notChecked: Array.from(limits, ([check, reason]) => ({ check, reason })) }),
    steps: results.reduce((sum, [, { steps }]) => sum + steps, 0),
    memoryBytes: results.reduce((most, [, { memoryBytes }]) => Math.max(most, memoryBytes), 0),
    ...(first?.[1].open !== undefined && { open: withKey(first[0], first[1].open) }),
    ...(idle.length === results.length && { comparedNothing: true }),
    ...(first?.[1].exhausted !== undefined && { exhausted: first[1].exhausted }),
  };
}
