import { z } from 'zod';
import { operationsOf, type Judgement, type Operation, type Workload } from '../../checkers/index.js';
import { OWN_REQUEST, signatureOf } from '../../checkers/history/signature.js';
import { checkWorkload } from '../../checkers/verdict/check.js';
import { WorkloadFindings } from '../../checkers/workloads/workload.js';
import { copyOf } from '../../checkers/history/plain-values.js';
import { OwnCode } from '../../checkers/models/own-code.js';
import { formatOperations } from '../../checkers/report/format-verdict.js';
import { counted } from '../../checkers/values.js';
import type { History } from '../../engine/index.js';
import { excerpt } from '../fields/problems.js';
import { name, ownCode } from '../fields/schema-parts.js';
import { commonFields, type HistoryCheckKind } from './history-check.js';
import {
  withBorrowedReply,
  withInventedReply,
  withoutUpdates,
  withRepeatedReply,
  withSwappedReplies,
} from './history-corruptions.js';

/** An operation as a `HistoryFunction` gets it. Its arguments and its output have the types that the function expects. */
export type ClientOperation = Omit<Operation, 'args' | 'input' | 'output'> &
  // Only the user knows these types.
  // oxlint-disable-next-line typescript/no-explicit-any
  Readonly<Record<'args' | 'input' | 'output', any>>;

/**
 * A check of a whole history. It gets all operations in the order of their invocations, and returns null if they are
 * correct. Otherwise it returns a message, optionally with the operations that prove it.
 */
export type HistoryFunction = (
  operations: readonly ClientOperation[],
) => string | { readonly message: string; readonly operations?: readonly Pick<Operation, 'id'>[] } | null | undefined;

const schema = z.strictObject({
  history: ownCode<HistoryFunction>((value) => typeof value === 'function', 'a function').describe(
    'A function that gets all operations, and returns a message if they are wrong. In YAML, the file that exports it',
  ),
  name: name.optional().describe('The name of the property in reports. Default: history'),
  ...commonFields,
});

/** A user's function of the whole history. */
export const functionCheck: HistoryCheckKind<typeof schema> = {
  field: 'history',
  schema,
  create({ history: written, name: property = 'history' }) {
    const workload = asWorkload(property, written as HistoryFunction);
    return {
      name: property,
      covers: [property],
      specification: property,
      isOwnFunction: true,
      signature: signatureOf({}, OWN_REQUEST),
      reads: { names: [], removals: [] },
      judge: (history) => withProof(checkWorkload(history, workload), history),
      needsSharedKey: () => false,
      isUpdate: () => true,
      *corruptions(history) {
        yield* withRepeatedReply(history);
        yield* withBorrowedReply(history);
        yield* withSwappedReplies(history);
        yield* withoutUpdates(history, () => true);
        yield* withInventedReply(history);
      },
    };
  },
};

/** Adds a timeline of the operations that the function has returned to the text of a violation. */
function withProof(judgement: Judgement, history: History): Judgement {
  const ids = new Set(judgement.breaches.flatMap(({ evidence }) => evidence.operations));
  if (ids.size === 0) return judgement;
  return {
    ...judgement,
    text(options = {}) {
      const proof = operationsOf(history).filter(({ id }) => ids.has(id));
      return [judgement.text(options), ...formatOperations(proof, options)].join('\n');
    },
  };
}

function asWorkload(property: string, written: HistoryFunction): Workload {
  const code = new OwnCode('check.history');
  const check = code.watched(`the function ${written.name || property}`, written);
  return {
    name: property,
    summary: 'a function of the whole history',
    anomalies: { [property]: 'the function returned a message' },
    judge(history, options = {}) {
      const findings = new WorkloadFindings(options);
      const count = history.filter(({ type }) => type === 'invoke').length;
      const found = call(code, check, history);
      if (found !== null) findings.add(property, found.ids, () => found.message);
      else if (!history.some(({ type }) => type === 'ok')) findings.comparedNothing('no request was answered');
      return findings.result(property, count);
    },
  };
}

function call(
  code: OwnCode,
  check: HistoryFunction,
  history: History,
): { readonly message: string; readonly ids: number[] } | null {
  let returned: ReturnType<HistoryFunction>;
  try {
    // The function may sort a reply in place, and the run's history must stay as it is.
    returned = check(copyOf(operationsOf(history)) as ClientOperation[]);
  } catch (error) {
    throw code.exception(
      error,
      `for a history of ${counted(history.length, 'event')}`,
      'only an ok operation has an output',
    );
  }
  if (returned === null || returned === undefined) return null;
  if (typeof returned === 'string') return { message: returned, ids: [] };
  const { message, operations = [] } = returned;
  const isProof =
    Array.isArray(operations) && operations.every((one: Partial<Operation> | undefined) => typeof one?.id === 'number');
  if (typeof message !== 'string' || !isProof) {
    const hint = 'return null, a message, or { message, operations } with some of the operations that it got';
    throw code.mistake(`check.history returned ${excerpt(returned)}`, hint);
  }
  return { message, ids: operations.map(({ id }: Pick<Operation, 'id'>) => id) };
}
