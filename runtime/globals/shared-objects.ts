import { AsyncResource } from 'node:async_hooks';
import { EventEmitter } from 'node:events';
import type * as Http from 'node:http';
import type * as Net from 'node:net';
import stream from 'node:stream';
import { inspect } from 'node:util';
import { realModule } from '../modules/built-in-module.js';
import { simulatedDate } from './clocks.js';
import { globalObject } from './own-globals.js';
import { patchFunction, realGlobal, type Patch } from './patch.js';

// The processes of a run share the standard classes, and so see each other's polyfills. Such changes are undone when
// the engine leaves the run, and made again when it returns.

const GLOBAL_CLASSES =
  'Object Function Array Number Boolean String Symbol BigInt RegExp Error Promise Map Set WeakMap Uint8Array ' +
  'ArrayBuffer Buffer URL EventTarget AbortSignal';
const GLOBAL_OBJECTS = 'JSON Math Reflect';

/** The default of Node 22 and later. Node 20 has 16 KiB, which would give other runs. */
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

/** The state of one property. Without a descriptor, the property is absent. */
type Property = readonly [owner: object, key: PropertyKey, descriptor: PropertyDescriptor | undefined];

/** The changes that the processes of one run have made. */
export interface SharedChanges {
  properties: readonly Property[];
  settings: readonly number[];
}

export function noChanges(): SharedChanges {
  return { properties: [], settings: SETTINGS.map(([initial]) => initial) };
}

/** A record of an object's properties. */
class Snapshot {
  /** False until a program defines a property. Until then, reading a value cannot call one of its getters. */
  isRedefined = false;
  private keys = new Set<PropertyKey>();
  private properties: Property[] = [];

  /** @param compared the keys whose values are compared. Default: all. */
  constructor(
    private readonly owner: object,
    private readonly compared?: readonly string[],
  ) {}

  /** Returns the recorded state of the properties that have changed. */
  differences(): Property[] {
    const { owner, keys } = this;
    const changed = this.properties.filter(this.isRedefined ? hasChanged : hasOtherValue);
    const current = Reflect.ownKeys(owner);
    if (changed.length === 0 && current.length === keys.size) return changed;
    return [...changed, ...current.filter((key) => !keys.has(key)).map((key): Property => [owner, key, undefined])];
  }

  update(): void {
    this.isRedefined = false;
    if (this.differences().length === 0) return;
    this.keys = new Set(Reflect.ownKeys(this.owner));
    this.properties = [...(this.compared ?? this.keys)].map((key) => propertyOf(this.owner, key));
  }
}

function propertyOf(owner: object, key: PropertyKey): Property {
  return [owner, key, Object.getOwnPropertyDescriptor(owner, key)];
}

function hasChanged([owner, key, before]: Property): boolean {
  const now = Object.getOwnPropertyDescriptor(owner, key);
  return !Object.is(now?.value, before?.value) || now?.get !== before?.get;
}

/** This is several times faster than `hasChanged`. */
function hasOtherValue(property: Property): boolean {
  const [owner, key, before] = property;
  return before?.writable === true
    ? (owner as Record<PropertyKey, unknown>)[key] !== before.value
    : hasChanged(property);
}

function assign([owner, key, descriptor]: Property): void {
  if (descriptor === undefined) Reflect.deleteProperty(owner, key);
  else Reflect.defineProperty(owner, key, descriptor);
}

/** The objects that packages are known to change. */
export class SharedObjects {
  private readonly snapshots = new Map<unknown, Snapshot>();

  constructor() {
    const globals = (names: string): object[] =>
      names.split(' ').map((name) => Reflect.get(realGlobal, name) as object);
    const { IncomingMessage, OutgoingMessage, ServerResponse, Server } = realModule<typeof Http>('http');
    const net = realModule<typeof Net>('net');
    const classes = [...globals(GLOBAL_CLASSES), simulatedDate(), EventEmitter, stream];
    const others = [
      ...[stream.Readable, stream.Writable, stream.Duplex, stream.Transform, AsyncResource],
      ...[IncomingMessage, OutgoingMessage, ServerResponse, Server, net.Socket, net.Server],
    ];
    const prototypes = [...classes, ...others].map((one) => Reflect.get(one, 'prototype') as object);
    for (const owner of [...classes, ...prototypes, ...globals(GLOBAL_OBJECTS), inspect.defaultOptions]) {
      this.snapshots.set(owner, new Snapshot(owner));
    }
    // Not all globals can be compared, because reading some of them loads large modules.
    const names = `${GLOBAL_CLASSES} ${GLOBAL_OBJECTS}`.split(' ');
    this.snapshots.set(realGlobal, new Snapshot(realGlobal, names));
  }

  /**
   * Makes a run's earlier changes again.
   * @returns a function that undoes all of the run's changes, and records them in `changes`
   */
  enter(changes: SharedChanges): () => void {
    const snapshots = [...this.snapshots.values()];
    const realSettings = SETTINGS.map(([, get]) => get());
    for (const snapshot of snapshots) snapshot.update();
    for (const property of changes.properties) {
      this.snapshots.get(property[0])!.isRedefined = true;
      assign(property);
    }
    SETTINGS.forEach(([, , set], i) => set(changes.settings[i]!));
    return () => {
      const originals = snapshots.flatMap((snapshot) => snapshot.differences());
      changes.properties = originals.map(([owner, key]) => propertyOf(owner, key));
      changes.settings = SETTINGS.map(([, get]) => get());
      originals.forEach(assign);
      SETTINGS.forEach(([, , set], i) => set(realSettings[i]!));
    };
  }

  /** Keeps every change reversible: new properties of shared objects are configurable, and freezing has no effect. */
  patches(): Patch[] {
    const isShared = (target: unknown): boolean => this.snapshots.has(target);
    const define = (owner: object): Patch =>
      patchFunction(owner, 'defineProperty', ({ process, original }, target: object, key: string, given: object) => {
        if (!isShared(target)) return original(target, key, given);
        if (target === realGlobal) return original(process.local(globalObject), key, given);
        this.snapshots.get(target)!.isRedefined = true;
        const configurable = Object.getOwnPropertyDescriptor(target, key)?.configurable ?? true;
        return original(target, key, { ...given, configurable });
      });
    return [
      define(Object),
      define(Reflect),
      patchFunction(Object, 'defineProperties', ({ original }, target: object, given: PropertyDescriptorMap) => {
        if (!isShared(target)) return original(target, given);
        for (const key of Reflect.ownKeys(given)) Object.defineProperty(target, key, given[key]!);
        return target;
      }),
      ...['freeze', 'seal', 'preventExtensions'].map((name) =>
        patchFunction(Object, name, ({ original }, target) => (isShared(target) ? target : original(target))),
      ),
    ];
  }
}
