// The part of the library that `random-and-drafts-harness.ts` bundles and runs.
export { runScenario, scenarioNamed } from '../../scenarios/index.js';
export { fuzzSeed } from '../../search/fuzz/fuzz-seed.js';
