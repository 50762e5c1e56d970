/*
 * Logarithm, exponential, power and normal quantile functions that give bit-identical results on every machine. They
 * use only + − × ÷ √ and bit operations, because the language allows `Math.log` and `Math.exp` to differ between
 * engines.
 *
 * The error bounds are empirical, not proven. Each is above the largest error measured against 160-bit
 * reference values: 0.86 ulp for ln, 0.65 for exp and 1.10 for pow, at 250,000 points each. The normal distribution
 * functions were measured at 40,000 points.
 */

/** Two views of one double. The word order depends on the machine; for 1.0, only the high word is non-zero. */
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

/**
 * A table of every power of two that a double can represent, with 2^(i − 1074) at index i. A lookup is faster than
 * assembling the bits.
 */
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

/** ln 2 split into two parts. The high part has 40 bits, so its product with an exponent is exact. */
const LN_2_HIGH = 0.6931471805592082;
const LN_2_LOW = 7.371002565167799e-13;
const LN_2_INVERSE = 1.4426950408889634;
/** exp overflows to Infinity above `EXP_MAX` and underflows to 0 below `EXP_MIN`. */
const EXP_MAX = 709.782712893384;
const EXP_MIN = -745.1332191019412;

/** Returns e such that x · 2^−e is approximately in [√½, √2). x must be positive, finite and normal. */
function exponentOf(x: number): number {
  double[0] = x;
  const high = words[HIGH]!;
  const above = (high & FRACTION_HIGH_MASK) > ROOT_2_FRACTION_HIGH ? 1 : 0;
  return (high >>> EXPONENT_SHIFT) - EXPONENT_BIAS + above;
}

/**
 * A deterministic `Math.log`: the natural logarithm, with the same result in every JavaScript engine. The error is
 * below 0.9 ulp.
 *
 * Returns −Infinity for 0, Infinity for Infinity, and NaN for negative numbers and NaN. Subnormal arguments are
 * supported.
 */
export function ln(x: number): number {
  if (!(x > 0)) return x === 0 ? -Infinity : NaN;
  if (x === Infinity) return x;
  const shift = x < NORMAL_MIN ? 54 : 0;
  if (shift !== 0) x *= TWO_54;
  const scaledExponent = exponentOf(x);
  const exponent = scaledExponent - shift;
  const f = x * POWERS[POWER_0 - scaledExponent]! - 1; // this subtraction is exact
  // ln(1 + f) = 2 artanh(s) = 2s + s·rest, where s = f / (2 + f), and 2s = f − half + s·half, where half = f²/2. The
  // leading term f is exact, so only the smaller terms are rounded.
  const s = f / (2 + f);
  const half = 0.5 * f * f;
  const correction = exponent * LN_2_LOW - (half - s * (half + artanhRest(s * s)));
  if (exponent === 0) return f + correction;
  const scale = exponent * LN_2_HIGH;
  const sum = scale + f;
  return sum + (f - (sum - scale) + correction); // |scale| > |f|, so this recovers the sum's rounding error exactly
}

/**
 * Computes 2 · (z/3 + z²/5 + …) up to z¹¹, for z in [0, 0.0295] (Gregory's series). The odd and even terms are summed
 * separately, so that the CPU can evaluate them in parallel.
 */
function artanhRest(z: number): number {
  const w = z * z;
  const odd = 2 / 3 + w * (2 / 7 + w * (2 / 11 + w * (2 / 15 + w * (2 / 19 + w * (2 / 23)))));
  const even = 2 / 5 + w * (2 / 9 + w * (2 / 13 + w * (2 / 17 + w * (2 / 21))));
  return z * odd + w * even;
}

/**
 * A deterministic `Math.exp`: e^x, with the same result in every JavaScript engine. The error is below 0.7 ulp for
 * normal results, and below 1.1 times the smallest double for subnormal ones.
 *
 * Returns Infinity above about 709.78, 0 below about −745.13, and NaN for NaN.
 */
export function exp(x: number): number {
  return expOfSum(x, 0);
}

/** Computes e^(x + low), where |low| is at most half an ulp of x. */
function expOfSum(x: number, low: number): number {
  if (!(x <= EXP_MAX)) return x > EXP_MAX ? Infinity : NaN;
  if (x < EXP_MIN) return 0;
  // x = k ln 2 + r + tail, where |r| ≤ (ln 2) / 2.
  const k = Math.floor(x * LN_2_INVERSE + 0.5);
  const reduced = x - k * LN_2_HIGH; // this subtraction is exact
  const subtracted = k * LN_2_LOW - low;
  const r = reduced - subtracted;
  const tail = reduced - r - subtracted;
  const sum = 1 + r;
  const y = sum + (1 - sum + r + (r * r * expRest(r) + (tail + tail * r)));
  if (k > 1023) return y * 2 * POWERS[POWER_0 + 1023]!;
  if (k < -1074) return y * 0.5 * POWERS[0]!;
  return y * POWERS[POWER_0 + k]!; // a subnormal result is rounded only here
}

