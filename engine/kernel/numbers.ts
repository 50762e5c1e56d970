declare const brand: unique symbol;

/**
 * A weakly branded number. Passing one kind where another is expected, such as an event id for a node, does not
 * compile. Plain numbers are accepted, so typed arrays and loops need no casts.
 */
type NumberOf<Kind extends string> = number & { readonly [brand]?: Kind };

/** The index of a node or a client. Nodes come first. */
export type Endpoint = NumberOf<'endpoint'>;
/** A zero-based index among the clients. */
export type ClientIndex = NumberOf<'client'>;
/** The one-based id of a recorded event. As a cause, 0 means the configuration. */
export type EventId = NumberOf<'event'>;
/** An index into `PendingEvents`. */
export type PendingIndex = NumberOf<'pending'>;
/** The index of an interned string, such as a message type, a timer or mark name, or a reason. */
export type InternedString = NumberOf<'text'>;
