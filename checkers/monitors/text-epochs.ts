import type { Operation } from '../history/operation.js';
import type { MonitorVerdict } from '../models/model.js';
import type { TextFragments } from '../models/text-fragments.js';
import { partitionPoint } from '../partition-point.js';

export interface Read {
  readonly text: string;
  readonly operation: Operation;
}

/** All updates that write or append the same string. */
export interface Updates {
  readonly writes: Operation[];
  readonly appends: Operation[];
}

/** The period from one write to the next, or from the start to the first write, as observed by reads. */
export interface Epoch {
  /** The write that starts the epoch, or undefined for the first epoch. */
  readonly begin: Operation | undefined;
  /** The read that returned the longest string. Every other read in the epoch returns a prefix of that string. */
  readonly longest: Read;
  readonly fragments: readonly number[];
  /**
   * Maps the length of a prefix, in characters, to the number of written or appended strings that make up the prefix.
   */
  readonly fragmentsAt: ReadonlyMap<number, number>;
  readonly reads: Read[];
}

export function violation(...part: readonly Operation[]): MonitorVerdict {
  return { verdict: 'violation', part: [...new Set(part)] };
}

/**
 * Groups reads into epochs, which are the periods between two writes. Returns undefined if a read could belong to more
 * than one epoch.
 */
export function epochsOf(
  reads: readonly Read[],
  fragments: TextFragments,
  updates: readonly Updates[],
  returned: (operation: Operation) => number,
): MonitorVerdict | readonly Epoch[] | undefined {
  const beginnings = new EpochStarts(updates, returned);
  const epochs = new Map<Operation | undefined, Epoch>();
  for (const read of [...reads].sort((a, b) => b.text.length - a.text.length)) {
    const { text, operation } = read;
    const first = text === '' ? undefined : fragments.firstOf(text);
    if (first === 'several fit') return undefined;
    if (first === 'nothing fits') return violation(operation);
    const begin = first === undefined ? undefined : beginnings.of(first, operation);
    if (begin === 'several') return undefined;
    const known = epochs.get(begin);
    if (known === undefined) {
      const epoch = epochOf(begin, read, fragments);
      if (epoch === 'several fit') return undefined;
      if (epoch === 'nothing fits') return violation(operation);
      epochs.set(begin, epoch);
    } else if (known.fragmentsAt.has(text.length) && known.longest.text.startsWith(text)) known.reads.push(read);
    else return violation(operation, known.longest.operation);
  }
  return [...epochs.values()];
}

function epochOf(
  begin: Operation | undefined,
  longest: Read,
  fragments: TextFragments,
): Epoch | 'several fit' | 'nothing fits' {
  const own: number[] = [];
  const fragmentsAt = new Map([[0, 0]]);
  const stopped = fragments.split(longest.text, (number, end) => {
    own.push(number);
    fragmentsAt.set(end, own.length);
  });
  return stopped ?? { begin, longest, fragments: own, fragmentsAt, reads: [longest] };
}

/** The monitor gives up if it has to distinguish more than this many writes of the same string. */
const SAME_WRITES_MAX = 8;

/** Finds the most recent write before a read, by checking which written string the read's result begins with. */
class EpochStarts {
  /**
   * `returns` holds the return positions of all writes, sorted. `latestCalls[i]` is the latest invocation among writes
   * 0 to i in that order.
   */
  private readonly returns: Float64Array;
  private readonly latestCalls: Float64Array;

  constructor(
    private readonly updates: readonly Updates[],
    private readonly returned: (operation: Operation) => number,
  ) {
    const writes = updates.flatMap((one) => one.writes).sort((a, b) => a.return - b.return);
    this.returns = Float64Array.from(writes, returned);
    this.latestCalls = Float64Array.from(writes, ({ call }) => call);
    for (let i = 1; i < writes.length; i++) {
      this.latestCalls[i] = Math.max(this.latestCalls[i] as number, this.latestCalls[i - 1] as number);
    }
  }

  /**
   * Returns the write whose value the read's result begins with. Returns undefined if the result was built only by
   * appends to the initial empty string, and `several` if the answer is ambiguous.
   */
  of(first: number, read: Operation): Operation | undefined | 'several' {
    const { writes, appends } = this.updates[first] as Updates;
    if (writes.length === 0 || (writes.length === 1 && appends.length === 0)) return writes[0];
    if (writes.length > SAME_WRITES_MAX) return 'several';
    const overwritten = this.latestWriteBefore(read.call);
    const fitting = writes.filter((one) => one.call < read.return && this.returned(one) > overwritten);
    const firstReturn = Math.min(read.return, this.returns[0] ?? Infinity);
    const mayBeFirst = overwritten === -1 && appends.some(({ call }) => call < firstReturn);
    if (fitting.length + (mayBeFirst ? 1 : 0) > 1) return 'several';
    // If no write respects real time, pick an arbitrary write. Checking it later produces the counterexample.
    return mayBeFirst ? undefined : (fitting[0] ?? writes[0]);
  }

  /**
   * Returns the latest invocation among the writes that returned before history position `place`. Any write that
   * returned before this invocation has definitely been overwritten by `place`.
   */
  private latestWriteBefore(place: number): number {
    return this.latestCalls[partitionPoint(this.returns, (at) => at < place) - 1] ?? -1;
  }
}
