import { isRecord } from '../../base/objects.js';
import type { History, HistoryEvent, Value } from '../../engine/history.js';

/** The key of an object in one of several independent groups of nodes. Without `key`, the group has one object. */
type GroupKey = { readonly '#group': string; readonly key?: Value };

export function groupKey(group: string, key?: Value): GroupKey {
  return { '#group': group, ...(key !== undefined && { key }) };
}

export function isGroupKey(key: unknown): key is GroupKey {
  return isRecord(key) && typeof key['#group'] === 'string';
}

/** Returns the key as the client has sent it. */
export function keyWithinGroup(key: Value | undefined): Value | undefined {
  return isGroupKey(key) ? key.key : key;
}

/** Adds an event's group to its key, so that the groups are checked separately. */
export function withGroupKey(event: HistoryEvent): HistoryEvent {
  const { nodeGroup: group, key } = event;
  return group === undefined || hasGroup(key, group) ? event : { ...event, key: groupKey(group, key) };
}

/** Adds the group to the key of each step of each transaction. No transaction spans two groups. */
export function withGroupsInSteps(history: History): History {
  if (history.every(({ nodeGroup }) => nodeGroup === undefined)) return history;
  return history.map((event) => {
    const { nodeGroup: group, value } = event;
    if (group === undefined || !Array.isArray(value)) return event;
    const withGroup = (step: Value): Value =>
      Array.isArray(step) && step.length >= 2 && !hasGroup(step[1], group)
        ? (step as readonly Value[]).with(
            1,
            `${typeof step[1] === 'string' ? step[1] : JSON.stringify(step[1])}@${group}`,
          )
        : step;
    return { ...event, value: (value as readonly Value[]).map(withGroup) };
  });
}

/** A `$key`, such as `x@n4`, already has its group. */
function hasGroup(key: unknown, group: string): boolean {
  return isGroupKey(key) || (typeof key === 'string' && key.includes(`@${group}`));
}
