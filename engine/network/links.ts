import type { Interner } from '../kernel/interner.js';
import type { Endpoint, InternedString } from '../kernel/numbers.js';
import type { Choices, Stream } from '../random/choices.js';
import { Connections, type Connection } from './connections.js';
import { compileDistribution, type Distribution, type Sampler } from '../random/distribution.js';
import { LatencyStreams } from './latency-streams.js';
import { ANY_MESSAGE } from '../programs/operating-system.js';
import type { Micros } from '../time.js';

/**
 * The behaviour of a link. A field that is omitted is inherited from earlier rules, and ultimately from the network's
 * default.
 */
export interface LinkRule {
  /** The one-way delay in microseconds. Default: uniform from 1 to 10 ms. */
  readonly latency?: Distribution;
  /** The probability that a message is lost. On a connection, it is retransmitted after `retransmit` instead. */
  readonly loss?: number;
  /** The probability that a second copy arrives, with its own delay. Connections never duplicate messages. */
  readonly duplicate?: number;
  /** The probability that the content is corrupted. */
  readonly corrupt?: number;
  /** True if the receiver's checksum detects corruption and drops the message. Default true. */
  readonly corruptionNoticed?: boolean;
  /** The bandwidth in bytes per second; messages queue behind each other. Default 0 (unlimited). */
  readonly bandwidth?: number;
  /** Holds messages on the link until the rule ends, and then delivers them in the order in which they were sent. */
  readonly hold?: boolean;
}

/** A rule and the endpoints and message types that it applies to. An absent set matches everything. */
export interface ScopedRule {
  readonly from?: ReadonlySet<number> | undefined;
  readonly to?: ReadonlySet<number> | undefined;
  readonly types?: ReadonlySet<string> | undefined;
  readonly rule: LinkRule;
}

/** Blocks messages between certain endpoints while it is active. */
export interface ActivePartition {
  readonly name: string;
  blocks(from: Endpoint, to: Endpoint): boolean;
}

/** The effective rule and the random streams for one message type on one link. */
export interface Route {
  version: number;
  /**
   * The value of `Links.version` at the last rule change. It is tracked separately from `version` because partitions
   * change more often than rules, and a partition change does not require the rules to be merged again.
   */
  rulesVersion: number;
  /** The merged rule from which the following fields were read. */
  rule: LinkRule;
  sampler: Sampler;
  loss: number;
  duplicate: number;
  corrupt: number;
  noticed: boolean;
  bandwidth: number;
  hold: boolean;
  /** True for a datagram route that only adds latency, and never drops, duplicates, corrupts or holds a message. */
  plain: boolean;
  /** True for a route that would be plain, if it lost no messages. */
  onlyLoses: boolean;
  readonly latencies: Stream;
  // These streams are created on first use, because most links never lose, duplicate or corrupt a message.
  losses: Stream | null;
  duplicates: Stream | null;
  corruptions: Stream | null;
}

export interface Link {
  readonly from: Endpoint;
  readonly to: Endpoint;
  readonly routes: (Route | undefined)[];
  version: number;
  partition: ActivePartition | null;
  /** The time at which the last queued byte leaves, if bandwidth is limited. */
  busyUntil: Micros;
  /**
   * The earliest time at which the next message may arrive. This keeps the messages of a connection in order, and keeps
   * held datagrams in order when they are released.
   */
  lastArrival: Micros;
  /** The number of messages held on the link. */
  held: number;
  /**
   * The number of the most recent `rulesChanged` pass in which a message on this link could not be released. On a
   * connection, that pass must also keep holding all later messages, to preserve their order.
   */
  stuckIn: number;
  readonly connection: Connection | null;
  /** The result of `Links.loss` without partitions, and the rules' version for which it holds. */
  loss: number;
  lossVersion: number;
}

export interface NetworkOptions {
  /** Returns true if a node talks to its peers over connections. Null if no node does. */
  readonly usesConnections: ((node: Endpoint) => boolean) | null;
  readonly base: LinkRule;
  readonly rules: readonly ScopedRule[];
  /** For connections: the delay before a lost segment is retransmitted. */
  readonly retransmit: Micros;
  /**
   * True for two nodes that exchange protocol messages. Other links carry the requests of a client or of another part,
   * and their replies, which travel as datagrams that are never duplicated.
   */
  readonly arePeers: (from: Endpoint, to: Endpoint) => boolean;
  readonly endpoints: number;
  /** Set if the run may have twins. A rule for a node also applies to its twin. */
  readonly originalOf?: ((endpoint: Endpoint) => Endpoint) | undefined;
}

