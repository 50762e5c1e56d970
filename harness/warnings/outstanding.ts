import type { PartySilence } from '../../engine/clients/operation-ledger.js';
import type { RecoveryResults, Steering, Trouble } from '../../engine/control/aftermath.js';
import { seconds, type Micros } from '../../engine/index.js';
import type { Wait } from '../../engine/programs/wait.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import { isExempt } from '../liveness/exemptions.js';
import { beforeFinalReads } from '../description/final-reads.js';
import type { JudgedRun } from '../check/scenario-run.js';
import { Excuses, slowestSince } from '../liveness/excuses.js';
import { FollowerRefusals } from './follower-refusals.js';
import { hasWorkload } from '../../engine/operations/has-workload.js';

/** A call may be waiting for a later operation, as a long poll does, so this many follow before the clients rest. */
const WAKING_PROBES = 30;
/** Most calls that a fault has delayed settle by themselves in this time, which saves those probes. */
const WAKING_DELAY = seconds(3);
/** This many probes let a pool show that it uses its old connections again. */
const REUSING_PROBES = 120;
/** If this many probes have missed a silent node, the clients no longer choose it. */
const MISSING_PROBES_MAX = 200;
/** On a lossy network, fewer unanswered attempts in a row are to be expected. */
const LOSSY_ATTEMPTS_MIN = 3;

export const NO_PROBES: RecoveryResults = { completed: 0, servedAt: new Map() };

/** The waits and silences at the end of a run. It steers the continuation until they have settled. */
export class Outstanding {
  /** The time at which the run ended. */
  readonly end: Micros;
  readonly hasActiveFault: boolean;
  readonly isLossy: boolean;
  private readonly excuses: Excuses;
  private readonly waitIds: Set<string>;
  private readonly canProbe: boolean;
  private readonly followsLeader: boolean;
  /** An operation that began before this time, and is still open, has not merely been cut off. */
  private readonly overdueBefore: Micros;
  private readonly isServedSinceFaults: boolean;

  constructor(
    private readonly run: JudgedRun,
    trouble: Trouble,
  ) {
    const { scenario, result } = run;
    const { clients } = scenario;
    const kind = nodeKindOf(scenario.protocol);
    this.end = trouble.now;
    this.excuses = new Excuses(run, trouble);
    this.hasActiveFault = this.excuses.hasActiveFault;
    this.isLossy = this.excuses.isLossy;
    this.canProbe = hasWorkload(clients);
    this.followsLeader = kind.client === undefined && (clients?.target ?? 'leader') === 'leader';
    // Resources that were all created early, as at the start of a program, are not growing in number.
    const halfway = (result.operations.at(-1)?.at ?? beforeFinalReads(result).virtualTime) / 2;
    this.waitIds = new Set(
      trouble.waits.flatMap((wait) => (wait.kind === 'hang' || wait.since > halfway ? wait.id : [])),
    );
    const slowest = slowestSince(result.history, this.excuses.quietSince);
    this.isServedSinceFaults = slowest > 0;
    this.overdueBefore = this.end - 2 * slowest;
  }

  readonly steer: Steering = (trouble, probes) => {
    // Connections that the probes use again are a pool. Later, only a heartbeat can use them.
    for (const { id, kind, isDormant } of trouble.waits)
      if (kind === 'leak' && isDormant === true && probes.completed < REUSING_PROBES) this.waitIds.delete(id);
    const waits = this.waits(trouble);
    const isSilent = this.silences(trouble).some(
      ({ lastAskedAt }) => lastAskedAt > this.end || probes.completed < MISSING_PROBES_MAX,
    );
    if (this.canProbe && isSilent) return 'probe';
    if (waits.length === 0 && this.overdue(trouble).length === 0) return 'end';
    const isUrgent = trouble.open.some(
      ({ startedAt }) => startedAt <= this.end && startedAt >= this.excuses.quietSince,
    );
    const waking = isUrgent || trouble.now - this.end >= WAKING_DELAY ? WAKING_PROBES : 0;
    const wanted = waits.some(({ kind }) => kind === 'leak') ? REUSING_PROBES : waking;
    return this.canProbe && probes.completed < wanted ? 'probe' : 'wait';
  };

  waits({ waits }: Trouble): Wait[] {
    return waits.filter(({ id, kind, isDormant }) => this.waitIds.has(id) && (kind === 'leak' || isDormant !== true));
  }

  /** Returns the silences that began in the run, and include an attempt that was made after the faults. */
  silences({ silences, assertions, faults, now, unknown }: Trouble): PartySilence[] {
    // A failed assertion makes an outcome unknown although the node has answered.
    if (assertions.some(({ calledAt }) => calledAt <= this.end)) return [];
    const { isLossy, isSlow, quietSince } = this.excuses;
    // A stopped node never returns. If every client is then without answers, the service may simply need that node.
    const isReduced = now > this.end && faults.some(({ to }) => to === Infinity);
    if (isReduced && !this.isServedSinceFaults) return [];
    const { retry = false } = this.run.scenario.clients ?? {};
    // Attempts have even less time than operations, so a slow network can defeat every one of them.
    if (isSlow && retry) return [];
    // A recorded request is repeated verbatim, so it may get status 500 as a duplicate for good. The serial runs of
    // `model: self` decide whether such a status is right.
    const isVerbatim = nodeKindOf(this.run.scenario.protocol).recordedStates !== undefined;
    const isAllowed = ({ request }: PartySilence): boolean => {
      const { error = '' } = unknown.findLast((outcome) => outcome.request === request) ?? {};
      return (isVerbatim && error.startsWith('status ')) || isExempt(this.run.scenario, request, error);
    };
    const refusals = new FollowerRefusals({ silences, unknown });
    const unanswered = silences.filter((silence) => !isAllowed(silence) && !refusals.explains(silence, quietSince));
    return unanswered.filter(
      ({ since, lastAskedAt, attempts, isClient, hasAnswered }) =>
        since <= this.end &&
        lastAskedAt >= quietSince &&
        (!isLossy || attempts >= LOSSY_ATTEMPTS_MIN) &&
        // A node that is not the leader, or that clients have always had to pass over, may be silent by design.
        (isClient || (!this.followsLeader && (!retry || hasAnswered))),
    );
  }

  overdue({ open }: Trouble): Trouble['open'] {
    const { isLossy, quietSince } = this.excuses;
    if (isLossy) return [];
    return open.filter(
      ({ startedAt, request }) =>
        startedAt >= quietSince && startedAt < this.overdueBefore && !isExempt(this.run.scenario, request),
    );
  }

  /**
   * True if going on could change no warning, unless a hang ends. The extra clients of an
   * opening phase send no probes, so their silences can neither end nor become warnings.
   */
  awaitsOnlyHangs(trouble: Trouble): boolean {
    const { count = 0 } = this.run.scenario.clients ?? {};
    const hasLeft = ({ isClient, party }: PartySilence): boolean => isClient && Number(party.slice(1)) > count;
    const isPlainHang = ({ kind, isDormant, isTentative }: Wait): boolean =>
      kind === 'hang' && isDormant !== true && isTentative !== true;
    return (
      trouble.waits.every((wait) => !this.waitIds.has(wait.id) || isPlainHang(wait)) &&
      trouble.open.every(({ startedAt }) => startedAt > this.end) &&
      this.silences(trouble).every(hasLeft)
    );
  }

  hasTriedToWake({ completed }: RecoveryResults): boolean {
    return !this.canProbe || completed >= WAKING_PROBES;
  }
}
