import { nameList } from '../../../harness/wording/name-list.js';
import { percentAnswered, type Availability } from '../../../scenarios/cap/availability.js';
import { EACH_ALONE, hasMinority } from '../../../scenarios/cap/cuts.js';
import type { CapRow } from '../json/cap-report.js';

/* Words for the service on each side of a partition. They describe the first partition, and the others are exceptions. */

const KINDS = ['reads', 'writes'] as const;
const EVERYTHING = 'everything';
const NOTHING = 'nothing';

/** The fields of a row that are known as soon as its class is. */
export type Classified = Pick<
  CapRow,
  'store' | 'configuration' | 'kind' | 'safety' | 'service' | 'class' | 'cuts' | 'notes'
>;

/** Describes the service of one side. Returns undefined if the side got no request. */
function amountOf({ kind: subject }: Classified, side: Availability): string | undefined {
  const shares = KINDS.filter((kind) => side[kind].asked > 0).map((kind) => ({
    kind,
    percent: percentAnswered(side[kind]),
  }));
  if (shares.length === 0) return undefined;
  if (shares.every(({ percent }) => percent === 0)) return NOTHING;
  if (shares.every(({ percent }) => percent === 100)) return EVERYTHING;
  if (subject !== 'store') return `${shares[0]!.percent} %`;
  if (shares.every(({ percent }) => percent === 0 || percent === 100))
    return `only ${shares.find(({ percent }) => percent === 100)!.kind}`;
  return shares.map(({ kind, percent }) => `${percent} % of ${kind}`).join(' and ');
}

function usualAmount(row: Classified, side: number): string | undefined {
  return row.cuts
    .filter(hasMinority)
    .map(({ bySide }) => amountOf(row, bySide[side]!))
    .find((amount) => amount !== undefined);
}

/** Returns the partitions in which a side was served differently. For `EACH_ALONE`, only the worst site is known. */
function unusualCuts(row: Classified, side: number): { readonly cut: string; readonly amount: string }[] {
  return row.cuts.filter(hasMinority).flatMap(({ cut, bySide }) => {
    const amount = amountOf(row, bySide[side]!);
    return amount === undefined || amount === usualAmount(row, side) ? [] : { cut, amount };
  });
}

/** False if the sides are equally large, as two generals are. */
export function hasMajority({ cuts }: Classified): boolean {
  const [first = [], second = []] = cuts[0]?.groups ?? [];
  return first.length !== second.length;
}

/** Says in a few words what one side of a store answered. A star refers to `exceptionsOf`. */
export function sideWords(row: Classified, side: number): string {
  return `${usualAmount(row, side) ?? 'got no requests'}${unusualCuts(row, side).length > 0 ? '*' : ''}`;
}

export function servedSides(row: Classified): 'both' | 'first' | 'neither' | 'mixed' {
  const [first, second] = [0, 1].map((side) => usualAmount(row, side));
  if (first === EVERYTHING && second === EVERYTHING) return 'both';
  if (first === EVERYTHING && second === NOTHING) return 'first';
  return [first, second].every((amount) => (amount ?? NOTHING) === NOTHING) ? 'neither' : 'mixed';
}

/** Says who was served during a partition. A star refers to `exceptionsOf`. */
export function servedWords(row: Classified): string {
  const words = {
    both: 'both sides',
    first: hasMajority(row) ? 'the majority' : 'one side',
    neither: 'neither side',
    mixed: [0, 1].map((side) => `${sideName(row, side)}: ${usualAmount(row, side) ?? 'no requests'}`).join(', '),
  };
  return `${words[servedSides(row)]}${exceptionsOf(row).length > 0 ? '*' : ''}`;
}

function sideName(row: Classified, side: number): string {
  return (hasMajority(row) ? ['majority', 'minority'] : ['first side', 'second side'])[side]!;
}

/** Returns a clause for each way in which another partition differs from the first. */
export function exceptionsOf(row: Classified): string[] {
  const exceptions = [0, 1].flatMap((side) =>
    Array.from(
      Map.groupBy(unusualCuts(row, side), ({ amount }) => amount),
      ([amount, alike]) => ({
        where: partitionsText(alike.map(({ cut }) => cut)),
        what: `the ${sideName(row, side)} ${serviceText(row, amount)}`,
      }),
    ),
  );
  return Array.from(
    Map.groupBy(exceptions, ({ where }) => where),
    ([where, alike]) => `${where}, ${alike.map(({ what }) => what).join(' and ')}`,
  );
}

function serviceText({ kind }: Classified, amount: string): string {
  if (kind === 'store') return `answers ${amount}`;
  return amount === NOTHING
    ? 'is not served'
    : amount === EVERYTHING
      ? 'is served'
      : `is served in ${amount} of the cases`;
}

function partitionsText(cuts: readonly string[]): string {
  const quoted = cuts.filter((cut) => cut !== EACH_ALONE).map((cut) => `"${cut}"`);
  const places = [
    ...(quoted.length > 0
      ? [`in the ${quoted.length === 1 ? 'partition' : 'partitions'} ${nameList(quoted, 'and')}`]
      : []),
    ...(cuts.includes(EACH_ALONE) ? ['if a certain site is cut off'] : []),
  ];
  return places.join(', and ');
}

/** The two partitions separate the same nodes. They differ only in whether the minority's messages arrive. */
export function isHeldBackByMinority({ cuts }: Classified): boolean {
  const oneWay = cuts.find(({ cut }) => cut === 'one-way')?.bySide[0];
  const twoWay = cuts.find(({ cut }) => cut === 'leader in the minority')?.bySide[0];
  if (oneWay === undefined || twoWay === undefined) return false;
  return KINDS.some((kind) => oneWay[kind].asked > 0 && oneWay[kind].ok < twoWay[kind].ok / 2);
}

/** Formats the percentages of reads and writes that one side answered, as ranges over the partitions: `100/0–100`. */
export function rangeText({ cuts }: Classified, side: number): string {
  const texts = KINDS.map((kind) => {
    const outcomes = cuts.filter(hasMinority).map(({ bySide }) => bySide[side]![kind]);
    const percentages = outcomes.filter(({ asked }) => asked > 0).map(percentAnswered);
    if (percentages.length === 0) return '–';
    return [...new Set([Math.min(...percentages), Math.max(...percentages)])].join('–');
  });
  return texts.join('/');
}