/** Returns the name of an endpoint or a message type, for use in the names of random streams. */
export type Names = (index: number) => string;
export type TypeNames = Pick<Interner, 'text' | 'base'>;

export const DEFAULT_LATENCY: Distribution = { uniform: [1_000, 10_000] };

/** Links between endpoints with indices below this limit are stored in flat arrays. */
export const SIDE_MAX = 128;

/**
 * The links in use, with their active rules and partitions. Each change increments `version`, and links update lazily
 * when they are next used.
 */
export class Links {
  readonly connections = new Connections(
    (from, to) => this.reachable(from, to),
    (a, b) => this.resetOrdering(a, b),
  );
  private onChange: (() => void) | null = null;
  version = 1;
  private rulesVersion = 1;
  readonly partitions: ActivePartition[] = [];
  private readonly all: (Map<number, Link> | undefined)[] = [];
  /**
   * A flat array of the links between the first `SIDE_MAX` endpoints, which avoids map lookups. In a small system it
   * holds every link.
   */
  private readonly near: (Link | undefined)[];
  private readonly side: number;
  private readonly samplers = new Map<Distribution, Sampler>();
  private readonly latencies: LatencyStreams;
  /** Caches the result of `commonSampler` by message type, for the current version. */
  private common: { readonly version: number; readonly samplers: (Sampler | null | undefined)[] };
  /** The rules of the configuration, followed by those of the active faults. */
  private readonly rules: ScopedRule[];

  constructor(
    private readonly options: NetworkOptions,
    private readonly choices: Choices,
    private readonly nameOf: Names,
    private readonly types: TypeNames,
  ) {
    this.side = Math.min(options.endpoints, SIDE_MAX);
    this.near = new Array<Link | undefined>(this.side * this.side).fill(undefined);
    this.rules = [...options.rules];
    this.latencies = new LatencyStreams(choices, (from, to, type) => this.scopeOf(from, to, type));
    this.common = { version: 0, samplers: [] };
  }

  /** Returns the link, creating it on first use. */
  link(from: Endpoint, to: Endpoint): Link {
    const { side } = this;
    return (from < side && to < side ? this.near[from * side + to] : undefined) ?? this.find(from, to);
  }

  /**
   * A fast path for links that are not in the flat `near` array. If no message on the link, including this one, has
   * been affected by anything other than latency, returns the latency without allocating a `Link`. Otherwise returns
   * -1.
   */
  latencyOfFar(from: Endpoint, to: Endpoint, type: InternedString): Micros {
    const { side } = this;
    if ((from < side && to < side) || !this.choices.plain || this.all[from]?.has(to) === true) return -1;
    const sampler = this.commonSampler(type);
    if (sampler === null || !this.reachable(from, to)) return -1;
    return sampler.sample(sampler.constant ? 0 : this.latencies.next(from, to, this.types.base(type)));
  }

  /** Lets further messages arrive from `time` on, because those in flight have been brought forward to it. */
  expectArrivalsBy(time: Micros): void {
    const far = this.all.flatMap((links) => [...(links?.values() ?? [])]);
    for (const link of [...this.near, ...far])
      if (link !== undefined) link.lastArrival = Math.min(link.lastArrival, time);
  }

  /** Invalidates cached routes after a change to the partitions or the random streams. */
  changed(): void {
    this.version++;
  }

  /** Returns the effective rule for a message type on a link. */
  route(link: Link, type: InternedString): Route {
    const route = link.routes[type];
    return route !== undefined && route.version === this.version ? route : this.resolve(link, type);
  }

  /** True if no active partition blocks messages from one endpoint to the other. */
  reachable(from: Endpoint, to: Endpoint): boolean {
    return from === to || this.blocking(from, to) === null;
  }

  /**
   * True if some message can get from one endpoint to the other: there is no partition, and no rule drops or holds
   * everything.
   */
  delivers(from: Endpoint, to: Endpoint): boolean {
    if (from === to) return true;
    if (!this.reachable(from, to)) return false;
    const { loss = 0, hold = false } = this.ruleFor({ from, to }, undefined);
    return loss < 1 && !hold;
  }

