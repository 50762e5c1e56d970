import { isHistoryKept } from '../config.js';
import type { Immutable } from '../nodes/memento.js';
import type { Kernel } from '../kernel/kernel.js';
import type { Endpoint, EventId } from '../kernel/numbers.js';
import type { StackFrame } from '../../base/stack-frames.js';
import type { Micros } from '../time.js';
import { TIMED_OUT } from '../operations/is-served.js';
import type { OpenOperation } from './open-operation.js';

/** A run that keeps no history keeps only this many unknown outcomes, so that its memory stays bounded. */
export const MEASURED_UNKNOWN_MAX = 1000;

/** An operation that neither succeeded nor was definitely refused. */
export interface UnknownOutcome {
  readonly request: string;
  readonly client: string;
  /** The node that received the last attempt. */
  readonly node: string;
  readonly startedAt: Micros;
  readonly endedAt: Micros;
  readonly event: EventId;
  readonly error: string;
  /** Present if a client program threw the error. */
  readonly stack: readonly StackFrame[] | undefined;
  /** The latest time at which this request is known to have worked, both for this client and at this node, or -1. */
  readonly workedAt: Micros;
  /** True if the operation began before its group of nodes had served any. */
  readonly isBeforeService: boolean;
  /** True if the protocol chose this outcome on a message or a request, and not because a timer or a call had ended. */
  readonly isDeclined: boolean;
}

/** A node that has not answered the latest attempts of one request, or a client whose latest attempts got no answer. */
export interface PartySilence {
  readonly request: string;
  readonly party: string;
  readonly isClient: boolean;
  readonly hasAnswered: boolean;
  readonly attempts: number;
  /** The times at which the first and the last of these attempts were made. */
  readonly since: Micros;
  readonly lastAskedAt: Micros;
  /** The time of the latest attempt of this request that a node has answered which is not silent itself, or -1. */
  readonly answeredElsewhereAt?: Micros;
}

/** A request that a client sent again, although its previous attempt may have taken effect. */
export interface Retry {
  readonly client: string;
  /** The process and the time of the operation's invocation in the history. */
  readonly process: number;
  readonly startedAt: Micros;
  readonly retriedAt: Micros;
}

interface PartyRecord {
  /** The time of the latest attempt that was answered, or -1. */
  workedAt: Micros;
  attempts: number;
  since: Micros;
  lastAskedAt: Micros;
}

/** Records the facts about unanswered operations that a history lacks. It only observes, and is not in the digest. */
export class OperationLedger {
  static readonly immutable: Immutable = { unknown: 'items', retries: 'items', lateReplies: 'items' };
  readonly unknown: UnknownOutcome[] = [];
  /** For a client program's call that outlived its timeout, the time at which it settled, by the timeout's event. */
  readonly settledAt = new Map<EventId, Micros>();
  /** The requests that were sent again after an attempt with an unknown outcome. */
  readonly retried = new Set<string>();
  /** Empty if the run keeps no history. */
  readonly retries: Retry[] = [];
  /** The time of each retry that was served, by the index of its operation's completion in the history. */
  readonly servedRetries = new Map<number, Micros>();
  /** The times at which a result arrived for an operation that had already ended. Empty if the run keeps no history. */
  readonly lateReplies: Micros[] = [];
  /** The requests for which a client's program has a function, whether or not the workload sends them. */
  readonly offered = new Set<string>();
  /** The time of the latest operation with the outcome `ok`. */
  lastSuccessAt: Micros = 0;
  private readonly firstServedAt: Micros[] = [];
  private readonly parties = new Map<string, Map<Endpoint, PartyRecord>>();

  constructor(private readonly kernel: Kernel) {}

  served({ group }: OpenOperation): void {
    this.firstServedAt[group] ??= this.kernel.now;
  }

  repliedLate(type: string): void {
    if (type === 'reply:ok' && isHistoryKept(this.kernel.config)) this.lateReplies.push(this.kernel.now);
  }

