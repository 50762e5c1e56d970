/** From a value to its place in a picture, in tenths of a unit. What lies outside is drawn at the edge. */
export type Scale = (value: number) => number;

export function scaleOf(from: number, to: number, begin: number, end: number): Scale {
  const perUnit = (end - begin) / (to > from ? to - from : 1);
  return (value) => tenths(begin + (Math.min(Math.max(value, from), to) - from) * perUnit);
}

export function tenths(value: number): number {
  return Math.round(value * 10) / 10;
}

/** A round step (1, 2 or 5 times a power of ten) so that about `count` of them fit into `width`. */
export function roundStep(width: number, count: number, least = 0): number {
  const rough = Math.max(least, width / Math.max(1, count), Number.MIN_VALUE);
  let power = 1;
  while (power * 10 <= rough) power *= 10;
  while (power > rough) power /= 10;
  return power * [1, 2, 5, 10].find((factor) => power * factor >= rough * (1 - 1e-9))!;
}

/** The multiples of a step from one number to another. */
export function multiplesOf(step: number, from: number, to: number): number[] {
  const first = Math.ceil(from / step - 1e-9);
  const last = Math.floor(to / step + 1e-9);
  return Array.from({ length: Math.max(0, last - first + 1) }, (_, i) => (first + i) * step);
}

/** A time on an axis whose ticks are `step` apart: as many decimals as the step needs. */
export function axisLabel(us: number, step: number): string {
  if (step >= 1_000_000) return `${us / 1_000_000} s`;
  if (step >= 1_000 && us >= 1_000_000)
    return `${(us / 1_000_000).toFixed(step >= 100_000 ? 1 : step >= 10_000 ? 2 : 3)} s`;
  if (step >= 1_000) return `${us / 1_000} ms`;
  return `${(us / 1_000).toFixed(3)} ms`;
}
