import { DEFAULT_TIMEOUT } from '../clients/client-phase.js';
import { formatRef, parseRef, REDIRECT_PAUSE } from '../operations/request-ref.js';
import type { Immutable } from '../nodes/memento.js';
import { formatPlain } from '../content/format-plain.js';
import { ProtocolFault } from '../../base/errors.js';
import { CALL } from '../events/events.js';
import type { Kernel } from '../kernel/kernel.js';
import type { Endpoint, EventId } from '../kernel/numbers.js';
import type { MessageSender } from '../network/message-sender.js';
import type { CallContent, CallRoute, OutgoingCall } from '../nodes/effects.js';
import { ANY_PORT } from '../programs/operating-system.js';
import type { Backend, CallOptions, RequestOutcome } from '../protocol/ports.js';
import type { AnyProtocol } from '../protocol/protocol.js';
import { kindsOf, missingArgument } from '../protocol/request-kinds.js';
import { REQUEST_PREFIX, TIMEOUT_PREFIX, type AnyHandler } from '../protocol/runtime.js';
import type { Plain } from '../protocol/shape.js';
import type { SystemLayout } from '../protocol/system-layout.js';
import { DEFAULT_CHOICE, toInteger } from '../random/choices.js';
import { NONE } from '../trace/log.js';
import type { BoundaryCall } from './boundary-history.js';
import type { Boundaries } from './boundaries.js';
import type { CallHooks, OutgoingRequest } from './call-hooks.js';

/** A call that has begun and has no outcome yet. */
interface OpenCall extends BoundaryCall {
  readonly node: Endpoint;
  readonly sequence: number;
  readonly port: string;
  readonly group: number;
  readonly context: Plain;
  readonly bytes: number;
  attempt: number;
  /** The node that received the latest attempt. */
  asked: Endpoint;
  /** False between a redirect and the next attempt. */
  isWaiting: boolean;
}

/** The call state of one node. */
interface Caller {
  sequence: number;
  readonly open: Map<number, OpenCall>;
  /** For each group that has redirected this incarnation of the node: its presumed leader, or `NONE`. */
  readonly leaders: Map<number, Endpoint>;
}

/** Runs a handler as one step; see `StepRunner.run`. */
type RunStep = (
  node: Endpoint,
  event: EventId,
  handler: AnyHandler,
  first: unknown,
  second: unknown,
  name: number,
) => void;

/**
 * Carries the calls between the parts of a system. A call is a request like a client's, so any protocol can serve it.
 * This class follows redirects, applies timeouts, and drops the results that an earlier incarnation waited for.
 */
export class Calls implements CallHooks {
  static readonly immutable: Immutable = { layout: 'itself', standby: 'itself' };
  private readonly callers: (Caller | undefined)[] = [];
  private readonly standby: ReadonlySet<string>;

  constructor(
    private readonly kernel: Kernel,
    private readonly layout: SystemLayout<AnyProtocol>,
    private readonly boundaries: Boundaries,
    private readonly sender: MessageSender,
    private readonly runStep: RunStep,
  ) {
    this.standby = new Set(kernel.config.standby);
  }

  backends(node: Endpoint, port: string): readonly Backend[] | undefined {
    const { ports } = this.layout.partByNode.get(this.kernel.nodes.identities[node]!)!;
    return Object.hasOwn(ports, port) ? ports[port] : undefined;
  }

