import { hasKeylessSeen } from '../../../engine/clients/keyless-seen.js';
import { engineRules } from '../../../engine/programs/runtime-version.js';
import { compileOperation } from '../../../engine/clients/rounds.js';
import { filledIn, mentions } from '../../../engine/clients/template.js';
import { isPlainRecord } from '../../../engine/clients/operation-value.js';
import { keyName, usualArguments } from '../../../engine/clients/workload.js';
import type { Plain } from '../../../engine/index.js';
import { kindsOf } from '../../../engine/protocol/request-kinds.js';
import type { Bounds } from './limits/bounds.js';
import type { ClientEvent } from './monitors/history-monitor.js';
import type { Setup } from './setup.js';

/** A request that a client may issue. */
export interface RequestTemplate {
  readonly name: string;
  readonly args: Plain;
  /** The name under which the client keeps the result. */
  readonly keep: string | undefined;
  /** The nodes that may receive the request. */
  readonly targets: readonly string[];
  /** For a script entry, its client. */
  readonly client: string | undefined;
  /** False for a request that only follows another one. */
  readonly isFirst: boolean;
  /** For each outcome, the distance in the list to the template that must follow. Absent if the operation ends. */
  readonly sequels: Readonly<Partial<Record<ClientEvent['type'], number | undefined>>>;
}

/** The requests of a model: the scenario's operations on one key, or else the start of its script. */
export class ModelRequests {
  readonly templates: readonly RequestTemplate[];
  readonly isScript: boolean;
  /** The names of the clients that issue requests. */
  readonly clients: readonly string[];
  /** The bounds in force. A script may have fewer requests than the bounds allow, and names its own clients. */
  readonly limits: Bounds;
  /** The variables whose values a client must remember between requests. */
  readonly remembered: readonly string[];
  /** True if `$seen` follows the results of requests without a key. */
  readonly isKeyless: boolean;

  constructor(private readonly setup: Setup) {
    const { protocol, config, nodes, bounds, origin } = setup;
    const { operations = [], target } = config.clients ?? {};
    const nodesIn = (names: unknown): readonly string[] => {
      const named = nodes.ids.filter((id) => [names].flat().includes(id));
      return named.length > 0 ? named : nodes.ids;
    };
    const defaults = (name: string): Plain => usualArguments(name, kindsOf(protocol, name));
    const targets = nodesIn(typeof target === 'object' ? target.nodes : undefined);
    const generated = operations.flatMap((spec) =>
      compileOperation(spec, defaults).requests.map(({ request: name, args, keep, ifFailed, ifUnknown }, i, all) => {
        const distances = { continue: i + 1 < all.length ? 1 : undefined, repeat: 0, restart: undefined };
        const sequels = {
          ok: distances.continue,
          fail: distances[ifFailed ?? 'restart'],
          info: distances[ifUnknown ?? 'restart'],
        };
        return { name, args, keep, targets, client: undefined, isFirst: i === 0, sequels };
      }),
    );
    const scripted = (config.script ?? [])
      .filter(({ at }) => origin === null || at > origin.now)
      .toSorted((a, b) => a.at - b.at)
      .slice(0, bounds.requests)
      .map(({ request: name, args, keep, client, target: first }) => {
        const given = args ?? (kindsOf(protocol, name) === undefined ? {} : defaults(name));
        return { name, args: given, keep, targets: nodesIn(first), client, isFirst: true, sequels: {} };
      });
    this.isScript = generated.length === 0;
    this.templates = this.isScript ? scripted : generated;
    this.clients = this.isScript
      ? [...new Set(scripted.map(({ client }) => client))]
      : Array.from({ length: bounds.clients }, (_, i) => `c${i + 1}`);
    this.limits = this.isScript ? { ...bounds, requests: scripted.length, clients: this.clients.length } : bounds;
    this.isKeyless = engineRules(config.runtimeVersion).keylessSeen && hasKeylessSeen(config);
    this.remembered = [
      ...['$seen', '$context'].filter((name) => this.mentions(name)),
      ...this.templates.flatMap(({ keep }) => (keep === undefined ? [] : `$${keep}`)),
    ];
  }

  /** True if the requests treat this node differently from the others. */
  singlesOut(node: string): boolean {
    const { count } = this.setup.nodes;
    return (
      this.mentions(node) || this.templates.some(({ targets }) => targets.length < count && targets.includes(node))
    );
  }

  /**
   * Returns the possible arguments of a request. There are several if the template mentions `$node`.
   * @param unique the first value for `$unique`
   */
  argumentsOf({ args }: RequestTemplate, unique: number, variables: Readonly<Record<string, Plain>>): Plain[] {
    const { ids } = this.setup.nodes;
    return (mentions(args, '$node') ? ids : [null]).map((node) => {
      let next = unique;
      return filledIn(args, (variable) => {
        if (variable === '$key') return keyName(0);
        if (variable === '$unique') return next++;
        if (variable === '$node') return node;
        const [name, ...fields] = variable.split('.');
        return fields.reduce((value, field) => (isPlainRecord(value) ? value[field] : null), variables[name!]) ?? null;
      });
    });
  }

  /** Returns the number of unique values that a request consumes. */
  uniquesIn({ args }: RequestTemplate): number {
    let count = 0;
    filledIn(args, (variable) => (count += Number(variable === '$unique')));
    return count;
  }

  private mentions(text: string): boolean {
    return this.templates.some(({ args }) => mentions(args, text));
  }
}
