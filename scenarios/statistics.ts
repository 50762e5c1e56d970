/** The z-score of a two-sided 95% confidence interval. */
export const Z_95 = 1.959964;

/** The `q`-quantile of values in ascending order, by the nearest-rank method. `q` is between 0 and 1. */
export function quantile(sorted: ArrayLike<number>, q: number): number {
  return sorted[Math.max(0, Math.ceil(q * sorted.length) - 1)]!;
}

/** The middle value, or the mean of the two middle values; NaN if there are none. The values need not be sorted. */
export function median(values: ArrayLike<number>): number {
  if (values.length === 0) return NaN;
  const copy = new Float64Array(values);
  const middle = values.length >> 1;
  const upper = quickselect(copy, middle);
  if (values.length % 2 === 1) return upper;
  return (copy.subarray(0, middle).reduce((a, b) => Math.max(a, b)) + upper) / 2;
}

/**
 * Returns the value with the given rank, and moves the smaller values in front of it (Hoare's algorithm). Failure
 * traces have tens of millions of values, which would be slow to sort.
 */
function quickselect(numbers: Float64Array, rank: number): number {
  let [low, high] = [0, numbers.length - 1];
  while (low < high) {
    const pivot = numbers[(low + high) >> 1]!;
    let [left, right] = [low, high];
    while (left <= right) {
      while (numbers[left]! < pivot) left++;
      while (numbers[right]! > pivot) right--;
      if (left > right) break;
      const moved = numbers[left]!;
      numbers[left++] = numbers[right]!;
      numbers[right--] = moved;
    }
    if (rank <= right) high = right;
    else if (rank >= left) low = left;
    else break;
  }
  return numbers[rank]!;
}

/** The arithmetic mean; NaN if there are no values. */
export function mean(values: readonly number[] | Float64Array): number {
  let sum = 0;
  for (const value of values) sum += value;
  return sum / values.length;
}

/**
 * The Wilson score interval for a probability, given `hits` successes in `trials` trials (Wilson, JASA 1927). Unlike
 * the normal approximation p ± z·√(p(1−p)/n), it stays accurate with few or no successes.
 */
export function wilson(hits: number, trials: number, z: number): { readonly from: number; readonly to: number } {
  const p = hits / trials;
  const z2 = z * z;
  const scale = 1 + z2 / trials;
  const centre = (p + z2 / (2 * trials)) / scale;
  const half = (z * Math.sqrt((p * (1 - p)) / trials + z2 / (4 * trials * trials))) / scale;
  return { from: Math.max(0, centre - half), to: Math.min(1, centre + half) };
}
