import type { Endpoint, EventId, PendingIndex } from '../kernel/numbers.js';
import type { Immutable } from './memento.js';
import { NONE } from '../trace/log.js';
import type { Plain } from '../protocol/shape.js';
import type { Micros } from '../time.js';

const FIRST_CAPACITY = 64;
const DOUBLING_MAX = 1 << 16;
const STOPPED = -1;

/**
 * The timers of all nodes, stored in parallel arrays. Some timers are reset often; for example, an election timeout is
 * reset on every heartbeat. A timer keeps its existing queue entry when it is reset. If that entry pops before the new
 * due time, it is simply pushed again. This is twice as fast as cancelling the entry and pushing a new one on every
 * reset.
 */
export class Timers {
  static readonly immutable: Immutable = { payloads: 'items', keys: 'items' };
  node = new Int32Array(FIRST_CAPACITY);
  name = new Int32Array(FIRST_CAPACITY);
  /** The event that last set the timer. */
  cause = new Int32Array(FIRST_CAPACITY);
  /** The due time in virtual time (not on the node's clock), or `STOPPED`. */
  private due = new Float64Array(FIRST_CAPACITY);
  /** The time and index of the timer's queue entry. The index is `NONE` if there is no entry. */
  private queuedAt = new Float64Array(FIRST_CAPACITY);
  private entry = new Int32Array(FIRST_CAPACITY);
  /** For the slot of a keyed timer, its key and the number of keyed slots that were allocated before it. */
  private readonly keys = new Map<number, { readonly key: string; readonly order: number }>();
  private keyedCount = 0;
  private readonly payloads = new Map<number, Plain>();
  private slots = 0;
  /**
   * The slots of timers without a key. Element `node × names + name` holds the slot plus 1, or 0 if no slot is
   * allocated. The slots of keyed timers are in `keyed`.
   */
  private plainSlots: Int32Array;
  private namesKnown: number;
  /** Element `node × names + name` holds the slots by key. */
  private readonly keyed: (Map<string, number> | undefined)[] = [];
  private readonly freed: number[] = [];

  /** @param names the number of timer names in all versions of the protocol */
  constructor(nodes: number, names: number) {
    this.namesKnown = names;
    this.plainSlots = new Int32Array(nodes * names);
  }

  /** Returns the slot of a node's timer, creating it on first use. */
  slot(node: Endpoint, name: number, key: string | undefined): number {
    if (key !== undefined) return this.keyedSlot(node, name, key);
    const at = node * this.namesKnown + name;
    const known = this.plainSlots[at]!;
    if (known > 0) return known - 1;
    const slot = this.make(node, name);
    this.plainSlots[at] = slot + 1;
    return slot;
  }

  /**
   * Sets a timer.
   * @returns true if the caller must push a queue entry at `due` and then call `pushed`
   */
  set(slot: number, due: Micros, payload: Plain, cause: EventId): boolean {
    this.due[slot] = due;
    this.cause[slot] = cause;
    if (payload !== undefined) this.payloads.set(slot, payload);
    else if (this.payloads.size > 0) this.payloads.delete(slot);
    return this.entry[slot] === NONE || this.queuedAt[slot]! > due;
  }

  /** Changes the due time of a running timer. The return value has the same meaning as in `set`. */
  move(slot: number, due: Micros): boolean {
    this.due[slot] = due;
    return this.entry[slot] === NONE || this.queuedAt[slot]! > due;
  }

  pushed(slot: number, at: Micros, entry: PendingIndex): void {
    this.queuedAt[slot] = at;
    this.entry[slot] = entry;
  }

  isRunning(slot: number): boolean {
    return this.due[slot] !== STOPPED;
  }

  cancel(slot: number): void {
    this.due[slot] = STOPPED;
    this.payloads.delete(slot);
  }

