/**
 * Returns a uniform, platform-independent hash from 0 to 2^32 − 1: FNV-1a over the UTF-16 code units, then `mix32`. It
 * is not cryptographic.
 */
export function hash32(text: string): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return mix32(hash);
}

/** The MurmurHash3 finaliser: a bijection on 32-bit integers in which every input bit affects every output bit. */
export function mix32(bits: number): number {
  let hash = bits;
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
}
