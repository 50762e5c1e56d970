import type { Endpoint, InternedString } from '../kernel/numbers.js';
import { DEFAULT_CHOICE, type Choices } from '../random/choices.js';
import { LatencyOnlyLinks } from './latency-only-links.js';
import { Links, type Link, type Names, type NetworkOptions, type Route, type TypeNames } from './links.js';
import { US_PER_SECOND, type Micros } from '../time.js';

/** A connection breaks if one message needs more retransmissions than this. */
const RETRANSMITS_MAX = 8;

export const HELD = -1;
/** Returned by `offer` for a message that is lost, corrupted, duplicated, held or sent over a connection. */
export const SLOW_PATH = -2;

/** The passage of a message through a link whose bandwidth is limited. */
export interface Transmission {
  /** The bytes that were unsent when the departure was calculated. */
  readonly bytes: number;
  /** It is 0 for a message without a limit, which waits only for the earlier ones of its connection. */
  readonly bandwidth: number;
  /** The time at which the sender hands the message to the link. */
  readonly readyAt: Micros;
  /** The time at which its last byte leaves. */
  readonly departure: Micros;
  /** The latency, with any retransmissions. */
  readonly delay: Micros;
  /** True if the message must not overtake the earlier ones, of which the last arrives at `notBefore`. */
  readonly isOrdered: boolean;
  readonly notBefore: Micros;
  readonly arrival: Micros;
}

export function transmissionTime(bytes: number, bandwidth: number): Micros {
  return Math.ceil((bytes * US_PER_SECOND) / bandwidth);
}

/**
 * Decides what happens to each message: `offer` at the time of sending, and `verdictAtDelivery` on arrival. Links,
 * rules and partitions are kept in `links`.
 */
export class Network {
  readonly links: Links;
  private readonly latencyOnly: LatencyOnlyLinks;
  // These fields are set when `offer` returns `SLOW_PATH`.
  /** The reason why the message is lost, or null. */
  lost: string | null = null;
  /** The arrival time, or `HELD`. */
  arrival: Micros = 0;
  /** The arrival time of a duplicate, or -1. */
  secondArrival: Micros = -1;
  /**
   * The random choice in [0, 1) that selects which value in the message to corrupt, or -1 if the message is not
   * corrupted.
   */
  damage = -1;
  damageNoticed = true;
  /** The connection's epoch at the time of sending, or 0 on datagram links. */
  epoch = 0;
  /** Set if a change of bandwidth must move the message's arrival. */
  transmission: Transmission | null = null;

  private releases = 0;

  constructor(
    private readonly options: NetworkOptions,
    private readonly choices: Choices,
    nameOf: Names,
    types: TypeNames,
  ) {
    this.links = new Links(options, choices, nameOf, types);
    this.latencyOnly = new LatencyOnlyLinks(this.links, choices, options.endpoints);
  }

  /**
   * Decides the outcome of a message at the time of sending.
   * @returns the latency if the message is only delayed. Otherwise returns `SLOW_PATH`, and `lost` and the related
   *   fields describe the outcome.
   */
  offer(from: Endpoint, to: Endpoint, type: InternedString, bytes: number, now: Micros): Micros {
    const latency = this.latencyOnly.latency(from, to, type);
    return latency >= 0 ? latency : this.offerSlowPath(from, to, type, bytes, now);
  }

  /** The slow path of `offer`, for links that are not in the latency-only cache. */
  private offerSlowPath(from: Endpoint, to: Endpoint, type: InternedString, bytes: number, now: Micros): Micros {
    if (from === to) return 0;
    const { links } = this;
    const far = links.latencyOfFar(from, to, type);
    if (far >= 0) return far;
    const link = links.link(from, to);
    const route = links.route(link, type);
    if (route.plain) {
      const latency = this.latency(route);
      if (!route.sampler.constant) this.latencyOnly.learn(from, to, type, route.sampler, route.latencies);
      return latency;
    }
    if (route.onlyLoses) {
      if (this.losses(route, link, type) === 0) return this.latency(route);
      this.transmission = null;
      this.lost = 'lost';
    } else this.lost = this.applyFaults(link, route, type, bytes, now);
    return SLOW_PATH;
  }

  /** @returns the reason why the message is lost, or null */
  private applyFaults(link: Link, route: Route, type: InternedString, bytes: number, now: Micros): string | null {
    this.secondArrival = -1;
    this.damage = -1;
    this.epoch = 0;
    this.transmission = null;
    if (link.partition !== null) return link.partition.name;
    const connection = link.connection;
    if (connection !== null) {
      if (!this.links.connections.canSend(connection, link.from)) return 'not connected';
      this.epoch = connection.epoch;
      this.links.connections.noteUse(connection);
    }
    // On a connection, a message must also wait behind any held message.
    const isHeld = route.hold || (connection !== null && link.held > 0);
    const departure = isHeld ? now : this.depart(link, route, bytes, now);
    let delay = 0;
    if (route.loss > 0) {
      const retransmits = this.losses(route, link, type);
      if (retransmits < 0) {
        if (connection !== null) this.links.connections.giveUp(connection);
        // A datagram that is lost on its way has still used the link.
        else if (!isHeld) this.schedule(link, route, { bytes, readyAt: now, departure, delay, isOrdered: false });
        return 'lost';
      }
      delay += retransmits * this.options.retransmit;
    }
    if (route.corrupt > 0) {
      this.corrupted(route, link, type);
      if (connection !== null && this.damage >= 0 && this.damageNoticed) {
        // The connection's checksum detects the corruption, and the segment is retransmitted.
        this.damage = -1;
        delay += this.options.retransmit;
      }
    }
    if (isHeld) {
      link.held++;
      this.arrival = HELD;
      return null;
    }
    delay += this.latency(route);
    this.schedule(link, route, { bytes, readyAt: now, departure, delay, isOrdered: connection !== null });
    this.duplicated(route, link, type, departure);
    return null;
  }

