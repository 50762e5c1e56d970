import { workloadClients } from '../../../../engine/clients/client-phase.js';
import { keyOf } from '../../../../engine/operations/operation-value.js';
import { compileOperation } from '../../../../engine/clients/rounds.js';
import { mentions, variablesOf } from '../../../../engine/operations/template.js';
import { keyName, usualArguments } from '../../../../engine/clients/workload.js';
import type { Plain } from '../../../../engine/index.js';
import { kindsOf } from '../../../../engine/protocol/request-kinds.js';
import type { Bounds } from './limits/bounds.js';
import { RequestArguments } from './request-arguments.js';
import { RequestTargets } from './request-targets.js';
import {
  firstEntries,
  templateOfRequest,
  templatesOfOperation,
  type RequestTemplate,
  type SingleRequest,
  SESSION_TEMPLATE,
} from './request-templates.js';
import type { Setup } from './setup.js';
import { SessionRequests } from './session-requests.js';
import type { SessionTurn } from '../../../../engine/sessions/session-runner.js';

/** The indices of the templates at which a client of a paused run stands. */
interface ClientPosition {
  readonly open: number;
  /** The request of an operation that the client has begun, or -1. */
  readonly next: number;
}

/** The requests of a model: the scenario's operations, the start of its script, and those that a paused run has begun. */
export class ModelRequests {
  readonly templates: readonly RequestTemplate[];
  readonly arguments: RequestArguments;
  readonly targets: RequestTargets;
  readonly sessions: SessionRequests;
  /** The names of the clients that issue requests. */
  readonly clients: readonly string[];
  /** The bounds in force. A script may have fewer requests than the bounds allow, and names its own clients. */
  readonly limits: Bounds;
  /** The indices of the keys on which clients perform operations. */
  readonly keys: readonly number[];
  readonly positions = new Map<string, ClientPosition>();
  /** For each client that chooses operations, a string that it shares with the clients that can do the same. */
  readonly kinds = new Map<string, string>();

  constructor(private readonly setup: Setup) {
    const { protocol, config, bounds, pausedWorkload } = setup;
    this.targets = new RequestTargets(setup);
    this.keys = pausedWorkload?.keys ?? [0];
    const defaults = (name: string): Plain => usualArguments(name, kindsOf(protocol, name));
    const operations = (config.clients?.operations ?? []).map((spec) => compileOperation(spec, defaults));
    this.sessions = new SessionRequests(setup, this.keys);
    const listed = operations.flatMap((operation) => {
      const hasKey = operation.requests.some(({ args }) => mentions(args, '$key'));
      return (hasKey ? this.keys : [0]).flatMap((key) => templatesOfOperation(operation, key));
    });
    const generated = config.clients?.session === undefined ? listed : [SESSION_TEMPLATE];
    const script = this.scriptStart();
    this.templates = this.withBegunRequests([...generated, ...script.map((entry) => this.templateOf(entry))]);
    this.arguments = new RequestArguments(setup, this.templates);
    if (generated.length > 0) this.chooseClients(generated);
    this.clients = [...new Set([...this.kinds.keys(), ...script.map(({ client }) => client)])];
    const ofScript = { requests: Math.min(bounds.requests, script.length), clients: this.clients.length };
    this.limits = generated.length > 0 ? bounds : { ...bounds, ...ofScript };
  }

  /** True if the clients have anything to send, apart from the requests that a paused run has begun. */
  get hasRequests(): boolean {
    return this.limits.requests > 0 && this.templates.length > 0;
  }

  /** True if code makes some requests. It may treat each client, node and key in its own way. */
  get hasSession(): boolean {
    return this.templates.some(({ session }) => session !== undefined);
  }

  /** Returns the index of the client's first entry of the script after a template, or -1. */
  nextEntry(client: string, after = -1): number {
    return this.templates.findIndex(
      ({ kind, by }, i) => i > after && (kind === 'script' || kind === 'queued') && by!.includes(client),
    );
  }

  /** Returns the indices of the templates with which a client may begin an operation. */
  choicesOf(client: string): number[] {
    return this.kinds.has(client) ? choicesAmong(this.templates, client) : [];
  }

  /** True if an attempt may go to this node. If the targets follow roles, that depends on the nodes' states too. */
  mayReach(routed: RoutedAttempt, node: string): boolean {
    const { template, client, attempt, hint } = routed;
    const { route } = this.templates[template]!;
    const among = this.among(routed);
    // An entry of the script can only narrow the targets that its session gives.
    if (among !== undefined && (route.length === 0 || !route.every((name) => among.includes(name))))
      return among.includes(node);
    if (route[Math.min(attempt, route.length) - 1] === node) return true;
    if (!this.isByPolicy(routed)) return false;
    return this.targets.of(client).includes(node) || (hint === node && this.targets.followsRedirects);
  }

