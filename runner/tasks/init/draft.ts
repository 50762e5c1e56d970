import { relative } from 'node:path';
import type { Obstacle } from '../../../report/json/init-report.js';
import { POSTGRES, type Backend } from './backends.js';
import type { Project } from './project.js';

export const FOLDER = 'splitbrain';
export const APP_NODE = 'web';
export const SETUP_SECONDS = 5;

export interface ServiceNode {
  readonly name: string;
  readonly backend: Backend;
  readonly options: { database?: string; user?: string; password?: string; init?: string[] };
  /** True if a variable or an address leads the application to this node. */
  isReached: boolean;
}

/** An obstacle that the manifests show. It stands until a scenario replaces its packages or overrides its variable. */
export interface ManifestObstacle extends Obstacle {
  readonly packages?: readonly string[];
  readonly variable?: readonly [name: string, value: string];
  /** The obstacle concerns only a scenario that runs this command. */
  readonly command?: string;
}

/** A scenario that has not been written yet. The manifests fill it, and trial runs amend it. */
export class Draft {
  /** The commands of the application's node, in order. The last one starts the server. */
  readonly commands: string[] = [];
  envFile: string | undefined;
  sample: ReadonlyMap<string, string> = new Map();
  /** The variables that differ from the sample. */
  readonly env = new Map<string, string>();
  readonly services: ServiceNode[] = [];
  /** The node for each outside host. */
  readonly stubs = new Map<string, string>();
  readonly addresses = new Map<string, string>();
  /** The text of further files, by name. */
  readonly files = new Map<string, string>();
  port = 3000;
  setupSeconds = SETUP_SECONDS;
  readonly read: string[] = [];
  readonly obstacles: ManifestObstacle[] = [];
  readonly notes: string[] = [];

  constructor(readonly project: Project) {}

  get variables(): Map<string, string> {
    return new Map([...this.sample, ...this.env]);
  }

  get nodes(): string[] {
    return [APP_NODE, ...this.services.map(({ name }) => name), ...this.stubs.values()];
  }

  set(name: string, value: string): void {
    if (this.sample.get(name) === value) this.env.delete(name);
    else this.env.set(name, value);
  }

  /** Converts a path in the project to one that is relative to the scenario. */
  pathTo(file: string): string {
    return relative(this.project.path(FOLDER), this.project.path(file)).replaceAll('\\', '/');
  }

  find(backend: Backend): ServiceNode | undefined {
    return this.services.find((one) => one.backend === backend);
  }

  add(backend: Backend, name = backend.service!.node): ServiceNode {
    const node = { name: nodeName(name, this.nodes), backend, options: {}, isReached: false };
    this.services.push(node);
    return node;
  }

  /** Leads the connections to an address to a node. */
  route(host: string, port: number, node: ServiceNode): void {
    const { ports } = node.backend;
    node.isReached = true;
    if (host === node.name && ports.includes(port)) return;
    this.addresses.set(addressText(host, port), ports.includes(port) ? node.name : `${node.name}:${ports[0]}`);
  }

  /** Returns a URL that leads to a backend, and adds its node if there is none. */
  urlOf(backend: Backend): string {
    const node = this.find(backend) ?? this.add(backend);
    const { user = 'postgres', database = user } = node.options;
    const address = `${node.name}:${backend.ports[0]}`;
    node.isReached = true;
    if (backend !== POSTGRES) return `${backend.service!.name}://${address}`;
    return `postgres://${encodeURIComponent(user)}:password@${address}/${encodeURIComponent(database)}`;
  }

  stub(host: string, port?: number): void {
    if (!this.stubs.has(host)) this.stubs.set(host, stubName(host, this.nodes));
    this.addresses.set(...stubAddress(host, port, this.stubs.get(host)!));
  }
}

export function isLocal(host: string): boolean {
  return /^((.*\.)?localhost|127(\.\d+){3}|0\.0\.0\.0|\[?::1?\]?)$/i.test(host);
}

export function addressText(host: string, port: number): string {
  return `${isLocal(host) ? 'localhost' : host}:${port}`;
}

/** Returns the entry of `addresses` for a stub, which listens on ports 80 and 443. */
export function stubAddress(host: string, port: number | undefined, node: string): [string, string] {
  return [undefined, 80, 443].includes(port) ? [host, node] : [addressText(host, port!), `${node}:80`];
}

/** Returns `stripe` for `api.stripe.com`. */
export function stubName(host: string, taken: readonly string[]): string {
  const name = host.replace(/^(api|www)\.(?=.*\.)/, '').replace(/(\.example)?\.[a-z]+$/, '');
  return nodeName(name, [...taken, 'client', 'migrate']);
}

function nodeName(wanted: string, taken: readonly string[]): string {
  const plain = wanted
    .toLowerCase()
    .replace(/[^a-z\d]+/g, '-')
    .slice(0, 24)
    .replace(/^-|-$/g, '');
  // Clients are named c1, c2 and so on.
  const base = /^(?!c\d+$)[a-z]/.test(plain) ? plain : `host-${plain}`;
  let name = base;
  for (let i = 2; taken.includes(name); i++) name = `${base}-${i}`;
  return name;
}
