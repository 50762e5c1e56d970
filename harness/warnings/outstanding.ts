import { isServed } from '../../engine/clients/is-served.js';
import type { Silence } from '../../engine/clients/operation-ledger.js';
import type { ProbeResults, Steering, Trouble } from '../../engine/control/aftermath.js';
import type { HistoryEvent, Micros } from '../../engine/index.js';
import type { Wait } from '../../engine/programs/wait.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import { beforeFinalReads } from '../run/final-reads.js';
import type { JudgedRun } from '../run/scenario-run.js';
import { Excuses } from './excuses.js';

/** A call may be waiting for a later operation, as a long poll does, so this many follow before the clients rest. */
const WAKING_PROBES = 30;
/** If this many probes have missed a silent node, the clients no longer choose it. */
const MISSING_PROBES_MAX = 200;
/** On a lossy network, fewer unanswered attempts in a row are to be expected. */
const LOSSY_ATTEMPTS_MIN = 3;

export const NO_PROBES: ProbeResults = { completed: 0, servedAt: new Map() };

/** The things that were unsettled at the end of a run. It steers the continuation until they have settled. */
export class Outstanding {
  /** The time at which the run ended. */
  readonly end: Micros;
  /** Programs restart as they do for final reads. A protocol's permanent crash may be all that its fault model allows. */
  readonly heals: boolean;
  readonly hasActiveFault: boolean;
  private readonly excuses: Excuses;
  private readonly waitIds: ReadonlySet<string>;
  private readonly canProbe: boolean;
  private readonly followsLeader: boolean;
  /** An operation that began before this time, and is still open, has not merely been cut off. */
  private readonly overdueBefore: Micros;
  private readonly awaitsAnyService: boolean;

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
    this.heals = kind.hasFinalReads === true;
    this.canProbe = (clients?.operations.length ?? 0) > 0;
    this.followsLeader = kind.client === undefined && (clients?.target ?? 'leader') === 'leader';
    // Resources that were all created early, as at the start of a program, are not growing in number.
    const halfway = (result.operations.at(-1)?.at ?? beforeFinalReads(result).virtualTime) / 2;
    this.waitIds = new Set(
      trouble.waits.flatMap((wait) => (wait.kind === 'hang' || wait.since > halfway ? wait.id : [])),
    );
    this.overdueBefore = this.end - 2 * slowestSince(result.history, this.excuses.quietSince);
    this.awaitsAnyService = run.violations[0]?.property === 'progress' && resumedAt(run, NO_PROBES) === undefined;
  }

  readonly steer: Steering = (trouble, probes) => {
    const isUnserved =
      (this.awaitsAnyService && probes.servedAt.size === 0) ||
      this.stalledRequests().some((request) => !probes.servedAt.has(request)) ||
      this.silences(trouble).some(({ lastAskedAt }) => lastAskedAt > this.end || probes.completed < MISSING_PROBES_MAX);
    if (this.canProbe && isUnserved) return 'probe';
    if (this.waits(trouble).length === 0 && this.overdue(trouble).length === 0) return 'end';
    return this.canProbe && probes.completed < WAKING_PROBES ? 'probe' : 'wait';
  };

  waits({ waits }: Trouble): Wait[] {
    return waits.filter(({ id }) => this.waitIds.has(id));
  }

  /** Returns the silences that began in the run, and include an attempt that was made after the faults. */
  silences({ silences, assertions }: Trouble): Silence[] {
    // A failed assertion makes an outcome unknown although the node has answered.
    if (!this.expectsAnswers || assertions.some(({ calledAt }) => calledAt <= this.end)) return [];
    const { isLossy, isSlow, quietSince } = this.excuses;
    const { retry = false } = this.run.scenario.clients ?? {};
    return silences.filter(
      ({ since, lastAskedAt, attempts, isClient, hasAnswered }) =>
        since <= this.end &&
        lastAskedAt >= quietSince &&
        (!isLossy || attempts >= LOSSY_ATTEMPTS_MIN) &&
        // A node that is not the leader, or that clients have always had to pass over, may be silent by design.
        (isClient || (!this.followsLeader && (!retry || (hasAnswered && !isSlow)))),
    );
  }

  overdue({ open }: Trouble): Trouble['open'] {
    const { isLossy, quietSince } = this.excuses;
    if (isLossy || !this.expectsAnswers) return [];
    return open.filter(({ startedAt }) => startedAt >= quietSince && startedAt < this.overdueBefore);
  }

  /** Returns the stalled requests that probes make. */
  stalledRequests(): string[] {
    const { stalls, scenario } = this.run;
    const isProbed = (name: string): boolean =>
      scenario.clients?.operations.some(({ request }) => request === name) === true;
    return stalls.flatMap(({ part, request = '' }) => (part === undefined && isProbed(request) ? request : []));
  }

  private get expectsAnswers(): boolean {
    return this.heals || !this.hasActiveFault;
  }
}

/** Returns the time of the first success after the deadline that a run's first violation has missed. */
export function resumedAt({ result, violations }: JudgedRun, { servedAt }: ProbeResults): Micros | undefined {
  const deadline = violations[0]!.time!;
  return result.history.find((event) => event.time > deadline && isServed(event))?.time ?? [...servedAt.values()][0];
}

/** Returns the longest latency among the answered operations that began at or after a time. */
function slowestSince(history: readonly HistoryEvent[], from: Micros): Micros {
  const answeredAt = new Map<HistoryEvent['process'], Micros>();
  let slowest = 0;
  for (let i = history.length - 1; i >= 0 && history[i]!.time >= from; i--) {
    const { type, process, time } = history[i]!;
    if (type === 'invoke') slowest = Math.max(slowest, (answeredAt.get(process) ?? time) - time);
    else if (type !== 'info') answeredAt.set(process, time);
  }
  return slowest;
}
