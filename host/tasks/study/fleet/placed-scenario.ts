import { append } from '../../../../base/maps.js';
import { DEFAULT_TIMEOUT } from '../../../../engine/clients/client-phase.js';
import { UsageError, type Micros } from '../../../../engine/index.js';
import type { PartitionShape } from '../../../../engine/network/partition.js';
import { outagesOf, type Member } from '../../../../analysis/failure-logs/fleet/membership.js';
import {
  latencyOf,
  linkFaults,
  linksAmong,
  usualLinks,
  type Endpoints,
} from '../../../../analysis/failure-logs/links/link-faults.js';
import { msText } from '../../../../analysis/failure-logs/replay-times.js';
import { faultOfOutage } from '../../../../analysis/failure-logs/trace-scenario.js';
import { dataCentre } from '../../../../scenarios/shared/key-value-workload.js';
import { zoneOf, type Deployment } from './deployment.js';
import type { Located } from './geography.js';

/** The load of every protocol, unless the study changes it. All built-in stores have these two requests. */
const CLIENTS = {
  count: 4,
  keys: 10,
  operations: [{ request: 'read' }, { request: 'write' }],
  retry: true,
} as const;

/** A request and its reply, with two round trips among the nodes. */
const HOPS_PER_ATTEMPT = 6;
const ATTEMPTS_PER_TIMEOUT = 5;

export function nodeName(index: number): string {
  return `n${index + 1}`;
}

/** Returns the fields of a scenario that replay one placement. They are the same for every protocol. */
export function placedScenario(deployment: Deployment, members: readonly Member[]): Record<string, unknown> {
  const { plan, fleet, nodes, geography } = deployment;
  const standby = members.map((_, index) => nodeName(index)).slice(nodes);
  const located =
    geography === undefined
      ? []
      : members.map((member, index) => ({ name: nodeName(index), site: geography.siteOf(member) }));
  const known = [
    ...(geography?.links(located, locatedClients(deployment)) ?? []),
    ...usualLinks(fleet.links ?? [], endpointsOf(deployment, members)),
  ];
  const links = known.length === 0 ? undefined : [known, plan.network?.['links'] ?? []].flat();
  return {
    nodes: members.length,
    groupSize: plan.groupSize,
    ...(standby.length > 0 && { standby }),
    until: msText(fleet.until),
    // A store that orders writes by their timestamps loses some if the clocks differ.
    clocks: true,
    budget: { events: Number.MAX_SAFE_INTEGER },
    network: { ...dataCentre, ...plan.network, ...(links && { links }) },
    clients: clientsOf(deployment),
    faults: faultsOf(deployment, members),
  };
}

/** By default, every group has a client at every site, and the timeouts suit the longest link. */
export function clientsOf(deployment: Deployment): Record<string, unknown> {
  const { plan, nodes, groupSize, geography } = deployment;
  const latencyMax = latencyMaxOf(deployment);
  const countMin = Math.ceil(nodes / groupSize) * (geography?.clientSites.length ?? 1);
  const attemptTimeout =
    latencyMax === undefined
      ? undefined
      : Math.max(DEFAULT_TIMEOUT / ATTEMPTS_PER_TIMEOUT, HOPS_PER_ATTEMPT * latencyMax);
  const clients = {
    ...CLIENTS,
    count: countMin * Math.ceil(CLIENTS.count / countMin),
    ...(attemptTimeout !== undefined && {
      attemptTimeout: msText(attemptTimeout),
      timeout: msText(ATTEMPTS_PER_TIMEOUT * attemptTimeout),
    }),
    ...plan.clients,
  };
  if (countMin > 1 && clients.count < countMin)
    throw new UsageError(
      'study',
      `clients.count: expected at least ${countMin}, one for each group and site, got ${clients.count}`,
    );
  return clients;
}

/** Returns the longest usual latency of a link that the nodes may use, if a table or the log gives any. */
function latencyMaxOf({ geography, fleet, candidates }: Deployment): Micros | undefined {
  const links = linksAmong(fleet.links ?? [], new Set(candidates.map(({ name }) => name)));
  const ofLog = links.flatMap(({ usualLatencyMs }) =>
    usualLatencyMs === null ? [] : latencyOf(usualLatencyMs).uniform[1],
  );
  return ofLog.reduce<Micros | undefined>((most, latency) => Math.max(most ?? 0, latency), geography?.latencyMax);
}

/** Returns the nodes at each site of a log of links, with the clients that a geography puts there. */
function endpointsOf(deployment: Deployment, members: readonly Member[]): Endpoints {
  const endpoints = new Map<string, string[]>();
  for (const [index, { machine }] of members.entries()) append(endpoints, machine.name, nodeName(index));
  for (const { name, site } of locatedClients(deployment)) append(endpoints, site, name);
  return endpoints;
}

/** Returns the clients with their sites; none without a geography. */
export function locatedClients(deployment: Deployment): Located[] {
  const { geography, nodes, groupSize } = deployment;
  if (geography === undefined) return [];
  const { clientSites } = geography;
  // The engine deals the clients out to the groups in turn.
  const groups = Math.ceil(nodes / groupSize);
  return Array.from({ length: Number(clientsOf(deployment)['count']) }, (_, index) => ({
    name: `c${index + 1}`,
    site: clientSites[Math.floor(index / groups) % clientSites.length]!,
  }));
}

function faultsOf(deployment: Deployment, members: readonly Member[]): object[] {
  const faults = members.flatMap((member, index) => {
    const outages = outagesOf(member).map(({ from, to, share }) => ({
      ...faultOfOutage(nodeName(index), share, deployment.options, () => isolation(deployment, members, member)),
      at: from,
      for: msText(to - from),
    }));
    const previous = members.findLastIndex(({ position }, other) => other < index && position === member.position);
    const replacement = { do: 'replace', target: nodeName(previous), spare: nodeName(index), at: member.from };
    return previous < 0 ? outages : [replacement, ...outages];
  });
  const ofLinks = linkFaults(deployment.fleet.links ?? [], endpointsOf(deployment, members)).map(
    ({ from, to, action }) => ({ ...action, at: from, for: msText(to - from) }),
  );
  return [...faults, ...ofLinks].sort((a, b) => a.at - b.at).map((fault) => ({ ...fault, at: msText(fault.at) }));
}

/** Cuts off a member or its zone. If that leaves no member at their site, the site's clients are cut off with them. */
function isolation(deployment: Deployment, members: readonly Member[], failed: Member): PartitionShape {
  const zone = zoneOf(deployment, failed);
  const neighbours = members.filter((member) => zoneOf(deployment, member) === zone);
  const isolated = deployment.options.means === 'zone' ? neighbours : [failed];
  const isContemporary = ({ from, to }: Member): boolean => from < failed.to && to > failed.from;
  const isWholeSite = neighbours.filter(isContemporary).every((member) => isolated.includes(member));
  const inside: string[] = [];
  const outside: string[] = [];
  for (const [index, member] of members.entries()) (isolated.includes(member) ? inside : outside).push(nodeName(index));
  for (const { name, site } of locatedClients(deployment)) (isWholeSite && site === zone ? inside : outside).push(name);
  return outside.length === 0 ? { isolate: inside } : { groups: [inside, outside] };
}
