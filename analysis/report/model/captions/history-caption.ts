import { consistencyLevels } from '../../../../checkers/consistency/levels.js';
import { isolationLevels, weakLevels } from '../../../../checkers/transactions/levels.js';
import { sameValue, showValue } from '../../../../checkers/values.js';
import type { RecordedViolation } from '../../../../engine/index.js';
import { listed } from '../../../../protocols/parts/narration.js';
import { readEvidence } from '../evidence.js';
import { describeOperation, type OperationSpan } from '../operations.js';
import type { RunModel } from '../run-model.js';

/** The checker's own definition needs the words "atomically" and "invocation", which a class may not know yet. */
const LINEARIZABLE =
  'the store acts like a single copy: once a value has been written or read, no later read returns an older one';

/** For a level, the completed operations whose values bind a later read. */
const BINDING = new Map([
  ['linearizable', ['read', 'write']],
  ['regular', ['write']],
]);

/** Tells a violation of a consistency level with the checker's evidence. The note defines the level. */
export function historyCaption(
  model: RunModel,
  violation: RecordedViolation,
): { readonly text: string; readonly note: string | undefined } {
  // A checker's message begins with the level, as in `not linearizable (key x)`.
  const verdict = `The history is ${violation.message.split(/:| \(/)[0]}`;
  const reason = reasonOf(model, violation);
  const definition = definitionOf(violation.property, model);
  return {
    text: reason === undefined ? verdict : `${verdict}: ${reason}`,
    note: definition && `“${violation.property}” means that ${definition}.`,
  };
}

function reasonOf(model: RunModel, { evidence, message, property }: RecordedViolation): string | undefined {
  const { operations: named = [], explanation } = readEvidence(evidence);
  const operations = model.operations.filter(({ invoke }) => named.includes(invoke));
  const stale = operations
    .map((operation) => staleReadText(model, operation, property))
    .findLast((text) => text !== undefined);
  if (stale !== undefined) return stale;
  const texts = listed(operations.map((operation) => `“${describeOperation(operation)}”`));
  if (explanation === undefined) return texts === '' ? undefined : `no valid order explains ${texts}`;
  // The linearizability checker's explanation lacks its subject, which the message puts in front of it.
  const isSentence = message.includes(`: ${explanation}`) || operations.length !== 1;
  if (!isSentence) return `${texts} ${explanation}`;
  // A checker knows processes, but the Stage shows clients.
  const clients = operations.flatMap(({ process, client }) => (client === null ? [] : `p${process} is ${client}`));
  return clients.length === 0 || !Object.hasOwn(consistencyLevels, property)
    ? explanation
    : `${explanation} (${listed(clients)})`;
}

/** Words the commonest evidence for a class: between the write of a value and its read, another value was seen. */
function staleReadText({ operations }: RunModel, read: OperationSpan, level: string): string | undefined {
  const ofKey = operations.filter(({ key }) => sameValue(key, read.key));
  if (read.f !== 'read' || read.client === null || ofKey.some(({ f }) => f !== 'read' && f !== 'write'))
    return undefined;
  const hasReadValue = ({ f, asked, answered }: OperationSpan): boolean =>
    sameValue(f === 'read' ? answered : asked, read.answered);
  const writes = ofKey.filter((other) => other.f === 'write' && hasReadValue(other));
  const isBetween = ({ beginsAt, endsAt }: OperationSpan): boolean =>
    endsAt < read.beginsAt && writes.every((write) => write.endsAt < beginsAt);
  const newer = ofKey.findLast(
    (other) =>
      other.outcome === 'ok' &&
      BINDING.get(level)?.includes(other.f) === true &&
      !hasReadValue(other) &&
      isBetween(other),
  );
  const isEmpty = read.outcome === 'ok' && read.answered === null;
  if (newer === undefined || (writes.length === 0 && !isEmpty)) return undefined;
  const earlier =
    newer.f === 'read'
      ? `${newer.client}’s read had returned ${showValue(newer.answered)}`
      : `${newer.client}’s write of ${showValue(newer.asked)} had succeeded`;
  const result = isEmpty ? 'finds no value' : `returns the older value ${showValue(read.answered)}`;
  return `${read.client}’s read ${result}, although it began after ${earlier}`;
}

function definitionOf(level: string, { operations }: RunModel): string | undefined {
  if (level === 'linearizable') return LINEARIZABLE;
  // Some names, such as `causal`, have another meaning for transactions.
  if (operations.some(({ f }) => f === 'txn'))
    return new Map(Object.entries({ ...weakLevels, ...isolationLevels })).get(level);
  return new Map(Object.entries(consistencyLevels)).get(level)?.says;
}
