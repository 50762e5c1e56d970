import { requestsOf } from '../clients/requests-of.js';
import type { OperationSpec } from '../clients/clients-config.js';
import { UsageError } from '../errors.js';
import { quorumSize, type FaultModel } from './fault-model.js';

/** The usual names of the role that leads a cluster. */
export const LEADING_ROLES: readonly string[] = ['leader', 'primary'];

/** The numbers of nodes that a workload needs. */
export interface ServiceQuorums {
  /** By the name of the request. Empty unless the kinds of request differ. */
  readonly byRequest: Readonly<Record<string, number>>;
  /** The quorum with which some kind of request can be served. */
  readonly smallest: number;
  /** The quorum with which every kind of request can be served. */
  readonly largest: number;
  /** The quorum with which a leader can be elected. It is at least `smallest`. */
  readonly election: number;
}

/** @throws UsageError if the model's declaration is invalid */
export function serviceQuorums(
  model: FaultModel | undefined,
  nodes: number,
  options: object,
  operations: readonly OperationSpec[] = [],
): ServiceQuorums {
  const usual = quorumSize(model, nodes, options);
  const recurring = operations.filter(({ times, weight }) => times === undefined && weight !== 0);
  const sizes = new Map<string, number>();
  for (const { request: name, args = {} } of requestsOf(recurring)) {
    const size = declared(model, 'requestQuorum', [{ name, args }, nodes, options]) ?? usual;
    sizes.set(name, Math.min(size, sizes.get(name) ?? size));
  }
  const all = sizes.size === 0 ? [usual] : [...sizes.values()];
  const smallest = Math.min(...all);
  const largest = Math.max(...all);
  return {
    byRequest: smallest === largest ? {} : Object.fromEntries(sizes),
    smallest,
    largest,
    election: Math.max(smallest, declared(model, 'electionQuorum', [nodes, options]) ?? smallest),
  };
}

function declared<Field extends 'requestQuorum' | 'electionQuorum'>(
  model: FaultModel | undefined,
  field: Field,
  args: Parameters<Required<FaultModel>[Field]>,
): number | undefined {
  const declaration: unknown = model?.[field];
  if (declaration === undefined) return undefined;
  const isFunction = typeof declaration === 'function';
  const size: unknown = isFunction ? Reflect.apply(declaration, model, args) : declaration;
  if (isFunction && typeof size === 'number' && size >= 1) return size;
  const got = `${isFunction ? 'the result ' : ''}${JSON.stringify(size)}`;
  throw new UsageError('fault-model', `faultModel.${field}: expected a function that returns a number ≥ 1, got ${got}`);
}
