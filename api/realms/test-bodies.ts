// The part of `splitbrain/vitest` that runs in the main realm. The rest needs the test file's own instance of vitest.

export { testBounds } from '../test-support/exploration-test.js';
export { callersOf, withCallerStack } from '../test-support/scenario-failure.js';
export { testSeeds } from '../test-support/seed-test.js';
