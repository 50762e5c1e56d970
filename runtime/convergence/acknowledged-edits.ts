import { formatValue } from '../../engine/content/format-plain.js';
import type { EndedOperation } from '../../engine/clients/final-reads-config.js';
import type { Plain } from '../../engine/index.js';
import { occurrenceTest } from '../../engine/programs/documents.js';
import { valueAt } from '../../engine/trace/changes.js';

/** By their usual meaning, a workload of these requests only makes a document grow. */
const GROWING: readonly string[] = ['add', 'append'];
const READS: readonly string[] = ['read', 'get'];
const ADVICE = 'list the requests whose value must stay in the document as convergence.keeps';

/** The result of looking for the acknowledged edits in the documents on which the replicas agree. */
export type EditCheck =
  | { readonly kind: 'kept' }
  | { readonly kind: 'lost'; readonly message: string; readonly value: Plain }
  | { readonly kind: 'impossible'; readonly reason: string };

/** @param keeps the requests whose values must be in a document. If it is undefined, their names decide. */
export function checkEdits(
  operations: readonly EndedOperation[],
  documents: readonly Plain[],
  keeps: readonly string[] | undefined,
): EditCheck {
  const other = operations.find(({ request }) => !GROWING.includes(request) && !READS.includes(request));
  if (keeps === undefined && other !== undefined)
    return {
      kind: 'impossible',
      reason: `the request ${other.request} may remove or replace a value; otherwise ${ADVICE}`,
    };
  if (keeps?.length === 0) return { kind: 'impossible', reason: 'convergence.keeps is empty' };
  const edits = operations
    .filter(({ type, result, request }) => type === 'ok' && result !== false && (keeps ?? GROWING).includes(request))
    .map(({ node, request, args }) => ({ node, request, value: valueAt(args, ['value']) }))
    .filter(({ value }) => value !== undefined);
  if (edits.length === 0) return { kind: 'impossible', reason: 'no edit with a value was acknowledged' };
  const occurs = occurrenceTest(documents);
  const lost = edits.filter(({ value }) => !occurs(value));
  if (lost[0] === undefined) return { kind: 'kept' };
  // A counter also has a request `add`, and some of its partial sums equal a value by coincidence.
  if (keeps === undefined && 2 * lost.length >= edits.length)
    return { kind: 'impossible', reason: `the document lacks many added values, as a sum would; otherwise ${ADVICE}` };
  const { node, request, value } = lost[0];
  const hint = keeps === undefined ? ' (if values may be removed, set convergence: { keeps: [] })' : '';
  const message = `${node} acknowledged ${request} ${formatValue(value)}, but the replicas agree on a document without that value`;
  return { kind: 'lost', message: message + hint, value };
}
