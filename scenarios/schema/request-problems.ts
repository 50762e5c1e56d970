import type { AnyProtocol } from '../../engine/index.js';
import { ARGUMENT_VARIABLES } from '../../engine/clients/workload.js';
import { unknownName } from './known-names.js';
import type { Problem } from './problems.js';
import { argumentProblems, type Asked } from './request-arguments.js';
import type { ScenarioData } from './schema.js';

type Path = readonly (string | number)[];

/** A request whose result may be kept. */
interface Keeping extends Asked {
  readonly keep?: string | undefined;
}

/** What is wrong with the requests that a scenario makes: of its clients, its script, and the administrators of a swarm. */
export function requestProblems({ clients, script, swarm }: ScenarioData, protocol: AnyProtocol): Problem[] {
  const requests = Object.keys(protocol.onRequest as object);
  const inRequest = (asked: Keeping, path: Path, kept: readonly string[] = []): Problem[] => [
    ...unknownName(asked.request, [...path, 'request'], { what: 'request', owner: protocol.name, known: requests }),
    ...argumentProblems(asked, path, protocol, kept),
    ...takenName(asked, path),
  ];
  const operations = (clients?.operations ?? []).flatMap((first, i) => {
    const path = ['clients', 'operations', i];
    const steps = [first, ...(first.then ?? [])];
    const problems = steps.flatMap((step, at) =>
      inRequest(step, at === 0 ? path : [...path, 'then', at - 1], namesKept(steps.slice(0, at))),
    );
    return [...problems, ...withoutWaiting(first, path, clients?.rate)];
  });
  const scripted = (script ?? []).flatMap((one, i) => {
    const earlier = script!.filter((other) => other.client === one.client && other !== one && other.at <= one.at);
    return inRequest(one, ['script', i], namesKept(earlier));
  });
  const administration = (swarm?.requests ?? []).flatMap((one, i) => inRequest(one, ['swarm', 'requests', i]));
  return [...operations, ...scripted, ...administration];
}

function namesKept(requests: readonly Keeping[]): string[] {
  return requests.flatMap(({ keep }) => keep ?? []);
}

function takenName({ keep }: Keeping, path: Path): Problem[] {
  if (keep === undefined || !Object.hasOwn(ARGUMENT_VARIABLES, `$${keep}`)) return [];
  return [{ path: [...path, 'keep'], message: `$${keep} has a meaning already; another name was expected` }];
}

type Operation = NonNullable<ScenarioData['clients']>['operations'][number];

/** With a rate, requests come whether or not earlier ones have been answered. */
function withoutWaiting(operation: Operation, path: Path, rate: number | undefined): Problem[] {
  if (rate === undefined) return [];
  return (['then', 'times', 'ifFailed', 'ifUnknown'] as const)
    .filter((field) => operation[field] !== undefined)
    .map((field) => ({
      path: [...path, field],
      message: 'clients with a rate do not wait for answers; think, in place of rate, was expected',
    }));
}
