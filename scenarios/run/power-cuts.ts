import type { DiskConfig, Fault, Micros, Whom } from '../../engine/index.js';
import { US_PER_MS } from '../../engine/time.js';
import type { Dice } from '../swarm/seeded-draws.js';

const CUTS_MAX = 4;
/** A disk needs this long for what has just been written: the power fails in the middle of it. */
const SOON_MS_MAX = 10;

/** The power fails a few milliseconds after protocol code made one of these marks, where it happened or everywhere. */
export function powerCuts(dice: Dice, marks: readonly string[], until: Micros): readonly Fault[] {
  const wanted = marks.filter((mark) => dice.chance(`power ${mark}`, 0.5));
  const whom: readonly Whom[] = ['subject', 'all', { random: 1, of: { not: 'subject' } }];
  return wanted.map((mark) => ({
    do: 'crash',
    whom: dice.pick(`power of ${mark}`, whom),
    when: { mark, from: Math.floor(dice.unit(`power from ${mark}`) * 0.4 * until) },
    after: dice.integer(`power after ${mark}`, 0, SOON_MS_MAX) * US_PER_MS,
    for: dice.pick(`power for ${mark}`, [5, 50, 300]) * US_PER_MS,
    times: dice.integer(`power times ${mark}`, 1, CUTS_MAX),
  }));
}

/** Disks that still write when the power fails, and tear what they write. */
export function tearingDisk(dice: Dice): DiskConfig {
  const longest = dice.pick('tearing sync latency', [2, 10, 30]) * US_PER_MS;
  return { syncLatency: { uniform: [0, longest] }, torn: dice.pick('tearing torn', [0.5, 1]) };
}
