import type { ArgsOf, RequestName, ResultOf } from '../../engine/protocol/shape.js';
import type { ClientContext } from '../program.js';
import type { PeerRequestOptions, ProgramHooks, ProgramStorage, Redirect } from './program-hooks.js';

/**
 * Describes the types that an adapter uses. Every part is optional, and the hooks stay untyped for one that is omitted.
 * Messages and stored values are copied, so their types should be plain data.
 */
export interface AdapterShape {
  /** The requests of clients by name, each as `{ args, result }`. */
  requests?: object;
  /** Any message that the nodes exchange, usually a union that the library declares. */
  message?: unknown;
  /** The replies to `splitbrain.request`, by the `type` of the message. */
  replies?: object;
  /** The values of `storage.get` and `storage.set`, by key. */
  values?: object;
  /** A record of the log of `storage.append`. */
  record?: unknown;
  /** The state that the node exposes, which invariants see. */
  volatile?: object;
}

type Part<P, Name extends keyof AdapterShape, Default = unknown> = P extends Record<Name, infer T> ? T : Default;
type Values<P> = Part<P, 'values', Record<string, unknown>>;
type Key<P> = keyof Values<P> & string;
type Awaitable<T> = T | PromiseLike<T>;

/** A message whose type has no reply is one-way. */
type ReplyTo<P, Message> = P extends { replies: infer Replies }
  ? Message extends { readonly type: infer Type extends keyof Replies }
    ? Replies[Type]
    : void
  : unknown;

type RequestFunctions<P> = P extends { requests: object }
  ? {
      readonly [Name in RequestName<P>]: (
        args: ArgsOf<P, Name>,
        context: ClientContext,
      ) => Awaitable<ResultOf<P, Name> | Redirect>;
    }
  : Parameters<ProgramHooks['serve']>[0];

/** `ProgramStorage`, with the values and records of the shape `P`. */
export interface AdapterStorage<P extends AdapterShape> extends Pick<ProgramStorage, 'truncate' | 'truncateSync'> {
  /** Returns a copy of one of the `values`, once all earlier changes are durable. */
  get<K extends Key<P>>(key: K): Promise<Values<P>[K] | undefined>;
  /** Like `get`, for the value that is durable now. */
  getSync<K extends Key<P>>(key: K): Values<P>[K] | undefined;
  /** Stores a copy of one of the `values`, or deletes its key if it is undefined. */
  set<K extends Key<P>>(key: K, value: Values<P>[K] | undefined): Promise<void>;
  /** Like `set`, but durable when it returns. */
  setSync<K extends Key<P>>(key: K, value: Values<P>[K] | undefined): void;
  /** Returns a copy of each `record`, once all earlier changes are durable. */
  records(): Promise<Part<P, 'record'>[]>;
  /** Like `records`, for the log that is durable now. */
  recordsSync(): Part<P, 'record'>[];
  /** Adds a copy of each `record` to the log. */
  append(...records: Part<P, 'record'>[]): Promise<void>;
  /** Like `append`, but durable when it returns. */
  appendSync(...records: Part<P, 'record'>[]): void;
}

/**
 * `ProgramHooks`, with the types of the shape `P`. An adapter declares the global `splitbrain` with it.
 * @example
 * ```ts ignore: it runs only in a simulation
 * import type { AdapterHooks } from 'splitbrain/runtime';
 *
 * interface Counter {
 *   requests: { read: { args: object; result: number } };
 *   values: { count: number };
 * }
 * declare const splitbrain: AdapterHooks<Counter>;
 *
 * splitbrain.serve({ read: async () => (await splitbrain.storage.get('count')) ?? 0 });
 * ```
 */
export interface AdapterHooks<P extends AdapterShape> extends Omit<
  ProgramHooks,
  'serve' | 'send' | 'request' | 'onMessage' | 'storage' | 'expose'
> {
  /** Registers one function for each of the shape's `requests`. */
  serve(functions: RequestFunctions<P>): void;
  /** Sends a one-way `message`. */
  send(to: string, message: Part<P, 'message'>, options?: Pick<PeerRequestOptions, 'type'>): void;
  /** Sends a `message`, and resolves with the reply that `replies` has for its type. */
  request<Message extends Part<P, 'message'>>(
    to: string,
    message: Message,
    options?: PeerRequestOptions,
  ): Promise<ReplyTo<P, Message>>;
  /** Registers the handler of other nodes' messages, which returns their `replies`. */
  onMessage(handler: (message: Part<P, 'message'>, from: string) => Awaitable<ReplyTo<P, Part<P, 'message'>>>): void;
  readonly storage: AdapterStorage<P>;
  /** Shows fields of `volatile` to invariants and to the visualizer. */
  expose(state: () => Partial<Part<P, 'volatile', object>>): void;
}
