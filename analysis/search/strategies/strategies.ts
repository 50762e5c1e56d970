// Every strategy. `weights.ts` divides the seeds among them.
export { asWritten } from './as-written/as-written.js';
export { dense } from './dense/dense.js';
export { endAtCrash } from './end-at-crash/end-at-crash.js';
export { phases } from './phases/phases.js';
export { calm, walk } from './recipes/short-walks.js';
export { barrier, chaos, interrupt, outlast, overtake, pressure, repeat, sweep } from './recipes/timed-strategies.js';
export { selfModel } from './self-model/self-model.js';
export { spreadCalls } from './spread-calls/spread-calls.js';
export { storage } from './storage/storage.js';
export { twins } from './twins/twins.js';
export { uniform } from './uniform/uniform.js';
