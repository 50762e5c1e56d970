// Campaigns: running many seeds of a scenario, each with its own random faults.
export { runCampaign, type CampaignOptions, type CampaignState, type Host } from './fuzz/campaign.js';
export type { CampaignTally, UndecidedRuns } from './fuzz/campaign-tally.js';
export type { Missed } from './fuzz/missed.js';
export { fuzzSeed, type FuzzOptions, type SeedOutcome } from './fuzz/fuzz-seed.js';
export type { FaultOutcome, FaultTotals } from './fuzz/fault-tally.js';
export { verifyScenario, type Difference, type Poison, type VerifyResult } from './fuzz/verify.js';
export type { WarnedRuns } from './fuzz/warned-runs.js';
export type { CellRun, MatrixCell, RequestMatrix } from './fuzz/request-matrix.js';
