import type { AnomalyName } from './levels.js';

/**
 * The names of the phenomena in the SQL standard and in its critique by Berenson et al. (SIGMOD 1995), keyed by their
 * codes.
 */
export const phenomena = Object.freeze({
  P0: 'dirty write',
  P1: 'dirty read',
  P2: 'non-repeatable read',
  P3: 'phantom',
  P4: 'lost update',
  A5A: 'read skew',
  A5B: 'write skew',
} as const);

/** The code of an SQL phenomenon, such as `P4` for a lost update. */
export type Phenomenon = keyof typeof phenomena;

/** The codes of all SQL phenomena. */
export const PHENOMENA = Object.freeze(Object.keys(phenomena)) as readonly Phenomenon[];

const PHENOMENON_OF_ANOMALY: Readonly<Partial<Record<AnomalyName, Phenomenon>>> = {
  G0: 'P0',
  G1a: 'P1',
  G1b: 'P1',
  G1c: 'P1',
  'dirty-update': 'P1',
  'lost-update': 'P4',
  'G-single': 'A5A',
  'fractured-read': 'A5A',
  'G2-item': 'A5B',
};

/** Returns the SQL phenomenon that corresponds to an anomaly, if there is one. */
export function phenomenonOf(name: AnomalyName): readonly Phenomenon[] {
  const one = PHENOMENON_OF_ANOMALY[name];
  return one === undefined ? [] : [one];
}

/** Formats phenomena as `write skew (A5B), phantom (P3)`. */
export function describePhenomena(seen: readonly Phenomenon[]): string {
  return seen.map((one) => `${phenomena[one]} (${one})`).join(', ');
}
