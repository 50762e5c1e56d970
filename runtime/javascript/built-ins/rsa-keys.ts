import crypto, { type KeyObject, type RSAKeyPairKeyObjectOptions } from 'node:crypto';
import { randomBytes } from '../globals/randomness.js';
import { cachedHash } from '../hashing/hash-cache.js';
import { asSalt } from '../hashing/salts.js';
import { outsideProcess, type SimulatedProcess } from '../process/simulated-process.js';

const MODULUS_BITS_MIN = 512;

/**
 * Generates a private key (RFC 8017, section 3.2). The search for primes is as slow as a password hash, so it starts from
 * salts, which every seed shares, and its results are cached.
 */
export function generateRsaKey(process: SimulatedProcess, options: RSAKeyPairKeyObjectOptions): KeyObject {
  const [bits, exponent] = [options?.modulusLength, options?.publicExponent ?? 65_537];
  // Node throws its own error for these options.
  if (!isUint32(bits) || bits < MODULUS_BITS_MIN || !isUint32(exponent) || exponent < 3 || exponent % 2 === 0) {
    outsideProcess(() => crypto.generateKeyPairSync('rsa', options));
    throw process.refuse(`an RSA key of ${bits} bits with the exponent ${exponent}`, 'use 2048 bits and 65537');
  }
  const e = BigInt(exponent);
  const [p, q] = [prime(process, Math.ceil(bits / 2), e), prime(process, Math.floor(bits / 2), e)];
  const d = inverse(e, (p - 1n) * (q - 1n))!;
  const numbers = { n: p * q, e, d, p, q, dp: d % (p - 1n), dq: d % (q - 1n), qi: inverse(q, p)! };
  const fields = Object.entries(numbers).map(([name, value]) => [name, toBase64Url(value)] as const);
  return crypto.createPrivateKey({ format: 'jwk', key: { kty: 'RSA', ...Object.fromEntries(fields) } });
}

function isUint32(value: number): boolean {
  return value === value >>> 0;
}

function prime(process: SimulatedProcess, bits: number, e: bigint): bigint {
  const start = asSalt(process, randomBytes(process, Math.ceil(bits / 8))).toString('hex');
  const search = (): string => {
    // With the two highest bits set, the product of two primes has its full length.
    let candidate = BigInt.asUintN(bits, BigInt(`0x${start}`)) | (3n << BigInt(bits - 2)) | 1n;
    while (inverse(e, candidate - 1n) === undefined || !crypto.checkPrimeSync(candidate)) candidate += 2n;
    return String(candidate);
  };
  return BigInt(cachedHash(['RSA prime', start, bits, String(e)], search));
}

/** The extended Euclidean algorithm. Returns undefined if the numbers have a common factor. */
function inverse(value: bigint, modulus: bigint): bigint | undefined {
  let [a, b, x, y] = [value, modulus, 1n, 0n];
  while (b !== 0n) [a, b, x, y] = [b, a % b, y, x - (a / b) * y];
  return a === 1n ? (x + modulus) % modulus : undefined;
}

function toBase64Url(value: bigint): string {
  const hex = value.toString(16);
  return Buffer.from(hex.length % 2 === 0 ? hex : `0${hex}`, 'hex').toString('base64url');
}