  /** Returns the probability that a message is lost or corrupted, if no rule names its type. */
  loss(from: Endpoint, to: Endpoint): number {
    if (from === to) return 0;
    const link = this.link(from, to);
    if (link.lossVersion !== this.rulesVersion) {
      const { loss = 0, corrupt = 0 } = this.ruleFor(link, undefined);
      link.loss = 1 - (1 - loss) * (1 - corrupt);
      link.lossVersion = this.rulesVersion;
    }
    return this.partitionOn(link) === null ? link.loss : 1;
  }

  /** Returns the partition that blocks the link, or null. */
  partitionOn(link: Link): ActivePartition | null {
    if (link.version !== this.version) {
      link.version = this.version;
      link.partition = this.blocking(link.from, link.to);
    }
    return link.partition;
  }

  private blocking(from: Endpoint, to: Endpoint): ActivePartition | null {
    for (const partition of this.partitions) if (partition.blocks(from, to)) return partition;
    return null;
  }

  addPartition(partition: ActivePartition): void {
    this.partitions.push(partition);
    this.changed();
    this.onChange?.();
  }

  removePartition(partition: ActivePartition): void {
    this.changed();
    const at = this.partitions.indexOf(partition);
    if (at >= 0) this.partitions.splice(at, 1);
    this.onChange?.();
  }

  /** Sets the function that is called when a partition or a rule is added or removed. See `Interner.watch`. */
  watch(onChange: () => void): void {
    this.onChange = onChange;
  }

  addRule(rule: ScopedRule): void {
    this.rules.push(rule);
    this.rulesVersion = ++this.version;
    this.onChange?.();
  }

  removeRule(rule: ScopedRule): void {
    this.rulesVersion = ++this.version;
    const at = this.rules.indexOf(rule);
    if (at >= 0) this.rules.splice(at, 1);
    this.onChange?.();
  }

  /** Replaces one of the configuration's rules. */
  replaceRule(index: number, rule: ScopedRule): void {
    this.rules[index] = rule;
    this.rulesVersion = ++this.version;
    this.onChange?.();
  }

  /** Returns the random stream for one message type on one link. A refined type shares that of its base. */
  stream(label: string, link: Link, type: InternedString, defaultChoice: number): Stream {
    return this.choices.sharedStream(label, this.scopeOf(link.from, link.to, this.types.base(type)), defaultChoice);
  }

  private scopeOf(from: Endpoint, to: Endpoint, type: InternedString): string {
    return `${this.nameOf(from)}>${this.nameOf(to)} ${this.types.text(type)}`;
  }

  /** Returns the current state of a link. Rules limited to certain message types apply only if `type` matches. */
  look(
    from: Endpoint,
    to: Endpoint,
    type?: string,
  ): Pick<Link, 'partition' | 'connection'> & { readonly rule: LinkRule } {
    const partition = from === to ? null : this.blocking(from, to);
    const connection = this.all[from]?.get(to)?.connection ?? null;
    return { partition, connection, rule: this.ruleFor({ from, to }, type) };
  }

  private find(from: Endpoint, to: Endpoint): Link {
    const row = (this.all[from] ??= new Map());
    let link = row.get(to);
    if (link === undefined) {
      const { usesConnections, arePeers } = this.options;
      const connected = usesConnections !== null && arePeers(from, to) && usesConnections(from);
      link = {
        from,
        to,
        routes: [],
        version: 0,
        partition: null,
        busyUntil: 0,
        lastArrival: 0,
        held: 0,
        stuckIn: -1,
        loss: 0,
        lossVersion: 0,
        connection: connected ? this.connections.between(from, to) : null,
      };
      row.set(to, link);
    }
    const { side } = this;
    if (from < side && to < side) this.near[from * side + to] = link;
    return link;
  }

  private resetOrdering(a: number, b: number): void {
    for (const link of [this.all[a]?.get(b), this.all[b]?.get(a)]) {
      if (link === undefined) continue;
      link.lastArrival = 0;
      // Held messages belong to the broken connection, so messages on the next connection do not wait for them.
      link.held = 0;
      link.busyUntil = 0;
    }
  }

