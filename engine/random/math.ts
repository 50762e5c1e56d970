/*
 * Logarithm, exponential, power and normal quantile with the same bits on every machine: made of + − × ÷ √ and of the
 * bits of a double alone. The last digits of `Math.log` and `Math.exp` differ between JavaScript engines, as the language allows.
 *
 * The error bounds are observed, not proven: above the largest error seen against references of 160 bits, at 250,000 points
 * each for ln, exp and pow (0.86, 0.65 and 1.10 ulp) and 40,000 for the normal distribution.
 */

/** A double and its bits. Whether the high word comes first is the machine's business: 1 has bits in that word only. */
const double = new Float64Array([1]);
const words = new Uint32Array(double.buffer);
const HIGH = words[0] === 0 ? 1 : 0;
const EXPONENT_SHIFT = 20;
const EXPONENT_BIAS = 1023;
const FRACTION_HIGH_MASK = 0xfffff;
/** The high word of the fraction of √2. */
const ROOT_2_FRACTION_HIGH = 0x6a09e;
const NORMAL_MIN = 2.2250738585072014e-308;
const TWO_54 = 18014398509481984;

/** All powers of two that are doubles, 2^(i − 1074) at i: reading one is faster than putting its bits together. */
const POWERS = powersOfTwo();
const POWER_0 = 1074;

function powersOfTwo(): Float64Array {
  const powers = new Float64Array(2098);
  let power = 5e-324;
  for (let i = 0; i < powers.length; i++) {
    powers[i] = power;
    power *= 2;
  }
  return powers;
}

/** ln 2 in two parts: the first has 40 bits, so that its product with an exponent is exact. */
const LN_2_HIGH = 0.6931471805592082;
const LN_2_LOW = 7.371002565167799e-13;
const LN_2_INVERSE = 1.4426950408889634;
/** Above it exp is Infinity; below the other one it is 0. */
const EXP_MAX = 709.782712893384;
const EXP_MIN = -745.1332191019412;

/** The e for which x · 2^−e lies in [√½, √2), nearly; x is positive, finite and no subnormal. */
function exponentOf(x: number): number {
  double[0] = x;
  const high = words[HIGH]!;
  const above = (high & FRACTION_HIGH_MASK) > ROOT_2_FRACTION_HIGH ? 1 : 0;
  return (high >>> EXPONENT_SHIFT) - EXPONENT_BIAS + above;
}

/**
 * Natural logarithm. Error below 0.9 ulp.
 *
 * `ln(0)` is −Infinity, `ln(Infinity)` Infinity, of negative numbers and NaN it is NaN. Subnormals are exact arguments.
 */
export function ln(x: number): number {
  if (!(x > 0)) return x === 0 ? -Infinity : NaN;
  if (x === Infinity) return x;
  const shift = x < NORMAL_MIN ? 54 : 0;
  if (shift !== 0) x *= TWO_54;
  const scaledExponent = exponentOf(x);
  const exponent = scaledExponent - shift;
  const f = x * POWERS[POWER_0 - scaledExponent]! - 1; // exact
  // ln(1 + f) = 2 artanh(s) = 2s + s·rest, s = f / (2 + f), and 2s = f − half + s·half with half = f²/2: the leading
  // term is the exact f, what is rounded comes after it.
  const s = f / (2 + f);
  const half = 0.5 * f * f;
  const correction = exponent * LN_2_LOW - (half - s * (half + artanhRest(s * s)));
  if (exponent === 0) return f + correction;
  const scale = exponent * LN_2_HIGH;
  const sum = scale + f;
  return sum + (f - (sum - scale) + correction); // |scale| > |f|: what the sum lost is exact
}

/** 2 · (z/3 + z²/5 + …), for z in [0, 0.0295]: Gregory's series, to z¹¹. Two chains, as they run side by side. */
function artanhRest(z: number): number {
  const w = z * z;
  const odd = 2 / 3 + w * (2 / 7 + w * (2 / 11 + w * (2 / 15 + w * (2 / 19 + w * (2 / 23)))));
  const even = 2 / 5 + w * (2 / 9 + w * (2 / 13 + w * (2 / 17 + w * (2 / 21))));
  return z * odd + w * even;
}

/**
 * e^x. Error below 0.7 ulp where the result is a normal number, below 1.1 of the smallest double where it is subnormal.
 *
 * `exp(-Infinity)` is 0, `exp(Infinity)` Infinity, `exp(NaN)` NaN; Infinity above 709.78…, 0 below −745.13….
 */
export function exp(x: number): number {
  return expOfSum(x, 0);
}

