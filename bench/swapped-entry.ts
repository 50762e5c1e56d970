// The part of the library that `swapped-module.ts` bundles and runs.
export { runScenario, scenarioNamed } from '../scenarios/index.js';
export { fuzzSeed } from '../search/fuzz/fuzz-seed.js';
