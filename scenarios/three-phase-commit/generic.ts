import { atomicCommitment, type GenericFields } from '../shared/generic-fields.js';

export const generic: GenericFields = atomicCommitment;
