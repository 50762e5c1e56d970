import { EventEmitter } from 'node:events';
import stream from 'node:stream';
import { globalObject } from './own-globals.js';
import { patchFunction, realGlobal, type Patch } from './patch.js';
import { Snapshot } from './snapshot.js';

// The processes of a run share the standard classes and those of Node's modules, and so see each other's polyfills. Such
// changes are undone when the engine leaves the run, and made again when it returns.

/** Node's default, except on Windows. */
const HIGH_WATER_MARK_BYTES = 64 * 1024;

/** Node's settings that are not stored in a property, with the value that each run starts with. */
const SETTINGS: readonly (readonly [initial: number, get: () => number, set: (value: number) => void])[] = [
  [10, () => EventEmitter.defaultMaxListeners, (value) => (EventEmitter.defaultMaxListeners = value)],
  [16, () => stream.getDefaultHighWaterMark(true), (value) => stream.setDefaultHighWaterMark(true, value)],
  [
    HIGH_WATER_MARK_BYTES,
    () => stream.getDefaultHighWaterMark(false),
    (value) => stream.setDefaultHighWaterMark(false, value),
  ],
];

/** The prototypes of tables, such as `http.STATUS_CODES`. */
const TABLE_PROTOTYPES: readonly unknown[] = [null, Object.prototype, Array.prototype];

/** The changes that the processes of one run have made. */
export interface SharedChanges {
  objects: readonly Snapshot[];
  settings: readonly number[];
  /** The objects that a program has asked to freeze or seal. */
  readonly frozen: Set<unknown>;
}

export function noChanges(): SharedChanges {
  return { objects: [], settings: SETTINGS.map(([initial]) => initial), frozen: new Set() };
}

interface Watched {
  /** The state outside runs. */
  original: Snapshot;
  /** True if the run may have changed the object in a way that `isCurrent` misses. */
  isRedefined: boolean;
}

/** The functions, prototypes and tables that programs can reach, and that outlive a run. */
class SharedObjects {
  private readonly watched: Watched[] = [];
  private readonly byOwner = new Map<unknown, Watched>();
  private frozen = new Set<unknown>();

  /**
   * Starts to watch a value, and whatever it leads to without a call of a getter. Of an instance of a class, only the
   * prototypes are watched, because its fields are the host's state. Call it before a program can get hold of the value.
   */
  watch<T>(root: T): T {
    const found = new Set<object>();
    const visit = (value: unknown, isPrototype = false): void => {
      if (Object(value) !== value || value === realGlobal || this.byOwner.has(value)) return;
      const prototype: unknown = Object.getPrototypeOf(value);
      if (isPrototype || typeof value === 'function' || TABLE_PROTOTYPES.includes(prototype))
        found.add(value as object);
      else visit(prototype, true);
    };
    visit(root);
    for (const owner of found) {
      this.add(new Snapshot(owner));
      visit(Object.getPrototypeOf(owner), true);
      for (const key of Reflect.ownKeys(owner))
        visit(Object.getOwnPropertyDescriptor(owner, key)!.value, key === 'prototype');
    }
    return root;
  }

  /** Watches the variables of the real global object, which a program can assign by their bare names. */
  watchGlobalVariables(): void {
    this.add(new Snapshot(realGlobal, true));
  }

  /**
   * Makes a run's earlier changes again.
   * @returns a function that undoes all of the run's changes, and records them in `changes`
   */
  enter(changes: SharedChanges): () => void {
    const realSettings = SETTINGS.map(([, get]) => get());
    for (const one of this.watched) if (!one.original.isCurrent()) this.acceptHostChanges(one);
    SETTINGS.forEach(([, , set], i) => set(changes.settings[i]!));
    this.frozen = changes.frozen;
    for (const { owner } of changes.objects) this.byOwner.get(owner)!.isRedefined = true;
    changes.objects.forEach((changed) => changed.restore());
    return () => {
      changes.objects = this.undo();
      changes.settings = SETTINGS.map(([, get]) => get());
      SETTINGS.forEach(([, , set], i) => set(realSettings[i]!));
    };
  }

  /** Keeps every change reversible: new properties of shared objects are configurable, and freezing has no effect. */
  patches(): Patch[] {
    const isShared = (target: unknown): boolean => this.byOwner.has(target);
    const define = (owner: object): Patch =>
      patchFunction(owner, 'defineProperty', ({ process, original }, target: object, key: string, given: object) => {
        if (!isShared(target)) return original(target, key, given);
        if (target === realGlobal) return original(process.local(globalObject), key, given);
        this.byOwner.get(target)!.isRedefined = true;
        const { configurable = true, writable } = Object.getOwnPropertyDescriptor(target, key) ?? {};
        // A property that is not configurable could never be made writable again.
        return original(target, key, { ...given, configurable, ...(!configurable && writable && { writable }) });
      });
    const freeze = (name: string): Patch =>
      patchFunction(Object, name, ({ original }, target) =>
        isShared(target) ? (this.frozen.add(target), target) : original(target),
      );
    // A recursive freeze relies on these answers to get out of cycles, such as `String.prototype.constructor`.
    const isFrozen = (name: string): Patch =>
      patchFunction(Object, name, ({ original }, target) => this.frozen.has(target) || original(target));
    return [
      define(Object),
      define(Reflect),
      patchFunction(Object, 'defineProperties', ({ original }, target: object, given: PropertyDescriptorMap) => {
        if (!isShared(target)) return original(target, given);
        for (const key of Reflect.ownKeys(given)) Object.defineProperty(target, key, given[key]!);
        return target;
      }),
      ...['freeze', 'seal'].map(freeze),
      ...['isFrozen', 'isSealed'].map(isFrozen),
      patchFunction(Object, 'preventExtensions', ({ original }, target) =>
        isShared(target) ? target : original(target),
      ),
      patchFunction(Reflect, 'preventExtensions', ({ original }, target) => isShared(target) || original(target)),
    ];
  }

  /** The host's own changes between runs, such as its polyfills, must stay. Programs share the new methods too. */
  private acceptHostChanges(one: Watched): void {
    one.original = one.original.retake();
    const { owner } = one.original;
    if (owner === realGlobal) return;
    for (const key of Reflect.ownKeys(owner)) {
      const value: unknown = Object.getOwnPropertyDescriptor(owner, key)!.value;
      if (typeof value === 'function') this.watch(value);
    }
  }

  private add(original: Snapshot): void {
    const one = { original, isRedefined: false };
    this.watched.push(one);
    this.byOwner.set(original.owner, one);
  }

  /** Returns the state in which the run left each changed object. The methods of arrays may be among the changes. */
  private undo(): Snapshot[] {
    const changed: Snapshot[] = [];
    const originals: Snapshot[] = [];
    for (let i = 0; i < this.watched.length; i++) {
      const one = this.watched[i]!;
      if (!one.isRedefined && one.original.isCurrent()) continue;
      one.isRedefined = false;
      changed[changed.length] = one.original.retake();
      originals[originals.length] = one.original;
    }
    // A proxy and its target are watched separately, so nothing is restored until everything has been recorded.
    for (let i = 0; i < originals.length; i++) originals[i]!.restore();
    return changed;
  }
}

export const sharedObjects = new SharedObjects();
