import { Immer } from 'immer';

/**
 * A version of immer's `produce` that does not freeze its result. The result shares objects with the caller's input,
 * which must stay mutable.
 */
export const { produce } = new Immer({ autoFreeze: false });
