import type { ProcessId, Value } from '../../engine/history.js';
import type { Operation } from '../history/operation.js';
import type { Monitor, MonitorVerdict } from '../models/model.js';
import { partitionPoint } from '../partition-point.js';
import { ValueMap } from '../value-map.js';
import { sortedBy } from './sorted-by.js';

/** A lock operation with the holder's name, which is null if the history does not record it. */
export type LockRole = { readonly acquire: Value } | { readonly release: Value } | 'refused';

/** One period of holding the lock: an acquire and its matching release. */
interface Hold {
  readonly name: Client;
  readonly acquire: Operation;
  release: Operation | undefined;
}

/**
 * One period of holding the lock, with bounds on when it starts and ends. The lock is acquired no later than `surely`
 * and released no earlier than `until`.
 */
interface Zone {
  readonly hold: Hold;
  readonly surely: number;
  readonly until: number;
  readonly acquireFrom: number;
  readonly releaseTo: number;
}

/**
 * One period of holding the lock, with the linearization points chosen for its acquire (`from`) and its release (`to`).
 */
interface Timed {
  readonly hold: Hold;
  readonly from: number;
  to: number;
}

/**
 * Checks a lock whose clients each issue one operation at a time, in O(n log n) time. Each acquire is matched with the
 * same client's next release, and the pair is called a *hold*. The lock is definitely held from the acquire's return to
 * the release's invocation. This interval is the hold's *zone*, and no two zones may overlap (as in Gibbons and Korach,
 * 1997). A rejected acquire must overlap a point at which the lock may have been held. It is therefore a violation only
 * if it lies between two holds and neither hold can be extended to reach it.
 *
 * An acquire or release without a client name is attributed to its process. This is only a guess, so any violation that
 * results from it is left to the general search to confirm. The search also takes over if an indeterminate operation or
 * a hold of zero duration could still explain the history.
 */
export function mutexMonitor(role: (operation: Operation) => LockRole): Monitor {
  return {
    name: 'mutex',
    judge(_model, operations, cut) {
      const returned = ({ return: at }: Operation): number => (at <= cut ? at : Infinity);
      const pairing = new Pairing(role, returned);
      for (const operation of operations) if (!pairing.add(operation)) return undefined;
      if (pairing.unmatchedRelease !== undefined) return violation(pairing.unmatchedRelease);
      const zones = zonesOf(pairing.holds, returned);
      const clash = overlapping(zones);
      if (clash !== undefined)
        return pairing.unsure ? undefined : violation([...new Set(clash.flatMap(({ hold }) => hold.name.operations))]);
      const times = timed(zones);
      const refused = pairing.refused.filter((operation) => returned(operation) !== Infinity);
      const met = refused.map((operation) => holdAt(times, operation));
      const lost = refused[met.indexOf(NO_HOLD)];
      if (lost === undefined) return { verdict: 'ok', order: inOrder(times, refused, met) };
      const isInstant = zones.some(({ surely, until }) => until < surely);
      if (pairing.unsure || isInstant || zones.length < pairing.holds.length) return undefined;
      return violation([lost, ...zones.flatMap(operationsOf).filter((one) => one.call < lost.return)]);
    },
  };
}

function violation(part: readonly Operation[]): MonitorVerdict {
  return { verdict: 'violation', part };
}

function operationsOf({ hold: { acquire, release } }: Zone): Operation[] {
  return release === undefined ? [acquire] : [acquire, release];
}

/** One client of the lock, with its operations and its most recent acquire-release pair. */
interface Client {
  readonly operations: Operation[];
  hold: Hold | undefined;
}

/** Matches each acquire with its release. */
class Pairing {
  readonly holds: Hold[] = [];
  readonly refused: Operation[] = [];
  /**
   * True if some operation does not name its client, so that acquires and releases may have been matched incorrectly.
   */
  unsure = false;
  /** A release by a client that did not hold the lock, together with that client's earlier operations. */
  unmatchedRelease: readonly Operation[] | undefined;
  private readonly names = new ValueMap<Client>();
  private readonly processes = new Map<ProcessId, Client>();

  constructor(
    private readonly role: (operation: Operation) => LockRole,
    private readonly returned: (operation: Operation) => number,
  ) {}

