import {
  type Distribution,
  type FaultInput,
  invariant,
  type Invariant,
  type Micros,
  ms,
  type Protocol,
  Simulation,
  type SimulationInput,
  TRUE_CLOCKS,
  UsageError,
} from '../../../engine/index.js';
import { raft, type Raft, type RaftDurable } from '../../../protocols/raft/protocol.js';

/** A Raft cluster and its network. */
export interface Cluster {
  readonly nodes: number;
  readonly timeoutMsMin: number;
  readonly timeoutMsMax: number;
  readonly heartbeatMs: number;
  /** The one-way latency of requests from a candidate or leader. `reply` is the latency of replies. */
  readonly request: Distribution;
  readonly reply: Distribution;
}

/** The parameters of one trial, in which a newly elected leader crashes. */
export interface ElectionTrial extends Cluster {
  readonly seed: string;
  /** The number of heartbeats before the crash. All but the first have the trial's latency. Default 3. */
  readonly heartbeats?: number;
  /** If true, heartbeats take no time, so the last one resets all election timers at the same instant. */
  readonly instantHeartbeats?: boolean;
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
  /** The time at which the leader sent its last heartbeat. */
  readonly lastHeartbeatAt: Micros;
  /** True if a follower timed out after the last heartbeat was sent, while the leader was still running. */
  readonly suspectedEarly: boolean;
  readonly firstCandidateAt: Micros | null;
  readonly electedAt: Micros | null;
  /**
   * The term of the new leader: 2 if the first election after the crash succeeded, or null if no leader was elected.
   */
  readonly electedTerm: number | null;
  readonly digest: string;
  readonly events: number;
}

/** The first leader, which has the shortest election timeout. */
const FIRST = 'n1';
const FIRST_TIMEOUT_MS = 1;

/** The schedule of a trial. */
interface Timeline {
  /** The time at which the first leader is elected. */
  readonly firstMs: number;
  readonly lastHeartbeatAt: Micros;
  readonly crashedAt: Micros;
}

/**
 * Simulates one leader crash using the actual protocol and perfect clocks. The initial state is set up in a few
 * milliseconds with zero latency: n1 is elected in term 1 while the `shortLogs` followers are isolated. Afterwards
 * these followers receive heartbeats from n1, but their replies are dropped, so n1 never sends them the missing
 * entries. The trial's latencies apply after the first heartbeat.
 */
export function electionTrial(trial: ElectionTrial, protocol: Protocol<Raft> = raft): ElectionOutcome {
  const { heartbeatMs, heartbeats = 3 } = trial;
  const firstMs = Math.min(FIRST_TIMEOUT_MS, heartbeatMs);
  const lastBeatMs = firstMs + heartbeats * heartbeatMs;
  const [lastHeartbeatAt, crashedAt] = [ms(lastBeatMs), ms(lastBeatMs + trial.crashAt * heartbeatMs)];
  const seen: Seen = {
    prepared: false,
    suspectedEarly: false,
    firstCandidateAt: null,
    electedAt: null,
    electedTerm: null,
  };
  const simulation = new Simulation(configOf(protocol, trial, { firstMs, lastHeartbeatAt, crashedAt }, seen));
  const result = simulation.run();
  const other = result.violations.find(({ property }) => property !== SUCCESSOR);
  if (other !== undefined) throw new Error(`seed ${trial.seed} violates ${other.property}: ${other.message}`);
  if (result.ending !== 'finished' && result.ending !== 'violation')
    throw new UsageError(
      'bad-setting',
      `a trial is too large: ${result.endingMessage}`,
      'use fewer nodes or a lower limitMs',
    );
  checkPreparation(trial, seen, simulation);
  const { firstCandidateAt, electedAt, electedTerm, suspectedEarly } = seen;
  return {
    crashedAt,
    lastHeartbeatAt,
    suspectedEarly,
    firstCandidateAt,
    electedAt,
    electedTerm,
    digest: result.digest,
    events: result.events,
  };
}

