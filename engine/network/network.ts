import type { Endpoint, TextNumber } from '../kernel/numbers.js';
import { DULL, type Choices } from '../random/choices.js';
import { LatencyOnlyLinks } from './latency-only-links.js';
import { Links, type Link, type Names, type NetworkOptions, type Route } from './links.js';
import { US_PER_SECOND, type Micros } from '../time.js';

/** A connection gives up after this many losses of one message. */
const RETRANSMITS_MAX = 8;

export const HELD = -1;
/** The answer of `offer` for a message that is lost, damaged, doubled or held, or that goes over a connection. */
export const MORE_HAPPENS = -2;

/**
 * Decides the fate of messages. `offer` judges a message as it is sent, `verdictAtDelivery` as it arrives. Links, rules and cuts
 * are in `links`; only links that are used exist.
 */
export class Network {
  readonly links: Links;
  private readonly latencyOnly: LatencyOnlyLinks;
  // Set by `offer` when it answers `MORE_HAPPENS`.
  /** Why it is lost, or null. */
  lost: string | null = null;
  /** When it arrives, or `HELD`. */
  arrival: Micros = 0;
  /** When a second copy arrives, or -1. */
  secondArrival: Micros = -1;
  /** The choice that picks the damaged place, or -1. */
  damage = -1;
  damageNoticed = true;
  /** The connection's epoch at sending; 0 on datagram links. */
  epoch = 0;

  private releases = 0;

  constructor(
    private readonly options: NetworkOptions,
    private readonly choices: Choices,
    nameOf: Names,
    typeName: Names,
  ) {
    this.links = new Links(options, choices, nameOf, typeName);
    this.latencyOnly = new LatencyOnlyLinks(this.links, choices, options.endpoints);
  }

  /**
   * Judges a message at sending.
   *
   * @returns its latency, where nothing else happens to it; or `MORE_HAPPENS`: then `lost` and the other fields tell its fate.
   */
  offer(from: Endpoint, to: Endpoint, type: TextNumber, bytes: number, now: Micros): Micros {
    const latency = this.latencyOnly.latency(from, to, type);
    return latency >= 0 ? latency : this.judge(from, to, type, bytes, now);
  }

  /** `offer` for a link that is not known to have nothing but latency. */
  private judge(from: Endpoint, to: Endpoint, type: TextNumber, bytes: number, now: Micros): Micros {
    if (from === to) return 0;
    const { links } = this;
    const far = links.latencyOfFar(from, to, type);
    if (far >= 0) return far;
    const link = links.link(from, to);
    const route = links.route(link, type);
    if (route.plain) {
      const latency = route.sampler.sample(this.choices.draw(route.latencies));
      this.latencyOnly.learn(from, to, type, route.sampler, route.latencies);
      return latency;
    }
    this.lost = this.judgeWithFaults(link, route, type, bytes, now);
    return MORE_HAPPENS;
  }

  /** @returns why it is lost, or null. */
  private judgeWithFaults(link: Link, route: Route, type: TextNumber, bytes: number, now: Micros): string | null {
    this.secondArrival = -1;
    this.damage = -1;
    this.epoch = 0;
    if (link.cut !== null) return link.cut.name;
    const connection = link.connection;
    if (connection !== null) {
      if (!this.links.connections.speaks(connection, link.from)) return 'not connected';
      this.epoch = connection.epoch;
    }
    let departure = now;
    if (route.bandwidth > 0) {
      departure = Math.max(now, link.busyUntil) + Math.ceil((bytes * US_PER_SECOND) / route.bandwidth);
      link.busyUntil = departure;
    }
    if (route.loss > 0) {
      const retransmits = this.losses(route, link, type);
      if (retransmits < 0) {
        if (connection !== null) this.links.connections.giveUp(connection);
        return 'lost';
      }
      departure += retransmits * this.options.retransmit;
    }
    if (route.corrupt > 0) {
      this.corrupted(route, link, type);
      if (connection !== null && this.damage >= 0 && this.damageNoticed) {
        // A connection's checksum notices, and the segment is sent again.
        this.damage = -1;
        departure += this.options.retransmit;
      }
    }
    // On a connection a message that is not held waits behind one that is.
    if (route.hold || (connection !== null && link.held > 0)) {
      link.held++;
      this.arrival = HELD;
      return null;
    }
    this.arrival = departure + this.latency(route);
    if (connection !== null) {
      if (this.arrival < link.lastArrival) this.arrival = link.lastArrival;
      link.lastArrival = this.arrival;
    } else if (route.duplicate > 0 && this.betweenNodes(link)) {
      this.duplicated(route, link, type, departure);
    }
    return null;
  }

  /** Judges a message as it arrives: one that was in flight when the link was cut is lost. */
  verdictAtDelivery(from: Endpoint, to: Endpoint, epoch: number): string | null {
    const { links } = this;
    if (links.cuts.length === 0 && epoch === 0) return null;
    if (from === to) return null;
    const link = links.link(from, to);
    const cut = links.cutOn(link);
    if (cut !== null) return cut.name;
    if (epoch !== 0 && link.connection !== null && link.connection.epoch !== epoch) return 'connection reset';
    return null;
  }

  /** Call it before the messages that are held are offered to `release`, one by one in the order of sending. */
  beginReleases(): void {
    this.releases++;
  }

  /**
   * Judges a message that was held, in the order of sending.
   *
   * @param epoch the connection's at sending
   * @returns the time of its arrival, which is not before that of an earlier message; or `HELD`.
   */
  release(from: Endpoint, to: Endpoint, type: TextNumber, epoch: number, now: Micros): Micros {
    const link = this.links.link(from, to);
    const route = this.links.route(link, type);
    const { connection } = link;
    // Lost with its connection, which the receiving end finds out.
    if (connection !== null && connection.epoch !== epoch) return now;
    if (route.hold || (connection !== null && link.stuckIn === this.releases)) {
      link.stuckIn = this.releases;
      return HELD;
    }
    link.held--;
    return (link.lastArrival = Math.max(now + this.latency(route), link.lastArrival));
  }

  private latency({ sampler, latencies }: Route): Micros {
    return sampler.sample(sampler.constant ? 0 : this.choices.draw(latencies));
  }

  /** How often a message is sent again before it gets through; -1 when it is lost. */
  private losses(route: Route, link: Link, type: TextNumber): number {
    const stream = (route.losses ??= this.links.stream('net.loss', link, type, DULL.last));
    if (link.connection === null) return this.choices.draw(stream) < route.loss ? -1 : 0;
    let times = 0;
    while (this.choices.draw(stream) < route.loss) if (++times > RETRANSMITS_MAX) return -1;
    return times;
  }

  private betweenNodes({ from, to }: Link): boolean {
    return from < this.options.clientsFrom && to < this.options.clientsFrom;
  }

  private duplicated(route: Route, link: Link, type: TextNumber, departure: Micros): void {
    const stream = (route.duplicates ??= this.links.stream('net.duplicate', link, type, DULL.last));
    if (this.choices.draw(stream) >= route.duplicate) return;
    this.secondArrival = departure + route.sampler.sample(this.choices.draw(stream));
  }

  private corrupted(route: Route, link: Link, type: TextNumber): void {
    const stream = (route.corruptions ??= this.links.stream('net.corrupt', link, type, DULL.last));
    if (this.choices.draw(stream) >= route.corrupt) return;
    this.damage = this.choices.draw(stream);
    this.damageNoticed = route.noticed;
  }
}
