import { canonical, showValue } from '../../checkers/values.js';
import type { ClientOperation, HistoryFunction } from '../../harness/history/function-check.js';

/*
 * Checks of the clients' history, for storms whose protocols fit no model. Their invariants see only the nodes' states, so
 * they would pass a node that keeps the right state and sends a wrong reply. Each check is named after the little it claims.
 */

export interface ReplyCheck {
  readonly name: string;
  readonly history: HistoryFunction;
}

/** @param problemOf returns the end of a sentence about a wrong reply, or null. It gets all operations too. */
export function eachReply(
  name: string,
  requests: readonly string[],
  problemOf: (operation: ClientOperation, all: readonly ClientOperation[]) => string | null,
): ReplyCheck {
  const history: HistoryFunction = (all) => {
    for (const operation of all) {
      const { f, outcome, output } = operation;
      const problem = outcome === 'ok' && requests.includes(f) ? problemOf(operation, all) : null;
      if (problem !== null)
        return { message: `${f} returned ${showValue(output)}, ${problem}`, operations: [operation] };
    }
    return null;
  };
  return { name, history };
}

/** Returns the operations with these names that may have taken effect before `operation` returned. */
export function begunBefore(
  operation: ClientOperation,
  all: readonly ClientOperation[],
  requests: readonly string[],
): ClientOperation[] {
  return all.filter(({ f, call, outcome }) => call < operation.return && outcome !== 'failed' && requests.includes(f));
}

/**
 * Each reply has a number that no other reply of its series has, and that exceeds those of all requests that were answered
 * before it was sent. Counters and the offsets of a log behave so.
 */
export function growingNumbers(
  name: string,
  numberOf: (reply: ClientOperation['output']) => { readonly series?: unknown; readonly number: number },
): ReplyCheck {
  const history: HistoryFunction = (all) => {
    const answered = all.filter(({ outcome }) => outcome === 'ok').map((one) => ({ ...one, ...numberOf(one.output) }));
    for (const ofSeries of Map.groupBy(answered, ({ series }) => series).values()) {
      let lastSent: (typeof answered)[number] | undefined;
      let previous: typeof lastSent;
      for (const operation of ofSeries.sort((a, b) => a.number - b.number)) {
        const reply = `${operation.f} returned ${showValue(operation.output)}`;
        if (previous?.number === operation.number)
          return { message: `${reply} twice`, operations: [previous, operation] };
        if (lastSent !== undefined && lastSent.call > operation.return)
          return {
            message: `${reply}, but a later request got ${showValue(lastSent.output)}`,
            operations: [operation, lastSent],
          };
        if (lastSent === undefined || operation.call > lastSent.call) lastSent = operation;
        previous = operation;
      }
    }
    return null;
  };
  return { name, history };
}

export const countsUp = growingNumbers('the counter only grows', (number: number) => ({ number }));

/** A `read` or a `get` of a register returns only values that were written to it. Keys with other updates are left out. */
export const readsWrittenValues = eachReply('reads return written values', ['read', 'get'], (read, all) => {
  const ofKey = all.filter(({ key }) => key === read.key);
  if (ofKey.some(({ f }) => !['read', 'get', 'write', 'put'].includes(f))) return null;
  const written = new Set(begunBefore(read, ofKey, ['write', 'put']).map(({ args }) => canonical(args.value)));
  const values: readonly ClientOperation['output'][] = read.f === 'get' ? read.output.values : [read.output];
  const isKnown = values.every((value) => value === null || written.has(canonical(value)));
  return isKnown ? null : `which nobody had written to ${showValue(read.key!)}`;
});

/** The answer of a membership service has no duplicates, and includes the node that gives it. */
export const listsItself = eachReply('a member lists itself', ['lookup'], ({ node, output }) => {
  if (new Set(output).size < output.length) return 'which names a member twice';
  return output.includes(node) ? null : `without the answering node ${node}`;
});
