import crypto, { type KeyObject, type webcrypto } from 'node:crypto';
import { types } from 'node:util';
import { bytesOf, fillRandomly, randomBytes, randomUuid } from '../globals/randomness.js';
import { afterJob } from '../globals/thread-pool.js';
import { withHashCache } from '../hashing/hash-cache.js';
import { asSaltIfNamed } from '../hashing/salts.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import { generateKeyPair, requireDeterministicSignature } from './crypto-keys.js';
import { refusedMembers } from './module-copy.js';
import { prototypeOf, withUnknownMembers } from './unknown-members.js';

type Key = webcrypto.CryptoKey;
type Usage = webcrypto.KeyUsage;
type Data = NodeJS.BufferSource;
type Format = 'raw' | 'spki' | 'pkcs8';

/** The parameters of all algorithms. Each algorithm reads only its own. */
interface Algorithm {
  readonly name: string;
  readonly hash: Named;
  readonly length?: number;
  readonly iv: Data;
  readonly counter: Data;
  readonly additionalData?: Data;
  readonly tagLength?: number;
  readonly salt: Data;
  readonly saltLength: number;
  readonly info: Data;
  readonly iterations: number;
  readonly public: Key;
}
type Named = string | Algorithm;

const RANDOM_BYTES_MAX = 65_536;
const pbkdf2 = withHashCache('pbkdf2', crypto.pbkdf2Sync);

/** The value of the global `crypto` in a program. */
export function webCrypto(process: SimulatedProcess) {
  const members = {
    [Symbol.toStringTag]: 'Crypto',
    subtle: subtleCrypto(process),
    randomUUID: () => randomUuid(process),
    getRandomValues: function getRandomValues<T>(array: T): T {
      if (!types.isTypedArray(array) || types.isFloat32Array(array) || types.isFloat64Array(array)) {
        throw new DOMException('The data argument must be an integer-type TypedArray', 'TypeMismatchError');
      }
      if (array.byteLength > RANDOM_BYTES_MAX) {
        throw new DOMException('The requested length exceeds 65,536 bytes', 'QuotaExceededError');
      }
      fillRandomly(process, bytesOf(array));
      return asSaltIfNamed(process, array, getRandomValues);
    },
  };
  return withUnknownMembers('crypto.webcrypto', members, () => prototypeOf('Crypto'));
}

/** Web Crypto on top of the synchronous functions of `node:crypto`. Importing a key needs no thread, so that is real. */
function subtleCrypto(process: SimulatedProcess): object {
  const operations = {
    digest: (hash: Named, data: Data) =>
      toArrayBuffer(crypto.createHash(hashName(hash)).update(bytesOf(data)).digest()),
    sign: (named: Named, key: Key, data: Data) => {
      const [algorithm, secret] = open(named, key, 'sign');
      if (secret.type === 'secret') return toArrayBuffer(hmac(key, secret, data));
      const [hash, options] = signatureOptions(algorithm, key, secret);
      requireDeterministicSignature(process, 'crypto.subtle.sign', options);
      return toArrayBuffer(crypto.sign(hash, bytesOf(data), options));
    },
    verify: (named: Named, key: Key, signature: Data, data: Data) => {
      const [algorithm, secret] = open(named, key, 'verify');
      if (secret.type === 'secret') return hmac(key, secret, data).equals(bytesOf(signature));
      const [hash, options] = signatureOptions(algorithm, key, secret);
      return crypto.verify(hash, bytesOf(data), options, bytesOf(signature));
    },
    encrypt: (named: Named, key: Key, data: Data) => aes(process, 'encrypt', open(named, key, 'encrypt'), data),
    decrypt: (named: Named, key: Key, data: Data) => aes(process, 'decrypt', open(named, key, 'decrypt'), data),
    deriveBits: (named: Named, key: Key, bits?: number) => toArrayBuffer(derive(open(named, key, 'deriveBits'), bits)),
    deriveKey: (named: Named, key: Key, derived: Algorithm, isExtractable: boolean, usages: Usage[]) => {
      const bytes = derive(open(named, key, 'deriveKey'), secretBits(derived));
      return crypto.subtle.importKey('raw', toArrayBuffer(bytes), derived, isExtractable, usages);
    },
    generateKey: (named: Named, isExtractable: boolean, usages: Usage[]) =>
      generateKey(process, algorithmOf(named), isExtractable, usages),
    importKey: (...args: Parameters<typeof crypto.subtle.importKey>) => crypto.subtle.importKey(...args),
    exportKey,
  };
  const jobs = Object.entries(operations).map(([name, operation]) => [
    name,
    async (...args: unknown[]) => {
      const result = await (operation as (...args: unknown[]) => unknown)(...args);
      return new Promise((resolve) => afterJob(process, 'crypto', () => resolve(result)));
    },
  ]);
  const subtle = {
    ...(Object.fromEntries(jobs) as object),
    ...refusedMembers(process, 'crypto.subtle', 'wrapKey unwrapKey', 'export the key and encrypt it with AES-GCM'),
  };
  return withUnknownMembers('crypto.subtle', subtle, () => prototypeOf('SubtleCrypto'));
}

function algorithmOf(named: Named): Algorithm {
  const algorithm = typeof named === 'string' ? ({ name: named } as Algorithm) : named;
  return { ...algorithm, name: algorithm.name.toUpperCase() };
}

function hashName(named: Named): string {
  const { name } = algorithmOf(named);
  if (/^SHA-(1|256|384|512)$/.test(name)) return name.replace('SHA-', 'sha');
  if (/^SHA3-(256|384|512)$/.test(name)) return name.toLowerCase();
  throw new DOMException('Unrecognized algorithm name', 'NotSupportedError');
}

