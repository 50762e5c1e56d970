import type { Endpoint, TextNumber } from '../kernel/numbers.js';
import type { Choices, Stream } from '../random/choices.js';
import { Connections, type Connection } from './connections.js';
import { compileDistribution, type Distribution, type Sampler } from '../random/distribution.js';
import { LatencyStreams } from './latency-streams.js';
import type { Micros } from '../time.js';

/** What a link does to the messages on it. Every part may be left to the rule below it, down to the network's default. */
export interface LinkRule {
  /** One-way delay. */
  readonly latency?: Distribution;
  /** Probability that a message is lost. On a connection it is sent again after `retransmit` instead. */
  readonly loss?: number;
  /** Probability that a second copy arrives, at a time of its own. Never on connections. */
  readonly duplicate?: number;
  /** Probability that the content arrives damaged. */
  readonly corrupt?: number;
  /** Does the receiver's checksum notice damage, so that the message is dropped? Default true. */
  readonly corruptionNoticed?: boolean;
  /** Bytes per second; messages queue behind one another. 0 for unlimited. */
  readonly bandwidth?: number;
  /** Messages stay on the link until this ends; then they arrive in the order of sending. */
  readonly hold?: boolean;
}

/** A rule and where it holds. Endpoints are indices; an absent set means all, an absent list of types every type. */
export interface ScopedRule {
  readonly from?: ReadonlySet<number>;
  readonly to?: ReadonlySet<number>;
  readonly types?: ReadonlySet<string>;
  readonly rule: LinkRule;
}

/** Forbids messages from one endpoint to another while it lasts. */
export interface Cut {
  readonly name: string;
  blocks(from: Endpoint, to: Endpoint): boolean;
}

/** One type of message on one link: the rule in force, and the streams of its choices. */
export interface Route {
  version: number;
  /** The version in which the rules last changed. Cuts change more often, and leave the rule as it is. */
  rulesVersion: number;
  sampler: Sampler;
  loss: number;
  duplicate: number;
  corrupt: number;
  noticed: boolean;
  bandwidth: number;
  hold: boolean;
  /** A datagram that nothing but its latency can happen to. */
  plain: boolean;
  readonly latencies: Stream;
  // Made when first needed: most links never lose, double or damage anything.
  losses: Stream | null;
  duplicates: Stream | null;
  corruptions: Stream | null;
}

export interface Link {
  readonly from: Endpoint;
  readonly to: Endpoint;
  readonly routes: (Route | undefined)[];
  version: number;
  cut: Cut | null;
  /** When the last byte queued so far has left, for bandwidth. */
  busyUntil: Micros;
  /** On a connection nothing overtakes what was sent before it; nor does anything that was held on a datagram link. */
  lastArrival: Micros;
  /** Messages that stay on the link. */
  held: number;
  /** The last round of releases in which something had to stay: on a connection what follows must, too. */
  stuckIn: number;
  readonly connection: Connection | null;
}

export interface NetworkOptions {
  readonly transport: 'datagram' | 'connection';
  readonly base: LinkRule;
  readonly rules: readonly ScopedRule[];
  /** On connections: how long until a lost segment is sent again. */
  readonly retransmit: Micros;
  /** Endpoints from this index on are clients: they speak over connections, which do not duplicate. */
  readonly clientsFrom: number;
  readonly endpoints: number;
}

/** An endpoint's or a type's name by index, for labels. */
export type Names = (index: number) => string;

export const DEFAULT_LATENCY: Distribution = { uniform: [1_000, 10_000] };

/** So many endpoints have their links in flat tables. */
export const SIDE_MAX = 128;

/** The links that are used, with the rules and cuts in force on each. What changes raises `version`: links follow when used. */
export class Links {
  readonly connections = new Connections(
    (from, to) => this.reachable(from, to),
    (a, b) => this.owesNothing(a, b),
  );
  version = 1;
  private rulesVersion = 1;
  readonly cuts: Cut[] = [];
  private readonly all: (Map<number, Link> | undefined)[] = [];
  /** Links between the first endpoints, for small systems all there are: found without hashing. */
  private readonly near: (Link | undefined)[];
  private readonly side: number;
  private readonly samplers = new Map<Distribution, Sampler>();
  private readonly latencies: LatencyStreams;
  /** By type, for this version of the rules: what `commonSampler` gives. */
  private common: { readonly version: number; readonly samplers: (Sampler | null | undefined)[] };
  private readonly baseRules: ScopedRule[];
  private readonly addedRules: ScopedRule[] = [];