  private resolve(link: Link, type: InternedString): Route {
    const known = link.routes[type];
    const isCurrent = known?.rulesVersion === this.rulesVersion;
    const rule = isCurrent ? known.rule : this.ruleFor(link, ...this.namesOf(type));
    const route = known?.rule === rule ? known : this.applyRule(link, type, rule);
    route.rulesVersion = this.rulesVersion;
    const isBlocked = this.partitionOn(link) !== null;
    route.version = this.version;
    const isSimple = hasOnlyLatencyAndLoss(route) && !isBlocked && link.connection === null;
    route.plain = isSimple && route.loss === 0;
    route.onlyLoses = isSimple && route.loss > 0;
    return route;
  }

  private applyRule(link: Link, type: InternedString, rule: LinkRule): Route {
    const base = this.types.base(type);
    const sampler = this.sampler(rule.latency ?? DEFAULT_LATENCY);
    const { loss = 0, duplicate = 0, corrupt = 0, bandwidth = 0, hold = false } = rule;
    const route: Route = link.routes[type] ?? {
      version: 0,
      rulesVersion: 0,
      rule,
      sampler,
      loss: 0,
      duplicate: 0,
      corrupt: 0,
      noticed: true,
      bandwidth: 0,
      hold: false,
      plain: false,
      onlyLoses: false,
      latencies:
        base === type
          ? this.latencies.stream(link.from, link.to, type, sampler.defaultDraw)
          : this.route(link, base).latencies,
      losses: null,
      duplicates: null,
      corruptions: null,
    };
    route.rule = rule;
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

  /**
   * Returns the latency sampler for a message type if all links use the same one, and if no rule can drop, duplicate,
   * corrupt, throttle or hold such a message. Otherwise returns null. Partitions are not considered.
   */
  private commonSampler(type: InternedString): Sampler | null {
    if (this.common.version !== this.version) this.common = { version: this.version, samplers: [] };
    const { samplers } = this.common;
    const known = samplers[type];
    if (known !== undefined) return known;
    const isCommon =
      this.options.usesConnections === null &&
      this.rules.every(({ from, to }) => from === undefined && to === undefined);
    const rule = this.ruleFor({ from: 0, to: 0 }, ...this.namesOf(type));
    return (samplers[type] = isCommon && hasOnlyLatency(rule) ? this.sampler(rule.latency ?? DEFAULT_LATENCY) : null);
  }

  private namesOf(type: InternedString): [name: string, base: string] {
    return [this.types.text(type), this.types.text(this.types.base(type))];
  }

  /**
   * Merges the matching rules. For each field, the last rule that sets it wins. Most links match only the default rule,
   * which is returned as it is.
   */
  private ruleFor(link: Pick<Link, 'from' | 'to'>, type: string | undefined, base = type): LinkRule {
    let merged = this.options.base;
    const from = this.options.originalOf?.(link.from) ?? link.from;
    const to = this.options.originalOf?.(link.to) ?? link.to;
    for (const scoped of this.rules) {
      if (scoped.from !== undefined && !scoped.from.has(link.from) && !scoped.from.has(from)) continue;
      if (scoped.to !== undefined && !scoped.to.has(link.to) && !scoped.to.has(to)) continue;
      if (scoped.types !== undefined && !includesType(scoped.types, type) && !includesType(scoped.types, base))
        continue;
      merged = Object.assign({}, merged, scoped.rule);
    }
    return merged;
  }

  private sampler(distribution: Distribution): Sampler {
    let sampler = this.samplers.get(distribution);
    if (sampler === undefined) this.samplers.set(distribution, (sampler = compileDistribution(distribution)));
    return sampler;
  }
}

function includesType(types: ReadonlySet<string>, type: string | undefined): boolean {
  return types.has(ANY_MESSAGE) || (type !== undefined && types.has(type));
}

function hasOnlyLatency(rule: LinkRule): boolean {
  return (rule.loss ?? 0) === 0 && hasOnlyLatencyAndLoss(rule);
}

function hasOnlyLatencyAndLoss({ duplicate = 0, corrupt = 0, bandwidth = 0, hold = false }: LinkRule): boolean {
  return duplicate === 0 && corrupt === 0 && bandwidth === 0 && !hold;
}
