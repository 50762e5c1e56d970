import { requestsOf } from '../../engine/operations/requests-of.js';
import type { AnyProtocol } from '../../engine/index.js';
import { DEFAULT_WARM_UP } from '../../engine/clients/warm-up.js';
import { ARGUMENT_VARIABLES } from '../../engine/clients/workload.js';
import { unknownRequest } from './known-names.js';
import { entryProtocol } from './parts.js';
import type { Path, Problem } from '../fields/problems.js';
import { argumentProblems, requestPath, type Asked } from './request-arguments.js';
import type { ScenarioData } from './schema.js';
import { targetProblem } from '../../engine/sessions/request-problem.js';
import { partNamed } from '../../engine/layout/parts-of.js';

/** A request whose result can be saved under a name for use in later requests. */
interface RequestWithKeep extends Asked {
  readonly keep?: string | undefined;
}

/** Validates the requests in a scenario's `clients`, `script`, `swarm`, `finalReads` and `allowStuck`. */
export function requestProblems(data: ScenarioData, protocol: AnyProtocol): Problem[] {
  const { clients, script, swarm, finalReads, allowStuck = [] } = data;
  const inRequest = (
    asked: RequestWithKeep,
    path: Path,
    kept: readonly string[] = [],
    server = protocol,
  ): Problem[] => [
    ...unknownRequest(asked.request, [...path, 'request'], server),
    ...argumentProblems(asked, path, server, kept),
    ...takenName(asked, path),
  ];
  const entry = entryProtocol(clients === undefined ? {} : { clients }, protocol);
  const operations = (clients?.operations ?? []).flatMap((first, i) => {
    const path = ['clients', 'operations', i];
    const steps = requestsOf([first]);
    const problems = steps.flatMap((step, at) => {
      const { target } = step;
      const message = target && targetProblem({ protocol, nodes: data.nodes }, target);
      if (message) return { path: [...requestPath(path, at), 'target'], message };
      const server = (target && partNamed(protocol, [target].flat()[0]!)?.protocol) || entry;
      return inRequest(step, requestPath(path, at), namesKept(steps.slice(0, at)), server);
    });
    return [...problems, ...senderProblems(first, path, clients!), ...openLoopProblems(first, path, clients?.rate)];
  });
  const keepers = (script ?? []).filter(({ keep }) => keep !== undefined);
  const scripted = (script ?? []).flatMap((one, i) => {
    const earlier = keepers.filter((other) => other.client === one.client && other !== one && other.at <= one.at);
    if (one.session !== undefined) return unknownRequest(one.request, ['script', i, 'request'], protocol);
    return inRequest(one, ['script', i], namesKept(earlier));
  });
  const administration = (swarm?.requests ?? []).flatMap((one, i) => inRequest(one, ['swarm', 'requests', i]));
  const final = typeof finalReads === 'object' ? (finalReads.operations ?? []) : [];
  const reads = final.flatMap((one, i) => {
    const path = ['finalReads', 'operations', i];
    return one.asSent === true
      ? unknownRequest(one.request, [...path, 'request'], entry)
      : inRequest(one, path, [], entry);
  });
  const first = clients?.warmUp === undefined ? [] : (clients.warmUp.operations ?? DEFAULT_WARM_UP);
  const warmUp = first.flatMap((one, i) => inRequest(one, ['clients', 'warmUp', 'operations', i], [], entry));
  const exempt = allowStuck.flatMap(({ request }, i) =>
    request === undefined ? [] : unknownRequest(request, ['allowStuck', i, 'request'], protocol),
  );
  return [
    ...operations,
    ...warmUp,
    ...scripted,
    ...administration,
    ...reads,
    ...exempt,
    ...openingWeightProblems(clients),
  ];
}

function openingWeightProblems(clients: ScenarioData['clients']): Problem[] {
  const weights = clients?.opening?.weights;
  const requests = [...new Set(clients?.operations.map(({ request }) => request))];
  // Shrinking replaces the workload with a script.
  if (weights === undefined || requests.length === 0) return [];
  const path = ['clients', 'opening', 'weights'];
  if (requests.every((request) => weights[request] === 0))
    return [{ path, message: 'all weights are 0; expected a positive weight for some request' }];
  const unknown = Object.keys(weights).filter((request) => !requests.includes(request));
  return unknown.map((request) => ({
    path: [...path, request],
    message: `no operation begins with ${JSON.stringify(request)}; expected one of ${requests.join(', ')}`,
  }));
}

function namesKept(requests: readonly RequestWithKeep[]): string[] {
  return requests.flatMap(({ keep }) => keep ?? []);
}

function takenName({ keep }: RequestWithKeep, path: Path): Problem[] {
  // Scenarios could already save a result as `client`, which then hides that variable.
  if (keep === undefined || keep === 'client' || !Object.hasOwn(ARGUMENT_VARIABLES, `$${keep}`)) return [];
  return [{ path: [...path, 'keep'], message: `$${keep} is a built-in variable; choose another name` }];
}

type WorkloadEntry = NonNullable<ScenarioData['clients']>['operations'][number];

function senderProblems({ by = [] }: WorkloadEntry, path: Path, { count }: { readonly count: number }): Problem[] {
  const message = (client: string): string => `there is no client ${client}; expected one of c1 to c${count}`;
  return by.flatMap((client, i) =>
    Number(client.slice(1)) > count ? { path: [...path, 'by', i], message: message(client) } : [],
  );
}

/**
 * Reports the fields of an operation that depend on a reply. They are invalid if `rate` is set, because clients then
 * send requests without waiting for replies.
 */
function openLoopProblems(operation: WorkloadEntry, path: Path, rate: number | undefined): Problem[] {
  if (rate === undefined) return [];
  return (['then', 'times', 'ifFailed', 'ifUnknown'] as const)
    .filter((field) => operation[field] !== undefined)
    .map((field) => ({
      path: [...path, field],
      message:
        'clients with a rate do not wait for replies; to use this field, replace clients.rate with clients.think',
    }));
}