  /**
   * True if the target policy may choose the node of an attempt. A repro names only the attempts that its own run has
   * made, so a paused run may leave its route after those.
   */
  isByPolicy(routed: RoutedAttempt): boolean {
    if (this.among(routed) !== undefined) return false;
    const { template, attempt } = routed;
    const { route } = this.templates[template]!;
    return route.length === 0 || (this.setup.origin !== null && attempt > route.length);
  }

  /** True if the requests treat this node differently from the others. */
  singlesOut(node: string): boolean {
    const { targets, templates, setup } = this;
    const isPreferred = (nodes: readonly string[]): boolean => nodes.length < setup.nodes.count && nodes.includes(node);
    if (this.hasSession) return true;
    if (templates.some(({ args, route, among }) => mentions([args, route, among], node))) return true;
    if (templates.every(({ route }) => route.length > 0)) return false;
    return targets.followsRoles || this.clients.some((client) => isPreferred(targets.of(client)));
  }

  /** False if no request can have this key. */
  mayAccess(key: unknown): boolean {
    if (this.hasSession) return true;
    return this.templates.some((template) => {
      const written = keyOf(template.args) as Plain;
      if (written === '$key') return key === keyName(template.key);
      return variablesOf(written).length > 0 || written === key;
    });
  }

  private among({ template, turn }: RoutedAttempt): readonly string[] | undefined {
    return turn?.target === undefined ? this.templates[template]!.among : [turn.target].flat();
  }

  private templateOf(request: SingleRequest): RequestTemplate {
    return templateOfRequest(request, this.setup.protocol, this.setup.nodes.ids);
  }

  private scriptStart(): SingleRequest[] {
    const { config, bounds, pausedWorkload } = this.setup;
    const written = (config.script ?? []).toSorted((a, b) => a.at - b.at);
    const script = pausedWorkload?.unsent ?? written.map((entry): SingleRequest => ({ ...entry, kind: 'script' }));
    const busy = (pausedWorkload?.clients ?? []).filter(({ open }) => open !== undefined).map(({ name }) => name);
    return firstEntries(script, bounds.requests, busy);
  }

  /** Appends the requests and operations that the clients of a paused run have begun, and notes their positions. */
  private withBegunRequests(usual: readonly RequestTemplate[]): RequestTemplate[] {
    const templates = [...usual];
    for (const { name, open, round } of this.setup.pausedWorkload?.clients ?? []) {
      const next = round === undefined ? -1 : templates.length + round.at;
      const rest = round === undefined ? [] : templatesOfOperation(round.operation, round.key);
      templates.push(...rest.map((template): RequestTemplate => ({ ...template, kind: 'sequel' })));
      const isSingle = open !== undefined && round?.isOpen !== true;
      this.positions.set(name, { next, open: isSingle ? templates.length : next });
      if (isSingle) templates.push(this.templateOf(open));
    }
    return templates;
  }

  /**
   * Clients can differ in their operations and in their nodes. The model gets up to `bounds.clients` of each kind that the
   * scenario has, and all clients of a paused run.
   */
  private chooseClients(generated: readonly RequestTemplate[]): void {
    const { config, bounds, origin } = this.setup;
    const inScenario = workloadClients(config.clients);
    const areAlike = !this.targets.tiesClients && !this.hasSession && generated.every(({ by }) => by === undefined);
    const ofPausedRun = origin === null ? 0 : inScenario;
    const counts = new Map<string, number>();
    for (let i = 0; i < (areAlike ? Math.max(bounds.clients, ofPausedRun) : inScenario); i++) {
      const client = `c${i + 1}`;
      const choices = choicesAmong(generated, client);
      const kind = JSON.stringify([choices, this.targets.of(client)]);
      const count = counts.get(kind) ?? 0;
      if (choices.length === 0 || (count >= bounds.clients && i >= ofPausedRun)) continue;
      counts.set(kind, count + 1);
      this.kinds.set(client, kind);
    }
  }
}

/** The fields of an attempt that decide where it may go. */
interface RoutedAttempt {
  readonly template: number;
  readonly client: string;
  readonly attempt: number;
  readonly hint: string | null;
  readonly turn?: SessionTurn;
}

function choicesAmong(templates: readonly RequestTemplate[], client: string): number[] {
  return templates.flatMap(({ kind, by }, i) => (kind === 'choose' && (by?.includes(client) ?? true) ? i : []));
}
