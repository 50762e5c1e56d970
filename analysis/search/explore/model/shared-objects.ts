import { isBytes } from '../../../../engine/content/bytes.js';
import { entriesOf } from './deep-copy.js';
import type { NodeState } from './node-state.js';

type Halves = Pick<NodeState, 'durable' | 'volatile'>;

/** The history of an object that some node's state has held. */
interface Origin {
  /** True if the object has entered a state twice, so that it comes from outside the handler that stored it. */
  isShared: boolean;
  /** The path at which a handler has modified it. */
  modifiedAt: string | undefined;
  /** The invariant whose memory refers to it. */
  keptBy: string | undefined;
  /** The objects that take its place in the states that represent its own. They count as shared or kept if it is. */
  standIns: Set<Origin> | undefined;
}

const COPY_ADVICE = 'store a copy made with clone';
const KEY_ADVICE = `keep it in one place and its key in the other, or if they need not change together, ${COPY_ADVICE}`;

/**
 * Detects states that are more than their contents. Exploration treats a state as a value, whereas the engine lets
 * handlers modify objects in place. The two agree unless a handler modifies an object to which there is a second
 * reference: after `committed = log`, appending to `log` changes `committed` on the engine, but not in the model.
 */
export class SharedObjects {
  /** The first problem found. */
  problem: string | undefined;
  private readonly origins = new WeakMap<object, Origin>();
  /** The objects of the state that was checked last, and those of them that it refers to more than once. */
  private latest: { readonly state: Halves; readonly objects: Set<object>; readonly repeated: Set<object> } | undefined;

  /** Notes a value that the protocol's `durable()` or `volatile()` has returned. */
  noteFresh(half: object): void {
    for (const object of this.objectsOf([half])) this.introduce(object);
  }

  /** Checks an invariant's memory, which on the engine would follow the changes of the node states that it refers to. */
  noteMemory(invariant: string, memory: unknown, views: readonly object[]): void {
    const seen = new Set<object>();
    const visit = (value: unknown): void => {
      if (typeof value !== 'object' || value === null || seen.has(value)) return;
      seen.add(value);
      const origin = this.origins.get(value);
      if (views.includes(value))
        this.problem ??= `the invariant "${invariant}" keeps a view of a node in its memory; store the node's id instead`;
      else if (origin !== undefined) this.passOn({ isShared: false, keptBy: invariant }, origin);
      else if (value instanceof Set || value instanceof Map) for (const item of value) visit(item);
      else if (!isBytes(value)) Object.values(value).forEach(visit);
    };
    visit(memory);
  }

  /**
   * Notes that the search continues from `representative` in place of an equal state. For example, if one step stores a
   * shared constant `[]` and another a new `[]`, later handlers are tried on only one of the two lists.
   */
  noteState(state: NodeState, representative: NodeState): void {
    const link = (own: unknown, other: unknown): void => {
      if (typeof own !== 'object' || own === null || typeof other !== 'object' || other === null) return;
      // An object without an origin was not made by a handler, but by renaming, by another thread or by a paused run.
      const origin = this.origins.get(own);
      if (own === other ? origin !== undefined : origin === undefined) return;
      const standIn = this.origins.get(other) ?? this.newOrigin(other);
      if (origin !== undefined) {
        if (origin.standIns?.has(standIn) === true) return;
        (origin.standIns ??= new Set()).add(standIn);
        this.passOn(origin, standIn);
      }
      if (isBytes(own)) return;
      for (const [key, item] of entriesOf(own))
        link(item, other instanceof Map ? other.get(key) : Reflect.get(other, key as string));
    };
    link(state.durable, representative.durable);
    link(state.volatile, representative.volatile);
  }

