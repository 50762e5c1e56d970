import type { NodeId } from 'splitbrain';
import type { bugs } from './bugs.js';

export type Values = Record<string, number>;

/** A change of one key. The value of a deletion is null. */
export interface Change {
  revision: number;
  key: string;
  value: number | null;
}

export interface Store {
  revision: number;
  values: Values;
  /** The first revision at which a watch may start. */
  compacted: number;
  history: Change[];
}

export interface Watch {
  stream: number;
  /** The first revision that the agent still needs. It may be ahead of the member. */
  next: number;
  sequence: number;
}

export interface ConfigWatch {
  durable: {
    store: Store;
    /** The primary's latest changes, for replication. */
    log: Change[];
    /** The number of an agent's current call. */
    stream: number;
  };
  volatile: {
    watches: Record<NodeId, Watch>;
    isRestoring: boolean;
    /** The other fields are an agent's. */
    cache: Values;
    revision: number;
    mustList: boolean;
    sequence: number;
  };
  messages: {
    Fetch: { revision: number };
    Append: { changes: Change[]; compacted: number };
    Snapshot: { store: Store };
    List: { stream: number; revisionMin: number };
    Listed: { stream: number; revision: number; values: Values };
    Watch: { stream: number; next: number };
    Changes: { stream: number; sequence: number; changes: Change[] };
    Compacted: { stream: number };
  };
  timers: {
    fetch: undefined;
    keepAlive: undefined;
    compact: number;
    restore: Store;
    silence: undefined;
    rewatch: undefined;
  };
  requests: {
    put: { args: { key: string; value: number }; result: null };
    remove: { args: { key: string }; result: null };
  };
  bugs: keyof typeof bugs;
}