  /** Returns the time at which the last byte of a message leaves. */
  private depart(link: Link, { bandwidth }: Route, bytes: number, now: Micros): Micros {
    if (bandwidth === 0) return now;
    return (link.busyUntil = Math.max(now, link.busyUntil) + transmissionTime(bytes, bandwidth));
  }

  /** Sets `arrival` and `transmission`. */
  private schedule(
    link: Link,
    { bandwidth }: Route,
    sent: Omit<Transmission, 'bandwidth' | 'notBefore' | 'arrival'>,
  ): void {
    const notBefore = link.lastArrival;
    const arrival = (this.arrival = Math.max(sent.departure + sent.delay, sent.isOrdered ? notBefore : 0));
    if (sent.isOrdered) link.lastArrival = arrival;
    const isQueued = bandwidth > 0 || (sent.isOrdered && link.busyUntil > sent.readyAt);
    if (isQueued) this.transmission = { ...sent, bandwidth, notBefore, arrival };
  }

  /**
   * Returns the reason why a message is lost on arrival, or null if it is delivered. For example, a message is lost if
   * its link was partitioned while the message was in flight.
   */
  verdictAtDelivery(from: Endpoint, to: Endpoint, epoch: number): string | null {
    const { links } = this;
    if (links.partitions.length === 0 && epoch === 0) return null;
    if (from === to) return null;
    const link = links.link(from, to);
    const partition = links.partitionOn(link);
    if (partition !== null) return partition.name;
    if (epoch !== 0 && link.connection !== null && link.connection.epoch !== epoch) return 'connection reset';
    return null;
  }

  /**
   * Starts a pass over the held messages. Call this once, then call `release` for each held message in the order of
   * sending.
   */
  beginReleases(): void {
    this.releases++;
  }

  /**
   * Tries to release a held message, and sets `secondArrival` and `transmission`.
   * @param epoch the connection's epoch at the time of sending
   * @returns the arrival time, which never precedes that of an earlier message, or `HELD`
   */
  release(from: Endpoint, to: Endpoint, type: InternedString, epoch: number, bytes: number, now: Micros): Micros {
    this.secondArrival = -1;
    this.transmission = null;
    const link = this.links.link(from, to);
    const route = this.links.route(link, type);
    const { connection } = link;
    // The connection has broken since the message was sent. Schedule the message for now; the receiver will drop it
    // because its epoch is out of date.
    if (connection !== null && connection.epoch !== epoch) return now;
    if (route.hold || (connection !== null && link.stuckIn === this.releases)) {
      link.stuckIn = this.releases;
      return HELD;
    }
    link.held--;
    const departure = this.depart(link, route, bytes, now);
    this.schedule(link, route, { bytes, readyAt: now, departure, delay: this.latency(route), isOrdered: true });
    this.duplicated(route, link, type, departure);
    return this.arrival;
  }

  private latency({ sampler, latencies }: Route): Micros {
    return sampler.sample(sampler.constant ? 0 : this.choices.draw(latencies));
  }

  /** Returns the number of retransmissions before the message gets through, or -1 if it is lost. */
  private losses(route: Route, link: Link, type: InternedString): number {
    const stream = (route.losses ??= this.links.stream('net.loss', link, type, DEFAULT_CHOICE.last));
    if (link.connection === null) return this.choices.draw(stream) < route.loss ? -1 : 0;
    let times = 0;
    while (this.choices.draw(stream) < route.loss) if (++times > RETRANSMITS_MAX) return -1;
    return times;
  }

  /** See `NetworkOptions.arePeers`. */
  arePeers(from: Endpoint, to: Endpoint): boolean {
    return this.options.arePeers(from, to);
  }

  private duplicated(route: Route, link: Link, type: InternedString, departure: Micros): void {
    if (route.duplicate === 0 || link.connection !== null || !this.arePeers(link.from, link.to)) return;
    const stream = (route.duplicates ??= this.links.stream('net.duplicate', link, type, DEFAULT_CHOICE.last));
    if (this.choices.draw(stream) >= route.duplicate) return;
    this.secondArrival = departure + route.sampler.sample(this.choices.draw(stream));
  }

  private corrupted(route: Route, link: Link, type: InternedString): void {
    const stream = (route.corruptions ??= this.links.stream('net.corrupt', link, type, DEFAULT_CHOICE.last));
    if (this.choices.draw(stream) >= route.corrupt) return;
    this.damage = this.choices.draw(stream);
    this.damageNoticed = route.noticed;
  }
}
