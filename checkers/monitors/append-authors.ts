import type { Operation } from '../history/operation.js';
import type { MonitorVerdict } from '../models/model.js';
import { violation, type Epoch, type Updates } from './text-epochs.js';

/** For each epoch, the update that produced each piece of its longest read. */
export type Authors = ReadonlyMap<Epoch, readonly Operation[]>;

/** The position of a piece in a read: it is preceded by `at` pieces of its epoch. */
interface Spot {
  readonly epoch: Epoch;
  readonly at: number;
}

/** The monitor gives up if there are more ways than this to match appends to positions. */
const WAYS_MAX = 64;

/**
 * Lists all ways to match updates to the positions at which their pieces were read. Usually each piece has one update,
 * so there is one way. If a piece was appended several times, an append matches a position if it can have happened
 * after the preceding pieces and before the following ones.
 *
 * @returns undefined if there are too many ways.
 */
export function matchAppends(
  epochs: readonly Epoch[],
  updates: readonly Updates[],
  returned: (operation: Operation) => number,
): MonitorVerdict | readonly Authors[] | undefined {
  const sure = new Map<Epoch, (Operation | undefined)[]>();
  const spotsOf = updates.map((): Spot[] => []);
  for (const epoch of epochs) {
    const authors = epoch.pieces.map((piece) => {
      const { appends } = updates[piece] as Updates;
      return appends.length === 1 ? appends[0] : undefined;
    });
    if (epoch.begin !== undefined) authors[0] = epoch.begin;
    sure.set(epoch, authors);
    for (let at = epoch.begin === undefined ? 0 : 1; at < authors.length; at++) {
      spotsOf[epoch.pieces[at] as number]!.push({ epoch, at });
    }
  }
  const windows = new Map<Epoch, Windows>();
  let ways: (readonly Choice[])[] = [[]];
  for (const [piece, spots] of spotsOf.entries()) {
    const { appends } = updates[piece] as Updates;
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
    // If no assignment is possible, an arbitrary one demonstrates the violation.
    if (choices.length === 0) choices.push(spots.map((spot, i) => ({ ...spot, operation: appends[i] as Operation })));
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

interface Choice extends Spot {
  readonly operation: Operation;
}

/**
 * For each position, the window in which its piece was appended: after the latest invocation among earlier pieces, and
 * before the earliest return among later ones.
 */
interface Windows {
  readonly after: readonly number[];
  readonly before: readonly number[];
}

function windowsOf(
  { pieces, piecesAt, reads }: Epoch,
  authors: readonly (Operation | undefined)[],
  returned: (operation: Operation) => number,
): Windows {
  const n = pieces.length;
  // Indexed by piece count: bounds from the reads that saw that many pieces and the update that added the last of them.
  const calls = new Array<number>(n + 1).fill(-1);
  const returns = new Array<number>(n + 1).fill(Infinity);
  const see = (count: number, operation: Operation): void => {
    calls[count] = Math.max(calls[count] as number, operation.call);
    returns[count] = Math.min(returns[count] as number, returned(operation));
  };
  for (const { text, operation } of reads) see(piecesAt.get(text.length) as number, operation);
  for (const [at, author] of authors.entries()) if (author !== undefined) see(at + 1, author);
  const [after, before] = [calls.slice(), returns.slice(1)];
  for (let at = 1; at < n; at++) after[at] = Math.max(after[at] as number, after[at - 1] as number);
  for (let at = n - 2; at >= 0; at--) before[at] = Math.min(before[at] as number, before[at + 1] as number);
  return { after, before };
}

/** Lists all ways to assign a distinct operation to each spot. Stops early once there are more than `WAYS_MAX`. */
function choicesOf(spots: readonly Spot[], fitting: readonly (readonly Operation[])[]): Choice[][] {
  let choices: Choice[][] = [[]];
  for (const [i, spot] of spots.entries()) {
    choices = choices.flatMap((chosen) =>
      (fitting[i] as readonly Operation[])
        .filter((one) => !chosen.some(({ operation }) => operation === one))
        .map((operation) => [...chosen, { ...spot, operation }]),
    );
    if (choices.length > WAYS_MAX) return choices;
  }
  return choices;
}
