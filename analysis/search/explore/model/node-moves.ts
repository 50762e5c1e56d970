import type { Node, StartReason } from '../../../../engine/index.js';
import { REQUEST_PREFIX, type AnyHandler } from '../../../../engine/protocol/runtime.js';
import { BLOCKED, CUT, NONE, VIOLATED, type StatePart, type Read, type Update } from '../transition-system.js';
import type { ClientMoves } from './client-moves.js';
import type { Cause, ModelContext, NodeMove } from './context.js';
import { encode } from './encoding.js';
import { FieldRules } from './field-rules.js';
import { HandlerRunner, type HandlerCall, type HandlerResult } from './handler-runner.js';
import type { InvariantMonitor } from './monitors/invariant-monitor.js';
import type { ModelNetwork } from './network.js';
import {
  afterSync,
  encodeEnvelope,
  encodeNodeState,
  ONE_INCARNATION,
  isRunning,
  viewOf,
  type Envelope,
  type NodeState,
  type Timer,
} from './node-state.js';
import { cutBy } from './operations.js';
import type { PartTable } from './parts.js';
import { effectsKey, silentStep, stepMessage, type Notice, type PathStep, type StepMessage } from './step.js';

interface Context extends ModelContext {
  readonly network: ModelNetwork;
  readonly clients: ClientMoves;
  readonly invariants: InvariantMonitor;
}

interface SideEffects {
  readonly request: unknown;
  readonly own: readonly StepMessage[];
  readonly replies: ReadonlySet<StepMessage>;
}

/** Turns the handlers of a protocol into the moves of its nodes. */
export class NodeMoves {
  readonly states: PartTable<NodeState>;
  readonly runner: HandlerRunner;
  /** The marks of the steps that the search has taken. */
  readonly marks = new Set<string>();
  /** A node whose first step is always cut off. */
  unstartable: string | undefined;
  private readonly sideEffects: PartTable<SideEffects>;

  constructor(private readonly model: Context) {
    const { setup, parts } = model;
    this.runner = new HandlerRunner(setup, model.reductions.refuted.includes(ONE_INCARNATION));
    this.sideEffects = parts.define<SideEffects>({
      name: 'side effects',
      encode: ({ request, own, replies }, rules) =>
        encode(request) +
        own.map((one) => encodeEnvelope(rules, { ...one, deadline: 0 })).join() +
        encode(replies, FieldRules.UNORDERED),
    });
    this.states = parts.define<NodeState>({
      name: 'node',
      encode: (state, rules) => encodeNodeState(rules, state),
      isMerged: true,
      interned: (state, representative) => this.runner.sharing.noteState(state, representative),
      moves: (state) => this.ownMoves(state),
    });
  }

  deliver(given: Envelope, receiver: StatePart, source: StatePart): NodeMove[] {
    const { model } = this;
    const { messages, mailboxes } = model.network;
    // A message in a queue passes through the table too, so that its merging is verified.
    const message = source === NONE ? given : messages.get(messages.intern(given));
    const action = { kind: 'deliver', message: stepMessage(message) } as const;
    const scheduling = model.fairness('deliver', encodeEnvelope(model.parts.rules, message));
    const guards = message.from === message.to ? [] : [mailboxes.guard(message.to, message)];
    const moves = this.receive(message, receiver, { action, guards, source, scheduling });
    const [only] = moves;
    const isIgnored = moves.length === 1 && only!.receiver === receiver && only!.outcome === undefined;
    if (!isIgnored || source !== NONE || only!.step.sent.length > 0 || !model.reductions.partialOrder) return moves;
    // Partial-order reduction recognizes an ignored datagram by its lack of effects. `InvariantMonitor.recheck` verifies
    // that the invariants need not run.
    return [{ step: only!.step, source, receiver, ...scheduling }];
  }

  /** Returns the moves in which a node handles a message or a request. */
  receive({ type, body, from }: Envelope, receiver: StatePart, cause: Cause): NodeMove[] {
    const { protocol } = this.model.setup;
    const state = this.states.get(receiver);
    if (isStarting(state)) return [];
    const isRequest = type.startsWith(REQUEST_PREFIX);
    const key = isRequest ? type.slice(REQUEST_PREFIX.length) : type;
    const handler = handlerIn(isRequest ? protocol.onRequest : protocol.onMessage, key);
    if (state.status !== 'up' || handler === undefined)
      return [
        { step: silentStep(cause.action), source: cause.source!, receiver, updates: cause.guards, ...cause.scheduling },
      ];
    const name = `${isRequest ? 'onRequest' : 'onMessage'}.${key}`;
    return this.movesOf(cause, { name, handler, state, args: [body, isRequest ? undefined : from] });
  }

