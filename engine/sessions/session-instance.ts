import { asProtocolFault, UsageError, ProtocolFault } from '../../base/errors.js';
import { ownCodeHost, positionPrefix } from '../../base/own-code-host.js';
import { framesOf, isInPackage } from '../../base/stack-frames.js';
import { clone } from '../content/clone.js';
import { formatPlain } from '../content/format-plain.js';
import type { Random } from '../protocol/node.js';
import type { RequestOutcome } from '../protocol/ports.js';
import type { NodeId, Plain } from '../protocol/shape.js';
import type { Micros } from '../time.js';
import type { DrawSource } from './session-draw.js';
import type { ClientSession, SessionClient } from './session.js';

/** The name of a session's code for the host's watchdog. */
export const SESSION_CODE = 'clients.session';

/** A request as a session has asked for it. */
export interface SessionRequest {
  readonly request: string;
  readonly args: Plain;
  readonly target: string | readonly string[] | undefined;
}

/** The facts that a session gets from its run. */
export interface SessionContext {
  readonly session: ClientSession;
  readonly client: string;
  readonly nodes: readonly NodeId[];
  keyName(index: number): string;
  /** Returns the reason why a request cannot be sent, if there is one. */
  problemOf(request: SessionRequest): string | undefined;
}

/** The object that a session yields: a request, or the duration of a sleep. */
class Action {
  constructor(readonly wanted: SessionRequest | Micros) {}

  *[Symbol.iterator](): Generator<Action, unknown, unknown> {
    return yield this;
  }

  get call(): string {
    return typeof this.wanted === 'number' ? 'client.sleep(…)' : `client.request('${this.wanted.request}', …)`;
  }
}

/** One call of a session's function, from its start until it returns. */
export class SessionInstance {
  private generator: Iterator<unknown, unknown, unknown> | undefined;
  /** Null while the session is suspended. */
  private source: DrawSource | null = null;
  /** The actions that the running step has created. */
  private created: Action[] = [];
  private key: string | undefined;

  constructor(private readonly context: SessionContext) {}

  /**
   * Runs the session up to its next `yield`.
   * @param outcome the outcome of the request that the session has yielded, if it was one
   * @returns the request or the duration of the sleep, or null if the session has returned
   * @throws ProtocolFault if the session throws, as a failed assertion does
   * @throws UsageError if the session breaks a rule
   */
  resume(outcome: RequestOutcome | undefined, source: DrawSource): SessionRequest | Micros | null {
    const isFirst = this.generator === undefined;
    const { done = false, value } = this.step(outcome, source);
    if (!done && !(value instanceof Action))
      throw this.mistake(`yields ${describe(value)}`, 'write yield* before client.request, client.sleep and helpers');
    const forgotten = this.created.find((action) => done || action !== value);
    if (forgotten !== undefined)
      throw this.mistake(`calls ${forgotten.call} without yielding it`, `write yield* ${forgotten.call}`);
    if (done && isFirst)
      throw this.mistake(
        'returns before it has yielded anything',
        'a session starts again at once, so it must yield* client.request(…) or client.sleep(…) on every path',
      );
    return done ? null : (value as Action).wanted;
  }

  /** @param caller an error from the line that the message is about */
  mistake(problem: string, hint?: string, caller?: unknown): UsageError {
    const frames = framesOf(caller);
    // The stack of a `Misuse` begins in this file.
    const ownFile = caller instanceof Misuse ? frames[0]?.file : undefined;
    const frame = frames.find((candidate) => candidate.file !== ownFile && !isInPackage(candidate));
    return new UsageError('session', `${positionPrefix(frame)}the session of ${this.context.client} ${problem}`, hint);
  }

  private step(outcome: RequestOutcome | undefined, source: DrawSource): IteratorResult<unknown, unknown> {
    const host = ownCodeHost();
    const before = host?.enter(SESSION_CODE) ?? 0;
    this.source = source;
    this.created = [];
    try {
      // The history holds the reply too, so the session gets a copy.
      return (this.generator ??= this.start()).next(outcome && clone(outcome));
    } catch (thrown) {
      if (thrown instanceof Misuse) throw this.mistake(thrown.message, undefined, thrown);
      if (thrown instanceof SourceFailure) throw thrown.cause;
      if (thrown instanceof UsageError) throw thrown;
      if (thrown instanceof ProtocolFault) throw this.mistake(`breaks a rule: ${thrown.message}`, PURITY_HINT, thrown);
      throw asProtocolFault(thrown, `the session of ${this.context.client}`);
    } finally {
      this.source = null;
      host?.leave(before);
    }
  }

