import type { Cluster, CrashScope, Machine, Packet, RoleChange } from '../../engine/programs/operating-system.js';
import type { UnsyncedWrites } from '../../engine/nodes/disk.js';
import type { LostCommit } from '../../engine/programs/wait.js';
import type { WireFormat } from './labels/wire-format.js';
import type { LogReader } from './log-rules.js';
import type { Loopback } from './net/loopback.js';
import type { RecordedState } from './recorded-state.js';
import type { StatusSample } from './roles/status-route.js';
import type { Store } from './store.js';
import { TroubleLog } from './trouble-log.js';
import { AddressMap } from './net/address-map.js';

/** A packet that the kernel has received. */
export interface Arrival {
  /** True if the packet has completed a handshake. */
  readonly isOpening: boolean;
  /** Hands the packet to its socket, in a step of the process. */
  readonly deliver: () => void;
}

/**
 * A part of a host's kernel, such as its TCP stack or its file system. A device outlives the host's processes. Only
 * `receive` and `flush` are called during a step; the other methods must not run program code.
 */
export interface Device {
  /** The data of a service. The files of its host are then not read or restored. */
  readonly store?: Store;
  /** Handles a packet whose `via` field names this device. */
  receive?(packet: Packet, from: Host): void;
  /** Takes the place of `receive` if the process is paused or busy, and does all that needs no process. */
  arrive?(packet: Packet, from: Host): Arrival;
  /** Names the socket that a packet is for. Default: the device has one socket. */
  socketOf?(packet: Packet): string;
  /** Names the listening socket, if the packet asks for a connection. */
  listenerOf?(packet: Packet): string | undefined;
  /** True if one read returns all the packets that a socket has received. */
  readonly isStream?: boolean;
  /** Called when a partition or a link rule has begun or ended. */
  linksChanged?(): void;
  /** Called at the end of each step of the host's process, to send what the step has written. */
  flush?(): void;
  /** Called when the network has lost a packet of this device. It may be called from within `Machine.send`. */
  dropped?(packet: Packet, to: Host, isReceiverDown: boolean): void;
  /** Called when the host's process has died, alone or together with the machine. */
  crashed?(scope: CrashScope, unsynced?: UnsyncedWrites): void;
  /** Called when the disk is wiped, just after a crash. */
  wiped?(): void;
  /** Called when a fault has damaged a file. */
  damaged?(): void;
  /** For a device that manages database servers. Returns false if the node is not one of them. */
  changeRole?(node: string, change: RoleChange): boolean;
  lostCommits?(): readonly LostCommit[];
  /** Called when the run has ended, to free real resources. */
  release?(): void;
}

export type DeviceClass<T extends Device = Device> = new (host: Host) => T;

/** The date at which a run without a recording starts: 2030-01-01T00:00:00Z. */
export const EPOCH_MS = 1_893_456_000_000;
const LOOPBACK = /^(localhost|127(\.\d+){3}|0\.0\.0\.0|::1?|::ffff:127(\.\d+){3})$/;
/** Hosts have addresses in 198.18.0.0/16, which RFC 2544 reserves for tests. */
const ADDRESS = /^(?:::ffff:)?198\.18\.(\d+)\.(\d+)$/;

/** The values of a program that invariants read: any exposed field, the applied commands, and roles, terms and votes. */
export type CheckedInputs = Readonly<Record<'state' | 'commands' | 'elections', boolean>>;

