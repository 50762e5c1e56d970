import { isObject } from '../../base/objects.js';
import { ownCopy, ownMessage } from '../content/own-copy.js';
import { formatPlain } from '../content/format-plain.js';
import { asProtocolFault, assert, ProtocolFault, RUNTIME_ADVICE } from '../../base/errors.js';
import { createDraft, finishDraft } from '../drafts/draft.js';
import { durableKeeper } from '../drafts/durable-keeper.js';
import { noteSharedParts, SharedParts, type NodeHalves } from '../drafts/shared-parts.js';
import { extendStructuredClone, restoreStructuredClone } from '../drafts/structured-clone.js';
import { EFFECT } from './effects.js';
import { HandlerLog } from './handler-log.js';
import type { Kernel } from '../kernel/kernel.js';
import type { MessageSender } from '../network/message-sender.js';
import { NodeServices } from './node-services.js';
import type { NodeTimers } from './node-timers.js';
import { programStepName } from '../programs/step-name.js';
import { NOTHING } from '../protocol/nothing.js';
import { locateProblem } from '../content/content-walker.js';
import { codeWatchOf } from '../protocol/protocol-code.js';
import type { Role } from '../protocol/protocol.js';
import type { Plain } from '../protocol/shape.js';
import type { AnyHandler } from '../protocol/runtime.js';
import { StepEffects } from './step-effects.js';
import type { StepHooks } from './step-hooks.js';
import { StepNode } from './step.js';
import { NONE } from '../trace/log.js';
import { StateChanges } from '../trace/changes.js';

/**
 * Runs steps. In a step, one handler runs to completion at a single virtual instant. The handler modifies a draft of
 * the node's state in recorded mode, and the state itself in direct mode. When the step ends, its messages are copied
 * and then sent. A message that is shared is copied again for each receiver.
 */
export class StepRunner {
  readonly handlers: HandlerLog;
  private readonly step: StepNode;
  private readonly performer: StepEffects;
  /** The draft of the whole state, if states are immutable values. */
  private draft: NodeHalves | null = null;
  /**
   * True if disks are simulated. Durable states must then be immutable, so that the disk can revert to an earlier state
   * when it loses writes.
   */
  private readonly draftDurable: boolean;
  private readonly durableOnly = { keeper: durableKeeper(() => this.step.durable) };
  private readonly statesLevel: boolean;
  private readonly isIntercepted: boolean;
  private readonly roles: (Role | undefined)[] = [];
  private readonly changes = new StateChanges();
  /**
   * Nodes that have just started and have not taken a step yet. For a node's first step, the trace records its whole
   * state.
   */
  private readonly fresh = new Set<number>();

  constructor(
    private readonly kernel: Kernel,
    private readonly sender: MessageSender,
    timers: NodeTimers,
    private readonly hooks: StepHooks,
  ) {
    const { config } = kernel;
    this.draftDurable = config.disk !== undefined;
    this.statesLevel = config.trace === 'states';
    this.isIntercepted = config.host?.intercept !== undefined;
    this.handlers = new HandlerLog(kernel.nodes, kernel.types, codeWatchOf(config.host));
    this.step = new StepNode(new NodeServices(kernel, timers));
    this.performer = new StepEffects(kernel, this.step.effects, sender, timers, hooks, this.handlers);
  }

  /**
   * Runs one handler on a node, as one step.
   * @param name the handler's name, encoded as for `HandlerLog.began`
   * @param isOwn true if nothing else refers to `first`, so that the handler needs no copy of it
   */
  run(
    node: number,
    event: number,
    handler: AnyHandler,
    first: unknown,
    second: unknown,
    name: number,
    isOwn = false,
  ): void {
    const { drafts } = this.kernel;
    if (drafts) extendStructuredClone();
    try {
      this.takeStep(node, event, handler, isOwn ? first : inputOf(first, name), ownCopy(second), name);
    } finally {
      if (drafts) restoreStructuredClone();
      // The invariants can hang too, so they count as part of the step. An observer may end the run by throwing.
      this.handlers.ended();
    }
  }

  private takeStep(
    node: number,
    event: number,
    handler: AnyHandler,
    first: unknown,
    second: unknown,
    name: number,
  ): void {
    const { kernel, handlers } = this;
    assert(kernel.current === 0, 'a step began before the previous one ended');
    kernel.statistics.steps++;
    kernel.current = event;
    const called = this.isIntercepted ? this.intercepted(handler, node, event, name) : handler;
    handlers.began(node, name);
    this.hooks.beforeStep(node);
    this.begin(node);
    try {
      const returned = called(this.step, first, second);
      if (returned !== undefined) this.rejectReturnValue(returned, node, name);
      this.end(node, event);
    } catch (error) {
      this.abandon(node, event);
      this.handlerThrew(error, node, event, name);
    }
    kernel.current = 0;
    // This call is outside the `try`, because an error in a hook is an engine bug and not a violation by the protocol.
    this.hooks.afterStep(node, event);
  }

