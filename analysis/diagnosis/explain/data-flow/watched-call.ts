import { isObject } from '../../../../base/objects.js';
import { ownCopy } from '../../../../engine/content/own-copy.js';
import { extendStructuredClone, restoreStructuredClone } from '../../../../engine/drafts/structured-clone.js';
import { formatPlain } from '../../../../engine/content/format-plain.js';
import type {
  AnyProtocol,
  AnyRequest,
  CallOptions,
  HostServices,
  Node,
  RequestOutcome,
  Plain,
  Random,
} from '../../../../engine/index.js';
import { partOfNode } from '../../../../engine/layout/parts-of.js';
import { codeWatchOf, ProtocolCode } from '../../../../engine/protocol/protocol-code.js';
import { withOutputTo } from '../../../../engine/trace/output-receiver.js';
import { REQUEST_PREFIX } from '../../../../engine/protocol/runtime.js';
import { splitQualified } from '../../../../engine/protocol/system-layout.js';
import { changesBetween } from '../../../../engine/trace/changes.js';
import type { NodeState, RecordedStep } from './recorded-steps.js';
import type { Focus } from './source-position.js';
import { StateReads, type Path } from './state-reads.js';
import { SHAPE, Watcher, type AccessListener } from './watcher.js';
import { identityOf } from '../../../../engine/layout/twin-names.js';
import { isAuthentic, signAs } from '../../../../engine/content/signatures.js';

/** Something that a handler asked the engine to do. */
export interface Effect {
  readonly kind: 'send' | 'call' | 'reply' | 'timer' | 'mark' | 'sync' | 'halt' | 'throw';
  /** The message type (`reply:ok` for a reply, `request:read` for a call), or the name of the timer or mark. */
  readonly name: string;
  /** The receiver of a message, the port and backend of a call, the reference of a request, or the key of a timer. */
  readonly to?: string | undefined;
  readonly body: Plain;
}

/** One use of the node or the message. A path into the message begins with `message`. */
export type Access = { readonly stack: Error } & (
  | { readonly kind: 'read'; readonly path: Path }
  /** `wasAchieved` is true if the state already met the condition of the focus before the write. */
  | { readonly kind: 'write'; readonly path: Path; readonly wasAchieved: boolean }
  | { readonly kind: 'effect'; readonly effect: Effect }
  | { readonly kind: 'clock' | 'random' }
);

/** The body of a `call` effect. */
export interface CallBody extends Pick<AnyRequest, 'args' | 'session'> {
  readonly context: Plain;
}

/** The result of executing a handler outside the simulation. */
export interface Execution {
  readonly before: NodeState;
  readonly state: NodeState;
  readonly effects: readonly Effect[];
  readonly reads: StateReads;
  /** The handler's accesses, in order. Empty unless stacks were requested. */
  readonly accesses: readonly Access[];
}

/** The facts about a run that all its steps share. */
export interface RunFacts {
  readonly nodes: readonly string[];
  readonly protocol: AnyProtocol;
  readonly bug: string | undefined;
  readonly host: HostServices | undefined;
}

export type Call = Pick<RecordedStep, 'event' | 'node' | 'handler' | 'args' | 'before' | 'answers'>;

const REPLY_TYPES = { ok: 'reply:ok', failed: 'reply:fail', unknown: 'reply:unknown' } as const;

/** A state that never occurred in the run may send a handler into an endless loop, so accesses are limited. */
const ACCESSES_MAX = 200_000;
/** Stacks are slow to take, so only the first few reads of each property name are located. The rest are mostly loops. */
const LOCATED_READS_MAX = 5;

/**
 * Executes a handler again on a private copy of a state, and reports what it read and did. Handlers are deterministic,
 * so the recorded state gives the recorded result, and an edited state shows what would have happened instead.
 */
export function watchCall(call: Call, facts: RunFacts, withStacks = false, focus: Focus = {}): Execution {
  return watchOwnCall({ ...call, args: [ownCopy(call.args[0]), ownCopy(call.args[1])] }, facts, withStacks, focus);
}

/** Like `watchCall`, for arguments that the handler may modify. */
export function watchOwnCall(call: Call, facts: RunFacts, withStacks = false, focus: Focus = {}): Execution {
  // Report to the watchdog, which is the only protection against a loop that never touches the node.
  const progress = facts.host?.progress;
  if (progress !== undefined) progress[0]!++;
  const name = `a handler of ${call.node.id}, which explain ran again on an edited state`;
  const execute = (): Execution => new WatchedCall(call, facts, withStacks, focus).execute();
  return withOutputTo(undefined, () => new ProtocolCode(codeWatchOf(facts.host)).call(name, execute));
}

