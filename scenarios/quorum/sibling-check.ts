import { isObject } from '../../base/objects.js';
import type { ClientOperation, HistoryFunction } from '../../harness/history/function-check.js';
import {
  includes,
  NOTHING_SEEN,
  showDot,
  union,
  withDot,
  type CausalContext,
  type Dot,
} from '../../protocols/parts/causal-context.js';
import { sameValue } from '../../protocols/parts/values.js';

/*
 * The guarantee of `get` and `put` with dotted versions and R + W > N, checked on the clients' history alone. Each key is a
 * regular register that keeps concurrent values. A put replaces exactly the versions in its context, and a get returns every
 * version that was acknowledged before the get began, unless some put has replaced it. Values must be unique, or null to delete.
 * A `read` that succeeds is a get that has found at most one value, and has no context.
 */

type Finding = Exclude<ReturnType<HistoryFunction>, string | undefined>;

/** A put that may have taken effect. */
interface Put {
  readonly operation: ClientOperation;
  readonly value: unknown;
  readonly context: CausalContext;
  /** The name of its version. Only the reply reveals it. */
  readonly dot: Dot | undefined;
}

/** An acknowledged put, and the puts whose contexts contain its version. */
interface Written extends Put {
  readonly dot: Dot;
  /** The first of those puts to begin. */
  readonly firstBegun: Put | undefined;
  /** The first of those puts to be acknowledged. */
  readonly firstAcknowledged: Put | undefined;
}

interface Siblings {
  readonly values: readonly unknown[];
  readonly context?: CausalContext;
}

export const regularSiblings: HistoryFunction = (operations) => {
  for (const ofKey of Map.groupBy(operations, ({ key }) => key).values()) {
    const finding = checkKey(ofKey);
    if (finding !== null) return finding;
  }
  return null;
};

function checkKey(operations: readonly ClientOperation[]): Finding {
  const puts = operations.filter(({ f, outcome }) => f === 'put' && outcome !== 'failed').map(putOf);
  const badReply = checkPutReplies(puts);
  if (badReply !== null) return badReply;
  const byReturn = puts.filter(({ dot }) => dot !== undefined).sort((a, b) => a.operation.return - b.operation.return);
  const written = byReturn.map((put): Written => {
    const dot = put.dot!;
    const replaces = ({ context }: Put): boolean => includes(context, dot);
    return { ...put, dot, firstBegun: puts.find(replaces), firstAcknowledged: byReturn.find(replaces) };
  });
  const byValue = new Map(puts.filter(({ value }) => value !== null).map((put) => [put.value, put]));
  for (const get of operations.filter(({ f, outcome }) => (f === 'get' || f === 'read') && outcome === 'ok')) {
    const finding = checkSources(get, byValue) ?? checkVersions(get, written, byValue);
    if (finding !== null) return finding;
  }
  return null;
}

function putOf(operation: ClientOperation): Put {
  const context: CausalContext = operation.args.context ?? NOTHING_SEEN;
  const dot = operation.outcome === 'ok' ? addedDot(context, operation.output?.context ?? NOTHING_SEEN) : undefined;
  return { operation, value: operation.args.value, context, dot };
}

/** Returns the dot that `after` has in addition to `before`, unless they differ in anything else. */
function addedDot(before: CausalContext, after: CausalContext): Dot | undefined {
  // A node's counter only grows, so a new dot is the highest of its actor.
  const highest = Object.entries(after).map(([actor, intervals]) => ({ actor, counter: intervals.at(-1)! }));
  return highest.find((dot) => !includes(before, dot) && sameValue(withDot(before, dot), after));
}

function checkPutReplies(puts: readonly Put[]): Finding {
  const named = new Map<string, ClientOperation>();
  for (const { operation, dot } of puts) {
    if (operation.outcome !== 'ok') continue;
    if (dot === undefined) return finding(operation, 'returned a context that is not its own plus one new version');
    const other = named.get(showDot(dot));
    if (other !== undefined)
      return finding(operation, `returned the version ${showDot(dot)}, as did another put`, other);
    named.set(showDot(dot), operation);
  }
  return null;
}

function replyOf({ f, output }: ClientOperation): Siblings {
  return f === 'read' ? { values: output === null ? [] : [output] } : (output ?? {});
}

/** Each value comes from a put, and the context covers whatever that put had seen. */
function checkSources(get: ClientOperation, byValue: ReadonlyMap<unknown, Put>): Finding {
  const { values, context } = replyOf(get);
  if (!Array.isArray(values) || (get.f === 'get' && !isObject(context)))
    return finding(get, 'did not return values and a context');
  if (new Set(values).size < values.length) return finding(get, 'returned a value twice');
  for (const value of values) {
    const put = byValue.get(value);
    if (put === undefined || put.operation.call > get.return)
      return finding(get, `returned ${value}, which nobody had put`);
    const clock = put.dot === undefined ? put.context : withDot(put.context, put.dot);
    if (context !== undefined && !sameValue(union(context, clock), context))
      return finding(get, `returned ${value} with a context that lacks its version`, put.operation);
  }
  return null;
}

function checkVersions(get: ClientOperation, written: readonly Written[], byValue: ReadonlyMap<unknown, Put>): Finding {
  const { values, context: seen = NOTHING_SEEN } = replyOf(get);
  for (const { operation, value, dot, firstBegun, firstAcknowledged } of written) {
    if (values.includes(value)) {
      const sibling = values.map((other) => byValue.get(other)!).find(({ context }) => includes(context, dot));
      const isLate = firstAcknowledged !== undefined && firstAcknowledged.operation.return < get.call;
      const newer = isLate ? firstAcknowledged : sibling;
      if (newer !== undefined)
        return finding(get, `returned ${value}, which a put had replaced`, operation, newer.operation);
      continue;
    }
    const mayBeReplaced = firstBegun !== undefined && firstBegun.operation.call < get.return;
    if (value === null || mayBeReplaced) continue;
    if (operation.return < get.call)
      return finding(get, `missed ${value}, which was acknowledged and not replaced`, operation);
    if (includes(seen, dot))
      return finding(get, `returned a context that covers ${value}, but not that value`, operation);
  }
  return null;
}

function finding(operation: ClientOperation, problem: string, ...others: readonly ClientOperation[]): Finding {
  return { message: `a ${operation.f} of ${String(operation.key)} ${problem}`, operations: [...others, operation] };
}