  private intercepted(handler: AnyHandler, node: number, event: number, name: number): AnyHandler {
    if (this.kernel.recorder.isReopened) return handler;
    return this.kernel.config.host!.intercept!(event, handler, () => this.handlers.nameOf(node, name));
  }

  private begin(node: number): void {
    const { step } = this;
    const { nodes } = this.kernel;
    step.index = node;
    step.id = nodes.identities[node]!;
    step.options = nodes.options[node]!;
    step.effects.clear();
    step.durable = nodes.durables[node]!;
    step.volatile = nodes.volatiles[node]!;
    if (this.kernel.drafts) this.beginDrafts();
  }

  private beginDrafts(): void {
    const { step } = this;
    const { durable, volatile } = step;
    if (this.kernel.valueStates) {
      const before = { durable, volatile };
      const state = createDraft(before, { drafts: new Map(), sharing: new SharedParts(before) });
      this.draft = state;
      step.durable = durable === NOTHING ? durable : state.durable;
      step.volatile = volatile === NOTHING ? volatile : state.volatile;
    } else if (durable !== NOTHING) {
      step.durable = createDraft(durable, this.durableOnly);
    }
  }

  private end(node: number, event: number): void {
    const { step } = this;
    const { effects } = step;
    const { count } = effects;
    const { drafts } = this.kernel;
    if (count === 1 && !drafts && effects.kind[0] === EFFECT.send) {
      this.sendOnly(node, event);
      return;
    }
    if (count > 0) this.copyContents(node, count);
    if (drafts) {
      this.endDrafts(node, event, count);
      return;
    }
    step.index = -1;
    if (count > 0) this.performer.perform(node, event, count);
  }

  /** A fast path for the most common case: a step whose only effect is one message. */
  private sendOnly(node: number, event: number): void {
    const { step } = this;
    const { walker } = this.kernel;
    const { body: bodies, to } = step.effects;
    const message = bodies[0];
    bodies[0] = undefined;
    walker.bytes = 0;
    const taped = walker.tape === null ? NONE : walker.tape.length;
    const type = this.typeOf(message, node);
    let body: Plain;
    try {
      body = walker.copy(message, type);
    } catch (problem) {
      throw locateProblem(problem, message, `${this.kernel.endpointName(node)}'s message`);
    }
    step.index = -1;
    this.sender.send(node, to[0]!, type, body, taped, walker.bytes, event);
  }

  private endDrafts(node: number, event: number, count: number): void {
    const { step } = this;
    const { nodes } = this.kernel;
    const durableBefore = nodes.durables[node]!;
    const volatileBefore = nodes.volatiles[node]!;
    this.finish(node);
    step.index = -1;
    if (this.statesLevel) this.traceStates(node, event, durableBefore, volatileBefore);
    const changed = this.draftDurable && nodes.durables[node] !== durableBefore;
    if (this.draftDurable) this.performer.performOnDisk(node, event, count, changed);
    else if (count > 0) this.performer.perform(node, event, count);
  }

  /**
   * Copies every value that leaves the node, so that it shares no memory with the node's state. A message sent to
   * several nodes in a row is copied once.
   */
  private copyContents(node: number, count: number): void {
    const { kind, body, type, taped, bytes } = this.step.effects;
    const { walker } = this.kernel;
    let latest: unknown;
    let i = 0;
    try {
      for (; i < count; i++) {
        const content = body[i];
        if (content !== undefined && content === latest && kind[i] === EFFECT.send && kind[i - 1] === EFFECT.send) {
          body[i] = body[i - 1];
          type[i] = type[i - 1]!;
          taped[i] = taped[i - 1]!;
          bytes[i] = bytes[i - 1]!;
          continue;
        }
        latest = content;
        walker.bytes = 0;
        taped[i] = walker.tape === null ? NONE : walker.tape.length;
        const number = kind[i]! <= EFFECT.broadcast ? this.typeOf(content, node) : NONE;
        type[i] = number;
        if (content !== undefined) body[i] = walker.copy(content, number);
        bytes[i] = walker.bytes;
      }
    } catch (problem) {
      throw locateProblem(problem, body[i], `${this.kernel.endpointName(node)}'s ${this.performer.wordFor(i)}`);
    }
  }

