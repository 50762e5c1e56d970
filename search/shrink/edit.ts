import { Immer, type Draft } from 'immer';

// Unchanged parts are shared with the caller's scenario and repro, so they must not be frozen.
const { produce } = new Immer({ autoFreeze: false });

/**
 * Returns a copy of a plan or repro with the changes that `recipe` makes to its draft. The original is not modified.
 */
export function edit<T>(original: T, recipe: (draft: Draft<T>) => unknown): T {
  return produce(original, (draft: Draft<T>) => void recipe(draft));
}
