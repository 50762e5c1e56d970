import type { Patch } from '../globals/patch.js';

export function netPatches(): Patch[] {
  return [];
}