  notify(event: Notice, peer: string, receiver: StatePart, source: StatePart): NodeMove[] {
    const { model } = this;
    const state = this.states.get(receiver);
    if (isStarting(state)) return [];
    const action = { kind: 'connection', node: state.id, peer, event } as const;
    const handler = handlerIn(model.setup.protocol.onConnection!, event);
    return this.movesOf(
      { action, guards: [], source, scheduling: model.fairness(null, `notice ${state.id} ${peer}`) },
      { name: `onConnection.${event}`, handler, state, args: [peer, undefined] },
    );
  }

  /** Returns a part for those inputs and outputs of a step that are neither in its node's state nor datagrams. */
  updatesOf(step: PathStep): StatePart {
    const { nodes } = this.model.setup;
    const own = step.sent.filter(({ from, to }) => from === to);
    const replies = step.sent.filter(({ to }) => nodes.index(to) < 0);
    const request =
      'client' in step && 'args' in step ? [step.kind, step.client, step.attempt, step.name, step.args] : null;
    const isPlain = own.length + replies.length === 0 && request === null && step.kind !== 'crash';
    return isPlain ? NONE : this.sideEffects.intern({ request, own, replies: new Set(replies) });
  }

  /** Returns a new durable or volatile state. */
  fresh(half: 'durable' | 'volatile'): object {
    const value = this.model.setup.protocol[half]();
    this.runner.sharing.noteFresh(value);
    return value;
  }

  /** Returns the updates that advance every node's clock. In a synchronous system, a timer that is due blocks them. */
  tick(): Update[] {
    const { setup, operations } = this.model;
    const operation = operations.intern('tick', (part) => {
      const state = this.states.get(part);
      const isDue = state.syncs.length > 0 || state.timers.some(({ due }) => due <= state.elapsed);
      if (isStarting(state) || (setup.delayUsMax !== null && isDue)) return BLOCKED;
      return this.states.derive(part, (one) => ({ ...one, elapsed: one.elapsed + setup.tickUs! }));
    });
    return operations.nodeSlots.map((slot) => ({ slot, operation }));
  }

  private ownMoves(state: NodeState): NodeMove[] {
    const { setup, budget } = this.model;
    const { status } = state;
    if (status === 'new') return this.start({ ...state, status: 'started' }, 'first');
    if (status === 'down') return this.start({ ...state, status: 'up', volatile: this.fresh('volatile') }, 'restart');
    if (status !== 'up') return [];
    const timers = state.timers.filter(({ due }) => setup.tickUs === null || due <= state.elapsed);
    return [
      ...timers.flatMap((timer) => this.fire(state, timer)),
      ...(state.syncs.length > 0 ? this.completeSync(state) : []),
      ...(budget.allows('crash') ? this.crash(state) : []),
    ];
  }

  private crash(state: NodeState): NodeMove[] {
    const action = { kind: 'crash', node: state.id } as const;
    const halt = ((node: Node<object>) => node.halt('crash')) as AnyHandler;
    return this.movesOf(
      { action, guards: [this.model.budget.fault], scheduling: { optional: true } },
      { name: 'crash', handler: halt, state, args: [undefined, undefined] },
    );
  }

  private completeSync(state: NodeState): NodeMove[] {
    const { model } = this;
    const handler = handlerIn(model.setup.protocol.onDisk!, 'synced');
    return this.movesOf(
      { action: { kind: 'synced', node: state.id }, guards: [], scheduling: model.fairness(null, `sync ${state.id}`) },
      { name: 'onDisk.synced', handler, state: afterSync(state), args: [state.syncs[0]!.token, undefined] },
    );
  }

  private start(state: NodeState, reason: StartReason): NodeMove[] {
    const { model } = this;
    const { id: node } = state;
    const call = { name: 'onStart', handler: handlerIn(model.setup.protocol, 'onStart'), state };
    const args = [{ reason, damage: [] }, undefined] as const;
    if (reason === 'restart') {
      const cause = { guards: [], scheduling: model.repair('restart', node) };
      return this.movesOf({ ...cause, action: { kind: 'restart', node } }, { ...call, args });
    }
    const moves = this.movesOf({ action: { kind: 'start', node }, guards: [] }, { ...call, args });
    if (moves.every(({ outcome = 0 }) => outcome <= CUT)) this.unstartable = node;
    return moves.map((move) => ({ ...move, updates: [...move.updates!, ...this.release()], isUnbounded: true }));
  }

