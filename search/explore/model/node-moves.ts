import type { StartReason } from '../../../engine/index.js';
import { REQUEST_PREFIX, type AnyHandler } from '../../../engine/protocol/runtime.js';
import { BLOCKED, NONE, VIOLATED, type Part, type Read, type Update } from '../transition-system.js';
import type { ClientMoves } from './client-moves.js';
import type { Notice } from './connections.js';
import type { Cause, ModelContext, NodeMove } from './context.js';
import { HandlerRunner, type HandlerCall, type HandlerResult } from './handler-runner.js';
import type { InvariantMonitor } from './invariant-monitor.js';
import type { Network } from './network.js';
import {
  crashed,
  encodeEnvelope,
  encodeNodeState,
  isRunning,
  viewOf,
  type Envelope,
  type NodeState,
  type Timer,
} from './node-state.js';
import { cutBy } from './operations.js';
import type { PartTable } from './parts.js';
import { silentStep, stepMessage } from './step.js';

interface Context extends ModelContext {
  readonly network: Network;
  readonly clients: ClientMoves;
  readonly invariants: InvariantMonitor;
}

/** Turns the handlers of a protocol into the moves of its nodes. */
export class NodeMoves {
  readonly states: PartTable<NodeState>;
  readonly runner: HandlerRunner;
  /** The marks of the steps that the search has taken. */
  readonly marks = new Set<string>();

  constructor(private readonly model: Context) {
    const { setup, parts } = model;
    this.runner = new HandlerRunner(setup);
    this.states = parts.define<NodeState>({
      name: 'node',
      encode: (state) => encodeNodeState(setup, state),
      moves: (state) => this.ownMoves(state),
    });
  }

  deliver(message: Envelope, receiver: Part, source: Part): NodeMove[] {
    const { model } = this;
    const action = { kind: 'deliver', message: stepMessage(message) } as const;
    const scheduling = model.fairness('deliver', encodeEnvelope(model.setup, message));
    const moves = this.receive(message, receiver, { action, guards: model.network.gate, source, scheduling });
    const [only] = moves;
    const isIgnored = moves.length === 1 && only!.receiver === receiver && only!.outcome === undefined;
    if (!isIgnored || source !== NONE || only!.step.sent.length > 0 || model.setup.protocol.onDisk !== undefined)
      return moves;
    // Partial-order reduction recognizes an ignored datagram by its lack of effects.
    return [{ step: only!.step, source, receiver, ...scheduling }];
  }