  /** Notes a success, a refusal or a redirect from a node. */
  answered(open: OpenOperation, node: Endpoint): void {
    noteAnswer(this.recordOf(open, node), open.askedAt);
    noteAnswer(this.recordOfClient(open), open.askedAt);
  }

  /** Notes that the current attempt has an unknown outcome. */
  unanswered(open: OpenOperation): void {
    noteSilence(this.recordOf(open, open.asked), open.askedAt);
    noteSilence(this.recordOfClient(open), open.askedAt);
  }

  retrying({ client, process, startedAt }: OpenOperation): void {
    const { config, clientNames, now } = this.kernel;
    if (isHistoryKept(config)) this.retries.push({ client: clientNames[client]!, process, startedAt, retriedAt: now });
  }

  /** Notes that the whole operation has an unknown outcome. */
  gaveUp(open: OpenOperation, error: string, event: EventId, stack: UnknownOutcome['stack']): void {
    const { kernel } = this;
    if (open.waiting) this.unanswered(open);
    open.givenUpIn = event;
    if (!isHistoryKept(kernel.config) && this.unknown.length >= MEASURED_UNKNOWN_MAX) return;
    this.unknown.push({
      request: open.operation.request,
      client: kernel.clientNames[open.client]!,
      node: kernel.endpointName(open.asked),
      startedAt: open.startedAt,
      endedAt: kernel.now,
      isBeforeService: open.startedAt < (this.firstServedAt[open.group] ?? Infinity),
      isDeclined: error !== TIMED_OUT && open.declinedAttempts > 0 && open.declinedAttempts === open.unknownAttempts,
      workedAt: Math.min(this.recordOf(open, open.asked).workedAt, this.recordOfClient(open).workedAt),
      event,
      error,
      stack,
    });
  }

  /** @param counts decides whether a node is expected to answer */
  silences(counts: (node: Endpoint) => boolean): PartySilence[] {
    const { kernel } = this;
    const silences: PartySilence[] = [];
    for (const [request, parties] of this.parties) {
      let answeredElsewhereAt = -1;
      for (const [endpoint, { workedAt, attempts }] of parties)
        if (endpoint < kernel.nodes.count && attempts === 0)
          answeredElsewhereAt = Math.max(answeredElsewhereAt, workedAt);
      for (const [endpoint, { workedAt, attempts, since, lastAskedAt }] of parties) {
        const isClient = endpoint >= kernel.nodes.count;
        if (attempts === 0 || !(isClient || counts(endpoint))) continue;
        const party = kernel.endpointName(endpoint);
        const hasAnswered = workedAt >= 0;
        silences.push({ request, party, isClient, hasAnswered, attempts, since, lastAskedAt, answeredElsewhereAt });
      }
    }
    return silences;
  }

  private recordOf({ operation: { request } }: OpenOperation, endpoint: Endpoint): PartyRecord {
    let parties = this.parties.get(request);
    if (parties === undefined) this.parties.set(request, (parties = new Map<Endpoint, PartyRecord>()));
    let party = parties.get(endpoint);
    if (party === undefined) parties.set(endpoint, (party = { workedAt: -1, attempts: 0, since: 0, lastAskedAt: 0 }));
    return party;
  }

  private recordOfClient(open: OpenOperation): PartyRecord {
    return this.recordOf(open, this.kernel.nodes.count + open.client);
  }
}

function noteAnswer(party: PartyRecord, askedAt: Micros): void {
  party.workedAt = Math.max(party.workedAt, askedAt);
  party.attempts = 0;
}

function noteSilence(party: PartyRecord, askedAt: Micros): void {
  if (party.workedAt > askedAt) return;
  if (party.attempts++ === 0) party.since = askedAt;
  party.lastAskedAt = Math.max(party.lastAskedAt, askedAt);
}