/** Returns the fields of a message between nodes that its handler neither reads, nor stores, nor sends on. */
export function unreadFieldsOf(call: Call, facts: RunFacts): string[] {
  const [message, sender] = call.args;
  if (!isObject(message) || !('type' in message)) return [];
  const unread = new Set(Object.keys(message));
  const watched = new Proxy(ownCopy(message) as object, {
    get(target, key) {
      unread.delete(String(key));
      return Reflect.get(target, key) as unknown;
    },
  });
  const { before, state } = watchOwnCall({ ...call, args: [watched, sender] }, facts);
  fingerprint(changesBetween(before, state));
  return [...unread];
}

/** Returns an error whose first stack frame is in this file, like `watcherStack`. */
export function stackOfWatchedCall(): Error {
  return new Error();
}

/** Returns a string that is equal for equal values. */
export function fingerprint(value: unknown): string {
  return formatPlain(value, 20_000);
}

class WatchedCall implements AccessListener {
  private readonly watcher = new Watcher(this);
  /** The copies made so far. A part of the state is copied when the handler first reads it. */
  private readonly copies = new Map<object, { readonly path: Path; readonly original: object }>();
  private readonly reads = new StateReads();
  private readonly effects: Effect[] = [];
  private readonly located: Access[] = [];
  private readonly readCounts = new Map<string, number>();
  private readonly answers: Call['answers'][number][];
  private accesses = 0;
  private state: Plain;
  /** True while the state is read by other code than the handler. */
  private isUnwatched = false;

  constructor(
    private readonly call: Call,
    private readonly facts: RunFacts,
    private readonly withStacks: boolean,
    private readonly focus: Focus,
  ) {
    this.answers = [...call.answers];
  }

  execute(): Execution {
    const { handler, args, before } = this.call;
    this.state = this.copy(before, []) as Plain;
    const state = this.watcher.wrap(this.state) as NodeState;
    // Watching the message reveals the line of a handler that destructures it, or that returns without using its node.
    const first = this.withStacks && isObject(args[0]) ? this.watcher.wrap(this.copy(args[0], ['message'])) : args[0];
    extendStructuredClone();
    try {
      handler(this.standIn(state), first, args[1]);
      // The engine copies the messages when the step ends, which reads every part of the state that they contain.
      if (!this.withStacks) for (const { body } of this.effects) fingerprint(body);
    } catch (error) {
      const effect: Effect = { kind: 'throw', name: String(error), body: undefined };
      this.effects.push(effect);
      if (this.withStacks && error instanceof Error) this.located.push({ kind: 'effect', effect, stack: error });
    }
    restoreStructuredClone();
    this.isUnwatched = true;
    return { before, state, effects: this.effects, reads: this.reads, accesses: this.located };
  }

  watches(value: object): boolean {
    return this.copies.has(value);
  }

  read(owner: object, key: unknown, value: unknown): unknown {
    if (this.isUnwatched) return value;
    this.count();
    const { path, original } = this.copies.get(owner)!;
    const isShape = key === SHAPE || owner instanceof Set;
    const here = isShape ? path : [...path, key as string | number];
    if (this.withStacks && this.isWorthLocating(owner, here))
      this.located.push({ kind: 'read', path: here, stack: new Error() });
    if (isShape) {
      this.reads.add(path, true);
      return value;
    }
    const old: unknown = original instanceof Map ? original.get(key) : Reflect.get(original, key as string);
    // A value that this step stored does not depend on an earlier step.
    if (!Object.is(old, value)) return value;
    this.reads.add(here);
    if (!isObject(value)) return value;
    const copy = this.copy(value, here);
    if (owner instanceof Map) owner.set(key, copy);
    else Reflect.set(owner, key as string, copy);
    return copy;
  }

  write(owner: object, key: unknown): void {
    this.count();
    const { path } = this.copies.get(owner)!;
    const isWhole = key === SHAPE || owner instanceof Set;
    if (owner instanceof Set) this.reads.add(path, true);
    if (!this.withStacks) return;
    this.isUnwatched = true;
    const wasAchieved = this.focus.achieves?.(this.state) === true;
    this.isUnwatched = false;
    this.located.push({
      kind: 'write',
      path: isWhole ? path : [...path, key as string],
      wasAchieved,
      stack: new Error(),
    });
  }

  /** `node.durable` and the items of a collection are only steps on the way to a value. */
  private isWorthLocating(owner: object, path: Path): boolean {
    if (path.length === 1) return this.located.length === 0;
    if (path[1] === this.focus.reads?.[1]) return true;
    const name = Array.isArray(owner) || owner instanceof Map ? `${path[1]}[]` : `${path[1]} ${path.at(-1)}`;
    const count = (this.readCounts.get(name) ?? 0) + 1;
    this.readCounts.set(name, count);
    return count <= LOCATED_READS_MAX;
  }

  private count(): void {
    if (++this.accesses > ACCESSES_MAX) throw new Error('the handler does not return');
  }

  private copy(original: object, path: Path): object {
    const copy = shallowCopy(original);
    this.copies.set(copy, { path, original });
    return copy;
  }

