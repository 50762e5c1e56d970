import { dirname, posix } from 'node:path';
import { TO_DO } from '../../../../harness/check/to-do.js';
import { nameList } from '../../../../harness/wording/name-list.js';
import { isFolder, shown } from '../../../input/files/files.js';
import { isPrivateEnvFile } from '../../../../programs/javascript/fs/private-env.js';
import { WORKING_DIRECTORY } from '../../../../programs/javascript/fs/project-image.js';
import { moduleFileOf } from '../../../../programs/wasm/go/go-packages.js';
import { addCalledServers } from '../amend.js';
import { addServers } from '../compose/servers.js';
import type { ComposeService } from '../compose/service.js';
import { restartPolicies, Translation } from '../compose/translation.js';
import { Draft, isHostName, nodeName, portsOf } from '../draft.js';
import { noteOmittedSiblings } from '../hidden-nodes.js';
import { showFile, showMissingFiles } from '../missing-files.js';
import type { Project } from '../project.js';
import { addSample, checkInstallation } from '../read-manifests.js';
import { backendAt } from '../backends.js';
import type { ClusterEdits } from './cluster-edits.js';
import type { ClusterTrial } from './cluster-trial.js';
import type { Cluster } from './find-cluster.js';
import { packageIn, stemOf, type Member } from './member.js';

/** A name such as `api.stripe.com`. Any other unknown host, such as `node4`, `node4.local` or `10.0.0.4`, may be a peer. */
const OUTSIDE_HOST = /^[^.]*[^.\d]\.(.+\.)?(?!(local|internal|lan)$)[a-z]{2,}$/i;
/** The path in `open ../peers.conf: no such file or directory`. */
const GO_MISSING_FILE = /\b(?:open|stat) ([^\s:,]+): no such file/;
const RESTART_ADVICE = 'A process that fails is a violation; to restart it instead, add "onFailure: restart".';

/** The scenario of a cluster, before it has checks. Its `replicas` are the members. */
export class ClusterDraft extends Draft {
  readonly members: Member[] = [];

  /** @param edits the user's version of an earlier scenario, to which only addresses and checks are added */
  constructor(
    project: Project,
    { members, compose }: Cluster,
    readonly edits?: ClusterEdits,
  ) {
    super(project);
    this.replicas.length = 0;
    for (const member of members) {
      const name = nodeName(member.name, this.replicas);
      this.replicas.push(name);
      this.members.push({ ...member, name });
    }
    this.read.push(...(compose?.files ?? []));
    // A container gets only the variables of its service.
    if (compose === undefined) addSample(this);
    else this.addServices(compose.services);
    for (const alike of Map.groupBy(this.members, ({ omitted = [] }) => omitted.join(', ')).values())
      this.omit(alike.map(({ name }) => name).join(', '), alike[0]!.omitted ?? []);
    this.checkPackages();
    if (edits !== undefined) this.addresses.clear();
  }

  /** The largest group of members that run one file, or whose names differ only in a number. */
  get peers(): string[] {
    const byFile = Map.groupBy(this.members, ({ home, launch, command }) =>
      launch ? home.path(launch.file) : command,
    );
    const byName = Map.groupBy(this.members, ({ name, launch }) => `${stemOf(name)} ${stemOf(launch?.file ?? '')}`);
    const [largest = []] = [...byFile.values(), ...byName.values()].sort((a, b) => b.length - a.length);
    return largest.map(({ name }) => name);
  }

  /** The packages and the Go modules that the members run. */
  get sourceFolders(): string[] {
    const folders = this.members.map(({ home, launch }) => {
      const moduleFile = launch?.goTargets && moduleFileOf(home.path(launch.file));
      return moduleFile === undefined ? home.folder : dirname(moduleFile);
    });
    return [...new Set(folders)];
  }

  /** True if a host name leads to a member. */
  hasHost(host: string): boolean {
    return this.members.some(({ name, service }) => name === host || service?.hosts.includes(host));
  }

  /** Adds the addresses, servers and files that a trial has shown to be needed. */
  learn({ start, ports, lines }: ClusterTrial): void {
    for (const { node, address, port, isLoopback } of ports) {
      const isOnMachine = sharesMachine(this.memberNamed(node));
      const isUnique = ports.every((other) => other.port !== port || other.node === node);
      if (isOnMachine && isUnique) this.addresses.set(`localhost:${port}`, node);
      else if (isOnMachine && address.startsWith('127.')) this.addresses.set(`${address}:${port}`, node);
      if (isLoopback && isOnMachine) this.addresses.set(`${node}:${port}`, node);
    }
    if (this.edits !== undefined) return;
    this.noteContestedPorts(ports);
    const isServer = ({ host, port }: ClusterTrial['start']['connections'][0]): boolean =>
      !ports.some((own) => own.port === port) && (OUTSIDE_HOST.test(host) || backendAt(port) !== undefined);
    addCalledServers(this, { ...start, connections: start.connections.filter(isServer) });
    showMissingFiles(this, start);
    // A file such as `peers.json` is hidden from nodes, because it might be the state of a real run.
    for (const name of start.missing.withheld)
      if (/^(peers|nodes|hosts|servers|cluster)\./.test(name)) showFile(this, name);
    this.showFilesOfGo(lines);
  }

