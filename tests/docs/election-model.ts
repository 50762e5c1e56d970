import alea from 'seedrandom/lib/alea.js';

/*
 * A model of the failover in docs/guides/forks.md, written from Figure 2 of the Raft paper. It shares no code with the
 * engine or with protocols/raft. Times are in milliseconds.
 */

type Range = readonly [min: number, max: number];

export interface Timeouts {
  readonly follower: Range;
  readonly candidate: Range;
}

interface Server {
  readonly logLength: number;
  term: number;
  votedFor: Server | null;
  /** Zero unless the server is a candidate. */
  votes: number;
  deadline: number;
}

/** The four servers that survive. Three votes are a majority of all five. */
const LOG_LENGTHS = [2, 2, 1, 1];
const MAJORITY = 3;
const HEARTBEAT_AT = 75;
const CRASH_AT: Range = [75, 150];

class Failover {
  private now = HEARTBEAT_AT;
  private electedAt: number | undefined;
  private readonly inFlight: { readonly at: number; readonly deliver: () => void }[] = [];
  private readonly servers: Server[];

  constructor(
    private readonly timeouts: Timeouts,
    private readonly random: () => number,
  ) {
    // The leader's only heartbeat starts each follower's timeout.
    this.servers = LOG_LENGTHS.map((logLength) => {
      const deadline = this.now + this.latency() + this.uniform(timeouts.follower);
      return { logLength, term: 1, votedFor: null, votes: 0, deadline };
    });
  }

  /** Returns the time from the crash until a server has a majority. */
  downtime(): number {
    while (this.electedAt === undefined) {
      const [due] = this.servers.toSorted((a, b) => a.deadline - b.deadline);
      const [message] = this.inFlight.sort((a, b) => a.at - b.at);
      this.now = Math.min(due!.deadline, message?.at ?? Infinity);
      if (this.now === message?.at) this.inFlight.shift()!.deliver();
      else this.campaign(due!);
    }
    return this.electedAt - this.uniform(CRASH_AT);
  }

  private campaign(candidate: Server): void {
    const term = ++candidate.term;
    candidate.votedFor = candidate;
    candidate.votes = 1;
    candidate.deadline = this.now + this.uniform(this.timeouts.candidate);
    for (const voter of this.servers) if (voter !== candidate) this.send(() => this.vote(voter, candidate, term));
  }

  private vote(voter: Server, candidate: Server, term: number): void {
    observe(voter, term);
    const isGranted = voter.term === term && voter.votedFor === null && candidate.logLength >= voter.logLength;
    if (isGranted) {
      voter.votedFor = candidate;
      voter.deadline = this.now + this.uniform(this.timeouts.follower);
    }
    const replyTerm = voter.term;
    this.send(() => {
      observe(candidate, replyTerm);
      const counts = isGranted && candidate.term === replyTerm && candidate.votes > 0;
      if (counts && ++candidate.votes === MAJORITY) this.electedAt = this.now;
    });
  }

  private send(deliver: () => void): void {
    this.inFlight.push({ at: this.now + this.latency(), deliver });
  }

  /** A normal distribution with mean 7 and deviation 2, by the Box–Muller transform. */
  private latency(): number {
    const normal = Math.sqrt(-2 * Math.log(1 - this.random())) * Math.cos(2 * Math.PI * this.random());
    return Math.max(1, 7 + 2 * normal);
  }

  private uniform([min, max]: Range): number {
    return min + (max - min) * this.random();
  }
}

/** A higher term ends a candidacy, but does not restart the timer. */
function observe(server: Server, term: number): void {
  if (term > server.term) Object.assign(server, { term, votedFor: null, votes: 0 });
}

/** Returns the downtimes of independent failovers. */
export function modelDowntimes(timeouts: Timeouts, samples: number): number[] {
  const random = alea('failover');
  return Array.from({ length: samples }, () => new Failover(timeouts, random).downtime());
}