  constructor(
    private readonly options: NetworkOptions,
    private readonly choices: Choices,
    private readonly nameOf: Names,
    private readonly typeName: Names,
  ) {
    this.side = Math.min(options.endpoints, SIDE_MAX);
    this.near = new Array<Link | undefined>(this.side * this.side).fill(undefined);
    this.baseRules = [{ rule: options.base }, ...options.rules];
    this.latencies = new LatencyStreams(choices, (from, to, type) => this.scopeOf(from, to, type));
    this.common = { version: 0, samplers: [] };
  }

  /** The link, made on first use. */
  link(from: Endpoint, to: Endpoint): Link {
    const { side } = this;
    return (from < side && to < side ? this.near[from * side + to] : undefined) ?? this.find(from, to);
  }

  /**
   * The latency of a message beyond the first endpoints, on a link that needs no objects: nothing else can happen to the message,
   * nor has to any before it. Otherwise -1.
   */
  latencyOfFar(from: Endpoint, to: Endpoint, type: TextNumber): Micros {
    const { side } = this;
    if ((from < side && to < side) || !this.choices.plain || this.all[from]?.has(to) === true) return -1;
    const sampler = this.commonSampler(type);
    if (sampler === null || !this.reachable(from, to)) return -1;
    return sampler.sample(sampler.constant ? 0 : this.latencies.next(from, to, type));
  }

  /** Something that is in force has changed, or the way of chance has. */
  changed(): void {
    this.version++;
  }

  /** The rule in force for a type of message on a link. */
  route(link: Link, type: TextNumber): Route {
    const route = link.routes[type];
    return route !== undefined && route.version === this.version ? route : this.resolve(link, type);
  }

  /** Is a message from one endpoint to the other let through by the cuts in force? */
  reachable(from: Endpoint, to: Endpoint): boolean {
    return from === to || !this.cuts.some((cut) => cut.blocks(from, to));
  }

  /** Can any message get from one endpoint to the other? Not across a partition, nor if a rule loses or holds all of them. */
  delivers(from: Endpoint, to: Endpoint): boolean {
    if (from === to) return true;
    if (!this.reachable(from, to)) return false;
    const { loss = 0, hold = false } = this.ruleFor({ from, to }, undefined);
    return loss < 1 && !hold;
  }

  /** The cut that parts the link's ends, or null. */
  cutOn(link: Link): Cut | null {
    if (link.version !== this.version) {
      link.version = this.version;
      link.cut = this.cuts.find((cut) => cut.blocks(link.from, link.to)) ?? null;
    }
    return link.cut;
  }

  addCut(cut: Cut): void {
    this.cuts.push(cut);
    this.changed();
  }

  removeCut(cut: Cut): void {
    this.changed();
    const at = this.cuts.indexOf(cut);
    if (at >= 0) this.cuts.splice(at, 1);
  }

  addRule(rule: ScopedRule): void {
    this.addedRules.push(rule);
    this.rulesVersion = ++this.version;
  }

  removeRule(rule: ScopedRule): void {
    this.rulesVersion = ++this.version;
    const at = this.addedRules.indexOf(rule);
    if (at >= 0) this.addedRules.splice(at, 1);
  }

  /** A stream of choices about one type of message on one link. */
  stream(label: string, link: Link, type: TextNumber, dull: number): Stream {
    return this.choices.stream(label, this.scopeOf(link.from, link.to, type), dull);
  }

  private scopeOf(from: Endpoint, to: Endpoint, type: TextNumber): string {
    return `${this.nameOf(from)}>${this.nameOf(to)} ${this.typeName(type)}`;
  }

  /** What is in force from one endpoint to another; rules for single types count for that type only. */
  look(from: Endpoint, to: Endpoint, type?: string): Pick<Link, 'cut' | 'connection'> & { readonly rule: LinkRule } {
    const cut = this.cuts.find((one) => from !== to && one.blocks(from, to)) ?? null;
    const connection = this.all[from]?.get(to)?.connection ?? null;
    return { cut, connection, rule: this.ruleFor({ from, to }, type) };
  }

