import { append } from '../../base/maps.js';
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
  const parts = new Set<object>([state]);
  const note = (child: object): void => {
    if (parts.has(child)) suspects.add(child);
    else parts.add(child);
  };
  for (const part of parts) forEachChild(part, note);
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
    this.places ??= pathsToSuspects(this.before);
    const places = this.places.get(original) ?? [];
    if (places.length > 1) suspects.add(version);
    for (const { container, key } of places) partOf(step.draftOf(container, null, step))!.follow(key, original);
  }
}

/** Returns the places of each suspect, and of each object that has one within it. Only a suspect can have several. */
function pathsToSuspects(state: NodeHalves): Map<object, Place[]> {
  const places = new Map<object, Place[]>();
  let suspectsMet = 0;
  const visit = (child: object, key: unknown, container: object): void => {
    if (suspects.has(child)) {
      suspectsMet++;
      const isFirstPlace = append(places, child, { container, key }) === 0;
      if (isFirstPlace) forEachChild(child, visit);
      return;
    }
    const metBefore = suspectsMet;
    forEachChild(child, visit);
    if (suspectsMet > metBefore) places.set(child, [{ container, key }]);
  };
  forEachChild(state, visit);
  return places;
}

function forEachChild(container: object, visit: (child: object, key: unknown, container: object) => void): void {
  if (Array.isArray(container) || container instanceof Map) {
    container.forEach((child: unknown, key: unknown) => {
      if (isObject(child)) visit(child, key, container);
    });
  } else if (!isBytes(container)) {
    for (const key in container) {
      const child = (container as Record<string, unknown>)[key];
      if (isObject(child)) visit(child, key, container);
    }
  }
}
