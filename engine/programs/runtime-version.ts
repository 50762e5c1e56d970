/** A version of the rules by which programs run. Repros and traces record it, so that they replay by their own rules. */
export type RuntimeVersion = 1 | 2 | 3 | 4 | 5 | 6 | 7;

/** The version that new runs use. */
export const RUNTIME_VERSION: RuntimeVersion = 7;

/** The version in which each rule first applies. All other code asks for a rule, and never compares versions. */
const INTRODUCED_IN = {
  /** TCP can lose acknowledgements. */
  lossyAcknowledgements: 2,
  /** A large write may arrive in segments. Otherwise, up to 64 KiB are one packet. */
  segmentedWrites: 2,
  /** The kernel receives packets while its process is paused. */
  kernelBacklog: 2,
  /** A process handles ready events in any order that Node allows, and not only in their order of arrival. */
  eventLoopPhases: 2,
  /** Redis waits for the disk when it syncs its append-only file. */
  slowRedisSyncs: 2,
  /** Runs of programs end with final reads by default. */
  finalReads: 2,
  /** A commit in PostgreSQL takes time to become visible. */
  commitGate: 3,
  /** splitbrain may open sessions of its own on PostgreSQL during a run, and reserves connections for them. */
  observerSessions: 3,
  /** PostgreSQL's settings for keep-alive and for checking connections take effect. */
  connectionSettings: 3,
  /** Protocols have their current defaults, and not their `formerOptions`. */
  currentOptions: 3,
  /** Clients without a list of targets do not call services such as Redis. */
  clientsSkipServices: 4,
  /** The salts of passwords do not depend on the seed. */
  fixedSalts: 4,
  /** PostgreSQL's databases are separate, and have their real names. */
  separateDatabases: 4,
  /** Redis refuses the commands and options of later versions. Otherwise, they get the error reply of 7.0. */
  newerRedisFeatures: 5,
  /** Redis's INFO describes its snapshots. */
  redisSnapshotInfo: 5,
  /** In Redis, removing entries from a stream does not wake its blocked readers. */
  quietStreamRemovals: 5,
  /** A standby that restarts opens at its minimum recovery point, and forgets the position that it has received. */
  standbyRestarts: 5,
  /** If no request has a key, `$seen` is the client's last result. Otherwise, it is always null then. */
  keylessSeen: 5,
  /** The messages of an unknown text protocol are labelled with their first word. */
  firstWordLabels: 5,
  /** Programs that declare no roles have a leader that is inferred from their traffic. */
  inferredLeader: 5,
  /** The shell and psql give the results of the real ones, or refuse. */
  exactShell: 5,
  /** The HTTP stand-in records all values of a repeated key in a query or a form. Otherwise, it keeps the last. */
  repeatedFormKeys: 5,
  /** `model: self` judges the requests that follow a recovery, races between background jobs, and bursts. */
  laterWorkIsJudged: 5,
  /** `model: self` finds the fields that hold numbers from a sequence by experiment, and not only by their names. */
  tracedSequences: 5,
  /** For `model: self`, two deletions that both succeed are a minor difference. Otherwise, they are a wrong reply. */
  minorDoubleDeletions: 5,
  /** Go programs are built from their files for Linux. Otherwise, they have those for WASI, and a port of Bolt. */
  linuxFiles: 5,
  /** A large Go program is preempted only in a random sample of its functions. */
  sampledPreemption: 5,
  /** A goroutine that returns to a point in the same state is parked until something happens. */
  parkedSpinners: 5,
  /** A write with `O_SYNC`, and `msync`, make only their own pages durable. Otherwise, they sync the whole file. */
  rangeSyncs: 5,
  /** `/data` shows the whole workspace, and a process starts in its package there. Otherwise, it shows only the package. */
  workspaces: 5,
  /** In a process that runs TypeScript, the imports of JavaScript files find TypeScript files too. */
  typeScriptFallback: 5,
  /** A client forgets its presumed leader if that program refuses several requests in a row. */
  clientsLeaveRefusers: 6,
  /** A JSON message without a `type` of its own is labelled with that of a nested object. */
  nestedTypeLabels: 6,
  /** Convergence is judged only after a quiet period, which final reads provide by default for handlers too. */
  quietConvergence: 6,
  /** A crash that undoes a step also undoes the step's marks. Otherwise, checks still count them. */
  crashesUndoMarks: 6,
  /** Programs get the same results from `Math` and `**` everywhere. Otherwise, they get those of the host's Node. */
  portableMath: 6,
  /** Go has pipes, file modes and calls that ask for information. All of WASI has `$HOME` and strictly increasing clocks. */
  completeGoHost: 6,
  /** Go's detector of spinning ignores only actual readings of the clock. Otherwise, it guesses them from their bits. */
  exactClockReadings: 6,
  /** Under `go test`, goroutines settle after the tests, each test has its own verdict, and its delays are limited. */
  settledGoTests: 6,
  /** Under `go test`, spinners poll again at once if another goroutine has worked. Otherwise, they wait for 10 ms. */
  promptSpinners: 6,
  /** A Go test that misses a deadline because of the time charged for computation is undecided, and no violation. */
  chargedTestTime: 6,
  /** An asynchronous file call takes effect at any moment up to its callback. Otherwise, both happen in one step. */
  threadPoolGaps: 6,
  /** A disk lists directories in an order of its own, for the calls that do not sort. Otherwise, all are sorted. */
  unsortedListings: 6,
  /** A full disk may store a prefix of a write, or create an empty file. Otherwise, it stores nothing. */
  shortWrites: 6,
  /** Packets on loopback may be delayed. Otherwise, they arrive after 50 µs, in the order in which they were sent. */
  loopbackDelays: 6,
  /** The clock may tick between the starts of two timers in one step. */
  clockTicks: 6,
  /** `model: self` knows logouts, so two that both succeed are a minor difference. Otherwise, they are a wrong reply. */
  knownLogouts: 6,
  /** `model: self` never takes a request with status 201 for a deletion. Otherwise, a double booking can pass as one. */
  knownCreations: 6,
  /** Deleting or truncating a file makes room on a full disk. */
  freedSpace: 7,
  /** Go has `os.Executable`, `os.Chown`, `user.Current` and time zones. Otherwise, they return errors. */
  goEnvironment: 7,
  /** After `go test`, the garbage collector looks for unreachable goroutines even if none can run any more. */
  reachableGoroutines: 7,
  /** Go's runtime omits the work that serves only several threads, and keeps the stacks of finished goroutines. */
  leanGoRuntime: 7,
  /** The partition `constrained` isolates the leader, on every kind of node. Otherwise, it is the shape `pendant`. */
  constrainedElection: 7,
  /** The clients' target `failover`, which the CAP scenarios use, passes over nodes. Otherwise, it is `pinned`. */
  clientFailover: 7,
  /** A library has steps for the events of its connections, and its first messages wait until it has tried to connect. */
  libraryConnections: 7,
  /** A node whose peers send the same types of message through the hooks is not inferred to be their leader. */
  symmetricReplicas: 7,
} satisfies Record<string, RuntimeVersion>;

/** The rules that apply to a run. All of them are true in a new run. */
export type RuntimeRules = { readonly [Rule in keyof typeof INTRODUCED_IN]: boolean };

const RULES = new Map<RuntimeVersion, RuntimeRules>();

export function rulesOf(version: RuntimeVersion = RUNTIME_VERSION): RuntimeRules {
  if (!RULES.has(version)) {
    const rules = Object.entries(INTRODUCED_IN).map(([rule, first]) => [rule, version >= first]);
    RULES.set(version, Object.fromEntries(rules) as RuntimeRules);
  }
  return RULES.get(version)!;
}