  /**
   * Called when a queue entry for this slot pops.
   * @returns `fire` if the timer is due; `ignore` if it was cancelled or rescheduled with a different entry; or, if it
   *   was postponed, the time at which to push the entry again
   */
  popped(slot: number, entry: PendingIndex, now: Micros): 'fire' | 'ignore' | Micros {
    if (this.entry[slot] !== entry) return 'ignore';
    this.entry[slot] = NONE;
    const due = this.due[slot]!;
    if (due === STOPPED) {
      this.forget(slot);
      return 'ignore';
    }
    if (due > now) return due;
    this.due[slot] = STOPPED;
    return 'fire';
  }

  /** Removes and returns the payload of a timer that is firing. */
  takePayload(slot: number): Plain {
    if (this.payloads.size === 0) return undefined;
    const payload = this.payloads.get(slot);
    if (payload !== undefined) this.payloads.delete(slot);
    return payload;
  }

  payload(slot: number): Plain {
    return this.payloads.get(slot);
  }

  /** Returns the due time of the entry's timer, or null if the entry is stale. */
  dueOf(slot: number, entry: PendingIndex): Micros | null {
    const due = this.due[slot]!;
    return this.entry[slot] !== entry || due === STOPPED ? null : due;
  }

  key(slot: number): string | undefined {
    return this.keys.size === 0 ? undefined : this.keys.get(slot)?.key;
  }

  /** Frees the slot of a keyed timer that is neither running nor queued, because its key may never be used again. */
  forget(slot: number): void {
    if (this.keys.size === 0) return;
    const key = this.keys.get(slot)?.key;
    if (key === undefined || this.entry[slot] !== NONE || this.due[slot] !== STOPPED) return;
    this.keyed[this.node[slot]! * this.namesKnown + this.name[slot]!]!.delete(key);
    this.keys.delete(slot);
    this.freed.push(slot);
  }

  /** Returns a node's running timers. */
  running(node: Endpoint): { readonly slot: number; readonly due: Micros }[] {
    const plain: number[] = [];
    const keyed: number[] = [];
    for (let at = node * this.namesKnown; at < (node + 1) * this.namesKnown; at++) {
      if (this.plainSlots[at]! > 0) plain.push(this.plainSlots[at]! - 1);
      for (const slot of this.keyed[at]?.values() ?? []) if (this.isRunning(slot)) keyed.push(slot);
    }
    keyed.sort((a, b) => this.keys.get(a)!.order - this.keys.get(b)!.order);
    return [...plain.filter((slot) => this.isRunning(slot)), ...keyed].map((slot) => ({ slot, due: this.due[slot]! }));
  }

  cancelAll(node: Endpoint): void {
    for (const { slot } of this.running(node)) this.cancel(slot);
  }

  private keyedSlot(node: Endpoint, name: number, key: string): number {
    const known = (this.keyed[node * this.namesKnown + name] ??= new Map());
    let slot = known.get(key);
    if (slot === undefined) {
      slot = this.make(node, name);
      known.set(key, slot);
      this.keys.set(slot, { key, order: this.keyedCount++ });
    }
    return slot;
  }

  private make(node: Endpoint, name: number): number {
    const slot = this.freed.pop() ?? this.slots++;
    if (slot === this.node.length) this.grow();
    this.node[slot] = node;
    this.name[slot] = name;
    this.due[slot] = STOPPED;
    this.entry[slot] = NONE;
    return slot;
  }

  private grow(): void {
    const capacity = Math.ceil(this.node.length * (this.node.length < DOUBLING_MAX ? 2 : 1.125));
    this.node = copied(this.node, new Int32Array(capacity));
    this.name = copied(this.name, new Int32Array(capacity));
    this.cause = copied(this.cause, new Int32Array(capacity));
    this.due = copied(this.due, new Float64Array(capacity));
    this.queuedAt = copied(this.queuedAt, new Float64Array(capacity));
    this.entry = copied(this.entry, new Int32Array(capacity));
  }
}

function copied<T extends Int32Array | Float64Array>(old: T, enlarged: T): T {
  enlarged.set(old);
  return enlarged;
}
