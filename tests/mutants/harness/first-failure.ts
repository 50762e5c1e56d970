import * as fc from 'fast-check';

// A mutant is killed by the first failure, so shrinking is unnecessary. A fixed seed makes the result reproducible.
fc.configureGlobal({ endOnFailure: true, seed: 1 });