/** A node or a client as a computer: its name, its address and its kernel's devices. */
export class Host {
  readonly name: string;
  readonly address: string;
  /** False from the loss of the machine until it restarts. A machine whose process was killed is still powered. */
  isPowered = true;
  /** True if the host runs a server that ships with splitbrain. */
  runsService = false;
  /** These two are true if the scenario of the host's program has `library` and `consensus`. */
  runsLibrary = false;
  checksConsensus = false;
  checkedInputs: CheckedInputs = { state: false, commands: false, elections: false };
  /** True once one of the host's processes has called `splitbrain.document`. */
  exposesDocument = false;
  /** True if the host's program really encrypts, and so cannot use the plaintext stand-in for TLS. */
  hasRealTls = false;
  /** The number of processes that have been started on this host. */
  starts = 0;
  /** Counts the actions of the host's processes that others can observe: system calls, output and marks. */
  effects = 0;
  /** The loopback interface of the host's process, or null between its steps. */
  loopback: Loopback | null = null;
  /** The devices that have been used so far, in order of first use. */
  readonly devices: Device[] = [];
  /** The formats that the scenario of the host's program gives for certain ports. */
  decoders: ReadonlyMap<number, WireFormat> = new Map();
  /** Turns the output of the host's current process into marks and roles, if the scenario has `logs`. */
  logReader: LogReader | undefined;
  /** The latest answer of the host's status route, if it is polled. It is empty while the route does not answer. */
  status: StatusSample | undefined;
  /** The scenario's further addresses of nodes. */
  addresses = new AddressMap();
  /** Returns the node to which a service's host name leads at present. */
  nodeBehind: ((name: string) => string | undefined) | undefined;
  /** The real files that the scenario puts in place of packages. */
  replacements: ReadonlyMap<string, string> = new Map();
  fileSystem: 'posix' | 'ext4' = 'posix';
  /** The state in which the run starts, if the scenario has a recording. */
  recorded: RecordedState | undefined;
  readonly trouble: TroubleLog = new TroubleLog(this);
  private readonly byClass = new Map<DeviceClass, Device>();
  private readonly resolved = new Map<string, Host>();

  constructor(
    readonly machine: Machine,
    readonly cluster: Cluster,
    /** The protocols by which the messages on the host's connections are labelled. */
    readonly wireFormats: readonly WireFormat[],
    private readonly hostOf: (machine: Machine) => Host,
  ) {
    this.name = machine.name;
    this.address = `198.18.${(machine.index + 1) >> 8}.${(machine.index + 1) & 255}`;
  }

  /** The date that a wall clock without offset shows at the start of the run. */
  get epochMs(): number {
    return this.recorded?.start.epochMs ?? EPOCH_MS;
  }

  /** Returns the host's instance of a device, creating it on first use. */
  device<T extends Device>(kind: DeviceClass<T>): T {
    let device = this.byClass.get(kind);
    if (device === undefined) {
      this.byClass.set(kind, (device = new kind(this)));
      this.devices.push(device);
    }
    return device as T;
  }

  /** Returns a device only if the host has used it. The order of first use affects the run, so observers use this. */
  usedDevice<T extends Device>(kind: DeviceClass<T>): T | undefined {
    return this.byClass.get(kind) as T | undefined;
  }

  /** Returns the IPv4 address of a node or a client, or of a name that the scenario maps to a node. */
  lookup(name: string): string | undefined {
    return this.nodeAddress(name) ?? this.addresses.lookup(name, this.nodeAddress);
  }

  /** Like `lookup`, but without the scenario's `addresses`. */
  readonly nodeAddress = (name: string): string | undefined =>
    (this.resolve(name) ?? this.resolve(this.nodeBehind?.(name) ?? name))?.address;

  /** Finds a host by its name or address. A loopback name or address refers to this host. */
  resolve(name: string): Host | undefined {
    let host = this.resolved.get(name);
    if (host === undefined && (host = this.find(name)) !== undefined) this.resolved.set(name, host);
    return host;
  }

  private find(name: string): Host | undefined {
    const { cluster } = this;
    const machine = cluster.machine(name);
    if (machine?.runsPrograms === true) return this.hostOf(machine);
    // Host names are case-insensitive, and URL parsers convert them to lower case.
    const lowerCase = name.toLowerCase();
    if (LOOPBACK.test(lowerCase)) return this;
    const [, high, low] = ADDRESS.exec(lowerCase) ?? [];
    const id =
      high === undefined
        ? cluster.nodes.find((node) => node.toLowerCase() === lowerCase)
        : Number(high) * 256 + Number(low) - 1;
    const found = id === undefined ? undefined : cluster.machine(id);
    return found?.runsPrograms === true ? this.hostOf(found) : undefined;
  }
}
