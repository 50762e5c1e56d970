import { operationsOf, type AnyModel, type Operation } from '../../checkers/index.js';
import { canonical, isList } from '../../checkers/values.js';
import { isObject } from '../../base/objects.js';
import type { History, Value } from '../../engine/history.js';
import type { GivenState } from '../../engine/protocol/given-state.js';

/** True if a model's objects are single values, which `withUnknownStart` can infer. */
export function allowsUnknownStart(model: AnyModel): boolean {
  return (
    model.given !== undefined && model.rule('write')?.writes !== undefined && model.rule('read')?.reads !== undefined
  );
}

/** Returns the canonical form of every value in the nodes' durable states. */
export function valuesIn({ nodes }: GivenState): ReadonlySet<string> {
  const values = new Set<string>();
  const visit = (value: unknown): void => {
    const isCollection = value instanceof Map || value instanceof Set;
    if (!isCollection) values.add(canonical(value));
    if (isObject(value)) for (const part of isCollection ? value.values() : Object.values(value)) visit(part);
  };
  for (const { durable } of nodes.values()) visit(durable);
  return values;
}

/**
 * Adapts a check to a run that begins with a given state. A key's initial value is the first one that is observed
 * before any client has written it. Replicas may begin with different values: if n1 has x=1 and n2 has x=2, a read may
 * return either, so the reads of a second given value are left out.
 */
export function withUnknownStart(
  history: History,
  model: AnyModel,
  given: ReadonlySet<string>,
): { readonly history: History; readonly model: AnyModel } {
  const initials = new Map<string, Value>();
  const leftOut = new Set<number>();
  for (const [key, operations] of Map.groupBy(operationsOf(history), (operation) => canonical(operation.key))) {
    const unexplained = unexplainedValues(operations, model);
    const [initial] = unexplained.values();
    if (initial !== undefined) initials.set(key, initial);
    const updates = operations.filter((operation) => operation.outcome === 'ok' && !isRead(operation, model));
    const updatedAt = updates.reduce((first, update) => Math.min(first, update.return), Infinity);
    for (const operation of operations) {
      if (operation.outcome === 'unknown' || !isRead(operation, model)) continue;
      const value = unexplained.get(operation);
      const isOtherGiven =
        value !== undefined && canonical(value) !== canonical(initial) && given.has(canonical(value));
      // A failed compare-and-set has seen some value, and a replica may lack the key.
      const seen = model.rule(operation.f)!.reads?.(operation);
      const isUnclear = seen === undefined || (seen === null && initial !== undefined);
      // The read may have seen the given value, or a concurrent write of an equal one.
      const isAmbiguous = value === undefined && seen !== null && given.has(canonical(seen));
      const isVague = operation.call < updatedAt && (isUnclear || isAmbiguous);
      if (isOtherGiven || isVague) leftOut.add(operation.call).add(operation.return);
    }
  }
  return {
    history: history.filter((_, at) => !leftOut.has(at)),
    model: model.given!({ initial: (key) => initials.get(canonical(key)) ?? (model.init(key) as Value) }),
  };
}

function isRead(operation: Operation, model: AnyModel): boolean {
  const pure = model.rule(operation.f)?.pure;
  return typeof pure === 'function' ? pure(operation) : pure === true;
}

function writtenValue(operation: Operation, model: AnyModel): unknown {
  const hasNoEffect = operation.outcome === 'failed' || isRead(operation, model);
  return hasNoEffect ? undefined : model.rule(operation.f)?.writes?.(operation);
}

/** Finds the observed values of one key that no earlier operation has written. A list loses its appended elements. */
function unexplainedValues(operations: readonly Operation[], model: AnyModel): Map<Operation, Value> {
  const writtenAt = new Map<string, number>();
  const appended = new Set<string>();
  for (const operation of operations.toReversed()) {
    const rule = model.rule(operation.f);
    const written = writtenValue(operation, model);
    if (written !== undefined) writtenAt.set(canonical(written), operation.call);
    if (rule?.adds !== undefined) appended.add(canonical(rule.adds(operation)));
  }
  const unexplained = new Map<Operation, Value>();
  for (const operation of operations) {
    const seen = operation.outcome === 'ok' ? model.rule(operation.f)?.reads?.(operation) : undefined;
    const isAppendedList = isList(seen) && appended.size > 0;
    const value = isAppendedList ? seen.filter((item) => !appended.has(canonical(item))) : seen;
    const isAbsent = value === undefined || value === null || (isAppendedList && canonical(value) === canonical([]));
    if (!isAbsent && (writtenAt.get(canonical(value)) ?? Infinity) > operation.return)
      unexplained.set(operation, value);
  }
  return unexplained;
}
