import { getOrInsert } from '../../base/maps.js';
import { isObject } from '../../base/objects.js';
import { isBytes } from '../content/bytes.js';
import { partOf, type DraftScope, type SharingWatch } from '../content/container-draft.js';

/*
 * A state may hold one object in two places, as after `byId.set(id, job); queue.push(job)`. A later change of the job
 * must then show in both, although its draft knows only the path by which the handler has reached it.
 *
 * Searching the whole state at every change would be slow. So an object becomes a suspect when a step stores it in a
 * second place, or moves it, and only the change of a suspect leads to a search.
 */

/** States are immutable, so a suspect stays one. Its next version becomes a suspect only if it is really shared. */
const suspects = new WeakSet<object>();

export interface NodeHalves {
  readonly durable: object;
  readonly volatile: object;
}

interface Place {
  readonly container: object;
  readonly key: unknown;
}

/** Finds the shared parts of a state that no step has made, such as an initial state. */
export function noteSharedParts(state: NodeHalves): void {
  for (const [part, places] of placesIn(state)) if (places.length > 1) suspects.add(part);
}

/** Keeps the shared parts of one node's state shared during one step. */
export class SharedParts implements SharingWatch {
  private newObjects: Set<object> | undefined;
  private places: ReadonlyMap<object, readonly Place[]> | undefined;

  constructor(private readonly before: NodeHalves) {}

  noteStored(stored: object, result: object): void {
    const isOld = partOf(stored) !== undefined || isBytes(stored);
    if (isOld || this.newObjects?.has(stored) === true) suspects.add(result);
    else (this.newObjects ??= new Set()).add(stored);
  }

  noteChanged(original: object, version: object, step: DraftScope): void {
    // After a search, drafts without a parent exist, which must reach their containers in this way too.
    if (this.places === undefined && !suspects.has(original)) return;
    this.places ??= placesIn(this.before);
    const places = this.places.get(original) ?? [];
    if (places.length > 1) suspects.add(version);
    for (const { container, key } of places) partOf(step.draftOf(container, null, step))!.follow(key, original);
  }
}

function placesIn(state: NodeHalves): Map<object, Place[]> {
  const places = new Map<object, Place[]>([[state, []]]);
  for (const container of places.keys()) {
    if (isBytes(container)) continue;
    const entries =
      container instanceof Map || Array.isArray(container) ? container.entries() : Object.entries(container);
    for (const [key, child] of entries as Iterable<[unknown, unknown]>)
      if (isObject(child)) getOrInsert(places, child, () => []).push({ container, key });
  }
  return places;
}
