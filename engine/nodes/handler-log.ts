import { getOrInsert } from '../../base/maps.js';
import type { Endpoint } from '../kernel/numbers.js';
import type { Interner } from '../kernel/interner.js';
import { nodeKindOf } from '../protocol/node-kind.js';
import type { NodeTable } from './nodes.js';
import { programStepName } from '../programs/step-name.js';
import { NAMELESS, type CodeWatch } from '../protocol/protocol-code.js';
import { REQUEST_PREFIX } from '../protocol/runtime.js';

/** The number of recent steps searched for a livelock cycle. It must be a power of two. */
const RECENT = 64;

/** The display names of a protocol's handlers, by node and then by the name of the timer or of the other event. */
const knownNames = new WeakMap<object, Map<string, Record<'timers' | 'others', Map<string, string>>>>();

/**
 * Tracks which handlers ran most recently, for describing a livelock. It also tracks the handler that is running now,
 * so that the watchdog can name it if it hangs.
 */
export class HandlerLog {
  private steps = 0;
  /** A ring buffer of (node, handler name) pairs. */
  private readonly recent = new Int32Array(RECENT * 2);
  /**
   * The keys by which the watchdog identifies handlers, indexed by node and handler. Keys start at 1, because 0 means
   * that no handler is running and negative keys are reserved by the host.
   */
  private readonly keys: (number | undefined)[][] = [];
  private readonly progress: Int32Array | undefined;

  constructor(
    private readonly nodes: NodeTable,
    private readonly types: Interner,
    private readonly host: CodeWatch | undefined,
  ) {
    this.progress = host?.progress;
  }

  /**
   * Records that a handler has started.
   * @param name the interned message type or handler name. A timer name is passed as its bitwise complement, because it
   *   may equal a message type.
   */
  began(node: Endpoint, name: number): void {
    const at = (this.steps++ & (RECENT - 1)) * 2;
    this.recent[at] = node;
    this.recent[at + 1] = name;
    if (this.progress !== undefined) this.notify(this.progress, node, name);
  }

  /** Shows the watchdog that the run is advancing, for a step that is not a node's. */
  count(): void {
    if (this.progress !== undefined) this.progress[0]!++;
  }

  ended(): void {
    if (this.progress !== undefined) this.progress[1] = 0;
  }

  /** True if the latest step ran a user's handler for a message or a request. */
  get isHandlingMessage(): boolean {
    const at = ((this.steps - 1) & (RECENT - 1)) * 2;
    const { protocol } = this.nodes.runtimes[this.recent[at]!]!;
    const name = this.recent[at + 1]!;
    if (name < 0 || !nodeKindOf(protocol).hasUserHandlers) return false;
    const text = this.types.text(name);
    return Object.hasOwn(protocol.onMessage, text) || text.startsWith(REQUEST_PREFIX);
  }

  /** Publishes the running handler to the watchdog thread. */
  private notify(progress: Int32Array, node: Endpoint, name: number): void {
    const own = (this.keys[node] ??= []);
    const which = name < 0 ? ~name * 2 + 1 : name * 2;
    progress[0] = this.steps;
    progress[1] = own[which] ??= this.host?.keyOf?.(this.knownName(node, name)) ?? NAMELESS;
  }

  /** Every run asks the host for the same names, and a new string would have to be hashed for each look-up. */
  private knownName(node: Endpoint, name: number): string {
    const { protocol } = this.nodes.runtimes[node]!;
    // A program's events can have any number of names.
    if (!nodeKindOf(protocol).hasUserHandlers) return this.nameOf(node, name);
    const byNode = getOrInsert(knownNames, protocol, () => new Map());
    const { timers, others } = getOrInsert(byNode, this.nodes.ids[node]!, () => ({
      timers: new Map(),
      others: new Map(),
    }));
    const text = this.types.text(name < 0 ? ~name : name);
    return getOrInsert(name < 0 ? timers : others, text, () => this.nameOf(node, name));
  }

  /** Returns a handler's display name, such as `raft's onMessage.Vote at n2`. */
  nameOf(node: Endpoint, name: number): string {
    const { protocol } = this.nodes.runtimes[node]!;
    const text = this.types.text(name < 0 ? ~name : name);
    if (!nodeKindOf(protocol).hasUserHandlers) {
      const event = text.replace(/^onResult\./, 'the result of a call on the port ');
      const timer = text === 'preempted' ? 'resuming a preempted task' : `running its ${text} callback`;
      const activity = name < 0 ? timer : text === 'onStart' ? 'at start-up' : `handling ${event}`;
      return programStepName(this.nodes.ids[node]!, activity);
    }
    let title = text;
    if (name < 0) title = `onTimer.${text}`;
    else if (Object.hasOwn(protocol.onMessage, text)) title = `onMessage.${text}`;
    else if (text.startsWith(REQUEST_PREFIX)) title = `onRequest.${text.slice(REQUEST_PREFIX.length)}`;
    return `${protocol.name}'s ${title} at ${this.nodes.ids[node]!}`;
  }

  /** Returns the names of the most recent handlers, oldest first. */
  last(): string[] {
    const names: string[] = [];
    for (let i = Math.max(0, this.steps - RECENT); i < this.steps; i++) {
      const at = (i & (RECENT - 1)) * 2;
      names.push(this.nameOf(this.recent[at]!, this.recent[at + 1]!));
    }
    return names;
  }
}
