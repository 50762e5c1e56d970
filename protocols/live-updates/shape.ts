import type { Node, NodeId } from '../../engine/index.js';

export type Endpoint = Node<LiveUpdates>;

/** A notification that a request has changed, or may have changed, the backend's data. */
export interface Update {
  /** The position of the update in the server's feed, from 1. */
  readonly sequence: number;
  readonly request: string;
  /** The request's `key` argument, if it has one. */
  readonly key: string | null;
}

/** The server's feed, or a device's copy of it. */
export interface Feed {
  /** The sequence number of the last update that the server has published, or that a device has seen. */
  cursor: number;
  /** The latest updates that the server has published, or that a device has received since its last reload. */
  updates: Update[];
  /** At a device, the cursor to which it skipped when it last reloaded, or 0. */
  reloadedAt: number;
}

/** The shape of a server that publishes updates, and of the devices that follow them. */
export interface LiveUpdates {
  options: {
    transport: 'polling' | 'long-polling' | 'websocket';
    /** The interval between polls with `polling`. */
    intervalMs: number;
    /** The time after which the server answers a long poll although there is no update. */
    holdMs: number;
    /** The number of updates that the server keeps for devices that fall behind. */
    retainedMax: number;
    /** The requests that change nothing, and therefore publish no update. */
    readOnly: readonly string[];
    /** The timeout of a call to the backend. */
    timeoutMs: number;
  };
  /**
   * A crash can tear a write between two fields, but not within one. The feed is therefore a single field: otherwise a
   * cursor of 38 could reach the disk without update 38.
   */
  durable: { feed: Feed };
  volatile: {
    /** At the server, the devices with a held poll or an open WebSocket. */
    listeners: Set<NodeId>;
    /** At the server, the sequence number up to which each device has been sent updates. */
    sentUpTo: Map<NodeId, number>;
    /** At a device, the number of HTTP requests that it has sent. */
    requests: number;
  };
  messages: {
    /** A poll, or the opening handshake of a WebSocket. `after` is the device's cursor. */
    Get: { after: number };
    Updates: { updates: Update[] };
    /** The reply to a cursor that is older than all retained updates. */
    Gone: { cursor: number };
  };
  timers: { poll: void; hold: NodeId };
  ports: { backend: { ref: string; request: string; key: string | null } };
  bugs: 'subscribes-without-cursor' | 'trusts-sent-updates';
}
