import { isPlainRecord } from '../../engine/operations/operation-value.js';
import { usualArguments } from '../../engine/clients/workload.js';
import type { Plain } from '../../engine/index.js';
import { kindsOf } from '../../engine/protocol/request-kinds.js';
import type { Scenario } from '../../harness/index.js';
import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import type { ScenarioInput } from '../../harness/schema/schema.js';

type Names = Readonly<Record<string, string>>;
type Operation = NonNullable<ScenarioInput['clients']>['operations'][number] & { args: Plain };
type Handler = (node: unknown, request: { readonly args: Plain }) => void;

/** The first three are aliases that the model `kv` knows, so the check of the history keeps its meaning. */
const REQUEST_NAMES: Names = {
  read: 'get',
  write: 'put',
  cas: 'compare-and-swap',
  txn: 'transact',
  put: 'store',
  propose: 'submit',
};
const ARGUMENT_NAMES: Names = { key: 'id', value: 'data', to: 'successor', server: 'member' };
const ORIGINAL_ARGUMENT_NAMES: Names = Object.fromEntries(
  Object.entries(ARGUMENT_NAMES).map(([from, to]) => [to, from]),
);

/** Returns the clients' operations with their default arguments, which depend on a request's name. */
export function explicitOperations({ input, protocol }: Scenario): Operation[] {
  return (input.clients?.operations ?? []).map((operation) => {
    const { request, args = usualArguments(request, kindsOf(protocol, request)) } = operation;
    return { ...operation, args: args as Plain };
  });
}

function renamedFields<Value>(fields: Readonly<Record<string, Value>>, names: Names): Record<string, Value> {
  return Object.fromEntries(Object.entries(fields).map(([name, value]) => [names[name] ?? name, value]));
}

function hasNamedArguments(args: Plain): args is Readonly<Record<string, Plain>> {
  return isPlainRecord(args) && Object.keys(args).length > 0;
}

function renamedArguments(args: Plain, names: Names): Plain {
  return hasNamedArguments(args) ? renamedFields(args, names) : args;
}

function withOriginalArguments(handler: Handler): Handler {
  return (node, request) =>
    handler(node, { ...request, args: renamedArguments(request.args, ORIGINAL_ARGUMENT_NAMES) });
}

export function renameRequests(scenario: Scenario): Partial<ScenarioDefinition> | undefined {
  const { input, protocol } = scenario;
  const written = explicitOperations(scenario);
  if (input.clients === undefined || !written.some(({ request }) => request in REQUEST_NAMES)) return undefined;
  const operations = written.map((operation) => ({
    ...operation,
    request: REQUEST_NAMES[operation.request] ?? operation.request,
  }));
  return {
    clients: { ...input.clients, operations },
    protocol: { ...protocol, onRequest: renamedFields(protocol.onRequest, REQUEST_NAMES) },
  };
}

/**
 * A check of the history needs the names `key` and `value`, so it is removed. That is harmless only if the scenario has
 * no such check, or if all bugs violate `progress`.
 */
export function renameArguments(scenario: Scenario): Partial<ScenarioDefinition> | undefined {
  const { input, protocol } = scenario;
  const written = explicitOperations(scenario);
  if (input.clients === undefined || !written.some(({ args }) => hasNamedArguments(args))) return undefined;
  const hasSafetyBug = Object.values(protocol.bugs).some(({ property }) => property !== 'progress');
  if (input.check !== undefined && hasSafetyBug) return undefined;
  const operations = written.map((operation) => ({
    ...operation,
    args: renamedArguments(operation.args, ARGUMENT_NAMES),
  }));
  const handlers = Object.entries<Handler>(protocol.onRequest).map(([name, handler]) => [
    name,
    withOriginalArguments(handler),
  ]);
  return {
    clients: { ...input.clients, operations },
    protocol: { ...protocol, onRequest: Object.fromEntries(handlers) },
    check: undefined,
  };
}
