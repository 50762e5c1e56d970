/** A campaign gives one worker this many consecutive seeds, or a multiple if they are quick. */
export const BATCH = 8;

/** Returns the position of a seed in its series: 6 for `7` and for `storm-7`. */
export function seedIndex(seed: string): number {
  return Math.max(0, Number(/\d{1,9}$/.exec(seed)?.[0] ?? 1) - 1);
}

/** A campaign tries corruptions in its first seeds, so that a short one has some, and then in every eighth. */
const SAMPLE = { first: 4, period: 8 };

/** True if a campaign applies its checks to corrupted copies of this seed's run. */
export function isSampledForCorruptions(seed: string): boolean {
  const index = seedIndex(seed);
  return index < SAMPLE.first || index % SAMPLE.period === 0;
}
