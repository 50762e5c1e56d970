/** The way in which a check reads one request of a run. */
export interface RequestSignature {
  /**
   * The operation's input. The argument `key` selects the object, and is not part of the input, except with `all`.
   *
   * - `nothing`: there is no input
   * - `value`: the argument `value`, or the only argument, or else a record of the arguments
   * - `name`: like `value`, but an argument with another name might also select the object
   * - `record`: the argument `value`, or else a record of the arguments
   * - `list`: arguments that are a list, or the only argument
   * - a list of names: those arguments in this order, or else the argument `value`
   * - `others`: a record of the arguments, or `value` if there is no other
   * - `all`: the arguments as they are, with the key. All requests then concern one object.
   */
  readonly takes: 'nothing' | 'value' | 'name' | 'record' | 'list' | 'others' | 'all' | readonly string[];
  /**
   * The meaning of the reply.
   *
   * - `result`: it is the operation's output
   * - `echo`: like `result`, but it may also repeat all arguments
   * - `success`: the update has taken effect, unless the reply is `false`
   * - `unclear`: like `success`, but `false` may also mean that the key had no value before
   * - `nothing`: the check does not depend on it
   */
  readonly replies: 'result' | 'echo' | 'success' | 'unclear' | 'nothing';
}

/** The requests that a check reads. */
export interface Signature {
  /** Returns undefined for a request that the check does not know. */
  of(request: string): RequestSignature | undefined;
  /** The names of the requests, for messages. */
  readonly names: readonly string[];
  /** True if each independent group of nodes has objects of its own, which the keys must then tell apart. */
  readonly separatesGroups?: boolean;
}

export const READ: RequestSignature = { takes: 'nothing', replies: 'result' };
export const QUERY: RequestSignature = { takes: 'value', replies: 'result' };
export const UPDATE: RequestSignature = { takes: 'value', replies: 'success' };
export const TRANSACTION: RequestSignature = { takes: 'list', replies: 'result' };
/** An update of a set, which replies `false` if it changed nothing. */
export const SET_UPDATE: RequestSignature = { takes: 'value', replies: 'nothing' };
/** A request of a user's model. */
export const OWN_REQUEST: RequestSignature = { takes: 'others', replies: 'result' };

/** @param others the signature of every request that is not listed */
export function signatureOf(
  requests: Readonly<Record<string, RequestSignature>>,
  others?: RequestSignature,
): Signature {
  return {
    of: (request) => (Object.hasOwn(requests, request) ? requests[request] : others),
    names: Object.keys(requests),
  };
}
