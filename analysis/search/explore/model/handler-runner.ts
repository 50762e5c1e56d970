import { compareText } from '../../../../checkers/values.js';
import { ownCopy } from '../../../../engine/content/own-copy.js';
import { createDraft, finishDraft } from '../../../../engine/drafts/draft.js';
import { extendStructuredClone, restoreStructuredClone } from '../../../../engine/drafts/structured-clone.js';
import { clone, ProtocolFault, type Micros, type Plain } from '../../../../engine/index.js';
import { EFFECT } from '../../../../engine/nodes/effects.js';
import { StepNode, type StepHost } from '../../../../engine/nodes/step.js';
import type { AnyHandler } from '../../../../engine/protocol/runtime.js';
import { ChoiceTree, TooManyDraws } from './choice-tree.js';
import { crashed, type Envelope, type NodeState, type Timer } from './node-state.js';
import type { Setup } from './setup.js';
import { SharedObjects } from './shared-objects.js';
import { SURVIVORS, type StepChoice } from './step.js';
import { violationOf, type ModelViolation } from './monitors/violation.js';

/** A call of a handler. */
export interface HandlerCall {
  /** The handler's name in messages, such as `onMessage.Vote`. */
  readonly name: string;
  readonly handler: AnyHandler | undefined;
  readonly state: NodeState;
  readonly args: readonly [first: unknown, second: unknown];
}

/** The result of a call with one combination of random choices. */
export interface HandlerResult {
  readonly state: NodeState;
  readonly sent: readonly Envelope[];
  readonly choices: readonly StepChoice[];
  readonly marks: readonly string[];
  readonly violation: ModelViolation | null;
  /** True if the handler made too many random choices and was abandoned. */
  readonly isCutOff: boolean;
}

const RARELY = 0.001;
const REPLIES: Readonly<Record<number, readonly [type: string, field: string]>> = {
  [EFFECT.reply]: ['reply:ok', 'result'],
  [EFFECT.fail]: ['reply:fail', 'reason'],
  [EFFECT.unknown]: ['reply:unknown', 'reason'],
  [EFFECT.redirect]: ['reply:redirect', 'to'],
};

/** The engine's `Node`, with random choices that branch. */
class BranchingNode extends StepNode {
  constructor(
    host: StepHost,
    override readonly random: ChoiceTree,
  ) {
    super(host);
  }

  override rarely(label: string): boolean {
    return this.random.chance(`rarely ${label}`, RARELY);
  }
}

/** Runs handlers outside the engine, as functions from a node's state to its next states. */
export class HandlerRunner {
  readonly choiceTree: ChoiceTree;
  readonly sharing: SharedObjects;
  /** True once a handler has read a clock. */
  hasReadClock = false;
  /** True once a handler has changed its durable state. */
  hasWritten = false;
  private readonly node: BranchingNode;
  private elapsed: Micros = 0;
  private timers: readonly Timer[] = [];
  private marks: string[] = [];

  constructor(
    private readonly setup: Setup,
    readonly countsIncarnations: boolean,
  ) {
    this.choiceTree = new ChoiceTree(setup.bounds.choices);
    this.sharing = new SharedObjects();
    this.node = new BranchingNode(this.host(), this.choiceTree);
  }

  /** Returns one result for each combination of the handler's random choices. */
  run(call: HandlerCall): HandlerResult[] {
    return this.choiceTree.branches(() => {
      const marks = (this.marks = []);
      const choices = this.choiceTree.made;
      extendStructuredClone();
      try {
        const { state, sent } = this.runOnce(call);
        return { state, sent, choices, marks, violation: null, isCutOff: false };
      } catch (error) {
        const isCutOff = error instanceof TooManyDraws;
        const where = `${this.setup.protocol.name}'s ${call.name} at ${call.state.id}`;
        const violation = isCutOff ? null : violationOf(error, call.name, where);
        return { state: call.state, sent: [], choices, marks, violation, isCutOff };
      } finally {
        this.node.index = -1;
        restoreStructuredClone();
      }
    });
  }

  private runOnce({ name, handler, state, args }: HandlerCall): Pick<HandlerResult, 'state' | 'sent'> {
    const { node } = this;
    const { nodes } = this.setup;
    const modified: object[] = [];
    const draft = createDraft({ durable: state.durable, volatile: state.volatile }, { modified, drafts: new Map() });
    node.index = nodes.index(state.id);
    node.id = state.id;
    node.options = nodes.options[node.index]!;
    node.durable = draft.durable;
    node.volatile = draft.volatile;
    node.effects.clear();
    this.elapsed = state.elapsed;
    this.timers = state.timers;
    if (handler?.(node, ownCopy(args[0]), args[1]) !== undefined)
      throw new ProtocolFault(
        'no-waiting',
        `${name} returned a value; handlers must be synchronous and return nothing`,
      );
    const sent: Envelope[] = [];
    const tokens: Plain[] = [];
    const halts = this.perform(sent, tokens);
    const halves = finishDraft(draft);
    if (modified.length > 0) this.sharing.check(state, halves, modified);
    const isSame = modified.length === 0 && this.timers === state.timers && tokens.length === 0;
    const next = isSame ? state : this.changed(state, halves, tokens);
    if (!halts) return { state: next, sent };
    const writes = next.beforeWrites.length;
    const counts = Array.from({ length: writes + 1 }, (_, i) => i);
    const incarnation = next.incarnation + Number(this.countsIncarnations);
    return {
      state: crashed({ ...next, incarnation }, writes === 0 ? 0 : this.choiceTree.pick(SURVIVORS, counts)),
      sent,
    };
  }

