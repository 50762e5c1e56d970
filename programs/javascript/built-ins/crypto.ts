import crypto, { type KeyObject } from 'node:crypto';
import { isMainThread } from 'node:worker_threads';
import { addressSpaceLimit } from '../../../base/node/address-space.js';
import { requireFunction } from '../globals/node-error.js';
import { patchFunction, patchValue, type Patch } from '../globals/patch.js';
import { fillRange, randomBytes, randomInt, randomUuid } from '../globals/randomness.js';
import { afterJob } from '../globals/thread-pool.js';
import { withHashCache } from '../hashing/hash-cache.js';
import { asSaltIfNamed } from '../hashing/salts.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import { generateKeyPair, KEY_ADVICE, requireDeterministicSignature } from './crypto-keys.js';
import { moduleCopy, refusedMembers } from './module-copy.js';
import { webCrypto } from './web-crypto.js';

type AnyFunction = (...args: never[]) => unknown;

/** `node:crypto` with the process's randomness. Each asynchronous function calls its synchronous twin. */
export function cryptoModule(process: SimulatedProcess): object {
  const later =
    (twin: AnyFunction) =>
    (...args: unknown[]): void => {
      const callback = requireFunction(args.pop());
      const result = twin(...(args as never[]));
      afterJob(process, 'crypto', () => callback(null, result));
    };
  const eitherWay =
    (twin: AnyFunction) =>
    (...args: unknown[]): unknown =>
      typeof args.at(-1) === 'function' ? later(twin)(...args) : twin(...(args as never[]));
  const bytes: AnyFunction = eitherWay((size: number) => asSaltIfNamed(process, randomBytes(process, size), bytes));
  const passwordHashes = ['pbkdf2', 'scrypt', 'argon2'].flatMap((name) => {
    const twin = withHashCache(name, Reflect.get(crypto, `${name}Sync`) as () => Buffer);
    return Object.entries<AnyFunction>({ [name]: later(twin), [`${name}Sync`]: twin });
  });
  const randomFillSync = (...args: [ArrayBufferView, number?, number?]): unknown => fillRange(process, ...args);
  const webcrypto = process.local(webCrypto);
  return moduleCopy('crypto', {
    randomBytes: bytes,
    pseudoRandomBytes: bytes,
    prng: bytes,
    rng: bytes,
    randomFillSync,
    randomFill: later(randomFillSync),
    randomInt: eitherWay((first: number, second?: number) => randomInt(process, first, second)),
    randomUUID: () => randomUuid(process),
    randomUUIDv7: () => randomUuid(process, 7),
    webcrypto,
    subtle: webcrypto.subtle,
    getRandomValues: webcrypto.getRandomValues,
    ...Object.fromEntries(passwordHashes),
    hkdf: later(crypto.hkdfSync),
    checkPrime: later(crypto.checkPrimeSync),
    diffieHellman: eitherWay(crypto.diffieHellman),
    verify: eitherWay(crypto.verify),
    sign: eitherWay((...args: Parameters<typeof crypto.sign>) => {
      if (args[2]) requireDeterministicSignature(process, 'crypto.sign', args[2]);
      return crypto.sign(args[0], args[1], args[2]);
    }),
    ...keyGeneration(process, later),
    ...refusedMembers(process, 'crypto', 'generatePrime generatePrimeSync', 'use a fixed prime'),
    ...refusedMembers(process, 'crypto', 'publicEncrypt encapsulate', 'encrypt with a secret key in simulations'),
    ...refusedMembers(process, 'crypto', 'setEngine setFips', 'skip this call in simulations'),
    createDiffieHellman(...args: [Buffer]) {
      if (typeof args[0] !== 'number') return crypto.createDiffieHellman(...args);
      throw process.refuse('crypto.createDiffieHellman with a random prime', KEY_ADVICE);
    },
  });
}

/** Node's own `Request` and `Response` take the boundary of a multipart body from the real `randomInt`. */
export function cryptoPatches(): Patch[] {
  const patch = patchFunction(crypto, 'randomInt', ({ process }, ...args) =>
    (process.local(cryptoModule) as typeof crypto).randomInt(...(args as [number])),
  );
  // They keep the function that they find when they are loaded, which reading the global does.
  const restore = patch.install();
  loadFetchClasses();
  restore();
  return [patch];
}

/**
 * Loading them also instantiates the WebAssembly parser of the real `fetch`, which fails under `ulimit -v` with an
 * unhandled rejection. A worker thread never needs that parser, so there its compilation is left pending.
 */
function loadFetchClasses(): void {
  const api = Reflect.get(globalThis, 'WebAssembly') as object | undefined;
  const skipsParser = api !== undefined && !isMainThread && addressSpaceLimit() < Infinity;
  const restore = skipsParser ? patchValue(api, 'compile', () => () => new Promise(() => {})).install() : null;
  Reflect.get(globalThis, 'Response');
  restore?.();
}

function keyGeneration(process: SimulatedProcess, later: (twin: AnyFunction) => AnyFunction): object {
  const generateKeySync = (_type: string, { length }: { length: number }): KeyObject =>
    crypto.createSecretKey(randomBytes(process, length >> 3));
  const generateKeyPairSync = (type: string, options?: Record<string, crypto.JwkKeyExportOptions>) => {
    const pair = generateKeyPair(process, 'crypto.generateKeyPair', type, options);
    const encode = (name: 'publicKey' | 'privateKey'): unknown => {
      const encoding = options?.[`${name}Encoding`];
      return encoding === undefined ? pair[name] : pair[name].export(encoding);
    };
    return { publicKey: encode('publicKey'), privateKey: encode('privateKey') };
  };
  const generatePair = (...args: unknown[]): void => {
    const callback = requireFunction(args.pop());
    const { publicKey, privateKey } = generateKeyPairSync(...(args as [string]));
    afterJob(process, 'crypto', () => callback(null, publicKey, privateKey));
  };
  // A symbol tells `util.promisify` the names of the two results.
  for (const key of Object.getOwnPropertySymbols(crypto.generateKeyPair)) {
    Reflect.set(generatePair, key, Reflect.get(crypto.generateKeyPair, key));
  }
  return { generateKeySync, generateKey: later(generateKeySync), generateKeyPairSync, generateKeyPair: generatePair };
}
