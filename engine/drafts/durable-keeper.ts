import { isObject } from '../../base/objects.js';
import { isBytes } from '../content/bytes.js';
import { behindDraft, partOf, type DraftKeeper } from '../content/container-draft.js';

/**
 * Creates the keeper for runs in which only `durable` is drafted. Searching `volatile` for drafts after every step would
 * be slow, so they stay there and go on working.
 *
 * @param durable returns the durable state of the node that is taking a step
 */
export function durableKeeper(durable: () => object): DraftKeeper {
  return { superseded: new WeakSet(), holds: (object) => contains(durable(), object) };
}

function contains(state: object, object: object): boolean {
  // A Set visits the members that are added during the iteration, and each only once.
  const parts = new Set([behindDraft(state)]);
  for (const part of parts) {
    if (part === object) return true;
    const children = part instanceof Map ? part.values() : isBytes(part) ? [] : Object.values(part);
    // A draft of an earlier step has just been moved back, and is not a second reference.
    for (const child of children)
      if (isObject(child) && partOf(child)?.step.over !== true) parts.add(behindDraft(child));
  }
  return false;
}
