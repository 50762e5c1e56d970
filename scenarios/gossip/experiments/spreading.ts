import { ln } from '../../../engine/index.js';
import type { Gossip } from '../../../protocols/gossip/protocol.js';
import type { ExperimentSetting } from '../../../harness/experiment/experiment.js';

const log2 = (x: number): number => ln(x) / Math.LN2;

/** The expected number of rounds until n nodes have a rumour, apart from a constant. */
export const SPREADING_ROUNDS: Readonly<Record<Gossip['options']['style'], (n: number) => number>> = {
  // The informed nodes double in each round. Then each round leaves 1/e of the others uninformed.
  push: (n) => log2(n) + ln(n),
  // The informed nodes double in each round. Then each round squares the fraction that is uninformed.
  pull: (n) => log2(n) + log2(ln(n)),
  'push-pull': (n) => ln(n) / ln(3) + log2(ln(n)),
};

export const NODES_MAX: ExperimentSetting = {
  default: 1_000,
  summary: 'the size of the largest cluster',
  valid: { min: 10, max: 10_000, integer: true },
};

/** Returns the powers of ten below `nodesMax`, from 10, followed by `nodesMax`. */
export function sizesUpTo(nodesMax: number): number[] {
  return [...[10, 100, 1_000].filter((size) => size < nodesMax), nodesMax];
}
