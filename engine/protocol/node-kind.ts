import { UsageError } from '../../base/errors.js';
import type { ClientCall, Cluster, CrashScope, Machine, OperatingSystem } from '../programs/operating-system.js';
import type { Plain } from './shape.js';

/** Functions that generate request arguments, by the name of a variable such as `$transaction`. */
export type Variables = Readonly<Record<string, (client: Machine) => Plain>>;

/** The states that a server had in its tests, in any of which a run can start. */
export interface RecordedStates {
  /** The option whose value names the state. */
  readonly option: string;
  /** For each state, the requests that succeed in it. A state is named after the request that it precedes. */
  readonly requests: ReadonlyMap<string, readonly string[]>;
}

/**
 * The capabilities of the nodes of a protocol. Code outside the kind's own folder asks for one of these, and never for
 * the kind's identity. A composed system has the capabilities that all its parts have, so code that concerns one node
 * must ask the protocol of that node.
 */
export interface NodeKind {
  /** A plural noun for messages such as `scenario.js runs programs`. */
  readonly name: string;
  /**
   * True if a node's whole state is in `durable` and `volatile`. Otherwise `explore` and `follow` decline, and a run
   * is rewound by running it again from the start.
   */
  readonly canCopyState: boolean;
  /**
   * True if the protocol's handlers are the code under test. Otherwise they are adapters: they are not mutated or
   * listed as missed, their timers are not traced, and they may turn an error into a request's unknown outcome.
   */
  readonly hasUserHandlers: boolean;
  /** With `values`, explanations repeat single steps to trace data flow. With `causes`, they only follow the trace. */
  readonly explainedBy: 'values' | 'causes';
  /**
   * True if `onMessage` lists every message type. Otherwise messages are labelled when they are sent, go to the handler
   * `*`, and a scenario may name any label.
   */
  readonly declaresMessages: boolean;
  /** True if the nodes exchange the engine's own messages, so that a schedule can hold them and deliver them singly. */
  readonly canHoldMessages?: boolean;
  /** If false, the visualizer shows a recording. */
  readonly runsInBrowser: boolean;
  /** True if a run must start in a macrotask of its own, so that a test of it must be asynchronous. */
  readonly needsMacrotask: boolean;
  /** True if nodes can reach any node by its name. The fuzzer and the shrinker then keep all nodes. */
  readonly usesHostNames: boolean;
  /** True if options are environment variables, so that a setting such as `PORT=80` is a string by default. */
  readonly hasEnvironment: boolean;
  /** The weight of clock faults among a seed's disturbances. A crash with an immediate restart has 3. */
  readonly clockFaultWeight: number;

  /**
   * Creates the operating system that holds the state of the nodes, and their disks, for one run. Kinds can be parts of
   * one system if they have the same function here, or none.
   */
  readonly boot?: ((cluster: Cluster) => OperatingSystem) | undefined;
  /** Does slow work for a node, such as starting a real server, before the operating system boots. */
  readonly prepare?: (node: Machine) => void;
  /** Runs a client's function, as one step of the client. Default: clients send requests to `onRequest`. */
  readonly client?: ((client: Machine, call: ClientCall) => void) | undefined;
  /** The handler for the SIGTERM of a `shutdown` fault. It must halt the node, now or later. Default: it halts at once. */
  readonly onTerminate?: (node: unknown) => void;
  /** The scope of a crash whose fault does not specify one. Default, with `boot`: a random choice for each crash. */
  readonly crashScope?: CrashScope | undefined;
  /** The absolute paths of the files that the nodes run. An edit to one of them invalidates stored results. */
  readonly files?: readonly string[];
  /** Set if runs start from a recording. Their events then contain its credentials and data. */
  readonly recordedStates?: RecordedStates | undefined;
  /** The marks that lines of the nodes' output record. Unlike `Protocol.marks`, they need not be all marks. */
  readonly logMarks?: readonly string[];
  /**
   * Nodes that are reliable parts of the environment. No selector matches them, and no target policy chooses them. If
   * the list includes `clients`, the selectors `subject` and `peer` do not match clients either.
   */
  readonly reliableNodes?: readonly string[];
  /** The nodes that the protocol's `addresses` lead to, and that a scenario must therefore have. */
  readonly addressedNodes?: readonly string[];
  /** True for a node such as a database, which clients call only if their target names it, or if there are no others. */
  readonly isService?: (node: string) => boolean;
  /** True for a node that calls `Machine.reportPosition`, which takes the place of `Protocol.position`. */
  readonly reportsPosition?: (node: string) => boolean;
  /** Returns a key that is equal for nodes that run the same code. Default: all nodes do. */
  readonly codeOf?: (node: string) => string;
  /** Returns those of the nodes that are database servers with replication, to which `failover` applies. */
  readonly replicas?: (nodes: readonly string[]) => readonly string[];
  /** True if a client has at most one open operation even in an open loop, so that arrivals wait for a free client. */
  readonly hasSerialClients?: boolean;
  /** Whether a run ends with final reads if its scenario does not say. Default: if its check needs convergence. */
  readonly hasFinalReads?: boolean;
  /** True if the nodes are real processes, so that a seed does not determine the run. */
  readonly isRealTime?: boolean;
  /** For real processes: the kind that simulates the same programs. */
  readonly simulated?: NodeKind;
  /**
   * True if the nodes are processes, which take long to start and talk over connections. Plans then use other faults
   * and timings than for handlers.
   */
  readonly hasProcesses?: boolean;
  /** True if even a short run is slow. This only sets budgets: how many runs, operations or episodes to spend. */
  readonly isCostly?: boolean;
  /** Creates the variables that one run's requests can use in addition to the built-in ones. */
  createVariables?(): Variables;
}

