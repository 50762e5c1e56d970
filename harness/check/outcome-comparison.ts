import { shorten } from '../../engine/content/format-plain.js';
import type { Violation } from '../../engine/index.js';

const LINE_MAX = 110;

/** The evidence that a run's outcome differs from those of its serial orders. Traces store it. */
export interface OutcomeComparison {
  readonly requests: readonly string[];
  /** The closest orders, each with the rows that only the run has, and those that only the order has. */
  readonly orders: readonly {
    readonly order: string;
    readonly actual: readonly string[];
    readonly serial: readonly string[];
  }[];
  readonly notes: readonly string[];
}

/** Returns the first rows in which a violation's outcome differs from the closest serial order. */
export function firstRows({ evidence }: Violation): string[] {
  const [closest] = (evidence as { readonly comparison?: OutcomeComparison } | undefined)?.comparison?.orders ?? [];
  return closest === undefined ? [] : labelled(closest.actual.slice(0, 2), closest.serial.slice(0, 2));
}

function labelled(actual: readonly string[], serial: readonly string[]): string[] {
  return [...actual.map((row) => `  this run  ${row}`), ...serial.map((row) => `  serial    ${row}`)];
}

/** Lays a comparison out for the terminal. */
export function comparisonLines({ requests, orders, notes }: OutcomeComparison): string[] {
  const compared = orders.flatMap(({ order, actual, serial }) => [
    '',
    `compared with ${order}`,
    ...labelled(actual, serial),
  ]);
  return [...requests, ...compared.map(oneLine), ...notes.flatMap((note) => ['', note])];
}

export function oneLine(text: string): string {
  return shorten(text.replace(/\p{Cc}/gu, ' '), LINE_MAX);
}