/** Throws if the state before the crash is not as intended, since the measurements would then be wrong. */
function checkPreparation({ seed, shortLogs }: ElectionTrial, seen: Seen, { world }: Simulation): void {
  if (!seen.prepared) throw new Error(`seed ${seed}: ${FIRST} was not elected in term 1`);
  for (const { id, durable } of world.nodes) {
    const { log } = durable as RaftDurable;
    if (shortLogs.includes(id) !== (log.length === 0))
      throw new Error(`seed ${seed}: the log of ${id} has ${log.length} entries`);
  }
}

interface Seen {
  /** True if the intended initial leader, n1, was elected in term 1. */
  prepared: boolean;
  suspectedEarly: boolean;
  firstCandidateAt: Micros | null;
  electedAt: Micros | null;
  electedTerm: number | null;
}

type ElectionTimer = Protocol<Raft>['onTimer']['election'];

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

/**
 * Returns an election timer that keeps the first leader in office until it crashes. If a follower's timeout expires
 * earlier, its timer starts again with the same timeout. This happens on a slow network: with a latency of 100 ms and a
 * heartbeat interval of 75 ms, the first delayed heartbeat arrives 175 ms after the last instant one.
 */
function electionTimerOf(
  { onTimer }: Protocol<Raft>,
  { lastHeartbeatAt, crashedAt }: Timeline,
  seen: Seen,
): ElectionTimer {
  return (node, payload, key) => {
    const { volatile } = node;
    const now = node.monotonic();
    if (node.id !== FIRST && now < crashedAt && now >= volatile.timerResetAt + volatile.electionTimeout) {
      seen.suspectedEarly ||= now >= lastHeartbeatAt;
      volatile.timerResetAt = now;
    }
    onTimer.election(node, payload, key);
  };
}

function configOf(protocol: Protocol<Raft>, trial: ElectionTrial, timeline: Timeline, seen: Seen): SimulationInput {
  const { heartbeatMs } = trial;
  const { firstMs, crashedAt } = timeline;
  return {
    protocol: {
      ...protocol,
      onTimer: { ...protocol.onTimer, election: electionTimerOf(protocol, timeline, seen) },
      invariants: [...(protocol.invariants ?? []), successorOf(FIRST, seen)],
    },
    nodes: trial.nodes,
    seed: trial.seed,
    clocks: TRUE_CLOCKS,
    options: { electionTimeoutMsMin: trial.timeoutMsMin, electionTimeoutMsMax: trial.timeoutMsMax, heartbeatMs },
    nodeOptions: { [FIRST]: { electionTimeoutMsMin: firstMs, electionTimeoutMsMax: firstMs } },
    network: { latency: { constant: 0 } },
    faults: [
      ...shorten(trial.shortLogs, firstMs),
      ...delays(trial, ms(firstMs + 1.5 * heartbeatMs)),
      { do: 'crash', target: FIRST, at: crashedAt },
    ],
    until: crashedAt + ms(trial.patienceMs),
    digest: 'header',
  };
}

function shorten(shortLogs: readonly string[], firstMs: number): FaultInput[] {
  if (shortLogs.length === 0) return [];
  return [
    { do: 'partition', shape: { isolate: shortLogs }, at: 0, for: ms(2 * firstMs) },
    { do: 'partition', shape: { from: shortLogs, to: FIRST }, at: 0 },
  ];
}

function delays({ request, reply, instantHeartbeats }: ElectionTrial, at: Micros): FaultInput[] {
  const requests = instantHeartbeats === true ? ['RequestVote'] : ['RequestVote', 'AppendEntries'];
  return [
    { do: 'link', types: requests, rule: { latency: request }, at },
    { do: 'link', types: ['RequestVoteReply', 'AppendEntriesReply'], rule: { latency: reply }, at },
  ];
}
