import alea from 'seedrandom/lib/alea.js';
import { seedOfStream } from './choices.js';

/** Returns the first choice of a stream, for callers that need only one. */
export function singleDraw(seed: string, label: string, scope: string): number {
  return alea(seedOfStream(seed, label, scope))();
}
