import { basename } from 'node:path';
import type { StackFrame } from '../../../../base/stack-frames.js';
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
const CONTEXT_WAIT = /<-.*\.Done\(\)/;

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

  /** Returns the ids of those that wait for one another's locks in a cycle, or for the lock of one that has returned. */
  deadlocked(): number[] {
    const waiters = this.list().filter(({ lock }) => lock !== undefined);
    const holdersOf = new Map(waiters.map((waiter) => [waiter.id, this.holdsBefore(waiter)]));
    const alive = this.guest.aliveIds();
    const isStuck = ({ goroutine }: LockHold): boolean => holdersOf.has(goroutine) || !alive.has(goroutine);
    // A waiter whose holders can all continue can do so too, and that may free further waiters.
    for (;;) {
      const free = [...holdersOf].filter(([, holds]) => !holds.some(isStuck));
      if (free.length === 0) return [...holdersOf.keys()];
      for (const [id] of free) holdersOf.delete(id);
    }
  }

  /**
   * Returns a function that completes "it is …", and names the holders of a lock. It shares its lookups, because
   * thousands of goroutines may have piled up at a lock.
   */
  stateReader(all: readonly LocatedGoroutine[]): (goroutine: LocatedGoroutine) => string {
    const byId = new Map(all.map((one) => [one.id, one]));
    const alive = this.guest.aliveIds();
    // A writer that is still waiting for the readers of a RWMutex already keeps later goroutines out.
    const writers = Map.groupBy(all, ({ lock }) => (lock?.awaitsReaders === true ? lock.address : undefined));
    const holderText = ({ goroutine, calls }: LockHold, waiter: number): string => {
      const frames = this.guest.ownOrLibrary(calls);
      const since = frames.length === 0 ? '' : ` since ${positionOf(frames)}`;
      if (goroutine === waiter) return `itself${since}`;
      const holder = byId.get(goroutine);
      if (holder !== undefined) return `${nameOf(holder)}${since}, which waits at ${positionOf(holder.stack)}`;
      return `a goroutine${since}${alive.has(goroutine) ? '' : ', which has returned'}`;
    };
    return (goroutine) => {
      const { id, description, lock } = goroutine;
      if (lock === undefined) return description;
      const writer = writers.get(lock.address)?.[0];
      if (writer !== undefined && writer.id !== id)
        return `${description}, behind the writer ${nameOf(writer)}, which waits at ${positionOf(writer.stack)}`;
      const holders = new Set(this.holdsBefore(goroutine).map((hold) => holderText(hold, id)));
      return holders.size === 0 ? description : `${description}, held by ${[...holders].join(' and by ')}`;
    };
  }

  /**
   * True if the goroutine waits as an idle worker does: to receive, or in a select or for a condition, within an endless
   * loop, and not in the middle of work that it has received. Without its source, any such wait counts.
   */
  mayBeIdle(goroutine: LocatedGoroutine): boolean {
    return goroutine.kind === 'signal' && !awaits(goroutine, 'sync.(*WaitGroup).Wait') && this.beginsRound(goroutine);
  }

  /**
   * True if the goroutine waits for an ordinary event, which the code that holds its channel or context can still bring
   * about. A send counts only in a generator: closing the channel would not help a sender.
   */
  mayBeReleased(goroutine: LocatedGoroutine): boolean {
    return goroutine.kind === 'signal' || (goroutine.kind === 'send' && this.beginsRound(goroutine));
  }

  /** True if the goroutine's line is one such as `<-ctx.Done()`. */
  awaitsContext({ calls }: LocatedGoroutine): boolean {
    const { file = '', line = 0 } = calls.find((call) => !PRIMITIVE.test(call.function)) ?? {};
    return CONTEXT_WAIT.test(this.guest.build.sourceOf?.(file)?.split('\n')[line - 1] ?? '');
  }

  /** True if the goroutine is at the first wait in a round of an endless loop, or if its source is missing. */
  private beginsRound(goroutine: LocatedGoroutine): boolean {
    const { calls } = goroutine;
    const ofCalls = calls.filter((call) => !PRIMITIVE.test(call.function)).map((call) => this.blocksAround(call));
    if (ofCalls.includes(undefined)) return true;
    const blocks = ofCalls.flat();
    // The innermost loop around `Wait` only tests the condition again.
    if (awaits(goroutine, 'sync.(*Cond).Wait') && ofCalls[0]?.[0] === 'loop') blocks.shift();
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
    const stateOf = this.stateReader(all);
    const states = Map.groupBy(shown, (one) => `at ${positionOf(one.stack)}, ${stateOf(one)}`);
    const sentences = Array.from(states, ([state, members]) => `${subjectOf(members)} ${state}`);
    const omitted = sentences.splice(GROUPS_SHOWN_MAX).length;
    return omitted === 0 ? sentences : [...sentences, `goroutines are blocked at ${omitted} more lines`];
  }

  /** Returns the holds that keep a goroutine from the lock for which it waits. */
  holdsBefore({ lock }: LocatedGoroutine): readonly LockHold[] {
    return lock === undefined ? [] : this.locks.blocking(lock.address, lock.awaitsReaders);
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

function awaits({ calls }: LocatedGoroutine, name: string): boolean {
  return calls.some((call) => call.function === name);
}

/** A goroutine is named after its outermost function, without the path of the package. */
export function nameOf({ stack }: LocatedGoroutine): string {
  return stack.at(-1)!.function!.replace(/^[^[(]*\//, '');
}

/** Returns the start of a sentence about goroutines at one line, such as `3 goroutines such as raft.apply are`. */
export function subjectOf(members: readonly LocatedGoroutine[]): string {
  const name = nameOf(members[0]!);
  return members.length === 1 ? `${name} is` : `${members.length} goroutines such as ${name} are`;
}

export function positionOf([frame]: readonly StackFrame[]): string {
  return `${basename(frame!.file)}:${frame!.line}`;
}