  /** Returns the moves in which a node handles a message or a request. */
  receive({ type, body, from }: Envelope, receiver: Part, cause: Cause): NodeMove[] {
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

  notify(notice: Notice, receiver: Part, source: Part): NodeMove[] {
    const { onDisk = {}, onConnection = {} } = this.model.setup.protocol;
    const state = this.states.get(receiver);
    if (isStarting(state)) return [];
    const { node } = notice;
    const cause = { guards: [], source, scheduling: this.model.fairness(null, 'notice') };
    if (notice.event === 'message') {
      const { message } = notice;
      return this.receive(message, receiver, { ...cause, action: { kind: 'deliver', message: stepMessage(message) } });
    }
    if (notice.event === 'synced') {
      const call = { name: 'onDisk.synced', handler: handlerIn(onDisk, 'synced'), state };
      return this.movesOf({ ...cause, action: { kind: 'synced', node } }, { ...call, args: [notice.token, undefined] });
    }
    const { event, peer } = notice;
    const call = { name: `onConnection.${event}`, handler: handlerIn(onConnection, event), state };
    return this.movesOf(
      { ...cause, action: { kind: 'connection', node, peer, event } },
      { ...call, args: [peer, undefined] },
    );
  }

  /** Returns the updates that advance every node's clock. In a synchronous system, a timer that is due blocks them. */
  tick(): Update[] {
    const { setup, operations } = this.model;
    const operation = operations.intern('tick', (part) => {
      const state = this.states.get(part);
      if (isStarting(state) || (setup.delayUsMax !== null && state.timers.some(({ due }) => due <= state.elapsed)))
        return BLOCKED;
      return this.states.intern({ ...state, elapsed: state.elapsed + setup.tickUs! });
    });
    return operations.nodeSlots.map((slot) => ({ slot, operation }));
  }

  private ownMoves(state: NodeState): NodeMove[] {
    const { setup, network, budget } = this.model;
    const { id: node, status } = state;
    if (status === 'new') return this.start({ ...state, status: 'started' }, 'first');
    if (status === 'down')
      return this.start({ ...state, status: 'up', volatile: setup.protocol.volatile() }, 'restart');
    if (status !== 'up') return [];
    const moves = state.timers
      .filter(({ due }) => setup.tickUs === null || due <= state.elapsed)
      .flatMap((timer) => this.fire(state, timer));
    if (!budget.allows('crash')) return moves;
    const { updates } = network.effectsOf({ node, messages: [], syncs: [], status: 'stops' });
    const crash = {
      step: silentStep({ kind: 'crash', node }),
      source: this.states.intern(crashed(state)),
      optional: true,
    };
    return [...moves, { ...crash, updates: [...network.gate, budget.fault, ...updates] }];
  }

  private start(state: NodeState, reason: StartReason): NodeMove[] {
    const { model } = this;
    const { id: node } = state;
    const call = { name: 'onStart', handler: handlerIn(model.setup.protocol, 'onStart'), state };
    const args = [{ reason, damage: [] }, undefined] as const;
    if (reason === 'restart') {
      const cause = { guards: model.network.gate, scheduling: model.repair('restart', node) };
      return this.movesOf({ ...cause, action: { kind: 'restart', node } }, { ...call, args });
    }
    const moves = this.movesOf({ action: { kind: 'start', node }, guards: [] }, { ...call, args });
    return moves.map((move) => ({ ...move, updates: [...move.updates!, ...this.release()] }));
  }

  /** Returns the updates that let the run begin if no node is still `new`. */
  private release(): Update[] {
    const { operations, budget } = this.model;
    const { nodeSlots } = operations;
    const isReady = (read: Read): boolean => nodeSlots.every((slot) => this.states.get(read(slot)).status !== 'new');
    const release = (part: Part, read: Read): Part => {
      const state = this.states.get(part);
      return state.status === 'started' && isReady(read) ? this.states.intern({ ...state, status: 'up' }) : part;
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
      guards: [...model.network.gate, ...model.budget.timeout],
      scheduling: model.fairness('timer', [state.id, name, key].join()),
    };
    // If no timer may fire, the guards cut the step off, so its handler need not run.
    if (model.setup.bounds.timeouts === 0)
      return this.movesOf(cause, { name, handler: undefined, state: before, args: [payload, key] });
    const handler = handlerIn(model.setup.protocol.onTimer, name);
    return this.movesOf(cause, { name: `onTimer.${name}`, handler, state, args: [payload, key] });
  }

  private movesOf(cause: Cause, call: HandlerCall): NodeMove[] {
    const moves = this.runner.run(call).map((result) => this.moveOf(cause, result));
    if (moves.length === 1) return moves;
    // Random choices often differ only in a timer's duration, which leaves no trace in the state.
    const distinct = new Map<string, NodeMove>();
    for (const move of moves) {
      const { source, receiver, sends, updates, outcome } = move;
      const key = [source, receiver, sends, updates!.map(({ operation }) => operation), outcome].join(' ');
      if (!distinct.has(key)) distinct.set(key, move);
    }
    return [...distinct.values()];
  }

  /** This runs for every call of a handler. It avoids spreading objects, which V8 does slowly if their shapes vary. */
  private moveOf({ action, guards, source, scheduling }: Cause, result: HandlerResult): NodeMove {
    const { model } = this;
    const { state, sent, syncs, choices, marks, violation } = result;
    const { nodes, declared } = model.setup;
    const index = nodes.index(state.id);
    const after = this.states.intern(state);
    const step = Object.assign({ choices, sent: sent.map(stepMessage), marks }, action);
    const moveWith = (effects: Omit<NodeMove, 'step' | 'source'>): NodeMove =>
      Object.assign({ step, source: source ?? after, receiver: after }, effects, scheduling);
    if (violation !== null) return moveWith({ updates: guards, outcome: VIOLATED, violation });
    if (result.isCutOff) return moveWith({ updates: guards, outcome: cutBy('choices') });
    const isUp = isRunning(state);
    if (isUp && declared.constraint?.holds(viewOf(model.setup, index, () => state)) === false)
      return moveWith({ updates: guards, outcome: cutBy('constraint') });
    const status = isUp ? (action.kind === 'restart' ? 'restarts' : null) : 'stops';
    const messages = sent.filter(({ to }) => nodes.index(to) >= 0);
    const { updates, sends } = model.network.effectsOf({ node: state.id, messages, syncs, status });
    const checks = isUp ? model.invariants.checksAfter(index, after) : [];
    const replies = model.clients.receive(sent.filter((message) => !messages.includes(message)));
    return moveWith({ sends, updates: guards.concat(checks, replies, updates) });
  }
}

function isStarting({ status }: NodeState): boolean {
  return status === 'new' || status === 'started';
}

function handlerIn(handlers: object, name: string): AnyHandler | undefined {
  return Object.hasOwn(handlers, name) ? (Reflect.get(handlers, name) as AnyHandler) : undefined;
}
