import { requestsOf } from '../../engine/operations/requests-of.js';
import type { AnyProtocol } from '../../engine/index.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import { unknownName } from '../fields/unknown-name.js';
import type { Problem } from '../fields/problems.js';
import type { ScenarioData } from './schema.js';
import { selfCheckFields } from '../fields/self-check-schema.js';

/** Moves a check with `model: self` to `selfCheck`. It examines no history, so the readers of `check` must not see it. */
export function withSelfCheck(data: ScenarioData): ScenarioData {
  const { check, ...rest } = data;
  return check !== undefined && 'model' in check && check.model === 'self' ? { ...rest, selfCheck: check } : data;
}

export function selfCheckProblems(data: ScenarioData, protocol: AnyProtocol, nodes: readonly string[]): Problem[] {
  const { check = {}, selfCheck, clients } = data;
  const at = (field: string, message: string): Problem => ({ path: ['check', field], message });
  if (selfCheck === undefined)
    return Object.keys(selfCheckFields).flatMap((field) =>
      field in check ? at(field, 'this field needs model: self') : [],
    );
  if (nodeKindOf(protocol).client === undefined || clients === undefined || data.parts !== undefined)
    return [at('model', 'self needs programs, a client file and clients, and does not support parts')];
  if (clients.retry === true || data.history === 'measured')
    return [at('model', 'self cannot be combined with clients.retry or history: measured')];
  if (requestsOf(clients.operations).some(({ target }) => target !== undefined))
    return [at('model', 'self chooses the node of each request; remove the targets of clients.operations')];
  const { consistency } = selfCheck as { readonly consistency?: string };
  if (consistency !== 'linearizable')
    return [at('consistency', `expected linearizable with model: self, got ${consistency}`)];
  const requests = requestsOf(clients.operations).map(({ request }) => request);
  const unknown = (
    field: 'idempotent' | 'twoUsers' | 'exactlyOnce',
    what: string,
    known: readonly string[],
  ): Problem[] =>
    (selfCheck[field] ?? []).flatMap((one, i) =>
      unknownName(one, ['check', field, i], { what, owner: 'the scenario', known }),
    );
  return [
    ...['leaveOut', 'staleness', 'online'].flatMap((field) =>
      field in selfCheck ? at(field, 'this field does not apply to model: self') : [],
    ),
    ...(requests.length === 0 ? [] : unknown('idempotent', 'request', requests)),
    ...(requests.length === 0 ? [] : unknown('twoUsers', 'request', requests)),
    ...unknown('exactlyOnce', 'node', nodes),
  ];
}
