import {
  type Fault,
  invariant,
  type Invariant,
  type Micros,
  ms,
  Simulation,
  type SimulationConfig,
  TRUE_CLOCKS,
} from '../../../engine/index.js';
import { raft, type Raft, type RaftDurable } from '../../../protocols/raft/protocol.js';

/** The parameters of one trial, in which a newly elected leader crashes. Times are in milliseconds. */
export interface ElectionTrial {
  readonly seed: string;
  readonly timeoutMsMin: number;
  readonly timeoutMsMax: number;
  /** The constant one-way latency of requests from a candidate or leader. `replyMs` is the latency of replies. */
  readonly requestMs: number;
  readonly replyMs: number;
  /** The followers whose logs lack the leader's entry, and which therefore cannot win an election. */
  readonly shortLogs: readonly string[];
  /** The time of the crash, as a fraction of a heartbeat interval in [0, 1). */
  readonly crashAt: number;
  /** The trial ends this long after the crash. */
  readonly patienceMs: number;
}

/** The result of a trial. Times are in microseconds. */
export interface ElectionOutcome {
  readonly crashedAt: Micros;
  /** The time at which the followers' timers were last reset. */
  readonly heartbeatAt: Micros;
  readonly firstCandidateAt: Micros | null;
  readonly electedAt: Micros | null;
  /**
   * The term of the new leader: 2 if the first election after the crash succeeded, or null if no leader was elected.
   */
  readonly electedTerm: number | null;
  readonly digest: string;
  readonly events: number;
}

const NODES = 5;
/** The first leader, which has the shortest election timeout. */
const FIRST = 'n1';
const FIRST_TIMEOUT_MS = 1;
const HEARTBEATS_BEFORE = 3;

/**
 * Simulates one leader crash using the actual protocol and perfect clocks. The initial state is set up in a few
 * milliseconds with zero latency: n1 is elected in term 1 while the `shortLogs` followers are isolated. Afterwards
 * these followers receive heartbeats from n1, but their replies are dropped, so n1 never sends them the missing
 * entries. The trial's latencies apply after the first heartbeat.
 */
export function electionTrial(trial: ElectionTrial): ElectionOutcome {
  const heartbeatMs = trial.timeoutMsMin / 2;
  const lastBeatMs = FIRST_TIMEOUT_MS + HEARTBEATS_BEFORE * heartbeatMs;
  const crashedAt = ms(lastBeatMs + trial.crashAt * heartbeatMs);
  const seen: Seen = { prepared: false, firstCandidateAt: null, electedAt: null, electedTerm: null };
  const simulation = new Simulation(configOf(trial, heartbeatMs, crashedAt, seen));
  const result = simulation.run();
  const other = result.violations.find(({ property }) => property !== SUCCESSOR);
  if (other !== undefined) throw new Error(`seed ${trial.seed} violates ${other.property}: ${other.message}`);
  checkPreparation(trial, seen, crashedAt, simulation);
  const { firstCandidateAt, electedAt, electedTerm } = seen;
  const heartbeatAt = ms(lastBeatMs + trial.requestMs);
  return {
    crashedAt,
    heartbeatAt,
    firstCandidateAt,
    electedAt,
    electedTerm,
    digest: result.digest,
    events: result.events,
  };
}

/** Throws if the state before the crash is not as intended, since the measurements would then be wrong. */
function checkPreparation(
  { seed, shortLogs }: ElectionTrial,
  seen: Seen,
  crashedAt: Micros,
  { world }: Simulation,
): void {
  if (!seen.prepared) throw new Error(`seed ${seed}: ${FIRST} was not elected in term 1`);
  if (seen.firstCandidateAt !== null && seen.firstCandidateAt < crashedAt) {
    throw new Error(
      `seed ${seed}: a follower started an election at ${seen.firstCandidateAt} µs, before the crash at ${crashedAt} µs`,
    );
  }
  for (const { id, durable } of world.nodes) {
    const { log } = durable as RaftDurable;
    if (shortLogs.includes(id) !== (log.length === 0))
      throw new Error(`seed ${seed}: the log of ${id} has ${log.length} entries`);
  }
}

interface Seen {
  /** True if the intended initial leader, n1, was elected in term 1. */
  prepared: boolean;
  firstCandidateAt: Micros | null;
  electedAt: Micros | null;
  electedTerm: number | null;
}

const SUCCESSOR = 'no successor yet';

/**
 * Returns an invariant that records the first candidate and the first leader after the crash. Once there is a new
 * leader, the invariant reports a violation in order to end the run.
 */
function successorOf(first: string, seen: Seen): Invariant<Raft> {
  return invariant({
    name: SUCCESSOR,
    says: 'The crashed leader has no successor.',
    memory: () => seen,
    afterStep(memory, { id, durable, volatile }, { now }) {
      if (id === first) {
        memory.prepared ||= volatile.role === 'leader' && durable.currentTerm === 1;
        return null;
      }
      if (volatile.role === 'candidate') memory.firstCandidateAt ??= now;
      if (volatile.role !== 'leader') return null;
      memory.electedAt = now;
      memory.electedTerm = durable.currentTerm;
      return `${id} leads term ${durable.currentTerm}`;
    },
  });
}

function configOf(trial: ElectionTrial, heartbeatMs: number, crashedAt: Micros, seen: Seen): SimulationConfig {
  return {
    protocol: { ...raft, invariants: [...(raft.invariants ?? []), successorOf(FIRST, seen)] },
    nodes: NODES,
    seed: trial.seed,
    clocks: TRUE_CLOCKS,
    options: { electionTimeoutMsMin: trial.timeoutMsMin, electionTimeoutMsMax: trial.timeoutMsMax, heartbeatMs },
    nodeOptions: { [FIRST]: { electionTimeoutMsMin: FIRST_TIMEOUT_MS, electionTimeoutMsMax: FIRST_TIMEOUT_MS } },
    network: { latency: { constant: 0 } },
    faults: [
      ...shorten(trial.shortLogs),
      ...delays(trial, ms(FIRST_TIMEOUT_MS + 1.5 * heartbeatMs)),
      { do: 'crash', whom: FIRST, at: crashedAt },
    ],
    until: crashedAt + ms(trial.patienceMs),
    digest: 'header',
  };
}

function shorten(shortLogs: readonly string[]): Fault[] {
  if (shortLogs.length === 0) return [];
  return [
    { do: 'partition', shape: { isolate: shortLogs }, at: 0, for: ms(2 * FIRST_TIMEOUT_MS) },
    { do: 'partition', shape: { from: shortLogs, to: FIRST }, at: 0 },
  ];
}

function delays({ requestMs, replyMs }: ElectionTrial, at: Micros): Fault[] {
  return [
    { do: 'link', types: ['RequestVote', 'AppendEntries'], rule: { latency: { constant: ms(requestMs) } }, at },
    { do: 'link', types: ['RequestVoteReply', 'AppendEntriesReply'], rule: { latency: { constant: ms(replyMs) } }, at },
  ];
}