  route(
    node: Endpoint,
    port: string,
    backends: readonly Backend[],
    { name: request, args }: OutgoingCall,
    options: CallOptions,
  ): CallRoute {
    const { nodes } = this.kernel;
    const { to, timeout = DEFAULT_TIMEOUT, isHealthCheck = request === 'health' } = options;
    const mistake = (text: string): ProtocolFault =>
      new ProtocolFault('known-backends', `${nodes.ids[node]} calls ${request} on the port ${port} ${text}`);
    if (!(timeout >= 0 && timeout <= Number.MAX_SAFE_INTEGER))
      throw mistake(`with a timeout of ${timeout} µs (expected a number ≥ 0)`);
    const target = to === undefined ? NONE : nodes.index(to);
    const groupOf = ({ nodes: [first] }: Backend): number => nodes.groups.of(nodes.index(first!));
    const backend =
      to === undefined
        ? backends.length === 1 && backends[0]
        : backends.find((one) => (target < 0 ? one.name === to : groupOf(one) === nodes.groups.of(target)));
    if (!backend) {
      const given = to === undefined ? 'without "to"' : `at ${JSON.stringify(to)}`;
      throw mistake(`${given} (expected one of ${backends.map(({ name }) => name).join(', ')}, or one of their nodes)`);
    }
    if (!backend.requests.includes(request))
      throw mistake(`at ${backend.name}, which handles only ${backend.requests.join(', ')}`);
    const missing = missingArgument(kindsOf(nodes.runtimes[nodes.index(backend.nodes[0]!)]!.protocol, request), args);
    if (missing !== undefined)
      throw mistake(`with ${formatPlain(args)}, but ${backend.name} needs the argument ${missing}`);
    return { port, group: groupOf(backend), target, timeout: Math.round(timeout), isHealthCheck };
  }

  begin(node: Endpoint, route: CallRoute, content: CallContent, bytes: number, cause: EventId): OutgoingRequest {
    const { kernel } = this;
    const caller = (this.callers[node] ??= { sequence: 0, open: new Map(), leaders: new Map() });
    const sequence = ++caller.sequence;
    const call: OpenCall = {
      caller: kernel.nodes.ids[node]!,
      request: content.request,
      args: content.args,
      session: content.session,
      startedAt: kernel.now,
      isHealthCheck: route.isHealthCheck,
      node,
      sequence,
      port: route.port,
      group: route.group,
      context: content.context,
      bytes,
      attempt: 0,
      asked: NONE,
      isWaiting: true,
    };
    caller.open.set(sequence, call);
    this.boundaries.began(call.group, call);
    // The callback holds only the sequence number, so that a completed call can be collected before its deadline.
    const expire = this.expiry(node, sequence);
    kernel.call(kernel.now + route.timeout, cause, CALL.callTimesOut, node, expire, sequence);
    return this.attempt(call, route.target);
  }

  /** True if the node is still waiting for the outcome of this call. */
  awaits(node: Endpoint, sequence: number): boolean {
    return this.callers[node]?.open.has(sequence) === true;
  }

  /** Handles a reply that has reached a node. */
  receive(node: Endpoint, type: string, body: Plain, from: Endpoint, event: EventId): void {
    const reply = body as { ref: string; result: Plain; reason: string; to: string | null };
    const [sequence, attempt] = parseRef(reply.ref);
    const caller = this.callers[node];
    const call = caller?.open.get(sequence);
    if (caller === undefined || call === undefined) return;
    if (type === 'reply:ok') {
      if (caller.leaders.has(call.group)) caller.leaders.set(call.group, from);
      this.complete(call, { outcome: 'ok', value: reply.result }, from, event);
    } else if (attempt === call.attempt && call.isWaiting) {
      if (type === 'reply:redirect') this.redirect(call, reply.to, event);
      else
        this.complete(
          call,
          { outcome: type === 'reply:fail' ? 'failed' : 'unknown', reason: reply.reason },
          from,
          event,
        );
    }
  }

  crashed(node: Endpoint): void {
    const caller = this.callers[node];
    if (caller === undefined) return;
    for (const call of caller.open.values())
      this.boundaries.ended(call.group, call, { outcome: 'unknown', reason: 'the caller crashed' }, undefined);
    caller.open.clear();
    caller.leaders.clear();
  }

  private attempt(call: OpenCall, target: Endpoint): OutgoingRequest {
    const { kernel } = this;
    const { request: name, args, session } = call;
    const followsLeader = call.attempt > 0 || this.policy() === 'leader';
    const leader = followsLeader ? (this.callers[call.node]!.leaders.get(call.group) ?? NONE) : NONE;
    call.asked = target !== NONE ? target : leader !== NONE ? leader : this.randomNode(call);
    call.isWaiting = true;
    const ref = formatRef(call.caller, call.sequence, ++call.attempt);
    const body = { ref, name, args, session } as Plain;
    if (call.isHealthCheck) this.boundaries.sentHealthCheck(ref);
    return {
      to: call.asked,
      type: kernel.types.prefixed(REQUEST_PREFIX, name),
      body,
    };
  }

