import type { Operation } from '../history/operation.js';
import type { MonitorVerdict } from '../models/model.js';
import type { TextPieces } from '../models/text-pieces.js';
import { partitionPoint } from '../partition-point.js';

export interface Read {
  readonly text: string;
  readonly operation: Operation;
}

/** The updates that write or append one piece of text. */
export interface Updates {
  readonly writes: Operation[];
  readonly appends: Operation[];
}

/** The period from one write to the next, or from the start to the first write, as observed by reads. */
export interface Epoch {
  /** The write that starts the epoch, or undefined for the first epoch. */
  readonly begin: Operation | undefined;
  /** The longest read. Every other read of the epoch returns a prefix of it. */
  readonly longest: Read;
  readonly pieces: readonly number[];
  /** Maps the length of a prefix to the number of pieces in it. */
  readonly piecesAt: ReadonlyMap<number, number>;
  readonly reads: Read[];
}

export function violation(...part: readonly Operation[]): MonitorVerdict {
  return { verdict: 'violation', part: [...new Set(part)] };
}

/** Groups reads into epochs. Returns undefined if a read could belong to several. */
export function epochsOf(
  reads: readonly Read[],
  pieces: TextPieces,
  updates: readonly Updates[],
  returned: (operation: Operation) => number,
): MonitorVerdict | readonly Epoch[] | undefined {
  const beginnings = new Beginnings(updates, returned);
  const epochs = new Map<Operation | undefined, Epoch>();
  for (const read of [...reads].sort((a, b) => b.text.length - a.text.length)) {
    const { text, operation } = read;
    const first = text === '' ? undefined : pieces.firstOf(text);
    if (first === 'several fit') return undefined;
    if (first === 'nothing fits') return violation(operation);
    const begin = first === undefined ? undefined : beginnings.of(first, operation);
    if (begin === 'several') return undefined;
    const known = epochs.get(begin);
    if (known === undefined) {
      const epoch = epochOf(begin, read, pieces);
      if (epoch === 'several fit') return undefined;
      if (epoch === 'nothing fits') return violation(operation);
      epochs.set(begin, epoch);
    } else if (known.piecesAt.has(text.length) && known.longest.text.startsWith(text)) known.reads.push(read);
    else return violation(operation, known.longest.operation);
  }
  return [...epochs.values()];
}

function epochOf(
  begin: Operation | undefined,
  longest: Read,
  pieces: TextPieces,
): Epoch | 'several fit' | 'nothing fits' {
  const own: number[] = [];
  const piecesAt = new Map([[0, 0]]);
  const stopped = pieces.split(longest.text, (number, end) => {
    own.push(number);
    piecesAt.set(end, own.length);
  });
  return stopped ?? { begin, longest, pieces: own, piecesAt, reads: [longest] };
}

/** The monitor gives up on distinguishing writes of the same string if there are more than this many. */
const SAME_WRITES_MAX = 8;

/** Finds the write that started a read's epoch, based on the first piece in the read. */
class Beginnings {
  /** The return positions of the writes in sorted order, and the latest invocation in each prefix. */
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

  /** Returns undefined for the first epoch, which starts with an append to the empty string. */
  of(first: number, read: Operation): Operation | undefined | 'several' {
    const { writes, appends } = this.updates[first] as Updates;
    if (writes.length === 0 || (writes.length === 1 && appends.length === 0)) return writes[0];
    if (writes.length > SAME_WRITES_MAX) return 'several';
    const overwritten = this.latestWriteBefore(read.call);
    const fitting = writes.filter((one) => one.call < read.return && this.returned(one) > overwritten);
    const firstReturn = Math.min(read.return, this.returns[0] ?? Infinity);
    const mayBeFirst = overwritten === -1 && appends.some(({ call }) => call < firstReturn);
    if (fitting.length + (mayBeFirst ? 1 : 0) > 1) return 'several';
    // If no write fits, an arbitrary one demonstrates the violation.
    return mayBeFirst ? undefined : (fitting[0] ?? writes[0]);
  }

  /**
   * Returns the latest invocation among the writes that returned before `place`. Every write that returned before that
   * invocation has been overwritten.
   */
  private latestWriteBefore(place: number): number {
    return this.latestCalls[partitionPoint(this.returns, (at) => at < place) - 1] ?? -1;
  }
}