  /** Some programs elect the process that gets a port. Each simulated node has its own host, so all of them would win. */
  private noteContestedPorts(ports: ClusterTrial['ports']): void {
    const onOneMachine = ports.filter(({ node, isLoopback }) => isLoopback && sharesMachine(this.memberNamed(node)));
    const byAddress = Map.groupBy(onOneMachine, ({ address, port }) => `${address}:${port}`);
    const [address, sockets] = [...byAddress].find(([, rivals]) => rivals.length > 1) ?? [];
    if (sockets === undefined) return;
    const problem = `${nameList(
      sockets.map(({ node }) => node),
      'and',
    )} each listen on ${address}, because each has its own host here`;
    this.notChecked.set(
      'a shared port',
      `${TO_DO}${problem}; if your nodes compete for that port, a failure may be false`,
    );
  }

  private memberNamed(node: string): Member {
    return this.members.find(({ name }) => name === node)!;
  }

  /** Shows the files of the repository that Go programs have failed to open, also above their folders. */
  private showFilesOfGo(lines: ClusterTrial['lines']): void {
    const repository = packageIn(this.project.folders.at(-1)!);
    for (const { node, text } of lines) {
      const path = GO_MISSING_FILE.exec(text)?.[1];
      if (path === undefined || isPrivateEnvFile(path)) continue;
      const { home } = this.memberNamed(node);
      // The program may have made the path absolute, as `/peers.conf` for `../peers.conf`.
      const name = posix.isAbsolute(path) ? posix.relative(WORKING_DIRECTORY, path) : posix.normalize(path);
      // A folder is more likely the state of a real run.
      if (home.has(name) && !isFolder(home.path(name)) && repository.contains(home.path(name))) showFile(this, name);
    }
  }

  private addServices(services: readonly ComposeService[]): void {
    const active = services.filter(({ isActive }) => isActive);
    const backends = active.flatMap((service) =>
      service.backend?.service ? [[service, service.backend] as const] : [],
    );
    const servers = addServers(this, new Map(backends));
    for (const [{ hosts }, node] of servers) for (const host of hosts) this.route(host, portsOf(node)[0]!, node);
    const omitted: ComposeService[] = [];
    for (const service of active) {
      const member = this.members.find((candidate) => candidate.service === service);
      if (member !== undefined) this.translate(service, member.name);
      else if (!servers.has(service)) omitted.push(service);
    }
    this.omit(
      'the compose file',
      omitted.map(({ name }) => `the service ${name}`),
    );
    for (const { service } of this.members) noteOmittedSiblings(this, service!, omitted);
    this.omitRestarts();
    this.omitOrderOfStarts();
  }

  private omitRestarts(): void {
    const policies = this.members.flatMap(({ name, service }) =>
      service === undefined ? [] : restartPolicies(service).map((policy) => `${policy} of ${name}`),
    );
    this.omit('the restart policies', policies, RESTART_ADVICE);
  }

  private omitOrderOfStarts(): void {
    const waiting = this.members.filter((member) => this.waitsForMember(member)).map(({ name }) => name);
    const list = `[${waiting.join(', ')}]`;
    this.omit(
      'the order of starts',
      waiting.map((name) => `depends_on of ${name}`),
      `To start these nodes later, add "standby: ${list}" and "faults: [{ do: start, target: ${list}, at: 500ms }]".`,
    );
  }

  /** All members start at once. A simulated database is ready by then, so a wait for one changes nothing. */
  private waitsForMember(member: Member): boolean {
    const awaited = member.service?.definition.depends_on ?? [];
    const names = Array.isArray(awaited) ? awaited : Object.keys(awaited);
    return this.members.some(({ service }) => service !== undefined && names.includes(service.name));
  }

  private translate(service: ComposeService, node: string): void {
    for (const host of service.hosts) if (host !== node && isHostName(host)) this.addresses.set(host, node);
    const isShared = (source: string): boolean =>
      source !== '' &&
      this.members.filter((member) => member.service?.mounts.some((mount) => mount.source === source)).length > 1;
    const translation = new Translation(this, service);
    // A node sees its project, and has a disk of its own.
    translation.mounts(
      (mount) => translation.isInProject(mount) || (mount.type === 'volume' && !isShared(mount.source)),
    );
    translation.finish();
  }

  private checkPackages(): void {
    const inNode = this.members.filter(({ launch }) => launch?.goTargets === undefined);
    const homes = [this.project, ...inNode.map(({ home }) => home)].filter((home) => home.has('package.json'));
    const usesRoot = inNode.some(({ home }) => home.folder === this.project.folder || !home.has('package.json'));
    for (const home of new Map(homes.map((project) => [project.folder, project])).values()) {
      if (home.folder === this.project.folder && !usesRoot) continue;
      const own = new Draft(home);
      checkInstallation(own, undefined);
      this.read.push(home.path('package.json'));
      const folder = shown(home.folder) || '.';
      this.obstacles.push(
        ...own.obstacles.map((obstacle) => ({ ...obstacle, remedy: `${obstacle.remedy} in ${folder}` })),
      );
    }
  }
}

function sharesMachine({ service }: Member): boolean {
  return service === undefined || service.definition['network_mode'] === 'host';
}