  private start(): Iterator<unknown, unknown, unknown> {
    const started: unknown = this.context.session(this.newClient());
    if (tagOf(started) === 'Generator') return started as Generator;
    // Otherwise, a rejection would end the process.
    if (tagOf(started) === 'Promise') (started as PromiseLike<unknown>).then(undefined, () => undefined);
    throw this.mistake(`returns ${describe(started)}, and not a generator`, GENERATOR_HINT);
  }

  private newClient(): SessionClient {
    const { client, nodes } = this.context;
    const currentKey = (): string => (this.key ??= this.context.keyName(this.draw((source) => source.key())));
    return {
      id: client,
      nodes,
      get key() {
        return currentKey();
      },
      random: this.newRandom(),
      unique: () => this.draw((source) => source.unique()),
      request: (request, args, options) => this.create(this.checkedRequest(request, args, options)) as never,
      sleep: (duration) => {
        if (typeof duration === 'number' && duration >= 0 && duration <= Number.MAX_SAFE_INTEGER)
          return this.create(Math.round(duration)) as never;
        throw new Misuse(`sleeps for ${describe(duration)}; expected microseconds, as in client.sleep(ms(50))`);
      },
    };
  }

  private newRandom(): Random {
    const random: DrawSource['random'] = (draw) => {
      if (typeof draw.label === 'string' && /^[^$]/.test(draw.label)) return this.draw((source) => source.random(draw));
      throw new Misuse(`draws with the label ${describe(draw.label)}; expected a name that does not begin with $`);
    };
    return {
      integer(label, min, max) {
        if (Number.isSafeInteger(min) && Number.isSafeInteger(max) && min <= max)
          return random({ kind: 'integer', label, min, max });
        throw new Misuse(`draws "${label}" from ${min} to ${max}; expected a label, and integers with min ≤ max`);
      },
      chance(label, probability) {
        if (probability >= 0 && probability <= 1) return random({ kind: 'chance', label, probability }) === 1;
        throw new Misuse(`draws "${label}" with the probability ${probability}; expected a label, and 0 to 1`);
      },
      pick(label, items) {
        if (items?.length > 0) return items[random({ kind: 'pick', label, min: 0, max: items.length - 1 })]!;
        throw new Misuse(`picks "${String(label)}" from ${describe(items)}; expected a label, and a list with items`);
      },
      unit: (label) => random({ kind: 'unit', label }),
    };
  }

  private checkedRequest(request: string, args: Plain = {}, options: object = {}): SessionRequest {
    const { target, ...others } = options as Pick<SessionRequest, 'target'>;
    if (Object.keys(others).length > 0)
      throw new Misuse(`sends ${request} with the options ${describe(options)}; expected { target: … }`);
    let copy: SessionRequest;
    try {
      copy = clone<unknown>({ request, args, target }) as SessionRequest;
    } catch (problem) {
      const message = (problem as Error).message.replace('the argument of clone()', 'request');
      throw new Misuse(`sends ${request} with a value that is not plain data: ${message}`);
    }
    const problem = this.context.problemOf(copy);
    if (problem !== undefined) throw new Misuse(problem);
    return copy;
  }

  private create(wanted: Action['wanted']): Action {
    const action = new Action(wanted);
    this.created.push(action);
    return action;
  }

  private draw(take: (source: DrawSource) => number): number {
    if (this.source === null) throw new Misuse('uses the client of another session; keep it in a local variable');
    try {
      return take(this.source);
    } catch (cause) {
      throw new SourceFailure('no value could be drawn', { cause });
    }
  }
}

export const PURITY_HINT =
  'use client.random, and neither Math.random, the real clock nor variables outside the session';
const GENERATOR_HINT = 'write *session(client) { … } without async, and yield* in place of await';

/** Thrown through a session that has called its client wrongly. The message continues "the session of c1". */
class Misuse extends Error {}

/** Carries an error of the engine or the explorer through a session, which is not at fault. */
class SourceFailure extends Error {}

function tagOf(value: unknown): unknown {
  return (value as { readonly [Symbol.toStringTag]?: unknown } | null | undefined)?.[Symbol.toStringTag];
}

const KIND_NAMES = new Map<unknown, string>([
  ['Promise', 'a promise'],
  ['Generator', 'a generator'],
  ['AsyncGenerator', 'an async generator'],
]);

function describe(value: unknown): string {
  return typeof value === 'function' ? 'a function' : (KIND_NAMES.get(tagOf(value)) ?? formatPlain(value as Plain));
}
