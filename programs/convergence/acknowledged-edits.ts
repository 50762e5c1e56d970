import { formatValue } from '../../engine/content/format-plain.js';
import type { EndedOperation } from '../../engine/clients/final-reads-config.js';
import type { Plain } from '../../engine/index.js';
import { occurrenceTest } from '../../engine/programs/documents.js';
import { valueAt } from '../../engine/trace/changes.js';
import { ambiguousNumber } from './ambiguous-number.js';

/** By their usual meaning, a workload of these requests only makes a document grow. */
const GROWING: readonly string[] = ['add', 'append'];
const READS: readonly string[] = ['read', 'get'];
const ADVICE = 'list the requests whose value must stay in the document as convergence.keeps';

/** The result of looking for the acknowledged edits in the documents on which the replicas agree. */
export type EditCheck =
  | { readonly kind: 'kept' }
  | { readonly kind: 'lost'; readonly message: string; readonly value: Plain }
  | { readonly kind: 'impossible'; readonly reason: string };

interface Edit {
  readonly node: string;
  readonly request: string;
  readonly value: Plain;
}

/** False if the values of these requests are never looked for. Without a list, any request is possible. */
export function mayCheckEdits(requests: readonly string[] | undefined, keeps: readonly string[] | undefined): boolean {
  return (keeps ?? GROWING).some((request) => requests?.includes(request) ?? true);
}

export function isRead({ request }: EndedOperation): boolean {
  return READS.includes(request);
}

export function isAcknowledged({ type, result }: EndedOperation): boolean {
  return type === 'ok' && result !== false;
}

/** @param keeps the requests whose values must be in a document. If it is undefined, their names decide. */
export function checkEdits(
  operations: readonly EndedOperation[],
  documents: readonly Plain[],
  keeps: readonly string[] | undefined,
): EditCheck {
  const other = operations.find((operation) => !GROWING.includes(operation.request) && !isRead(operation));
  if (keeps === undefined && other !== undefined)
    return {
      kind: 'impossible',
      reason: `the request ${other.request} may remove or replace a value; otherwise ${ADVICE}`,
    };
  if (keeps?.length === 0) return { kind: 'impossible', reason: 'convergence.keeps is empty' };
  const edits = operations
    .filter((operation) => isAcknowledged(operation) && (keeps ?? GROWING).includes(operation.request))
    .map(({ node, request, args }) => ({ node, request, value: valueAt(args, ['value']) }))
    .filter(({ value }) => value !== undefined);
  if (edits.length === 0) return { kind: 'impossible', reason: 'no edit with a value was acknowledged' };
  const occurs = occurrenceTest(documents);
  const lost = edits.filter(({ value }) => !occurs(value));
  if (lost[0] === undefined) return keptUnlessAmbiguous(edits, documents);
  // A counter also has a request `add`, and some of its partial sums equal a value by coincidence.
  if (keeps === undefined && 2 * lost.length >= edits.length)
    return { kind: 'impossible', reason: `the document lacks many added values, as a sum would; otherwise ${ADVICE}` };
  const { node, request, value } = lost[0];
  const hint = keeps === undefined ? ' (if values may be removed, set convergence: { keeps: [] })' : '';
  const message = `${node} acknowledged ${request} ${formatValue(value)}, but the replicas agree on a document without that value`;
  return { kind: 'lost', message: message + hint, value };
}

function keptUnlessAmbiguous(edits: readonly Edit[], documents: readonly Plain[]): EditCheck {
  for (const [request, own] of Map.groupBy(edits, (edit) => edit.request)) {
    const values = own.map(({ value }) => value);
    const number = ambiguousNumber(values, documents);
    if (number === undefined) continue;
    const doubt = `the small values of ${request}, such as ${number}, may occur only as a key, a position or a counter`;
    return { kind: 'impossible', reason: `${doubt}; use larger values, or leave such numbers out of the document` };
  }
  return { kind: 'kept' };
}
