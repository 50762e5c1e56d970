import type { Operation } from '../history/operation.js';
import type { MonitorVerdict } from '../models/model.js';
import { violation, type Epoch, type Updates } from './text-epochs.js';

/**
 * Maps each epoch (the period between two writes) to the updates that produced the longest string read in that epoch,
 * in order. For example, a read of "abc" may have been produced by `write "a"`, `append "b"` and `append "c"`.
 */
export type Authors = ReadonlyMap<Epoch, readonly Operation[]>;

/**
 * The position of a fragment (one written or appended string) within the longest string that was read between two
 * writes. `at` counts fragments from 0.
 */
interface Position {
  readonly epoch: Epoch;
  readonly at: number;
}

/** The monitor gives up if there are more than this many ways to match the appends to the strings that were read. */
const WAYS_MAX = 64;

/**
 * Lists all ways to decide which update produced each fragment of each read. Usually every update uses a different
 * string, so there is only one way. If two clients both append "b" and a read returns "abcb", either append may have
 * produced the first "b". An append is a candidate for a position if it could have taken effect after the preceding
 * fragments and before the following ones.
 *
 * @returns undefined if there are more than `WAYS_MAX` ways.
 */
export function matchAppends(
  epochs: readonly Epoch[],
  updates: readonly Updates[],
  returned: (operation: Operation) => number,
): MonitorVerdict | readonly Authors[] | undefined {
  const sure = new Map<Epoch, (Operation | undefined)[]>();
  const positionsOf = updates.map((): Position[] => []);
  for (const epoch of epochs) {
    const authors = epoch.fragments.map((fragment) => {
      const { appends } = updates[fragment] as Updates;
      return appends.length === 1 ? appends[0] : undefined;
    });
    if (epoch.begin !== undefined) authors[0] = epoch.begin;
    sure.set(epoch, authors);
    for (let at = epoch.begin === undefined ? 0 : 1; at < authors.length; at++) {
      positionsOf[epoch.fragments[at] as number]!.push({ epoch, at });
    }
  }
  const windows = new Map<Epoch, Windows>();
  let ways: (readonly Choice[])[] = [[]];
  for (const [fragment, spots] of positionsOf.entries()) {
    const { appends } = updates[fragment] as Updates;
    if (spots.length > appends.length)
      return violation(...appends, ...spots.map(({ epoch }) => epoch.longest.operation));
    if (spots.length === 0 || appends.length === 1) continue;
    if (appends.length > WAYS_MAX) return undefined;
    const fitting = spots.map(({ epoch, at }) => {
      const { after, before } = windows.get(epoch) ?? windowsOf(epoch, sure.get(epoch)!, returned);
      windows.set(epoch, { after, before });
      return appends.filter((one) => one.call < (before[at] as number) && returned(one) > (after[at] as number));
    });
    const choices = choicesOf(spots, fitting);
    // If no assignment respects real time, pick an arbitrary assignment. Checking it later produces the counterexample.
    if (choices.length === 0)
      choices.push(spots.map((position, i) => ({ ...position, operation: appends[i] as Operation })));
    if (choices.length * ways.length > WAYS_MAX) return undefined;
    if (choices.length === 1) for (const way of choices[0]!) sure.get(way.epoch)![way.at] = way.operation;
    else ways = ways.flatMap((way) => choices.map((choice) => [...way, ...choice]));
  }
  return ways.map((way) => {
    const authors = new Map([...sure].map(([epoch, own]) => [epoch, own.slice() as Operation[]]));
    for (const { epoch, at, operation } of way) authors.get(epoch)![at] = operation;
    return authors;
  });
}

interface Choice extends Position {
  readonly operation: Operation;
}

/**
 * For each fragment of a read, the time window in which it must have been appended. The window opens at the latest
 * invocation of an operation that must precede the append, and closes at the earliest return of an operation that must
 * follow it.
 */
interface Windows {
  readonly after: readonly number[];
  readonly before: readonly number[];
}

function windowsOf(
  { fragments, fragmentsAt, reads }: Epoch,
  authors: readonly (Operation | undefined)[],
  returned: (operation: Operation) => number,
): Windows {
  const n = fragments.length;
  // Consider the operations that took effect while the string consisted of k fragments: the update that added the k-th
  // fragment, and the reads that saw exactly k fragments. `calls[k]` is the latest invocation among these operations,
  // and `returns[k]` is the earliest return.
  const calls = new Array<number>(n + 1).fill(-1);
  const returns = new Array<number>(n + 1).fill(Infinity);
  const see = (count: number, operation: Operation): void => {
    calls[count] = Math.max(calls[count] as number, operation.call);
    returns[count] = Math.min(returns[count] as number, returned(operation));
  };
  for (const { text, operation } of reads) see(fragmentsAt.get(text.length) as number, operation);
  for (const [at, author] of authors.entries()) if (author !== undefined) see(at + 1, author);
  const [after, before] = [calls.slice(), returns.slice(1)];
  for (let at = 1; at < n; at++) after[at] = Math.max(after[at] as number, after[at - 1] as number);
  for (let at = n - 2; at >= 0; at--) before[at] = Math.min(before[at] as number, before[at + 1] as number);
  return { after, before };
}

/**
 * Lists all ways to assign a distinct operation to each position. Stops early once the list is longer than `WAYS_MAX`.
 */
function choicesOf(spots: readonly Position[], fitting: readonly (readonly Operation[])[]): Choice[][] {
  let choices: Choice[][] = [[]];
  for (const [i, position] of spots.entries()) {
    choices = choices.flatMap((chosen) =>
      (fitting[i] as readonly Operation[])
        .filter((one) => !chosen.some(({ operation }) => operation === one))
        .map((operation) => [...chosen, { ...position, operation }]),
    );
    if (choices.length > WAYS_MAX) return choices;
  }
  return choices;
}