/** e^(x + low), |low| at most half an ulp of x. */
function expOfSum(x: number, low: number): number {
  if (!(x <= EXP_MAX)) return x > EXP_MAX ? Infinity : NaN;
  if (x < EXP_MIN) return 0;
  // x = k ln 2 + r + tail, |r| up to half of ln 2.
  const k = Math.floor(x * LN_2_INVERSE + 0.5);
  const reduced = x - k * LN_2_HIGH; // exact
  const subtracted = k * LN_2_LOW - low;
  const r = reduced - subtracted;
  const tail = reduced - r - subtracted;
  const sum = 1 + r;
  const y = sum + (1 - sum + r + (r * r * expRest(r) + (tail + tail * r)));
  if (k > 1023) return y * 2 * POWERS[POWER_0 + 1023]!;
  if (k < -1074) return y * 0.5 * POWERS[0]!;
  return y * POWERS[POWER_0 + k]!; // the one rounding of a subnormal result
}

/** (e^r − 1 − r) / r² by Taylor's series to r¹², for |r| up to 0.35. Two chains, as they run side by side. */
function expRest(r: number): number {
  const w = r * r;
  const even =
    1 / 2 +
    w * (1 / 24 + w * (1 / 720 + w * (1 / 40320 + w * (1 / 3628800 + w * (1 / 479001600 + w * (1 / 87178291200))))));
  const odd = 1 / 6 + w * (1 / 120 + w * (1 / 5040 + w * (1 / 362880 + w * (1 / 39916800 + w * (1 / 6227020800)))));
  return even + r * odd;
}

/** Of the last `multiply`: the product is exactly product + productLow, unless it over- or underflows. */
let product = 0;
let productLow = 0;
/** 2^27 + 1 cuts a double into two halves of 26 bits (Dekker 1971). */
const CUT = 134217729;

function multiply(a: number, b: number): void {
  product = a * b;
  const aCut = a * CUT;
  const aHigh = aCut - (aCut - a);
  const aLow = a - aHigh;
  const bCut = b * CUT;
  const bHigh = bCut - (bCut - b);
  const bLow = b - bHigh;
  productLow = aHigh * bHigh - product + aHigh * bLow + aLow * bHigh + aLow * bLow;
}

/** Of the last `lnTwice`: the logarithm, to about 64 bits, is logarithm + logarithmLow. */
let logarithm = 0;
let logarithmLow = 0;

const THIRD = 0.3333333333333333;
const THIRD_LOW = 1.850371707708594e-17;

/** ln x of a positive finite x in two doubles. */
function lnTwice(x: number): void {
  const shift = x < NORMAL_MIN ? 54 : 0;
  if (shift !== 0) x *= TWO_54;
  const scaledExponent = exponentOf(x);
  const exponent = scaledExponent - shift;
  const f = x * POWERS[POWER_0 - scaledExponent]! - 1;
  // s = f / (2 + f) in two parts.
  const g = 2 + f;
  const gLow = f - (g - 2);
  const s = f / g;
  multiply(s, g);
  const sLow = (f - product - productLow - s * gLow) / g;
  // z = s² and the cubic term s·z/3 in two parts, what follows in one.
  multiply(s, s);
  const z = product;
  const zLow = productLow + 2 * s * sLow;
  multiply(z, s);
  const cube = product;
  const cubeLow = productLow + zLow * s + z * sLow;
  multiply(cube, THIRD);
  const third = product;
  const thirdLow = productLow + cubeLow * THIRD + cube * THIRD_LOW;
  const w = z * z;
  const odd = 1 / 5 + w * (1 / 9 + w * (1 / 13 + w * (1 / 17 + w * (1 / 21))));
  const even = 1 / 7 + w * (1 / 11 + w * (1 / 15 + w * (1 / 19 + w * (1 / 23))));
  const rest = w * s * (odd + z * even);
  // exponent · ln 2 + 2 (s + third + rest), the largest first.
  const sum = s + third;
  const sumLow = third - (sum - s) + (thirdLow + sLow + rest);
  const scale = exponent * LN_2_HIGH;
  const total = scale + 2 * sum;
  const lost = exponent === 0 ? 0 : 2 * sum - (total - scale);
  const low = lost + (exponent * LN_2_LOW + 2 * sumLow);
  logarithm = total + low;
  logarithmLow = low - (logarithm - total);
}

/**
 * x to the power of y. Error below 1.5 ulp where the result is a normal number, below 1.6 of the smallest double where it
 * is subnormal.
 *
 * Special cases are those of `Math.pow`: anything to the power of 0 is 1; ±1 to the power of ±Infinity is NaN; a
 * negative x has a power for whole y only.
 */
export function pow(x: number, y: number): number {
  if (y === 0) return 1;
  if (Number.isNaN(x) || Number.isNaN(y)) return NaN;
  if (y === 1) return x;
  const magnitude = Math.abs(x);
  if (y === Infinity || y === -Infinity) {
    if (magnitude === 1) return NaN;
    return magnitude > 1 === y > 0 ? Infinity : 0;
  }
  const whole = Math.floor(y) === y;
  const odd = whole && Math.abs(y) <= 9007199254740991 && y % 2 !== 0;
  const negative = x < 0 || (x === 0 && 1 / x < 0);
  if (magnitude === 0 || magnitude === Infinity) {
    const limit = (magnitude === 0) === y > 0 ? 0 : Infinity;
    return negative && odd ? -limit : limit;
  }
  if (negative && !whole) return NaN;
  const power = positivePower(magnitude, y);
  return negative && odd ? -power : power;
}