  private effect(kind: Effect['kind'], name: string, to: string | undefined, body: unknown): void {
    this.count();
    const effect = { kind, name, to, body: body as Plain };
    this.effects.push(effect);
    if (this.withStacks) this.located.push({ kind: 'effect', effect, stack: new Error() });
  }

  /** Returns the recorded answer, or `otherwise` if an edited state has led the handler to a new question. */
  private answer<Answer>(question: string, otherwise: Answer): Answer {
    this.count();
    if (this.withStacks) this.located.push({ kind: 'random', stack: new Error() });
    const at = this.answers.findIndex(([asked]) => asked === question);
    return at < 0 ? otherwise : (this.answers.splice(at, 1)[0]![1] as Answer);
  }

  private clock(name: string): number {
    this.count();
    if (this.withStacks) this.located.push({ kind: 'clock', stack: new Error() });
    return (this.call.answers.find(([asked]) => asked === name)?.[1] as number | undefined) ?? this.call.event.time;
  }

  /** Returns the services that depend on the node's part. Without parts, the node belongs to the whole system. */
  private partServices(): Record<'isNode' | 'bug' | 'backends' | 'call' | 'forward', unknown> {
    const { nodes, protocol, bug = '' } = this.facts;
    const id = identityOf(this.call.node.id);
    const part = partOfNode(protocol, id);
    const group: readonly string[] = part?.copies.find((copy) => copy.nodes.includes(id))!.nodes ?? nodes;
    const [bugPart, bugName] = part === undefined ? [undefined, bug] : splitQualified(bug);
    const forward = (
      port: string,
      request: Omit<AnyRequest, 'ref'>,
      context: Plain,
      options: CallOptions = {},
    ): void => {
      const { to = '', session = request.session } = options;
      const body: CallBody = { args: request.args, session, context };
      this.effect('call', REQUEST_PREFIX + request.name, `${port} ${to}`, body);
    };
    return {
      isNode: (name: string) => group.includes(name),
      bug: (name: string) => name === bugName && (bugPart === undefined || bugPart === part?.name),
      backends: (port: string) => part?.ports[port] ?? [],
      call: (port: string, name: string, args: Plain, context: Plain, options?: CallOptions) =>
        forward(port, { name, args, session: null }, context, options),
      forward,
    };
  }

  private standIn(state: NodeState): unknown {
    const node = { ...this.call.node, id: identityOf(this.call.node.id) };
    const send = (to: string, message: { readonly type: string }): void => {
      // An edited state can name no receiver. The engine would end such a step with an exception too.
      if (typeof to !== 'string') throw new TypeError(`the receiver of ${message.type} is not a node`);
      this.effect('send', message.type, to, message);
    };
    const random: Random = {
      integer: (label, min) => this.answer(`integer ${label}`, min),
      chance: (label) => this.answer(`chance ${label}`, false),
      unit: (label) => this.answer(`unit ${label}`, 0),
      pick: (label, items) => items[this.answer(`pick ${label}`, 0)] ?? items[0]!,
    };
    const services: Record<Exclude<keyof Node, keyof typeof node | keyof NodeState>, unknown> = {
      random,
      send,
      sign: (value: Plain) => signAs(node.id, value),
      verify: isAuthentic,
      broadcast: (message: { readonly type: string }) => node.peers.forEach((peer) => send(peer, message)),
      ...this.partServices(),
      rarely: (label: string) => this.answer(`rarely ${label}`, false),
      monotonic: () => this.clock('monotonic'),
      wall: () => this.clock('wall'),
      setTimer: (name: string, after: number, payload: Plain, key?: string) =>
        this.effect('timer', name, key, [after, payload]),
      cancelTimer: (name: string, key?: string) => this.effect('timer', name, key, null),
      reply: (ref: string, result: Plain) => this.effect('reply', 'reply:ok', ref, result),
      fail: (ref: string, reason: string) => this.effect('reply', 'reply:fail', ref, reason),
      redirect: (ref: string, to: Plain) => this.effect('reply', 'reply:redirect', ref, to),
      relay: (ref: string, result: RequestOutcome) =>
        this.effect('reply', REPLY_TYPES[result.outcome], ref, result.outcome === 'ok' ? result.value : result.reason),
      sync: (token: Plain) => this.effect('sync', '', undefined, token),
      mark: (name: string, detail: Plain) => this.effect('mark', name, undefined, detail),
      halt: (reason: string) => this.effect('halt', '', undefined, reason),
    };
    return Object.defineProperties(
      { ...node, ...services },
      { durable: { get: () => state.durable }, volatile: { get: () => state.volatile } },
    );
  }
}

function shallowCopy(value: object): object {
  if (value instanceof Uint8Array) return value.slice();
  if (Array.isArray(value)) return [...(value as unknown[])];
  if (value instanceof Map) return new Map(value);
  if (value instanceof Set) return new Set(value);
  return Object.assign(Object.create(Reflect.getPrototypeOf(value)) as object, value);
}
