import type { ClientsConfig } from './clients-config.js';
import { assert } from '../../base/errors.js';
import type { Value } from '../history.js';
import type { Kernel } from '../kernel/kernel.js';
import type { ClientIndex, Endpoint, EventId } from '../kernel/numbers.js';
import type { RequestOutcome } from '../protocol/ports.js';
import type { Plain, Session } from '../protocol/shape.js';
import type { StackFrame } from '../../base/stack-frames.js';
import { NONE } from '../trace/log.js';
import type { ClientHistory } from './client-history.js';
import type { ClientPool } from './client-pool.js';
import type { Client, Completion, OpenOperation } from './open-operation.js';
import { NOT_TAKEN, TIMED_OUT } from '../operations/is-served.js';
import { completionOf, valueOf } from '../operations/jepsen-form.js';
import { isPlainRecord, keyOf } from '../operations/operation-value.js';
import type { Route } from './script-route.js';
import type { PlannedRequest, RequestGenerator } from './workload.js';
import { ReplyVotes } from '../byzantine/reply-votes.js';
import type { ClientSessions } from './client-sessions.js';

/** Opens and completes operations, and reports them to the history, the workload and the boundaries of parts. */
export class ClientOperations {
  constructor(
    private readonly kernel: Kernel,
    private readonly config: ClientsConfig,
    private readonly pool: ClientPool,
    private readonly workload: RequestGenerator,
    private readonly sessions: ClientSessions | undefined,
    private readonly seen: ClientHistory,
    private readonly onCompleted: (completion: Completion) => void,
  ) {}

  /** Opens an operation. The caller records its invocation. */
  begin(index: ClientIndex, process: number, operation: PlannedRequest, route: Route): OpenOperation {
    const client = this.pool.clients[index]!;
    const args = this.workload.argumentsOf(operation, client.name);
    if (operation.turn !== undefined) this.sessions!.began(client.name, operation);
    const { groups, runtimes, members } = this.kernel.nodes;
    const group = route.group === NONE ? groups.ofClient(index) : route.group;
    const first = groups.range(group)[0];
    const quorum = runtimes[first]!.protocol.replyQuorum?.(members[first]!.length);
    const open: OpenOperation = {
      client: index,
      process,
      operation,
      args,
      value: valueOf(args),
      key: keyOf(args),
      sequence: ++client.sequence,
      startedAt: this.kernel.now,
      deadline: this.kernel.now + this.pool.phase.timeout,
      route,
      group,
      votes: quorum === undefined ? null : new ReplyVotes(quorum),
      boundaryCall: null,
      beside: process !== client.process,
      attempt: 0,
      unknownAttempts: 0,
      declinedAttempts: 0,
      waiting: false,
      asked: NONE,
      askedAt: this.kernel.now,
      givenUpIn: 0,
      result: undefined,
    };
    client.open.set(open.sequence, open);
    if (this.kernel.boundaries !== null) {
      const session = this.session(open, client);
      open.boundaryCall = {
        caller: client.name,
        request: operation.request,
        args,
        session,
        startedAt: this.kernel.now,
      };
      this.kernel.boundaries.began(open.group, open.boundaryCall);
    }
    return open;
  }

  isOpen(open: OpenOperation): boolean {
    return this.pool.clients[open.client]!.open.get(open.sequence) === open;
  }

  /**
   * Returns the request's idempotency key (session and sequence number). Requests within a session must be sequential,
   * so if a client has two operations open at once, the later one gets a separate session. A client that does not retry
   * sends no key, unless the protocol has a `replyQuorum`.
   */
  session(open: OpenOperation, client: Client): Session | null {
    if (this.config.retry !== true && open.votes === null) return null;
    return { client: open.beside ? `${client.name}/${open.process}` : client.name, sequence: open.sequence };
  }

  succeed(open: OpenOperation, result: Plain, from: Endpoint, event: EventId): void {
    const { key, value: asked } = open;
    const { request } = open.operation;
    open.result = result;
    this.seen.ledger.served(open);
    const { type, value, error } = completionOf(open.args, asked, result);
    if (type === 'fail') return this.close(open, type, value, from, event, error);
    this.seen.ledger.lastSuccessAt = this.kernel.now;
    if (key !== undefined && isPlainRecord(result) && 'context' in result) {
      this.workload.setContext(this.pool.clients[open.client]!.name, key as Plain, result['context']);
    }
    if (request !== 'append') {
      this.workload.setSeen(
        this.pool.clients[open.client]!.name,
        key as Plain,
        (Array.isArray(value) ? value[1] : value) as Plain,
      );
    }
    this.close(open, 'ok', value, from, event);
  }

  /** Handles the timeout of an operation. */
  expire(open: OpenOperation, event: EventId): void {
    if (!this.isOpen(open)) return;
    if (open.waiting || open.unknownAttempts > 0) this.giveUp(open, TIMED_OUT, event);
    else this.close(open, 'fail', open.value, NONE, event, NOT_TAKEN);
  }

  /** Completes the operation with an unknown outcome and retires its process. */
  giveUp(open: OpenOperation, error: string, event: EventId, stack?: readonly StackFrame[]): void {
    const client = this.pool.clients[open.client]!;
    if (client.process === open.process) client.process = this.pool.newProcess();
    client.leader = NONE;
    this.close(open, 'info', open.value, NONE, event, error);
    this.seen.ledger.gaveUp(open, error, this.kernel.events, stack);
  }

  /** Records the invocation of an operation that has begun. */
  noteInvocation(open: OpenOperation, cause: EventId): EventId {
    const event = this.seen.note(open, 'invoke', open.value, NONE, cause);
    if (open.operation.turn !== undefined) this.sessions!.showOutput(this.pool.clients[open.client]!.name, event);
    return event;
  }

  close(
    open: OpenOperation,
    type: 'ok' | 'fail' | 'info',
    value: Value,
    from: Endpoint,
    cause: EventId,
    error?: string,
  ): void {
    const client = this.pool.clients[open.client]!;
    assert(client.open.delete(open.sequence), 'an operation completed twice');
    this.workload.ended(open.operation, client.name, type, open.result);
    if (open.boundaryCall !== null)
      this.kernel.boundaries!.ended(
        open.group,
        open.boundaryCall,
        outcomeOf(open, type, error),
        this.kernel.nodes.ids[from],
      );
    const isAnswer = type === 'fail' && this.seen.isAnswer(open, error);
    const event = this.seen.note(open, type, value, from, cause, error);
    if (open.operation.turn !== undefined) {
      this.sessions!.ended(client.name, outcomeOf(open, type, error), event);
      if (open.operation.isScripted === true && client.queue.length === 0) this.sessions!.conclude(client.name);
    }
    this.onCompleted({ open, type, error, isAnswer, event });
  }
}

function outcomeOf({ result }: OpenOperation, type: 'ok' | 'fail' | 'info', error = ''): RequestOutcome {
  if (type === 'ok' || result === false) return { outcome: 'ok', value: result };
  return { outcome: type === 'fail' ? 'failed' : 'unknown', reason: error };
}
