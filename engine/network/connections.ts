import type { Endpoint, EventId } from '../kernel/numbers.js';
import type { Plain } from '../protocol/shape.js';
import type { Micros } from '../time.js';

const FIRST_EPOCH = 1;
/** The result of `sendingEpoch` for an end that cannot send. */
export const NOT_CONNECTED = 0;

/** The state that both directions of a connection share. */
export interface Connection {
  readonly a: number;
  readonly b: number;
  /** Incremented on each reset. Messages from an earlier epoch are lost. */
  epoch: number;
  open: boolean;
  /** While the connection is being re-established, the time at which that attempt ends. */
  opensAt: Micros | undefined;
  /**
   * The latest epoch that each end knows about. An end that has not yet handled a reset still sends on the old
   * connection.
   */
  knownToA: number;
  knownToB: number;
  /** The position of its latest message among those of all connections, or 0. */
  lastUse: number;
}

/** The message that has triggered a fault. Only a run with programs keeps its body. */
export interface TriggerMessage {
  readonly from: Endpoint;
  readonly to: Endpoint;
  readonly body: Plain;
}

/** One direction of a connection between handlers or programs, as a fault sees it. */
export interface OpenConnection {
  readonly from: Endpoint;
  readonly to: Endpoint;
  /** Set for programs, which may have several connections between the same nodes. */
  readonly name?: string;
  /** True if the connection has carried the triggering message, in either direction. */
  readonly isTrigger: boolean;
  /** @param keep the fraction of the bytes in flight in this direction that still arrive */
  reset(keep: number, event: EventId): void;
  /** Set for programs. Holds back the bytes in flight in this direction, until the returned function is called. */
  readonly hold?: () => () => void;
}

/** Tells `Connections` which endpoints are running, and receives its reports of connection failures. */
export interface ConnectionSupervisor {
  up(index: number): boolean;
  /** Called when a new connection cannot be established. */
  refused(connection: Connection): void;
  /**
   * Called when a connection breaks because a message ran out of retransmissions, rather than because of a partition.
   */
  gaveUp(connection: Connection): void;
}

/** The connections between nodes. Each is created when its link is first used. Datagram links have none. */
export class Connections {
  supervisor: ConnectionSupervisor | null = null;
  private readonly all = new Map<string, Connection>();
  private uses = 0;

  /**
   * @param reachable returns true if no active partition blocks the direction
   * @param broken called when a connection breaks, to reset the ordering state of its two links
   */
  constructor(
    private readonly reachable: (from: Endpoint, to: Endpoint) => boolean,
    private readonly broken: (a: number, b: number) => void,
  ) {}

  /** Returns the connection between two nodes, creating it if necessary. */
  between(from: Endpoint, to: Endpoint): Connection {
    const key = keyOf(from, to);
    const known = this.all.get(key);
    if (known !== undefined) return known;
    const [a, b] = from < to ? [from, to] : [to, from];
    const epoch = FIRST_EPOCH;
    const connection = { a, b, epoch, open: true, opensAt: undefined, knownToA: epoch, knownToB: epoch, lastUse: 0 };
    this.all.set(key, connection);
    const { supervisor } = this;
    if (supervisor !== null && !this.possible(connection)) {
      this.break(connection);
      supervisor.refused(connection);
    }
    return connection;
  }

  /**
   * Closes the connections that a partition or a crash has broken, and finds the closed connections that can be
   * re-established.
   * @param opening called for each connection that can be re-established; it returns the time at which it will call
   *   `open`, once both ends have had time to notice the reset
   */
  update(broke: (c: Connection) => void, opening: (c: Connection) => Micros): void {
    for (const connection of this.all.values()) {
      this.skipResetForDownEnds(connection);
      const possible = this.possible(connection);
      if (connection.open && !possible) {
        this.break(connection);
        broke(connection);
      } else if (!connection.open && possible && connection.opensAt === undefined) {
        connection.opensAt = opening(connection);
      }
    }
  }

  /**
   * Completes a reconnection.
   * @returns true if the connection is now open
   */
  open(connection: Connection): boolean {
    connection.opensAt = undefined;
    return (connection.open = this.possible(connection));
  }

  /** Records that one end has learned of a reset. */
  heard(connection: Connection, end: number, epoch: number): void {
    if (end === connection.a) connection.knownToA = Math.max(connection.knownToA, epoch);
    else connection.knownToB = Math.max(connection.knownToB, epoch);
  }

  /**
   * Breaks a connection after a message has run out of retransmissions. Delivering later messages without the lost one
   * would violate the ordering guarantee.
   */
  giveUp(connection: Connection): void {
    this.break(connection);
    this.supervisor?.gaveUp(connection);
  }

  noteUse(connection: Connection): void {
    connection.lastUse = ++this.uses;
  }

  /**
   * Lists both directions of each open connection, beginning with the one that was used last. Handlers exchange no
   * bytes, so a reset loses all that is in flight.
   */
  list(message: TriggerMessage | undefined): OpenConnection[] {
    const all = [...this.all].sort(([, a], [, b]) => b.lastUse - a.lastUse);
    return all.flatMap(([key, connection]) => {
      const { a, b, open } = connection;
      const isTrigger = message !== undefined && key === keyOf(message.from, message.to);
      const reset = (): void => this.giveUp(connection);
      return open ? [a, b].map((from) => ({ from, to: from === a ? b : a, isTrigger, reset })) : [];
    });
  }

  /** Closes the connection. Messages in flight are lost and are not redelivered after a reconnection. */
  private break(connection: Connection): void {
    connection.open = false;
    connection.epoch++;
    this.skipResetForDownEnds(connection);
    this.broken(connection.a, connection.b);
  }

  /** A node that is down restarts without a connection, so it needs no reset notification. */
  private skipResetForDownEnds(connection: Connection): void {
    if (!this.up(connection.a)) connection.knownToA = connection.epoch;
    if (!this.up(connection.b)) connection.knownToB = connection.epoch;
  }

  /** True if this end can send on the connection. */
  canSend({ open, a, epoch, knownToA, knownToB }: Connection, end: number): boolean {
    return open && (end === a ? knownToA : knownToB) === epoch;
  }

  /**
   * Returns the epoch in which one end would send now, or `NOT_CONNECTED`. It creates no connection: a link that is
   * unused, or carries datagrams, is in its first epoch.
   */
  sendingEpoch(from: Endpoint, to: Endpoint): number {
    const connection = this.all.size === 0 ? undefined : this.all.get(keyOf(from, to));
    if (connection === undefined) return FIRST_EPOCH;
    return this.canSend(connection, from) ? connection.epoch : NOT_CONNECTED;
  }

  private possible({ a, b }: Connection): boolean {
    return this.up(a) && this.up(b) && this.reachable(a, b) && this.reachable(b, a);
  }

  private up(index: number): boolean {
    return this.supervisor?.up(index) ?? true;
  }
}

function keyOf(from: Endpoint, to: Endpoint): string {
  return from < to ? `${from} ${to}` : `${to} ${from}`;
}