  /**
   * Checks a step that has changed its node's state.
   * @param modified the objects of `before` that the handler modified
   */
  check(before: NodeState, after: Halves, modified: readonly object[]): void {
    if (this.latest?.state !== before) {
      const repeated = new Set<object>();
      this.latest = { state: before, objects: this.objectsOf(rootsOf(before), repeated), repeated };
    }
    const old = this.latest.objects;
    const present = this.objectsOf(rootsOf(after));
    for (const object of modified) {
      if (present.has(object) || this.latest.repeated.has(object)) {
        const paths = pathsTo(object, before).slice(0, 2).join(' and ');
        this.problem ??= `${paths} of ${before.id} are the same object, which a handler modifies; ${KEY_ADVICE}`;
      }
      const origin = this.origins.get(object);
      if (origin !== undefined && origin.modifiedAt === undefined) {
        origin.modifiedAt = pathsTo(object, before)[0];
        this.checkOrigin(origin);
      }
    }
    for (const object of present) if (!old.has(object)) this.introduce(object);
  }

  private introduce(object: object): void {
    const origin = this.origins.get(object);
    if (origin === undefined) this.newOrigin(object);
    else this.passOn({ isShared: true, keptBy: undefined }, origin);
  }

  private newOrigin(object: object): Origin {
    const origin = { isShared: false, modifiedAt: undefined, keptBy: undefined, standIns: undefined };
    this.origins.set(object, origin);
    return origin;
  }

  /** Notes second references to an object, and so to its stand-ins. */
  private passOn({ isShared, keptBy }: Pick<Origin, 'isShared' | 'keptBy'>, first: Origin): void {
    const waiting = [first];
    for (const origin of waiting) {
      if ((origin.isShared || !isShared) && (origin.keptBy !== undefined || keptBy === undefined)) continue;
      origin.isShared ||= isShared;
      origin.keptBy ??= keptBy;
      this.checkOrigin(origin);
      for (const standIn of origin.standIns ?? []) waiting.push(standIn);
    }
  }

  private checkOrigin({ isShared, modifiedAt, keptBy }: Origin): void {
    if (keptBy !== undefined && modifiedAt !== undefined)
      this.problem ??= `a handler modifies ${modifiedAt}, which the invariant "${keptBy}" keeps in its memory; ${COPY_ADVICE}`;
    if (isShared && modifiedAt !== undefined)
      this.problem ??= `a handler modifies ${modifiedAt}, an object that other nodes or runs share; ${COPY_ADVICE}`;
  }

  private objectsOf(roots: readonly unknown[], repeated?: Set<object>): Set<object> {
    const objects = new Set<object>();
    const visit = (value: unknown): void => {
      if (typeof value === 'function') this.problem ??= "a node's state holds a function, which is not plain data";
      if (typeof value !== 'object' || value === null) return;
      if (objects.has(value)) return void repeated?.add(value);
      objects.add(value);
      if (Array.isArray(value) || value instanceof Map) (value as unknown[]).forEach(visit);
      else if (hasPlainPrototype(value)) for (const key in value) visit(value[key]);
      else if (!(value instanceof Set || isBytes(value)))
        this.problem ??= `a node's state holds an instance of ${value.constructor.name}, which is not plain data`;
    };
    roots.forEach(visit);
    return objects;
  }
}

function rootsOf({ durable, volatile }: Halves): object[] {
  return [durable, volatile];
}

/** The prototype is not compared with `Object.prototype`, because test runners have several realms. */
function hasPlainPrototype(value: object): value is Record<string, unknown> {
  if (value.constructor === Object) return true;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

function pathsTo(target: object, { durable, volatile }: Halves): string[] {
  const seen = new Set<object>();
  const search = (value: unknown, path: string): string[] => {
    if (value === target) return [path];
    if (typeof value !== 'object' || value === null || isBytes(value) || seen.has(value)) return [];
    seen.add(value);
    return entriesOf(value).flatMap(([key, item]) => search(item, `${path}.${String(key)}`));
  };
  return [...search(durable, 'durable'), ...search(volatile, 'volatile')];
}