  /** Returns the updates that let the run begin if no node is still `new`. */
  private release(): Update[] {
    const { operations, budget } = this.model;
    const { nodeSlots } = operations;
    const isReady = (read: Read): boolean => nodeSlots.every((slot) => this.states.get(read(slot)).status !== 'new');
    const release = (part: StatePart, read: Read): StatePart => {
      const isReleased = this.states.get(part).status === 'started' && isReady(read);
      return isReleased ? this.states.derive(part, (state) => ({ ...state, status: 'up' })) : part;
    };
    return [
      ...nodeSlots.map((slot) => operations.update(slot, 'release', release)),
      operations.update(budget.slot, 'allow faults', (_, read) => budget.unspent(isReady(read))),
    ];
  }

  private fire(before: NodeState, timer: Timer): NodeMove[] {
    const { model } = this;
    const { name, key, payload, due } = timer;
    const advanceUs = Math.max(0, due - before.elapsed);
    const timers = before.timers.filter((other) => other !== timer);
    const state = { ...before, timers, elapsed: before.elapsed + advanceUs };
    const cause: Cause = {
      action: { kind: 'timer', node: state.id, name, key, advanceUs },
      guards: model.budget.timeout,
      scheduling: model.fairness('timer', [state.id, name, key].join()),
    };
    // If no timer may fire, the guards cut the step off, so its handler need not run.
    if (model.setup.bounds.timeouts === 0)
      return this.movesOf(cause, { name, handler: undefined, state: before, args: [payload, key] });
    const handler = handlerIn(model.setup.protocol.onTimer, name);
    return this.movesOf(cause, { name: `onTimer.${name}`, handler, state, args: [payload, key] });
  }

  private movesOf(cause: Cause, call: HandlerCall): NodeMove[] {
    const moves = this.runner.run(call).flatMap((result) => this.outcomesOf(cause, result));
    if (moves.length === 1) return moves;
    // Random choices often differ only in a timer's duration, which leaves no trace in the state.
    const distinct = new Map<string, NodeMove>();
    for (const move of moves) if (!distinct.has(effectsKey(move))) distinct.set(effectsKey(move), move);
    return [...distinct.values()];
  }

  /** This runs for every call of a handler. It avoids spreading objects, which V8 does slowly if their shapes vary. */
  private outcomesOf({ action, guards, source, scheduling }: Cause, result: HandlerResult): NodeMove[] {
    const { model } = this;
    const { state, sent, choices, marks, violation } = result;
    const { nodes, declared } = model.setup;
    const index = nodes.index(state.id);
    const after = this.states.intern(state);
    const step = Object.assign({ choices, sent: sent.map(stepMessage), marks }, action);
    const moveWith = (effects: Omit<NodeMove, 'step' | 'source'>): NodeMove =>
      Object.assign({ step, source: source ?? after, receiver: after }, effects, scheduling);
    if (violation !== null) return [moveWith({ updates: guards, outcome: VIOLATED, violation })];
    if (result.isCutOff) return [moveWith({ updates: guards, outcome: cutBy('choices') })];
    const isUp = isRunning(state);
    if (isUp && declared.constraint?.holds(viewOf(model.setup, index, () => state)) === false)
      return [moveWith({ updates: guards, outcome: cutBy('constraint') })];
    const status = isUp ? (action.kind === 'restart' ? 'restarts' : null) : 'stops';
    const messages = sent.filter(({ to }) => nodes.index(to) >= 0);
    const { updates, sends } = model.network.effectsOf({ node: state.id, messages, status });
    const checks = model.invariants.checksAfter(index, after);
    const effects = guards.concat(checks, model.invariants.recheck, updates);
    if (messages.length === sent.length) return [moveWith({ sends, updates: effects })];
    const replies = sent.filter((message) => !messages.includes(message));
    const delayed = moveWith({ sends, updates: effects.concat(model.clients.delay(replies)) });
    return [
      moveWith({ sends, updates: effects.concat(model.clients.receive(replies)) }),
      { ...delayed, step: { ...step, delaysReplies: true } },
    ];
  }
}

function isStarting({ status }: NodeState): boolean {
  return status === 'new' || status === 'started';
}

function handlerIn(handlers: object, name: string): AnyHandler | undefined {
  return Object.hasOwn(handlers, name) ? (Reflect.get(handlers, name) as AnyHandler) : undefined;
}
