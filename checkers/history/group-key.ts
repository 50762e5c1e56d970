import { isRecord } from '../../base/objects.js';
import type { HistoryEvent, Value } from '../../engine/history.js';

/** The key of an object in one of several independent groups of nodes. Without `key`, the group has one object. */
type GroupKey = { readonly '#group': string; readonly key?: Value };

export function isGroupKey(key: unknown): key is GroupKey {
  return isRecord(key) && typeof key['#group'] === 'string';
}

/** Returns the key as the client has sent it. */
export function keyWithinGroup(key: Value | undefined): Value | undefined {
  return isGroupKey(key) ? key.key : key;
}

/** Adds an event's group to its key, so that the groups are checked separately. A `$key`, such as `x@n4`, already has it. */
export function withGroupKey(event: HistoryEvent): HistoryEvent {
  const { nodeGroup: group, key } = event;
  if (group === undefined || isGroupKey(key) || (typeof key === 'string' && key.includes(`@${group}`))) return event;
  return { ...event, key: { '#group': group, ...(key !== undefined && { key }) } };
}
