import type { ChainLink, PlacedEvent } from './narrator.js';
import type { Mistake } from './mistake.js';
import type { Needed } from './needed.js';
import type { SufficientSet } from './sufficient.js';
import type { TurningPoint } from './turning-point.js';

/** Why a run fails. */
export interface Explanation {
  readonly file: string;
  readonly property: string | null;
  /** What was broken, in the words of the check. */
  readonly message: string;
  readonly needed: Needed;
  /** Of a repro with many faults: sets of them, each of which suffices. */
  readonly sufficient?: readonly SufficientSet[];
  readonly turning: TurningPoint | null;
  /** The event at the turning point. */
  readonly turned: PlacedEvent | null;
  readonly chain: readonly ChainLink[];
  /** Of a run with a planted bug: the step in which that did its harm. */
  readonly mistake: Mistake | null;
}

/** What the step does with the bug, and what without: a line each, if there is anything. */
export function mistakeTexts({ withBug, withoutBug }: Mistake): string[] {
  return [
    ...(withBug.length === 0 ? [] : [`with the bug: ${withBug.join('; ')}`]),
    ...(withoutBug.length === 0 ? [] : [`without it: ${withoutBug.join('; ')}`]),
  ];
}

export function neededText({ faults, operations }: Omit<Needed, 'settings'>): string {
  const all = [...faults, ...operations];
  const what = partsText(faults.length, operations.length);
  if (all.length === 0) return what;
  const spare = all.filter(({ needed }) => !needed).length;
  if (spare > 0) return `${what}: ${spare} could be left out`;
  return `${what}: it does not fail without ${all.length === 1 ? 'it' : 'any one of them'}`;
}

/** What a small failure consists of. One whose clients go on as in its scenario has no operations of its own. */
export function partsText(faults: number, operations: number): string {
  const parts = [
    { count: faults, one: 'fault' },
    { count: operations, one: 'operation' },
  ].filter(({ count }) => count > 0);
  if (parts.length === 0) return 'no fault and no operation';
  return parts.map(({ count, one }) => `${count} ${one}${count === 1 ? '' : 's'}`).join(' and ');
}

/** A sentence on the sets of faults that suffice, and where there are several, each of them. What all sets have is told once. */
export function sufficientText(sets: readonly SufficientSet[]): readonly [sentence: string, ...sets: string[]] {
  const [first] = sets;
  if (first === undefined) return ['no set of its faults alone makes it fail again'];
  const texts = sets.map((set) => set.map(({ says }) => says));
  if (first.length === 0) return ['none: it fails without any fault'];
  if (sets.length === 1) return [`${first.length === 1 ? 'this one alone' : 'together'}: ${texts[0]!.join('; and ')}`];
  const common = texts[0]!.filter((says) => texts.every((set) => set.includes(says)));
  const others = texts.map((set) => set.filter((says) => !common.includes(says)).join('; and '));
  return [
    common.length === 0 ? 'each of these alone:' : `${common.join('; and ')}; together with one of these:`,
    ...others,
  ];
}