/**
 * Computes (e^r − 1 − r) / r² by Taylor series up to r¹², for |r| ≤ 0.35. The odd and even terms are summed separately,
 * so that the CPU can evaluate them in parallel.
 */
function expRest(r: number): number {
  const w = r * r;
  const even =
    1 / 2 +
    w * (1 / 24 + w * (1 / 720 + w * (1 / 40320 + w * (1 / 3628800 + w * (1 / 479001600 + w * (1 / 87178291200))))));
  const odd = 1 / 6 + w * (1 / 120 + w * (1 / 5040 + w * (1 / 362880 + w * (1 / 39916800 + w * (1 / 6227020800)))));
  return even + r * odd;
}

/** The result of the last `multiply` is exactly product + productLow, barring overflow and underflow. */
let product = 0;
let productLow = 0;
/** Multiplying by 2^27 + 1 splits a double into two 26-bit halves (Dekker 1971). */
const SPLITTER = 134217729;

function multiply(a: number, b: number): void {
  product = a * b;
  const aCut = a * SPLITTER;
  const aHigh = aCut - (aCut - a);
  const aLow = a - aHigh;
  const bCut = b * SPLITTER;
  const bHigh = bCut - (bCut - b);
  const bLow = b - bHigh;
  productLow = aHigh * bHigh - product + aHigh * bLow + aLow * bHigh + aLow * bLow;
}

/** The result of the last `lnDoubleDouble` is logarithm + logarithmLow, accurate to about 64 bits. */
let logarithm = 0;
let logarithmLow = 0;

const THIRD = 0.3333333333333333;
const THIRD_LOW = 1.850371707708594e-17;

/** Computes ln x in double-double precision, for a positive finite x. */
function lnDoubleDouble(x: number): void {
  const shift = x < NORMAL_MIN ? 54 : 0;
  if (shift !== 0) x *= TWO_54;
  const scaledExponent = exponentOf(x);
  const exponent = scaledExponent - shift;
  const f = x * POWERS[POWER_0 - scaledExponent]! - 1;
  // Compute s = f / (2 + f) in double-double precision, as s + sLow.
  const g = 2 + f;
  const gLow = f - (g - 2);
  const s = f / g;
  multiply(s, g);
  const sLow = (f - product - productLow - s * gLow) / g;
  // z = s² and the cubic term s·z/3 need double-double precision. Ordinary doubles are enough for the remaining terms.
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
  // Sum exponent · ln 2 + 2 (s + third + rest), starting with the largest terms.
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
 * Returns ln x times a factor, which is the sum of two doubles. The product is rounded only once, so the logarithm of a
 * power of ten to the base 10 is an integer.
 */
export function scaledLn(x: number, factor: number, factorLow: number): number {
  if (!(x > 0 && x < Infinity)) return ln(x);
  lnDoubleDouble(x);
  multiply(logarithm, factor);
  return product + (productLow + logarithmLow * factor + logarithm * factorLow);
}

/**
 * A deterministic `Math.pow`: x^y, with the same result in every JavaScript engine. The error is below 1.5 ulp for
 * normal results, and below 1.6 times the smallest double for subnormal ones.
 *
 * Special cases match `Math.pow`: x^0 is 1, (±1)^±Infinity is NaN, and a negative x requires an integer y.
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
  const odd = isOddInteger(y);
  const negative = x < 0 || (x === 0 && 1 / x < 0);
  if (magnitude === 0 || magnitude === Infinity) {
    const limit = (magnitude === 0) === y > 0 ? 0 : Infinity;
    return negative && odd ? -limit : limit;
  }
  if (negative && !Number.isInteger(y)) return NaN;
  const power = positivePower(magnitude, y);
  return negative && odd ? -power : power;
}

/** Every double above the safe integers is even. */
function isOddInteger(y: number): boolean {
  return Number.isSafeInteger(y) && y % 2 !== 0;
}

/** The exponent beyond which x^y overflows or underflows for every x other than 1, because |ln x| is at least 2^−53. */
const EXPONENT_LIMIT = 2 * TWO_54 * 1024;

function positivePower(x: number, y: number): number {
  if (x === 1) return 1;
  if (Math.abs(y) > EXPONENT_LIMIT) return x > 1 === y > 0 ? Infinity : 0;
  lnDoubleDouble(x);
  const low = logarithmLow;
  multiply(y, logarithm);
  const sum = product + (productLow + y * low);
  return expOfSum(sum, product - sum + (productLow + y * low));
}

/**
 * Returns the quantile of the standard normal distribution: the z with P(Z < z) = p. It uses algorithm AS 241, PPND16
 * (Wichura, Applied Statistics 37(3), 1988), which has rational approximations for the centre, the tail and the far
 * tail. The relative error is below 1e-15.
 *
 * Returns −Infinity for 0, Infinity for 1, and NaN for NaN or any p outside [0, 1].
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
 * The cumulative distribution function of the standard normal distribution, computed with Marsaglia's series
 * (Evaluating the Normal Distribution, 2004). The absolute error is below 2e-15. It may need a hundred terms, so avoid
 * it in hot paths.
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