  private typeOf(message: unknown, node: number): number {
    const type = (message as { readonly type?: unknown } | null)?.type;
    if (typeof type === 'string') return this.kernel.types.index(type);
    throw new ProtocolFault(
      'typed-messages',
      `${this.kernel.endpointName(node)} sends a message without a type: ${formatPlain(message)}`,
    );
  }

  private finish(node: number): void {
    const { draft } = this;
    const { nodes, drafts, valueStates } = this.kernel;
    this.draft = null;
    if (draft !== null) {
      const state = finishDraft(draft);
      nodes.durables[node] = state.durable;
      nodes.volatiles[node] = state.volatile;
    } else if (drafts && !valueStates && this.step.durable !== NOTHING) {
      nodes.durables[node] = finishDraft(this.step.durable);
    }
  }

  private traceStates(node: number, event: number, durable: object, volatile: object): void {
    const { nodes, trace } = this.kernel;
    const { durables, volatiles } = nodes;
    // On a node's first step after a start there is no earlier state to compare with, so record the whole state.
    const changes = this.fresh.delete(node)
      ? this.changes.whole(durables[node]!, volatiles[node]!)
      : this.changes.between(durable, volatile, durables[node]!, volatiles[node]!);
    // Do not call `role` on a node that is about to halt. Its state may be invalid, for example if its disk was
    // unreadable.
    const role = this.halts() ? undefined : nodes.role(node);
    const before = this.roles[node];
    const roleChanged = role !== undefined && (before?.name !== role.name || before.term !== role.term);
    if (roleChanged) this.roles[node] = role;
    if (changes.length > 0 || roleChanged) trace!.detail(event, changes, roleChanged ? role : undefined);
  }

  private halts(): boolean {
    const { kind, count } = this.step.effects;
    for (let i = 0; i < count; i++) if (kind[i] === EFFECT.halt) return true;
    return false;
  }

  /** Called when a node has its initial state. Its next step records its whole state and its role. */
  noteStart(node: number): void {
    const { nodes, valueStates } = this.kernel;
    if (valueStates) noteSharedParts({ durable: nodes.durables[node]!, volatile: nodes.volatiles[node]! });
    this.roles[node] = undefined;
    if (this.statesLevel) this.fresh.add(node);
  }

  private rejectReturnValue(returned: unknown, node: number, name: number): never {
    const isPromise = typeof (returned as { then?: unknown } | null)?.then === 'function';
    // The promise's outcome is irrelevant, but an unhandled rejection would terminate the process.
    if (isPromise) (returned as PromiseLike<unknown>).then(nothing, nothing);
    const what = isPromise ? 'a promise' : 'a value';
    throw new ProtocolFault(
      'no-waiting',
      `${this.handlers.nameOf(node, name)} returned ${what}; handlers must be synchronous and return nothing${isPromise ? `; ${RUNTIME_ADVICE}` : ''}`,
    );
  }

  private handlerThrew(error: unknown, node: number, event: number, name: number): void {
    const handler = this.handlers.nameOf(node, name);
    const fault = asProtocolFault(error, handler);
    if (!(fault instanceof ProtocolFault)) throw fault;
    // A Byzantine node may do anything, and a twin with amnesia often trips its own assertions.
    if (this.kernel.nodes.byzantine[node] === 1) return this.hooks.halted(node, 'its handler threw', event);
    const step = fault.origin ? programStepName(this.kernel.nodes.ids[node]!) : handler;
    const where = fault === error ? ` (in ${step})` : '';
    this.kernel.recorder.recordThrown(fault, node, event, `${fault.message}${where}`);
  }

  /**
   * Cleans up after a handler threw. Its effects are dropped, but its state changes remain, because direct mode cannot
   * undo them.
   */
  private abandon(node: number, event: number): void {
    if (this.step.index < 0) return;
    this.step.index = -1;
    const { nodes } = this.kernel;
    const durableBefore = nodes.durables[node]!;
    const volatileBefore = nodes.volatiles[node]!;
    try {
      this.finish(node);
      if (this.statesLevel) this.traceStates(node, event, durableBefore, volatileBefore);
    } catch {
      // The draft cannot be finished. The caller reports the original error.
    }
  }
}

/** @param name negative for a timer, and otherwise the type of the message, if the input is one */
function inputOf(input: unknown, name: number): unknown {
  const isMessage = name >= 0 && isObject(input) && input.constructor === Object;
  return isMessage ? ownMessage(input, name) : ownCopy(input);
}

function nothing(): void {
  // Ignores the outcome of a promise that a handler returned by mistake.
}
