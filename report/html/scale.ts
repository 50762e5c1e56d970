/** Maps a value to a coordinate, rounded to one decimal place. Values outside the range of the scale are clamped. */
export type Scale = (value: number) => number;

export function scaleOf(from: number, to: number, begin: number, end: number): Scale {
  const perUnit = (end - begin) / (to > from ? to - from : 1);
  return (value) => tenths(begin + (Math.min(Math.max(value, from), to) - from) * perUnit);
}

export function tenths(value: number): number {
  return Math.round(value * 10) / 10;
}

/** Returns a round step (1, 2 or 5 times a power of ten) that divides `width` into about `count` parts. */
export function roundStep(width: number, count: number, least = 0): number {
  const rough = Math.max(least, width / Math.max(1, count), Number.MIN_VALUE);
  let power = 1;
  while (power * 10 <= rough) power *= 10;
  while (power > rough) power /= 10;
  return power * [1, 2, 5, 10].find((factor) => power * factor >= rough * (1 - 1e-9))!;
}

/** Returns the multiples of `step` between `from` and `to`, inclusive. */
export function multiplesOf(step: number, from: number, to: number): number[] {
  const first = Math.ceil(from / step - 1e-9);
  const last = Math.floor(to / step + 1e-9);
  return Array.from({ length: Math.max(0, last - first + 1) }, (_, i) => (first + i) * step);
}

/** Formats a tick label with as many decimals as the tick spacing `step` needs. */
export function axisLabel(us: number, step: number): string {
  if (step >= 1_000_000) return `${us / 1_000_000} s`;
  if (step >= 1_000 && us >= 1_000_000)
    return `${(us / 1_000_000).toFixed(step >= 100_000 ? 1 : step >= 10_000 ? 2 : 3)} s`;
  if (step >= 1_000) return `${us / 1_000} ms`;
  return `${(us / 1_000).toFixed(3)} ms`;
}
