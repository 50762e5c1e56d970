import type { Micros } from '../../../../engine/index.js';
import type { Period } from '../../../../harness/load/service-sample.js';
import type { Settings } from '../../../../harness/schema/settings.js';
import type { ReplicaSet } from '../../../../harness/timeline/replica-sets.js';
import type { GapCases } from '../../../../analysis/failure-logs/fleet/gap-cases.js';
import type { TimingDoubt } from '../../../../analysis/failure-logs/fleet/timing-doubt.js';
import type { QuorumFindings } from './survivors/test-quorums.js';

/**
 * The time without a quorum, and the number of such periods. These are means over the keys if the protocol places them, and
 * over the possible leaders if an election needs a larger quorum.
 */
export interface QuorumCount {
  readonly downtime: Micros;
  readonly outages: number;
  /** The time in which there is service only if the leader has survived. */
  readonly exposed: Micros;
  /** The part of that time that is in `downtime`. */
  readonly leaderless: Micros;
  /** The time that is counted as service, although the test of the quorums could not confirm that. */
  readonly mayBeDown: Micros;
  /** The time that is counted as downtime, although that test could not confirm it. */
  readonly mayBeUp: Micros;
  readonly timing: TimingDoubt;
}

/**
 * The count for one placement as its run replays it, in which no outage begins in unobserved time. With several groups, it has
 * their mean, and their first loss of data.
 */
export interface PlacementCount extends QuorumCount {
  /** Present if there are several groups. */
  readonly groups?: readonly QuorumCount[];
  /** The count for each kind of request. Empty unless their quorums differ. */
  readonly requests: Readonly<Record<string, QuorumCount>>;
  /** True if even the smallest quorum is ever lost. */
  readonly losesEveryQuorum: boolean;
  /** The time in which a member is down. */
  readonly degraded: Micros;
  /** The time at which the last copy of some key is wiped, or null if that never happens. */
  readonly dataLostAt: Micros | null;
  /** The number of outages of its members, and of periods of trouble on their links. */
  readonly faults: number;
  readonly replacements: number;
  /** The counts for other states in the unobserved time. Absent if there is none. */
  readonly gaps?: GapCases<PlacementCount>;
  /** The same for each other sequence of members to which a policy of replacement can lead, depending on those states. */
  readonly otherMemberships?: readonly GapCases<PlacementCount>[];
}

/** The direct count of one configuration. */
export interface DirectCount {
  readonly until: Micros;
  readonly placements: readonly PlacementCount[];
  /** True if every possible placement was counted once, so that their mean has no sampling error. */
  readonly isExact: boolean;
  /** The mean number of losses of the quorum per placement, by their length in three digits. */
  readonly lossLengths: ReadonlyMap<Micros, number>;
  /** The length of the longest loss that the machines' outages could cause if they coincided. */
  readonly possibleLoss: Micros;
  /**
   * The length of the longest cut in a partial or one-way partition. A protocol may be down for all of it, although it has a
   * quorum.
   */
  readonly longestPartialCut?: Micros;
  /** The number of nodes in a group. */
  readonly groupSize?: number;
}

/** A replica set with the periods in which it has no quorum, in one placement. */
export interface CountedSet extends ReplicaSet {
  readonly losses: readonly Period[];
  /** The periods without the quorum of an election. Empty unless that is larger. */
  readonly electionGaps: readonly Period[];
}

/** The facts about a placement that the measurement of its run needs. */
export interface RunContext {
  /** Empty if there is no count. */
  readonly counted: readonly CountedSet[];
  /** The same for each kind of request. Empty unless their quorums differ. */
  readonly countedByRequest: Readonly<Record<string, readonly CountedSet[]>>;
  /** The site of each client. Empty without a geography. */
  readonly clientSites: readonly string[];
  /** The site of each node. Empty unless latencies are given by the leader's site. */
  readonly nodeSites: readonly string[];
}

export interface PlannedRun {
  readonly file: string;
  /** The number of the placement, from 1. */
  readonly placement: number;
  /** The seed of the simulation. It is the run's own, unless another was needed to place the leader. */
  readonly simulationSeed: number;
  readonly context: RunContext;
}

/** One configuration of a study with a trace, ready to run. */
export interface Replay {
  /** The run of each seed. */
  readonly runs: readonly PlannedRun[];
  /** The settings that are not part of the scenario files. */
  readonly settings: Settings;
  readonly count: DirectCount;
  /** False if the quorums are unknown. `count` then assumes a majority, and only guides the sampling. */
  readonly isCounted: boolean;
  /** The number of replicas of each key, if a group has more nodes than that. */
  readonly replicas?: number;
  /** True if the latencies between the nodes depend on the seed. */
  readonly variesLatencies?: boolean;
  /** The result of testing the quorums, for each size of replica set. */
  readonly findings: readonly QuorumFindings[];
}
