import type { AnyProtocol, HostServices } from '../../engine/index.js';
import { abd } from '../../protocols/abd/protocol.js';
import { multiPaxos } from '../../protocols/multi-paxos/protocol.js';
import { primaryBackup } from '../../protocols/primary-backup/protocol.js';
import { quorum } from '../../protocols/quorum/protocol.js';
import { raft } from '../../protocols/raft/protocol.js';
import { viewstampedReplication } from '../../protocols/viewstamped-replication/protocol.js';
import { zab } from '../../protocols/zab/protocol.js';
import { controlStore } from './control-store.js';

/** A store in one configuration. The configuration often determines how it behaves under a partition. */
export interface CapStore {
  readonly protocol: AnyProtocol;
  /** A description of the configuration, unique within the protocol. */
  readonly configuration: string;
  /** True for the configuration that is closest to the protocol's defaults, unless that is the first one listed. */
  readonly isDefault?: boolean;
  /** The planted bug to enable. */
  readonly bug?: string | undefined;
  /** The services that stop a handler if it hangs, as that of a fork may. */
  readonly host?: HostServices;
  /** Returns the protocol options for a cluster of the given size. */
  readonly options: (nodes: number) => Readonly<Record<string, unknown>>;
  /**
   * The name of the leader role. It is used to find the leader and put it on the intended side of a partition. Omitted
   * for leaderless stores.
   */
  readonly leader?: string;
  /** True if the nodes' wall clocks decide which of two writes wins. */
  readonly usesTimestamps?: boolean;
  /** The method for counting lost writes, or the reason why they cannot be counted. */
  readonly losses: Adding | string;
}

/**
 * A workload in which each write adds an element without replacing any other. An acknowledged element that is missing
 * at the end is a lost write.
 */
export interface Adding {
  readonly add: 'append' | 'put';
  /** The request that returns all elements. */
  readonly read: 'read' | 'get';
  /** Requests per second across all clients. */
  readonly rate: number;
  /** Additional protocol options for these runs. */
  readonly options: Readonly<Record<string, unknown>>;
  /** A description of this counting method, for the report. */
  readonly by: string;
}

export function servesAppends({ losses }: CapStore): boolean {
  return losses === APPENDS;
}

const APPENDS: Adding = { add: 'append', read: 'read', rate: 40, options: {}, by: 'appends to lists' };

/**
 * The workload of Dynamo's shopping cart (section 4.4 of the paper). A put without a context does not replace any
 * existing version, so all puts become siblings and a get returns their union. The request rate is lower than for
 * appends, because every message about a key carries all of the key's siblings.
 */
const SIBLINGS: Adding = {
  add: 'put',
  read: 'get',
  rate: 5,
  options: { versions: 'dotted' },
  by: 'puts without a context, using versions: dotted',
};

/**
 * An append-only list solves consensus: each client appends, reads the list and decides on the first element. Registers
 * alone cannot solve consensus if nodes may fail (Herlihy, Wait-Free Synchronization, 1991).
 */
const REGISTERS = 'read/write registers cannot support appends, which require consensus';
const LAST_WRITER = 'each node keeps one value per key, and the last writer wins';

const majority = (nodes: number): number => Math.floor(nodes / 2) + 1;

/** Every node stores every key, so the results do not depend on key placement in the ring. */
const dynamo = (configuration: string, quorums: CapStore['options']): CapStore => ({
  protocol: quorum,
  configuration,
  options: (nodes) => ({ n: nodes, versions: 'timestamps', ...quorums(nodes) }),
  usesTimestamps: true,
  losses: SIBLINGS,
});

const primaryBackupStore = (configuration: string, options: object): CapStore => ({
  protocol: primaryBackup,
  configuration,
  options: () => ({ ...options }),
  leader: 'primary',
  losses: APPENDS,
});

/** A leader-based store that supports the full key-value interface. */
const leaderBased = (protocol: AnyProtocol, configuration: string, options: object = {}): CapStore => ({
  protocol,
  configuration,
  options: () => ({ ...options }),
  leader: 'leader',
  losses: APPENDS,
});

/**
 * The stores that `splitbrain cap` measures. The last store is a control that is known not to be linearizable. If the
 * check finds no violation for it, the workload is too weak.
 */
export const capStores: readonly CapStore[] = [
  leaderBased(raft, 'reads by ReadIndex'),
  leaderBased(raft, 'reads by ReadIndex, checking the quorum', { preVote: true, checkQuorum: true }),
  leaderBased(raft, 'reads by lease', { readMode: 'lease', preVote: true, checkQuorum: true }),
  leaderBased(raft, 'reads by any node', { readMode: 'local' }),
  leaderBased(multiPaxos, 'majorities'),
  // Flexible quorums: a command is chosen by two votes, and a new leader needs promises from N − 1 nodes.
  { ...leaderBased(multiPaxos, 'q1 = N − 1, q2 = 2'), options: (nodes) => ({ q1: nodes - 1, q2: 2 }) },
  leaderBased(viewstampedReplication, 'reads in the log'),
  leaderBased(zab, 'reads by broadcast', { reads: 'broadcast' }),
  leaderBased(zab, 'reads by any node', { reads: 'local' }),
  { protocol: abd, configuration: 'majorities', options: () => ({}), losses: REGISTERS },
  dynamo('R = 1, W = 1', () => ({ r: 1, w: 1 })),
  { ...dynamo('R and W majorities', (nodes) => ({ r: majority(nodes), w: majority(nodes) })), isDefault: true },
  dynamo('R = N, W = 1', (nodes) => ({ r: nodes, w: 1 })),
  dynamo('R = 1, W = N', (nodes) => ({ r: 1, w: nodes })),
  dynamo('N = 3, R = W = 2, sloppy', () => ({ n: 3, r: 2, w: 2, sloppy: true, hintedHandoff: true })),
  primaryBackupStore('synchronous, with witnesses', { mode: 'synchronous', fencing: 'witnesses' }),
  primaryBackupStore('asynchronous, automatic failover', { mode: 'asynchronous', fencing: 'epochs' }),
  primaryBackupStore('asynchronous, manual failover, reads by any replica', {
    mode: 'asynchronous',
    fencing: 'epochs',
    failover: 'manual',
    readMode: 'replica',
  }),
  {
    protocol: controlStore,
    configuration: 'the control: everybody alone',
    options: () => ({}),
    usesTimestamps: true,
    losses: LAST_WRITER,
  },
];
