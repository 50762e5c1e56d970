declare const nodeIdBrand: unique symbol;
declare const requestRefBrand: unique symbol;

/** A node's name, such as `n1`. */
export type NodeId = string & { readonly [nodeIdBrand]: true };

/** Casts a string to a `NodeId`. It does not check that the node exists; `Node.isNode` does. */
export function nodeId(name: string): NodeId {
  return name as NodeId;
}

/**
 * Data that can be copied, hashed, compared and serialized. States, messages and arguments must be plain data, which
 * excludes functions, NaN, infinities, cycles, and instances of classes other than `Map`, `Set` and `Uint8Array`.
 */
export type Plain =
  | null
  | undefined
  | boolean
  | number
  | bigint
  | string
  | Uint8Array
  | readonly Plain[]
  | { readonly [key: string]: Plain }
  | ReadonlyMap<string | number, Plain>
  | ReadonlySet<string | number>;

/** The values that contain no other values. A `Uint8Array` has no read-only type that other libraries would accept. */
type Leaf = string | number | bigint | boolean | null | undefined | Uint8Array;

/**
 * `T` itself if all its parts are plain data. TypeScript does not accept an `interface` as `Plain`, because an
 * interface has no implicit index signature, so this type checks the fields one by one.
 */
export type CheckedPlain<T> = T extends Plain
  ? T
  : T extends ReadonlyMap<infer K, infer V>
    ? ReadonlyMap<K & (string | number), CheckedPlain<V>>
    : T extends (...given: never[]) => unknown
      ? never
      : T extends object
        ? { readonly [K in keyof T]: CheckedPlain<T[K]> }
        : never;

/** Removes `readonly`, for an object that is still being built. */
export type Writable<T> = { -readonly [K in keyof T]: T[K] };

/** A deeply read-only version of a type. */
export type DeepReadonly<T> = [Plain] extends [T]
  ? T
  : T extends Leaf
    ? T
    : T extends ReadonlyMap<infer K, infer V>
      ? ReadonlyMap<K, DeepReadonly<V>>
      : T extends ReadonlySet<infer V>
        ? ReadonlySet<V>
        : T extends readonly unknown[]
          ? { readonly [I in keyof T]: DeepReadonly<T[I]> }
          : T extends object
            ? { readonly [K in keyof T]: DeepReadonly<T[K]> }
            : T;

/** The opposite of `DeepReadonly`: the type of a copy that its owner may modify. See `clone`. */
export type DeepWritable<T> = T extends Leaf
  ? T
  : T extends ReadonlyMap<infer K, infer V>
    ? Map<K, DeepWritable<V>>
    : T extends ReadonlySet<infer V>
      ? Set<V>
      : T extends readonly unknown[]
        ? { -readonly [I in keyof T]: DeepWritable<T[I]> }
        : T extends object
          ? { -readonly [K in keyof T]: DeepWritable<T[K]> }
          : T;

/**
 * Describes the types that a protocol uses. This is the only interface that a protocol author has to write: all other
 * types are inferred from it. Every part is optional.
 * @example
 * ```ts
 * import type { Message } from 'splitbrain';
 *
 * interface Ping {
 *   options: { everyMs: number };
 *   volatile: { pongs: number };
 *   messages: { Ping: { n: number }; Pong: { n: number } };
 *   timers: { again: void };
 * }
 *
 * const message: Message<Ping> = { type: 'Pong', n: 1 };
 * message.type; // => 'Pong'
 * ```
 */
export interface Shape {
  /** The node's configuration. It changes only on an upgrade. */
  options?: object;
  /** State that survives a crash, provided that it reached the disk. */
  durable?: object;
  /** State that `volatile()` recreates on every start. */
  volatile?: object;
  /** Message bodies by type. */
  messages?: object;
  /** Timer payloads by name; `void` for none. */
  timers?: object;
  /** The requests that clients can make, by name, each as `{ args, result }`. */
  requests?: object;
  /** The ports through which the protocol calls other parts, each with the type of its calls' context. */
  ports?: object;
  /** Names of the planted bugs, a union of string literals. */
  bugs?: string;
}

type ShapeField<P, K extends keyof Shape, Default> = P extends { [Key in K]: infer T } ? T : Default;

// The empty object type is intended: it represents a part that the protocol omits.
type Empty = Record<never, never>;

/** The options type of the protocol shape `P`. */
export type OptionsOf<P> = ShapeField<P, 'options', Empty>;
/** The durable state type of the protocol shape `P`. */
export type DurableOf<P> = ShapeField<P, 'durable', Empty>;
/** The volatile state type of the protocol shape `P`. */
export type VolatileOf<P> = ShapeField<P, 'volatile', Empty>;
/** The union of the planted bug names of `P`. */
export type BugOf<P> = ShapeField<P, 'bugs', never> & string;
export type MessagesOf<P> = ShapeField<P, 'messages', Empty>;
export type TimersOf<P> = ShapeField<P, 'timers', Empty>;
export type RequestsOf<P> = ShapeField<P, 'requests', Empty>;
export type PortsOf<P> = ShapeField<P, 'ports', Empty>;

/** The union of the port names of `P`. */
export type PortName<P> = keyof PortsOf<P> & string;
/** The union of the message types of `P`. */
export type MessageType<P> = keyof MessagesOf<P> & string;
/** The union of the timer names of `P`. */
export type TimerName<P> = keyof TimersOf<P> & string;
/** The union of the request names of `P`. */
export type RequestName<P> = keyof RequestsOf<P> & string;

/** A message as it is sent: its body with `type` added. */
export type MessageOfType<P, K extends MessageType<P>> = DeepReadonly<{ type: K } & MessagesOf<P>[K]>;
/** A message as its handler gets it. It is the receiver's own copy, so the handler may keep or modify it. */
export type InboundMessage<P, K extends MessageType<P>> = { type: K } & MessagesOf<P>[K];
/** Any message of the protocol, a union discriminated on `type`. */
export type Message<P> = { [K in MessageType<P>]: MessageOfType<P, K> }[MessageType<P>];

export type ArgsOf<P, K extends RequestName<P>> = RequestsOf<P>[K] extends { args: infer A } ? A : never;
export type ResultOf<P, K extends RequestName<P>> = RequestsOf<P>[K] extends { result: infer R } ? R : never;

/** Identifies a client's request. It is plain data, so it can be stored in a node's state or sent in a message. */
export type RequestRef<P, K extends RequestName<P> = RequestName<P>> = string & {
  readonly [requestRefBrand]: { protocol: P; name: K };
};

/**
 * An idempotency key: requests with the same client and sequence number are retries of one operation, as in Raft's
 * client sessions.
 */
export interface Session {
  readonly client: string;
  /** Increases by one with each operation of the client. */
  readonly sequence: number;
}

/** A client request. An `onRequest` handler gets its own copy, whose `Args` are not read-only. */
export interface Request<P, K extends RequestName<P>, Args = DeepReadonly<ArgsOf<P, K>>> {
  /** Pass this to `node.reply`, `node.fail` or `node.redirect`. */
  readonly ref: RequestRef<P, K>;
  readonly name: K;
  readonly args: Args;
  /** Set when the client retries with an idempotency key. */
  readonly session: Session | null;
  /** With `replyQuorum`, the other fields as the client has signed them. All attempts have the first one's `ref` here. */
  readonly signed?: Signed<Omit<Request<P, K>, 'signed' | 'session'> & { readonly session: Session }>;
}

/** A value with the signature of a node or a client. It is plain data, so nodes can store it and pass it on as proof. */
export type Signed<T> = { readonly signer: string; readonly value: T; readonly signature: number };
