import crypto from 'node:crypto';
import { library } from '../loader/libraries.js';
import { withHashCache } from './hash-cache.js';

/** The variants, in the order of their numbers. */
export const ARGON2_TYPES = ['argon2d', 'argon2i', 'argon2id'] as const;

/** The inputs of RFC 9106: `m` is the memory in KiB, `t` the number of passes, and `p` the number of lanes. */
export type Argon2Input = Readonly<
  Record<'password' | 'salt' | 'secret' | 'data', Buffer> &
    Record<'hashLength' | 'm' | 't' | 'p' | 'version' | 'type', number>
>;

/** Computes a hash with OpenSSL, or for the older version of Argon2, with a slower library. */
export const argon2Hash = withHashCache('argon2 addon', (input: Argon2Input): Buffer => {
  const { password, salt, secret, data, hashLength, m, t, p, version } = input;
  const type = ARGON2_TYPES[input.type];
  if (hashLength < 4) throw new Error('Output is too short');
  if (salt.length < 8) throw new Error('Salt is too short');
  if (m < 8 * p) throw new Error('Memory cost is too small');
  if (t < 1) throw new Error('Time cost is too small');
  if (p < 1) throw new Error('Too few lanes');
  if (type === undefined) throw new Error('There is no such version of Argon2');
  if (version === 0x13) {
    const costs = { memory: m, passes: t, parallelism: p };
    return crypto.argon2Sync(type, {
      ...costs,
      message: password,
      nonce: salt,
      secret,
      associatedData: data,
      tagLength: hashLength,
    });
  }
  const noble = library('@noble/hashes/argon2.js');
  return Buffer.from(
    noble[type](password, salt, { m, t, p, version, key: secret, personalization: data, dkLen: hashLength }),
  );
});
