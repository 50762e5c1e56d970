import alea from 'seedrandom/lib/alea.js';
import { seedOfStream } from './choices.js';

/** The first choice of a stream from which nothing else is drawn. */
export function singleDraw(seed: string, label: string, scope: string): number {
  return alea(seedOfStream(seed, label, scope))();
}
