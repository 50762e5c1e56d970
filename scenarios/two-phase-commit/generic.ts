import { atomicCommitment, type GenericFields } from '../shared/generic-fields.js';

// The termination invariant allows 2.6 s for a decision, so the run must last longer than that after the repair.
export const generic: GenericFields = { ...atomicCommitment, until: '22s', options: { repairedAfterMs: 17_600 } };
