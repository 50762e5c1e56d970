declare const brand: unique symbol;

/**
 * A weakly branded number. Passing one kind of number where another is expected, such as an event id instead of a node
 * index, is a compile error. Plain numbers are accepted, so typed arrays and loops need no casts.
 */
type NumberOf<Kind extends string> = number & { readonly [brand]?: Kind };

/** The index of a node or a client. Nodes are numbered first, followed by clients. */
export type Endpoint = NumberOf<'endpoint'>;
/** A zero-based index among the clients. */
export type ClientIndex = NumberOf<'client'>;
/**
 * The one-based id of a recorded event. When used as a cause, 0 means that the configuration, rather than an earlier
 * event, scheduled the event.
 */
export type EventId = NumberOf<'event'>;
/** An index into `PendingEvents`. */
export type PendingIndex = NumberOf<'pending'>;
/** The index of an interned string, such as a message type, a timer or mark name, or a reason. */
export type InternedString = NumberOf<'text'>;