/** Beyond it every number but 1 over- or underflows, as a double next to 1 has a logarithm of 2^−53 at least. */
const EXPONENT_LIMIT = 2 * TWO_54 * 1024;

function positivePower(x: number, y: number): number {
  if (x === 1) return 1;
  if (Math.abs(y) > EXPONENT_LIMIT) return x > 1 === y > 0 ? Infinity : 0;
  lnTwice(x);
  const low = logarithmLow;
  multiply(y, logarithm);
  const sum = product + (productLow + y * low);
  return expOfSum(sum, product - sum + (productLow + y * low));
}

/**
 * The quantile of the standard normal distribution: the z below which a share p of it lies. Algorithm AS 241, PPND16
 * (Wichura, Applied Statistics 37(3), 1988): rational approximations around the centre, for the tail, and for the far
 * tail. Relative error below 1e-15.
 *
 * `inverseNormal(0)` is −Infinity, of 1 it is Infinity, outside [0, 1] and of NaN it is NaN.
 */
export function inverseNormal(p: number): number {
  const q = p - 0.5;
  if (Math.abs(q) <= 0.425) return q * centralRatio(0.180625 - q * q);
  const tail = q < 0 ? p : 1 - p;
  if (!(tail > 0)) return tail === 0 ? (q < 0 ? -Infinity : Infinity) : NaN;
  const r = Math.sqrt(-ln(tail));
  const z = r <= 5 ? tailRatio(r - 1.6) : farTailRatio(r - 5);
  return q < 0 ? -z : z;
}

// Coefficients: AS 241, PPND16.
function centralRatio(r: number): number {
  let above = 2509.0809287301226727;
  above = above * r + 33430.575583588128105;
  above = above * r + 67265.770927008700853;
  above = above * r + 45921.953931549871457;
  above = above * r + 13731.693765509461125;
  above = above * r + 1971.5909503065514427;
  above = above * r + 133.14166789178437745;
  above = above * r + 3.387132872796366608;
  let below = 5226.495278852854561;
  below = below * r + 28729.085735721942674;
  below = below * r + 39307.89580009271061;
  below = below * r + 21213.794301586595867;
  below = below * r + 5394.1960214247511077;
  below = below * r + 687.1870074920579083;
  below = below * r + 42.313330701600911252;
  below = below * r + 1;
  return above / below;
}

function tailRatio(r: number): number {
  let above = 7.7454501427834140764e-4;
  above = above * r + 0.0227238449892691845833;
  above = above * r + 0.24178072517745061177;
  above = above * r + 1.27045825245236838258;
  above = above * r + 3.64784832476320460504;
  above = above * r + 5.7694972214606914055;
  above = above * r + 4.6303378461565452959;
  above = above * r + 1.42343711074968357734;
  let below = 1.05075007164441684324e-9;
  below = below * r + 5.475938084995344946e-4;
  below = below * r + 0.0151986665636164571966;
  below = below * r + 0.14810397642748007459;
  below = below * r + 0.68976733498510000455;
  below = below * r + 1.6763848301838038494;
  below = below * r + 2.05319162663775882187;
  below = below * r + 1;
  return above / below;
}

function farTailRatio(r: number): number {
  let above = 2.01033439929228813265e-7;
  above = above * r + 2.71155556874348757815e-5;
  above = above * r + 0.0012426609473880784386;
  above = above * r + 0.026532189526576123093;
  above = above * r + 0.29656057182850489123;
  above = above * r + 1.7848265399172913358;
  above = above * r + 5.4637849111641143699;
  above = above * r + 6.6579046435011037772;
  let below = 2.04426310338993978564e-15;
  below = below * r + 1.4215117583164458887e-7;
  below = below * r + 1.8463183175100546818e-5;
  below = below * r + 7.868691311456132591e-4;
  below = below * r + 0.0148753612908506148525;
  below = below * r + 0.13692988092273580531;
  below = below * r + 0.59983220655588793769;
  below = below * r + 1;
  return above / below;
}

const ROOT_TAU_INVERSE = 0.3989422804014327;

/** Density of the standard normal distribution at z. */
export function normalDensity(z: number): number {
  return ROOT_TAU_INVERSE * exp(-0.5 * z * z);
}

/**
 * The share of the standard normal distribution below z, by the series of Marsaglia (Evaluating the Normal
 * Distribution, 2004). Absolute error below 2e-15. For set-up, not for hot paths: it may take a hundred terms.
 */
export function normalCdf(z: number): number {
  if (Number.isNaN(z)) return NaN;
  if (z < -9) return 0;
  if (z > 9) return 1;
  let term = z;
  let sum = z;
  for (let k = 3; sum + term !== sum; k += 2) {
    term *= (z * z) / k;
    sum += term;
  }
  return 0.5 + sum * normalDensity(z);
}