function toArrayBuffer(bytes: Uint8Array): ArrayBuffer {
  return new Uint8Array(bytes).buffer;
}

/** Checks that a key may be used for an operation, and returns the algorithm's parameters and the key's material. */
function open(named: Named, key: Key, usage: Usage): [Algorithm, KeyObject] {
  const algorithm = algorithmOf(named);
  if (key.algorithm.name.toUpperCase() === algorithm.name && key.usages.includes(usage)) {
    return [algorithm, crypto.KeyObject.from(key)];
  }
  throw new DOMException(`Unable to use this key to ${usage}`, 'InvalidAccessError');
}

function hmac(key: Key, secret: KeyObject, data: Data): Buffer {
  return crypto
    .createHmac(hashName((key.algorithm as Algorithm).hash), secret)
    .update(bytesOf(data))
    .digest();
}

function signatureOptions(algorithm: Algorithm, key: Key, secret: KeyObject) {
  const { name, saltLength } = algorithm;
  const hash = (name === 'ECDSA' ? algorithm : (key.algorithm as Partial<Algorithm>)).hash;
  const padding = name === 'RSA-PSS' && { padding: crypto.constants.RSA_PKCS1_PSS_PADDING, saltLength };
  const options: crypto.SignKeyObjectInput = { key: secret, dsaEncoding: 'ieee-p1363', ...padding };
  return [hash === undefined ? null : hashName(hash), options] as const;
}

function aes(process: SimulatedProcess, usage: Usage, [algorithm, key]: [Algorithm, KeyObject], data: Data) {
  const { name, additionalData, tagLength = 128 } = algorithm;
  if (!/^AES-(GCM|CBC|CTR)$/.test(name)) {
    throw process.refuse(`crypto.subtle.${usage} with ${name}`, 'use AES-GCM, AES-CBC or AES-CTR in simulations');
  }
  const cipherName = `aes-${key.symmetricKeySize! * 8}-${name.slice(4).toLowerCase()}` as crypto.CipherGCMTypes;
  const iv = bytesOf(name === 'AES-CTR' ? algorithm.counter : algorithm.iv);
  const isGcm = name === 'AES-GCM';
  const options = isGcm ? { authTagLength: tagLength / 8 } : undefined;
  const input = bytesOf(data);
  try {
    if (usage === 'encrypt') {
      const cipher = crypto.createCipheriv(cipherName, key, iv, options);
      if (isGcm && additionalData) cipher.setAAD(bytesOf(additionalData));
      return toArrayBuffer(
        Buffer.concat([cipher.update(input), cipher.final(), ...(isGcm ? [cipher.getAuthTag()] : [])]),
      );
    }
    const decipher = crypto.createDecipheriv(cipherName, key, iv, options);
    const end = input.length - (options?.authTagLength ?? 0);
    if (isGcm) decipher.setAuthTag(input.subarray(end));
    if (isGcm && additionalData) decipher.setAAD(bytesOf(additionalData));
    return toArrayBuffer(Buffer.concat([decipher.update(input.subarray(0, end)), decipher.final()]));
  } catch {
    throw new DOMException('The operation failed for an operation-specific reason', 'OperationError');
  }
}

function derive([algorithm, key]: [Algorithm, KeyObject], bits: number | null | undefined): Uint8Array {
  const { name, hash, salt, info, iterations } = algorithm;
  const size = (bits ?? 0) / 8;
  if (name === 'PBKDF2') return pbkdf2(key.export(), bytesOf(salt), iterations, size, hashName(hash));
  if (name === 'HKDF') return bytesOf(crypto.hkdfSync(hashName(hash), key, bytesOf(salt), bytesOf(info), size));
  const shared = crypto.diffieHellman({ privateKey: key, publicKey: crypto.KeyObject.from(algorithm.public) });
  return shared.subarray(0, size || undefined);
}

/** The length of a secret key. By default, an HMAC key is as long as a block of its hash function. */
function secretBits({ length, hash }: Partial<Algorithm>): number | undefined {
  return length ?? (hash === undefined ? undefined : /384|512/.test(hashName(hash)) ? 1024 : 512);
}

async function generateKey(process: SimulatedProcess, algorithm: Algorithm, isExtractable: boolean, usages: Usage[]) {
  const { subtle } = crypto;
  if (/^(HMAC|AES-)/.test(algorithm.name)) {
    const secret = toArrayBuffer(randomBytes(process, secretBits(algorithm)! / 8));
    return subtle.importKey('raw', secret, algorithm, isExtractable, usages);
  }
  const pair = generateKeyPair(process, 'crypto.subtle.generateKey', algorithm.name);
  const load = (key: KeyObject, type: 'spki' | 'pkcs8'): Promise<Key> => {
    const isPublic = type === 'spki';
    const own = usages.filter((usage) => (usage === 'verify') === isPublic);
    return subtle.importKey(type, key.export({ format: 'der', type }), algorithm, isPublic || isExtractable, own);
  };
  return { publicKey: await load(pair.publicKey, 'spki'), privateKey: await load(pair.privateKey, 'pkcs8') };
}

/** Node exports secret keys and JSON Web Keys without a thread. */
function exportKey(format: Format | 'jwk', key: Key): unknown {
  if (format === 'jwk' || key.type === 'secret' || !key.extractable)
    return crypto.subtle.exportKey(format as Format, key);
  const material = crypto.KeyObject.from(key);
  if (format !== 'raw') return toArrayBuffer(material.export({ format: 'der', type: format }));
  const { x, y } = material.export({ format: 'jwk' });
  // A point on a Weierstrass curve starts with the byte 4, which means "uncompressed".
  const parts = y === undefined ? [x!] : ['BA', x!, y];
  return toArrayBuffer(Buffer.concat(parts.map((part) => Buffer.from(part, 'base64url'))));
}