const HANDLERS: NodeKind = {
  name: 'handlers',
  canCopyState: true,
  hasUserHandlers: true,
  explainedBy: 'values',
  declaresMessages: true,
  canHoldMessages: true,
  runsInBrowser: true,
  needsMacrotask: false,
  usesHostNames: false,
  hasEnvironment: false,
  // Few protocols depend on clocks for their safety.
  clockFaultWeight: 0.3,
};

/** Returns the kind of a protocol's nodes, which is that of plain handlers unless the protocol declares another. */
export function nodeKindOf(protocol: { readonly nodeKind?: NodeKind }): NodeKind {
  return protocol.nodeKind ?? HANDLERS;
}

/**
 * Returns the kind of a system whose parts have these kinds.
 *
 * @throws UsageError if two of them need different operating systems
 */
export function commonKind(kinds: readonly NodeKind[]): NodeKind {
  const others = kinds.filter((kind) => kind !== HANDLERS);
  if (others.length === 0) return HANDLERS;
  const name = [...new Set(others.map((kind) => kind.name))].join(' and ');
  const boots = new Set(kinds.flatMap(({ boot }) => boot ?? []));
  if (boots.size > 1)
    throw new UsageError('node-kinds', `${name} cannot be parts of one system: they need different operating systems`);
  return {
    name,
    canCopyState: kinds.every((kind) => kind.canCopyState),
    hasUserHandlers: kinds.every((kind) => kind.hasUserHandlers),
    explainedBy: kinds.every((kind) => kind.explainedBy === 'values') ? 'values' : 'causes',
    declaresMessages: kinds.every((kind) => kind.declaresMessages),
    canHoldMessages: kinds.every((kind) => kind.canHoldMessages),
    runsInBrowser: kinds.every((kind) => kind.runsInBrowser),
    needsMacrotask: kinds.some((kind) => kind.needsMacrotask),
    usesHostNames: kinds.some((kind) => kind.usesHostNames),
    hasEnvironment: kinds.some((kind) => kind.hasEnvironment),
    clockFaultWeight: Math.max(...kinds.map((kind) => kind.clockFaultWeight)),
    hasFinalReads: kinds.some((kind) => kind.hasFinalReads),
    hasProcesses: kinds.some((kind) => kind.hasProcesses),
    isCostly: kinds.some((kind) => kind.isCostly),
    boot: [...boots][0],
    client: kinds.find((kind) => kind.client !== undefined)?.client,
    files: [...new Set(kinds.flatMap(({ files = [] }) => files))],
    logMarks: [...new Set(kinds.flatMap(({ logMarks = [] }) => logMarks))],
  };
}
