// OpenSSL's randomness cannot be seeded, so node-forge generates RSA keys and encrypts private keys.

import crypto, { type KeyObject, type PrivateKeyExportOptions, type RSAKeyPairOptions } from 'node:crypto';
import type * as Forge from 'node-forge';
import { randomBytes, seededSource } from '../globals/randomness.js';
import { cachedHash } from '../hashing/hash-cache.js';
import { asSalt } from '../hashing/salts.js';
import { library } from '../loader/libraries.js';
import { outsideProcess, type SimulatedProcess } from '../process/simulated-process.js';

const MODULUS_BITS_MIN = 512;
const SEED_BYTES = 16;
const CIPHERS: Readonly<Record<string, Forge.pki.EncryptionOptions['algorithm']>> = {
  'aes-128-cbc': 'aes128',
  'aes-192-cbc': 'aes192',
  'aes-256-cbc': 'aes256',
  'des-ede3-cbc': '3des',
};

/** The search for primes is as slow as a password hash, so it starts from a salt, and its result is cached. */
export function generateRsaKey(process: SimulatedProcess, options: RSAKeyPairOptions): KeyObject {
  const [bits, e] = [options?.modulusLength, options?.publicExponent ?? 65_537];
  // Node throws its own error for these options.
  if (bits !== bits >>> 0 || bits < MODULUS_BITS_MIN || e !== e % 2 ** 26 || e < 3 || e % 2 !== 1) {
    outsideProcess(() => crypto.generateKeyPairSync('rsa', options));
    throw process.refuse(`an RSA key of ${bits} bits with the exponent ${e}`, 'use 2048 bits and 65537');
  }
  const seed = asSalt(process, randomBytes(process, SEED_BYTES));
  const generate = ({ pki, random: prng }: typeof Forge): string =>
    pki.privateKeyToPem(pki.rsa.generateKeyPair({ bits, e, prng }).privateKey);
  return crypto.createPrivateKey(cachedHash(['RSA key', seed, bits, e], () => withForge(seed, generate)));
}

/** Exports a private key under a passphrase. OpenSSL has already accepted the options. */
export function exportEncryptedKey(
  process: SimulatedProcess,
  key: KeyObject,
  { type, format, cipher, passphrase = '' }: PrivateKeyExportOptions,
): string | Buffer {
  const algorithm = CIPHERS[crypto.getCipherInfo(cipher!)!.name];
  if (algorithm === undefined || type === 'sec1')
    throw process.refuse(`a ${type} key that is encrypted with ${cipher}`, 'use pkcs8 and aes-256-cbc');
  // With 3DES, PKCS #8 derives its secret from characters rather than from bytes.
  const password = Buffer.from(passphrase as string | Buffer).toString(
    type === 'pkcs8' && algorithm === '3des' ? 'utf8' : 'latin1',
  );
  const exported = withForge(randomBytes(process, SEED_BYTES), ({ asn1, pki }) => {
    const plain = asn1.fromDer(key.export({ type, format: 'der' }).toString('latin1'));
    if (type === 'pkcs1')
      return pki.encryptRsaPrivateKey(pki.privateKeyFromAsn1(plain), password, { algorithm, legacy: true });
    const encrypted = pki.encryptPrivateKeyInfo(plain, password, { algorithm });
    return format === 'der' ? asn1.toDer(encrypted).getBytes() : pki.encryptedPrivateKeyToPem(encrypted);
  });
  return format === 'der' ? Buffer.from(exported, 'latin1') : exported.replaceAll('\r', '');
}

/** The library's own primality test is slow, and calls `Math.random`, so OpenSSL's replaces it meanwhile. */
function withForge<T>(seed: Buffer, use: (forge: typeof Forge) => T): T {
  return outsideProcess(() => {
    const forge = library('node-forge');
    const [{ random }, integers] = [forge, forge.jsbn.BigInteger.prototype];
    const [{ getBytesSync }, { isProbablePrime }] = [
      { ...random },
      { ...(integers as Pick<typeof integers, 'isProbablePrime'>) },
    ];
    const source = seededSource(seed.toString('hex'), () => 0);
    random.getBytesSync = (count) => randomBytes(source, count).toString('latin1');
    integers.isProbablePrime = function () {
      return crypto.checkPrimeSync(BigInt(`0x${this.toString(16)}`));
    };
    try {
      return use(forge);
    } finally {
      random.getBytesSync = getBytesSync;
      integers.isProbablePrime = isProbablePrime;
    }
  });
}
