import alea from 'seedrandom/lib/alea.js';
import { firstNumbers } from './alea-generators.js';
import { seedOfStream } from './choices.js';

/** Returns a generator of a stream's values, for callers outside a run. */
export function seededStream(seed: string, label: string, scope: string): () => number {
  return alea(seedOfStream(seed, label, scope));
}

/** Returns the first choice of a stream, for callers that need only one. */
export function singleDraw(seed: string, label: string, scope: string): number {
  return firstNumbers('')(seedOfStream(seed, label, scope));
}