  private changed(
    state: NodeState,
    { durable, volatile }: Pick<NodeState, 'durable' | 'volatile'>,
    tokens: readonly Plain[],
  ): NodeState {
    const { id, status, elapsed } = state;
    this.hasWritten ||= durable !== state.durable;
    const isAtRisk = this.setup.losesWrites && durable !== state.durable;
    const beforeWrites = isAtRisk ? [...state.beforeWrites, state.durable] : state.beforeWrites;
    // Without `onDisk`, nobody hears of a sync.
    const requested = this.setup.protocol.onDisk === undefined ? [] : tokens;
    const syncs = [...state.syncs, ...requested.map((token) => ({ token, writes: beforeWrites.length }))];
    return {
      id,
      status,
      incarnation: state.incarnation,
      durable,
      volatile,
      timers: this.timers,
      beforeWrites,
      syncs,
      elapsed,
    };
  }

  /** @returns true if the node halts */
  private perform(sent: Envelope[], syncs: Plain[]): boolean {
    const { effects, id: from, index } = this.node;
    const { nodes, delayUsMax } = this.setup;
    const deadline = delayUsMax === null ? Infinity : this.elapsed + delayUsMax;
    let body: Plain;
    for (let i = 0; i < effects.count; i++) {
      const kind = effects.kind[i]!;
      // As in the engine, a message that is sent to several nodes in a row is copied once.
      if (i === 0 || effects.body[i] !== effects.body[i - 1]) body = clone(effects.body[i]) as Plain;
      if (kind === EFFECT.halt) return true;
      if (kind === EFFECT.timer)
        this.setTimer(effects.timerName[i]!, effects.timerAfter[i]!, body, effects.timerKey[i]);
      else if (kind === EFFECT.cancel) this.cancelTimer(effects.timerName[i]!, effects.timerKey[i]);
      else if (kind === EFFECT.sync) syncs.push(body);
      else if (kind === EFFECT.send || kind === EFFECT.broadcast) {
        const type = (body as { readonly type?: unknown } | null)?.type;
        if (typeof type !== 'string')
          throw new ProtocolFault('typed-messages', `${from} sends a message without a type`);
        const receivers = kind === EFFECT.send ? [nodes.ids[effects.to[i]!]!] : nodes.peersOf(index);
        for (const to of receivers) sent.push({ from, to, type, body, deadline });
      } else {
        const ref = effects.ref[i]!;
        const to = /^(c\d+)#/.exec(ref)?.[1];
        if (to === undefined)
          throw new ProtocolFault('known-requests', `${from} replies to the request "${ref}", which no client made`);
        const [type, field] = REPLIES[kind]!;
        sent.push({ from, to, type, body: { ref, [field]: body }, deadline: Infinity });
      }
    }
    return false;
  }

  private setTimer(name: string, after: Micros, payload: Plain, key: string | undefined): void {
    const { tickUs, origin } = this.setup;
    this.cancelTimer(name, key);
    const rounded = tickUs === null ? after : Math.ceil(after / tickUs) * tickUs;
    const due = tickUs === null && origin === null ? 0 : this.elapsed + rounded;
    this.timers = [...this.timers, { name, key, payload, due }].sort(
      (a, b) => compareText(a.name, b.name) || compareText(a.key ?? '', b.key ?? ''),
    );
  }

  private cancelTimer(name: string, key: string | undefined): void {
    if (!Object.hasOwn(this.setup.protocol.onTimer, name))
      throw new ProtocolFault('known-timers', `${this.node.id} sets the timer "${name}", which has no handler`);
    this.timers = this.timers.filter((timer) => timer.name !== name || timer.key !== key);
  }

  private host(): StepHost {
    const { nodes, config, origin } = this.setup;
    const reading = (node: number, clock: 'monotonic' | 'wall'): Micros => {
      this.hasReadClock = true;
      return (origin?.clocks[node]![clock] ?? 0) + this.elapsed;
    };
    return {
      // `BranchingNode` replaces everything that draws from the engine's random streams.
      choices: null as never,
      endpointName: (index) => nodes.ids[index]!,
      nodeIndex: (id) => nodes.index(id),
      backends: () => [],
      route(node, port) {
        throw new ProtocolFault('known-backends', `${nodes.ids[node]} calls the port ${port}, which is not connected`);
      },
      monotonic: (node) => reading(node, 'monotonic'),
      wall: (node) => reading(node, 'wall'),
      setTimer: (_, name, after, payload, key) => this.setTimer(name, after, payload, key),
      cancelTimer: (_, name, key) => this.cancelTimer(name, key),
      mark: (_, name) => void this.marks.push(name),
      peersOf: (node) => nodes.peersOf(node),
      membersOf: (node) => nodes.members[node]!,
      isBug: (_, name) => name === config.bug,
    };
  }
}