  private find(from: Endpoint, to: Endpoint): Link {
    const row = (this.all[from] ??= new Map());
    let link = row.get(to);
    if (link === undefined) {
      const { transport, clientsFrom } = this.options;
      const connected = transport === 'connection' && from < clientsFrom && to < clientsFrom;
      link = {
        from,
        to,
        routes: [],
        version: 0,
        cut: null,
        busyUntil: 0,
        lastArrival: 0,
        held: 0,
        stuckIn: -1,
        connection: connected ? this.connections.between(from, to) : null,
      };
      row.set(to, link);
    }
    const { side } = this;
    if (from < side && to < side) this.near[from * side + to] = link;
    return link;
  }

  private owesNothing(a: number, b: number): void {
    for (const link of [this.all[a]?.get(b), this.all[b]?.get(a)]) {
      if (link === undefined) continue;
      link.lastArrival = 0;
      // Held messages belong to the broken connection: no message of the next one waits behind them.
      link.held = 0;
    }
  }

  private resolve(link: Link, type: TextNumber): Route {
    const known = link.routes[type];
    const route = known?.rulesVersion === this.rulesVersion ? known : this.applyRules(link, type);
    const isCut = this.cutOn(link) !== null;
    route.version = this.version;
    route.plain = hasOnlyLatency(route) && !route.sampler.constant && !isCut && link.connection === null;
    return route;
  }

  private applyRules(link: Link, type: TextNumber): Route {
    const rule = this.ruleFor(link, this.typeName(type));
    const sampler = this.sampler(rule.latency ?? DEFAULT_LATENCY);
    const { loss = 0, duplicate = 0, corrupt = 0, bandwidth = 0, hold = false } = rule;
    const route: Route = link.routes[type] ?? {
      version: 0,
      rulesVersion: 0,
      sampler,
      loss: 0,
      duplicate: 0,
      corrupt: 0,
      noticed: true,
      bandwidth: 0,
      hold: false,
      plain: false,
      latencies: this.latencies.stream(link.from, link.to, type, sampler.dull),
      losses: null,
      duplicates: null,
      corruptions: null,
    };
    route.rulesVersion = this.rulesVersion;
    route.sampler = sampler;
    route.loss = loss;
    route.duplicate = duplicate;
    route.corrupt = corrupt;
    route.noticed = rule.corruptionNoticed ?? true;
    route.bandwidth = bandwidth;
    route.hold = hold;
    link.routes[type] = route;
    return route;
  }

  /** How long messages of a type take, if that is the same on all links and nothing but a cut can happen to them; or null. */
  private commonSampler(type: TextNumber): Sampler | null {
    if (this.common.version !== this.version) this.common = { version: this.version, samplers: [] };
    const { samplers } = this.common;
    const known = samplers[type];
    if (known !== undefined) return known;
    const rules = [...this.baseRules, ...this.addedRules];
    const isCommon =
      this.options.transport === 'datagram' && rules.every(({ from, to }) => from === undefined && to === undefined);
    const rule = this.ruleFor({ from: 0, to: 0 }, this.typeName(type));
    return (samplers[type] = isCommon && hasOnlyLatency(rule) ? this.sampler(rule.latency ?? DEFAULT_LATENCY) : null);
  }

  /** The last rule that says something about each part wins. */
  private ruleFor(link: Pick<Link, 'from' | 'to'>, type: string | undefined): LinkRule {
    const merged: LinkRule = {};
    for (const rules of [this.baseRules, this.addedRules]) {
      for (const scoped of rules) {
        if (scoped.from !== undefined && !scoped.from.has(link.from)) continue;
        if (scoped.to !== undefined && !scoped.to.has(link.to)) continue;
        if (scoped.types !== undefined && (type === undefined || !scoped.types.has(type))) continue;
        Object.assign(merged, scoped.rule);
      }
    }
    return merged;
  }

  private sampler(distribution: Distribution): Sampler {
    let sampler = this.samplers.get(distribution);
    if (sampler === undefined) this.samplers.set(distribution, (sampler = compileDistribution(distribution)));
    return sampler;
  }
}

function hasOnlyLatency({ loss = 0, duplicate = 0, corrupt = 0, bandwidth = 0, hold = false }: LinkRule): boolean {
  return loss === 0 && duplicate === 0 && corrupt === 0 && bandwidth === 0 && !hold;
}
