import { patchFunction, type Patch } from './patch.js';

export function randomnessPatches(): Patch[] {
  return [patchFunction(Math, 'random', ({ process }) => process.random())];
}
