import type { DiskConfig, Fault, Micros, NodeSelector } from '../../../../engine/index.js';
import { US_PER_MS } from '../../../../engine/time.js';
import type { SeededDraws } from '../../../../harness/search-entry.js';

const CUTS_MAX = 4;
/**
 * The longest delay between a node emitting a mark and the power cut that the mark triggers. This is roughly the time
 * that a disk takes to sync a write, so the power tends to fail during the sync.
 */
const SOON_MS_MAX = 10;

/**
 * Returns crashes that happen a few milliseconds after one of these marks. Each crash affects the node that emitted the
 * mark, one other node, or all nodes.
 */
export function powerCuts(draws: SeededDraws, marks: readonly string[], until: Micros): readonly Fault[] {
  const wanted = marks.filter((mark) => draws.chance(`power ${mark}`, 0.5));
  const targets: readonly NodeSelector[] = ['subject', 'all', { random: 1, of: { not: 'subject' } }];
  return wanted.map((mark) => ({
    do: 'crash',
    target: draws.pick(`power of ${mark}`, targets),
    when: { mark, from: Math.floor(draws.unit(`power from ${mark}`) * 0.4 * until) },
    after: draws.integer(`power after ${mark}`, 0, SOON_MS_MAX) * US_PER_MS,
    for: draws.pick(`power for ${mark}`, [5, 50, 300]) * US_PER_MS,
    times: draws.integer(`power times ${mark}`, 1, CUTS_MAX),
  }));
}

/** Returns disk settings with delayed syncs and torn writes, so that a power cut can interrupt a write. */
export function tearingDisk(draws: SeededDraws): DiskConfig {
  const longest = draws.pick('tearing sync latency', [2, 10, 30]) * US_PER_MS;
  return { syncLatency: { uniform: [0, longest] }, torn: draws.pick('tearing torn', [0.5, 1]) };
}
