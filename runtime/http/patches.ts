import type { Patch } from '../globals/patch.js';

export function httpPatches(): Patch[] {
  return [];
}
