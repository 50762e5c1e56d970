export const PROGRAM_GOALS = {
  /** The goal is a third of the built-in Raft's event rate if that is lower. */
  stepsPerSecond: 100_000,
  expressSpeedUp: 50,
  heapGrowthBytesMax: 2_000_000,
} as const;

export const POSTGRES_GOALS = {
  identicalRuns: 100,
  resetMsMax: 50,
  /** It includes the time of the servers. */
  lostUpdateCpuMsMax: 15_000,
  replicaBugCpuMsMax: 30_000,
  /** The CPU time of a run with one standby, relative to a run without. */
  standbyRatioMax: 2.5,
} as const;

export const EXPLORE_GOALS = {
  /** Distinct states per CPU second, relative to SPIN on the same model. */
  spinRatio: 1,
  /** The rate on a whole protocol, relative to SPIN on the election model. */
  protocolRatio: 0.5,
  bytesPerStateMax: 16,
  twoWorkersRatio: 1.6,
} as const;

export const WASM_GOALS = {
  /** Virtual time relative to CPU time, for five Go nodes once their module is compiled. */
  realTimeRatio: 40,
  /** The same ratio for three nodes of hashicorp/raft at 10 requests per second. */
  socketsRealTimeRatio: 30,
  /** The CPU time of `go test` in the simulator, relative to the native tests. */
  nativeTestRatioMax: 2,
  /** The seeds per CPU second of the etcd example, relative to commit 9c11d1b. */
  librarySpeedUp: 4,
  explanationCpuMsMax: 20_000,
  restartMsMax: 20,
  /** The number of runs over which memory must not grow, and which the etcd example must pass. */
  longRuns: 1_000,
  /** The peak of resident memory in the last quarter of those runs, relative to the second quarter. */
  memoryRatioMax: 1.1,
} as const;

export const REPLAY_GOALS = {
  /** For one protocol and seed, on a trace of five nodes and 700 outages. */
  weekCpuSecondsMax: 60,
  /** The CPU time for a year with as many outages, relative to the week. */
  yearRatioMax: 2,
  /** The relative error of the time without service on a day of a trace, against a full simulation. */
  downtimeErrorMax: 0.05,
} as const;
