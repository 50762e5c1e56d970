import { basename, posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { ComposeService } from '../compose/service.js';
import type { Project } from '../project.js';
import { Container } from './docker/container.js';
import { buildNotesOf } from './go-launch.js';
import { stemOf, type Member } from './member.js';

const REPLICAS_MAX = 9;
/** These images run code that is mounted into them. */
const RUNTIME_IMAGES = ['node', 'golang'];
/** The `raft` of `docker build -t acme/raft:latest .`. */
const BUILT_TAG = /docker +(?:buildx +|image +)?build\b.*?(?:-t|--tag)[ =]+(?:\S*\/)?([\w.-]+)/g;

/** Returns a member for each container that runs the project's own code with Node or Go. */
export function composeMembers(root: Project, services: readonly ComposeService[]): Member[] {
  return services.flatMap((service) => {
    if (!service.isActive || service.backend) return [];
    const builder = builderOf(root, service, services);
    if (builder === undefined && !RUNTIME_IMAGES.includes(service.image ?? '')) return [];
    const member = new Container(root, service, builder).member();
    if (member === undefined || service.replicas === 1) return member ?? [];
    const length = Math.min(service.replicas, REPLICAS_MAX);
    const omitted = [...(member.omitted ?? []), `the name ${service.name} for any replica but the first`];
    if (length < service.replicas) omitted.push(`${service.replicas - length} of the ${service.replicas} replicas`);
    return Array.from({ length }, (_, index) => ({ ...member, name: `${member.name}-${index + 1}`, omitted }));
  });
}

/** One service may build the image that its peers use. Without a `build`, the user may build it from the root. */
function builderOf(
  root: Project,
  service: ComposeService,
  services: readonly ComposeService[],
): ComposeService | undefined {
  const { image, definition } = service;
  if (definition.build || image === undefined) return definition.build ? service : undefined;
  const tags = buildNotesOf(root).flatMap((text) => Array.from(text.matchAll(BUILT_TAG), ([, tag]) => tag));
  const isOwn = [basename(root.name), posix.basename(root.modulePath), ...tags].includes(image);
  return services.find((other) => other.image === image && other.definition.build) ?? (isOwn ? service : undefined);
}

/**
 * True if some services are peers. Copies of a web server in front of a database are not, and neither are a server and
 * its worker: they share their state through the database, and do not know each other.
 */
export function hasPeers(members: readonly Member[], services: readonly ComposeService[]): boolean {
  const hasBackend = services.some(({ backend }) => backend !== undefined);
  const isNamedBy = (others: readonly Member[]) => (member: Member) => others.some((other) => names(other, member));
  const arePeers = (family: readonly Member[]): boolean => {
    const differ = family.some(
      ({ env, command }) => command !== family[0]!.command || !isDeepStrictEqual(env, family[0]!.env),
    );
    if (family.filter(isNamedBy(family)).length > 1) return true;
    const areCalled = family.every(isNamedBy(members));
    return hasBackend ? differ && areCalled : differ || areCalled;
  };
  const families = [...Map.groupBy(members, ({ name }) => stemOf(name)).values()];
  if (families.some((family) => family.length > 1 && arePeers(family))) return true;
  const named = members.filter(isNamedBy(members));
  return !hasBackend && named.length >= (members.length > 2 ? 1 : 2);
}

/** True if the variables or the arguments of one service have a host name of another. */
function names(member: Member, other: Member): boolean {
  const words = [...member.env.values(), ...(member.launch?.args ?? [])].flatMap((value) => value.split(/[^\w.-]+/));
  return member.service !== other.service && other.service?.hosts.some((host) => words.includes(host)) === true;
}
