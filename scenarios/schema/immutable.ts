import { Immer } from 'immer';

/** immer's `produce` without freezing: a result shares objects with the caller's input, which must stay mutable. */
export const { produce } = new Immer({ autoFreeze: false });