  private policy(): 'leader' | 'random' {
    const { opening, calls = 'leader' } = this.kernel.config.clients ?? {};
    return opening !== undefined && this.kernel.now < opening.until ? (opening.calls ?? calls) : calls;
  }

  /** Picks a node of the backend that is not on standby and, if possible, did not receive the previous attempt. */
  private randomNode({ group, asked, caller }: OpenCall): Endpoint {
    const { nodes } = this.kernel;
    const [from, to] = nodes.groups.range(group);
    if (to - from === 1) return from;
    const u = this.draw('call.target', caller);
    if (asked === NONE && this.standby.size === 0) return toInteger(u, from, to - 1);
    const all = Array.from({ length: to - from }, (_, i) => from + i);
    const others = all.filter((node) => node !== asked && !this.standby.has(nodes.ids[node]!));
    const candidates = others.length > 0 ? others : all;
    return candidates[toInteger(u, 0, candidates.length - 1)]!;
  }

  /** Follows the first redirect at once. Later ones suggest an election, so the call backs off as a client does. */
  private redirect(call: OpenCall, to: string | null, event: EventId): void {
    const { kernel } = this;
    const named = to === null ? NONE : kernel.nodes.index(to);
    const leader = named >= 0 && kernel.nodes.groups.of(named) === call.group ? named : NONE;
    this.callers[call.node]!.leaders.set(call.group, leader);
    call.isWaiting = false;
    const retry = (cause: EventId): void => {
      if (!this.awaits(call.node, call.sequence)) return;
      const { to: target, type, body } = this.attempt(call, NONE);
      this.sender.send(call.node, target, type, body, NONE, call.bytes, cause);
    };
    if (leader !== NONE && call.attempt === 1) return retry(event);
    const pause = toInteger(this.draw('call.pause', call.caller), REDIRECT_PAUSE.min, REDIRECT_PAUSE.max);
    const later = (cause: EventId): void => kernel.inTurn(call.node, cause, retry);
    kernel.call(kernel.now + pause, event, CALL.callIsRedirected, call.node, later, call.sequence);
  }

  private expiry(node: Endpoint, sequence: number): (cause: EventId) => void {
    return (cause) => {
      if (this.awaits(node, sequence)) this.kernel.inTurn(node, cause, (at) => this.timeOut(node, sequence, at));
    };
  }

  private timeOut(node: Endpoint, sequence: number, cause: EventId): void {
    const { kernel } = this;
    const { open, leaders } = this.callers[node]!;
    const call = open.get(sequence);
    if (call === undefined) return;
    if (leaders.get(call.group) === call.asked && call.isWaiting) leaders.set(call.group, NONE);
    const ref = formatRef(call.caller, sequence, call.attempt);
    const event = kernel.recorder.recordTimer(node, cause, kernel.types.prefixed(TIMEOUT_PREFIX, call.port), ref);
    const outcome: RequestOutcome = call.isWaiting
      ? { outcome: 'unknown', reason: 'timed out' }
      : { outcome: 'failed', reason: 'no node took it' };
    this.complete(call, outcome, NONE, event);
  }

  /** @param from the node that answered, or `NONE` */
  private complete(call: OpenCall, outcome: RequestOutcome, from: Endpoint, event: EventId): void {
    const { nodes, types } = this.kernel;
    const { node, port } = call;
    this.callers[node]!.open.delete(call.sequence);
    this.boundaries.ended(call.group, call, outcome, nodes.ids[from]);
    const onResult = nodes.runtimes[node]!.protocol.onResult as Record<string, AnyHandler>;
    const handler = onResult[Object.hasOwn(onResult, port) ? port : ANY_PORT]!;
    const asked = nodes.ids[from === NONE ? call.asked : from]!;
    const result =
      outcome.outcome === 'ok'
        ? { outcome: outcome.outcome, value: outcome.value, node: asked }
        : { outcome: outcome.outcome, reason: outcome.reason, node: asked };
    this.runStep(node, event, handler, result, call.context, types.prefixed('onResult.', port));
  }

  private draw(label: string, scope: string): number {
    const { choices } = this.kernel;
    return choices.draw(choices.sharedStream(label, scope, DEFAULT_CHOICE.middle));
  }
}
