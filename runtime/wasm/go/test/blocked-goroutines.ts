import { basename } from 'node:path';
import { groupBy } from '../../../../collections/maps.js';
import type { StackFrame } from '../../../../engine/stack-frames.js';
import type { GoGuest } from '../go-module.js';
import { isBlocked, type LocatedGoroutine } from '../goroutine-waits.js';
import type { CallSite } from '../line-table.js';
import { LockHolders, type LockHold } from '../lock-holders.js';
import { enclosingBlocks, type EnclosingBlock } from './enclosing-blocks.js';

/** The calls up to the user's own are in the hook, in package sync, and perhaps in a library. */
const LOCK_CALLS_MAX = 8;
const GROUPS_SHOWN_MAX = 12;
/** The loops of these packages are part of one blocking operation. */
const PRIMITIVE = /^(runtime|sync|internal\/\w+)\./;
/** The goroutines of package testing wait for a test, or for their turn. */
const TEST_RUNNER = /^testing\./;

/** The sources do not change while their module is loaded, and each module has its own call sites. */
const blocksOfSites = new WeakMap<CallSite, readonly EnclosingBlock[] | undefined>();

/** Describes the goroutines of a test binary that wait for one another. */
export class BlockedGoroutines {
  private readonly locks = new LockHolders();
  private readonly callers = (): CallSite[] => this.guest.callers(LOCK_CALLS_MAX);

  constructor(private readonly guest: GoGuest) {}

  noteLock(event: number, lock: number): void {
    this.locks.note(event, lock, this.guest.runningId(), this.callers);
  }

  /** Returns the blocked goroutines, other than those of package testing and those in a deliberate `select {}`. */
  list(all = this.guest.goroutines()): LocatedGoroutine[] {
    return all.filter(({ calls }, i) => {
      const caller = calls.find((call) => !PRIMITIVE.test(call.function));
      const isDeliberate = calls.some((call) => call.function === 'runtime.block');
      return isBlocked(all[i]!) && !isDeliberate && !TEST_RUNNER.test(caller?.function ?? '');
    });
  }

  /** True if goroutines wait for one another's locks in a cycle, or for the lock of a goroutine that has returned. */
  hasDeadlock(): boolean {
    const waiters = this.list().filter(({ lock }) => lock !== undefined);
    const holdersOf = new Map(waiters.map((waiter) => [waiter.id, this.holdsBefore(waiter)]));
    const isStuck = ({ goroutine }: LockHold): boolean => holdersOf.has(goroutine) || !this.guest.isAlive(goroutine);
    // A waiter whose holders can all continue can do so too, and that may free further waiters.
    for (;;) {
      const [free] = [...holdersOf].find(([, holds]) => !holds.some(isStuck)) ?? [];
      if (free === undefined) return holdersOf.size > 0;
      holdersOf.delete(free);
    }
  }

  /** Completes "it is …", and names the holders of a lock. */
  stateOf(goroutine: LocatedGoroutine, all: readonly LocatedGoroutine[]): string {
    const { id, description, lock } = goroutine;
    if (lock === undefined) return description;
    // A writer that is still waiting for the readers of a RWMutex already keeps later goroutines out.
    const writer = all.find((other) => other.lock?.awaitsReaders === true && other.lock.address === lock.address);
    if (writer !== undefined && writer.id !== id)
      return `${description}, behind the writer ${nameOf(writer)}, which waits at ${positionOf(writer.stack)}`;
    const holders = new Set(this.holdsBefore(goroutine).map((hold) => this.holderText(hold, id, all)));
    return holders.size === 0 ? description : `${description}, held by ${[...holders].join(' and by ')}`;
  }

  /**
   * True if the goroutine waits as an idle worker does: to receive, or in a select or for a condition, within an endless
   * loop, and not in the middle of a case that it has selected. Without its source, any such wait counts.
   */
  mayBeIdle({ kind, calls }: LocatedGoroutine): boolean {
    const awaits = (name: string): boolean => calls.some((call) => call.function === name);
    if (kind !== 'signal' || awaits('sync.(*WaitGroup).Wait')) return false;
    const ofCalls = calls.filter((call) => !PRIMITIVE.test(call.function)).map((call) => this.blocksAround(call));
    if (ofCalls.includes(undefined)) return true;
    const blocks = ofCalls.flat();
    // The innermost loop around `Wait` only tests the condition again.
    if (awaits('sync.(*Cond).Wait') && ofCalls[0]?.[0] === 'loop') blocks.shift();
    return blocks[0] === 'loop';
  }

  /**
   * Returns one sentence for each line at which goroutines are blocked. Those that may be idle come last.
   * @param known the address of a goroutine that needs no sentence, unless it waits for a lock
   */
  describe(known: number | undefined): string[] {
    const all = this.guest.goroutines();
    const rankOf = (one: LocatedGoroutine): number => (one.kind === 'lock' ? 0 : this.mayBeIdle(one) ? 2 : 1);
    const shown = this.list(all)
      .filter(({ address, kind }) => address !== known || kind === 'lock')
      .sort((a, b) => rankOf(a) - rankOf(b));
    const states = groupBy(shown, (one) => `at ${positionOf(one.stack)}, ${this.stateOf(one, all)}`);
    const sentences = Array.from(states, ([state, members]) => {
      const name = nameOf(members[0]!);
      return members.length === 1 ? `${name} is ${state}` : `${members.length} goroutines such as ${name} are ${state}`;
    });
    const omitted = sentences.splice(GROUPS_SHOWN_MAX).length;
    return omitted === 0 ? sentences : [...sentences, `goroutines are blocked at ${omitted} more lines`];
  }

  private holdsBefore({ lock }: LocatedGoroutine): readonly LockHold[] {
    return lock === undefined ? [] : this.locks.blocking(lock.address, lock.awaitsReaders);
  }

  private holderText({ goroutine, calls }: LockHold, waiter: number, all: readonly LocatedGoroutine[]): string {
    const frames = this.guest.ownOrLibrary(calls);
    const since = frames.length === 0 ? '' : ` since ${positionOf(frames)}`;
    if (goroutine === waiter) return `itself${since}`;
    const holder = all.find(({ id }) => id === goroutine);
    if (holder !== undefined) return `${nameOf(holder)}${since}, which waits at ${positionOf(holder.stack)}`;
    return `a goroutine${since}${this.guest.isAlive(goroutine) ? '' : ', which has returned'}`;
  }

  /** Returns undefined if the source is missing. The compiler's wrappers have none, and no loops either. */
  private blocksAround(call: CallSite): readonly EnclosingBlock[] | undefined {
    if (call.file === '<autogenerated>' || /\.gowrap\d+$/.test(call.function)) return [];
    if (!blocksOfSites.has(call)) {
      const source = this.guest.build.sourceOf?.(call.file);
      blocksOfSites.set(call, source === undefined ? undefined : enclosingBlocks(source, call.line));
    }
    return blocksOfSites.get(call);
  }
}

/** A goroutine is named after its outermost function, without the path of the package. */
export function nameOf({ stack }: LocatedGoroutine): string {
  return stack.at(-1)!.function!.replace(/^[^[(]*\//, '');
}

export function positionOf([frame]: readonly StackFrame[]): string {
  return `${basename(frame!.file)}:${frame!.line}`;
}