  /**
   * Adds the next operation. Returns false if its client has overlapping operations, or if acquires and releases cannot
   * be matched unambiguously.
   */
  add(operation: Operation): boolean {
    const what = this.role(operation);
    if (what === 'refused') {
      this.refused.push(operation);
      return true;
    }
    const isAcquire = 'acquire' in what;
    const own = this.nameOf(isAcquire ? what.acquire : what.release, operation.process);
    const last = own.operations.at(-1);
    if (last !== undefined && !this.mayFollow(own, last, operation, isAcquire)) return false;
    own.operations.push(operation);
    if (isAcquire) {
      own.hold = { name: own, acquire: operation, release: undefined };
      this.holds.push(own.hold);
    } else if (own.hold?.release === undefined && own.hold !== undefined) own.hold.release = operation;
    else if (this.returned(operation) !== Infinity) {
      if (what.release === null) return false;
      this.unmatchedRelease ??= own.operations.slice();
    }
    return true;
  }

  private nameOf(value: Value, process: ProcessId): Client {
    if (value === null) this.unsure = true;
    const known = value === null ? this.processes.get(process) : this.names.get(value);
    if (known !== undefined) return known;
    const own: Client = { operations: [], hold: undefined };
    if (value === null) this.processes.set(process, own);
    else this.names.set(value, own);
    return own;
  }

  private mayFollow(own: Client, last: Operation, operation: Operation, isAcquire: boolean): boolean {
    if (this.returned(last) !== Infinity) return this.returned(last) < operation.call;
    // The client's previous operation is indeterminate. Continue only if that operation must have taken effect, which
    // is the case for a release between two acquires and for an acquire that is followed by a release.
    if (this.returned(operation) === Infinity || own.hold === undefined) return false;
    if (isAcquire) return last === own.hold.release;
    const before = own.operations.at(-2);
    const wasFree = before === undefined || (this.isRelease(before) && this.returned(before) !== Infinity);
    return last === own.hold.acquire && wasFree;
  }

  private isRelease(operation: Operation): boolean {
    const what = this.role(operation);
    return what !== 'refused' && 'release' in what;
  }
}

/**
 * Returns the interval during which each acquire-release pair held the lock, sorted by start. A pair is skipped unless
 * its acquire or its release definitely took effect.
 */
function zonesOf(holds: readonly Hold[], returned: (operation: Operation) => number): Zone[] {
  const zones: Zone[] = [];
  for (const hold of holds) {
    const { acquire, release } = hold;
    const releaseTo = release === undefined ? Infinity : returned(release);
    const surely = Math.min(returned(acquire), releaseTo);
    const until = release === undefined ? Infinity : Math.max(acquire.call, release.call);
    if (surely !== Infinity) zones.push({ hold, surely, until, acquireFrom: acquire.call, releaseTo });
  }
  const begin = ({ surely, until }: Zone): number => Math.min(surely, until);
  return Array.from(
    sortedBy(zones.length, (i) => begin(zones[i] as Zone)),
    (i) => zones[i] as Zone,
  );
}

/**
 * Finds two clients that must have held the lock at the same time. This happens if the intervals during which they
 * definitely held it overlap. It also happens if one client needed the lock for only an instant, but the other held it
 * at every possible instant.
 */
function overlapping(zones: readonly Zone[]): [Zone, Zone] | undefined {
  let held: Zone | undefined;
  for (const zone of zones) {
    const isLong = zone.surely < zone.until;
    if (held !== undefined && Math.min(zone.surely, zone.until) < held.until) {
      if (isLong || zone.surely < held.until) return [held, zone];
    }
    if (isLong) held = zone;
  }
  return undefined;
}

/** Assigns linearization points, placing each acquire as early and each release as late as possible. */
function timed(zones: readonly Zone[]): Timed[] {
  const times: Timed[] = [];
  let free = -1;
  for (const { hold, acquireFrom, releaseTo } of zones) {
    const from = Math.max(free, acquireFrom + 0.5);
    const before = times.at(-1);
    if (before !== undefined) before.to = Math.min(before.to, from);
    free = Math.max(from, (hold.release?.call ?? Infinity) + 0.5);
    times.push({ hold, from, to: releaseTo - 0.5 });
  }
  return times;
}

const NO_HOLD = -1;

/**
 * Returns the index of the first period of holding the lock that overlaps the rejected acquire, or `NO_HOLD` if there
 * is none.
 */
function holdAt(times: readonly Timed[], refused: Operation): number {
  const low = partitionPoint(times, ({ to }) => to <= refused.call);
  const hold = times[low];
  return hold !== undefined && hold.from < refused.return ? low : NO_HOLD;
}

function inOrder(times: readonly Timed[], refused: readonly Operation[], met: readonly number[]): Operation[] {
  const within: Operation[][] = times.map(() => []);
  for (const [i, operation] of refused.entries()) within[met[i] as number]?.push(operation);
  return times.flatMap(({ hold: { acquire, release } }, i) => [
    acquire,
    ...(within[i] as Operation[]),
    ...(release === undefined ? [] : [release]),
  ]);
}
