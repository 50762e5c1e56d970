import crypto, { type KeyObject } from 'node:crypto';
import { patchFunction, refuseFunction, type Patch } from '../globals/patch.js';
import { randomBytes } from '../globals/randomness.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import { exportEncryptedKey, generateRsaKey } from './rsa-keys.js';

interface KeyPair {
  readonly publicKey: KeyObject;
  readonly privateKey: KeyObject;
}

// OpenSSL has a random generator of its own, which cannot be seeded. Operations that use it would differ between runs.

export const KEY_ADVICE = 'load a fixed key from a file, or generate an ed25519, x25519 or secret key';

/** The PKCS #8 encoding of each of these private keys is a fixed prefix and 32 random bytes (RFC 8410). */
const PKCS8_PREFIXES: Readonly<Record<string, string>> = {
  ed25519: '302e020100300506032b657004220420',
  x25519: '302e020100300506032b656e04220420',
};

/** @param api the name of the function that the program called */
export function generateKeyPair(process: SimulatedProcess, api: string, type: string, options?: object): KeyPair {
  if (type === 'rsa') return pairOf(generateRsaKey(process, options as crypto.RSAKeyPairOptions));
  const prefix = PKCS8_PREFIXES[type.toLowerCase()];
  if (prefix === undefined) throw process.refuse(`${api} for ${type} keys`, KEY_ADVICE);
  const key = Buffer.concat([Buffer.from(prefix, 'hex'), randomBytes(process, 32)]);
  return pairOf(crypto.createPrivateKey({ key, format: 'der', type: 'pkcs8' }));
}

function pairOf(privateKey: KeyObject): KeyPair {
  return { publicKey: crypto.createPublicKey(privateKey), privateKey };
}

/** Refuses the signature schemes that need a random nonce or salt: ECDSA, DSA and RSA-PSS. */
export function requireDeterministicSignature(process: SimulatedProcess, api: string, given: unknown): void {
  const options = given as { readonly key?: unknown; readonly padding?: number };
  const key = [given, options.key].find((one): one is KeyObject => one instanceof crypto.KeyObject);
  const type = (key ?? crypto.createPrivateKey(given as string)).asymmetricKeyType;
  const scheme = options.padding === crypto.constants.RSA_PKCS1_PSS_PADDING ? 'rsa-pss' : type;
  if (scheme === undefined || ['rsa', 'ed25519', 'ed448'].includes(scheme)) return;
  throw process.refuse(
    `${api} with a randomized signature scheme (${scheme})`,
    'sign with HMAC, Ed25519 or RSA PKCS #1 v1.5 in simulations (in a JWT: HS256, EdDSA or RS256)',
  );
}

function setRandomKey(process: SimulatedProcess, exchange: crypto.ECDH, size: number): void {
  for (;;) {
    try {
      return exchange.setPrivateKey(randomBytes(process, size));
    } catch (error) {
      // This code means that the number exceeds the order of the curve.
      if ((error as NodeJS.ErrnoException).code !== 'ERR_CRYPTO_INVALID_KEYTYPE') throw error;
    }
  }
}

/** The methods of crypto's classes that use OpenSSL's randomness. */
export function cryptoKeyPatches(): Patch[] {
  const exchanges = ['DiffieHellman', 'DiffieHellmanGroup'] as const;
  const advice = 'use x25519 keys with crypto.diffieHellman, or crypto.createECDH';
  const privateKeys = Object.getPrototypeOf(crypto.generateKeyPairSync('ed25519').privateKey) as KeyObject;
  return [
    patchFunction(crypto.Sign.prototype, 'sign', ({ process, self, original }, ...args) => {
      if (args[0]) requireDeterministicSignature(process, 'crypto.Sign', args[0]);
      return original.apply(self, args);
    }),
    patchFunction(privateKeys, 'export', ({ process, self, original }, ...args) => {
      const exported: unknown = original.apply(self, args);
      const options = args[0] as crypto.PrivateKeyExportOptions;
      const isEncrypted = options.cipher && ['pem', 'der'].includes(options.format);
      return isEncrypted ? exportEncryptedKey(process, self as KeyObject, options) : exported;
    }),
    patchFunction(crypto.ECDH.prototype, 'generateKeys', ({ process, self, original }, ...args) => {
      // A public key has one byte for its format, and two coordinates of the size of a private key.
      setRandomKey(process, self as crypto.ECDH, ((original.call(self) as Buffer).length - 1) / 2);
      return (self as crypto.ECDH).getPublicKey(...(args as []));
    }),
    ...exchanges.map((name) =>
      refuseFunction(crypto[name].prototype as object, 'generateKeys', `generateKeys of crypto.${name}`, advice),
    ),
  ];
}
