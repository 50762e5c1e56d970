const DIGITS = 4;
const VALUES = 1 << 16;
/** Whether the lowest digit of a number comes first in memory is the machine's business. */
const LOWEST_FIRST = new Uint16Array(new Float64Array([1]).buffer)[0] === 0;

/**
 * The places of these numbers from the least to the greatest, equal ones in the order in which they stand. Tens of millions are sorted by
 * their digits of 16 bits, the lowest first: numbers from 0 on are in the same order as their bits.
 */
export function ascending(numbers: Float64Array): Uint32Array {
  let order = new Uint32Array(numbers.length);
  for (let place = 0; place < order.length; place++) order[place] = place;
  if (isAscending(numbers)) return order;
  if (numbers.some((number) => number < 0)) return order.sort((a, b) => numbers[a]! - numbers[b]! || a - b);
  const digits = new Uint16Array(numbers.buffer, numbers.byteOffset, numbers.length * DIGITS);
  let sorted = new Uint32Array(order.length);
  for (let digit = 0; digit < DIGITS; digit++) {
    const offset = LOWEST_FIRST ? digit : DIGITS - 1 - digit;
    const next = new Uint32Array(VALUES + 1);
    for (let at = offset; at < digits.length; at += DIGITS) next[digits[at]! + 1]!++;
    // A digit that all have in common, as most whole numbers do.
    if (next.includes(numbers.length)) continue;
    for (let value = 0; value < VALUES; value++) next[value + 1]! += next[value]!;
    for (const place of order) sorted[next[digits[place * DIGITS + offset]!]!++] = place;
    [order, sorted] = [sorted, order];
  }
  return order;
}

function isAscending(numbers: Float64Array): boolean {
  for (let place = 1; place < numbers.length; place++) if (numbers[place]! < numbers[place - 1]!) return false;
  return true;
}
