import type { AgreedLeaderOptions, Invariant, Plain } from '../engine/index.js';
import type { FaultModel } from '../engine/protocol/fault-model.js';
import type { Decoder } from './decoder.js';
import type { Program } from './program.js';
import type { MaelstromWorkload } from './services/maelstrom/workload-name.js';
import type { LogPatterns } from './system/log-rules.js';
import type { StatusRoute } from './system/roles/status-route.js';

/** Without declared types, a session may send any request, and use its result as it likes. */
// oxlint-disable-next-line typescript/no-explicit-any
export type UntypedRequests = Record<string, { args: Plain; result: any }>;

/**
 * The shape that invariants and sessions see: a node's `volatile` state is what its program exposes, and `options` is
 * its `env`.
 */
export interface ProgramsShape<
  State extends object = Record<string, Plain>,
  Requests extends object = UntypedRequests,
> {
  requests: Requests;
  volatile: Partial<State>;
  options: Record<string, string | number | boolean>;
}

export const CONSENSUS_CHECKS = ['election', 'agreement', 'order', 'durability', 'term', 'vote'] as const;

/**
 * A ready-made check: one leader per term, one command per index, increasing indexes, no lost acknowledged write, no
 * falling term, or one vote per node and term.
 */
export type ConsensusCheck = 'election' | 'agreement' | 'order' | 'durability' | 'term' | 'vote';

/** The settings of the check of convergence. */
export interface ConvergenceOptions {
  /** The time that replicas get to agree after the last fault and request. Default: 30,000, or `until` if that is longer. */
  readonly withinMs?: number;
  /**
   * The requests whose argument `value` must be in the final document if they were acknowledged. Default: `add` and
   * `append`, if the only other requests are `read` and `get`.
   */
  readonly keeps?: readonly string[];
}

/** The argument of `definePrograms`. */
export interface ProgramsDefinition<
  State extends object = Record<string, Plain>,
  Requests extends object = UntypedRequests,
> {
  /** The name that reports use for the system. Default `programs`. */
  readonly name?: string;
  /** The file to which paths are relative, normally `import.meta.url`. Default: the working directory. */
  readonly base?: string | URL;
  /**
   * The program of every node, or a program for each node name. A name that ends in `*` matches every node that starts
   * with the rest of the name. The first match wins.
   */
  readonly programs: Program | Readonly<Record<string, Program>>;
  /**
   * The file that each client runs. It exports one function for each request, which receives the operation's `args` and
   * a `ClientContext`. The function's result completes the operation. If it throws, the outcome is unknown, unless the
   * error has `definite: true` to say that the operation had no effect.
   */
  readonly client?: Program;
  /**
   * Makes the programs speak Maelstrom's protocol on stdin and stdout, and the clients send this workload's requests.
   * Default: `lin-kv` if a program runs as WebAssembly and is not an ordinary Go program, and otherwise none.
   */
  readonly maelstrom?: MaelstromWorkload;
  /**
   * The requests that every node passes to `splitbrain.serve`. Other parts of a system can call them, and so can
   * clients if there is no `client` file.
   */
  readonly requests?: readonly (keyof Requests & string)[];
  /**
   * Declares that the nodes run a protocol library, which gets its members and its transport from `ProgramHooks`. They
   * are then fuzzed like handlers, and may run with fewer members.
   */
  readonly library?: boolean;
  /**
   * The ready-made checks of exposed roles, votes and applied commands. `strict` selects all. So does true, but a run
   * then continues after it has violated `term` or `vote`, as it does with a list that has `election` without them.
   */
  readonly consensus?: boolean | 'strict' | readonly ConsensusCheck[];
  /** Checks that, in the end, exactly one node leads, and all running nodes name it, by a hook, `logs` or `status`. */
  readonly agreedLeader?: boolean | AgreedLeaderOptions;
  /** Ends every run with a recovery period, after which the nodes' `splitbrain.document` must be equal. */
  readonly convergence?: boolean | ConvergenceOptions;
  /**
   * Environment variables. They are also the protocol's options, so a scenario can change them with `options` and
   * `nodeOptions`. Each process also gets `HOSTNAME`, and `NODES` with the names of all nodes, separated by commas.
   * In a composed system, `NODES` lists only the nodes of the same part and copy.
   */
  readonly env?: Readonly<Record<string, string | number | boolean>>;
  /** A `.env` file with further variables. Those in `env` take precedence. */
  readonly envFile?: string;
  /**
   * The private folder that `init --record` has written, and the command that records it again. Runs start in one of its
   * states, with the variables, files, clock and data that the server had in its tests. `env` overrides those variables.
   */
  readonly recording?: { readonly folder: string; readonly command?: string };
  /** Files that are loaded in place of packages, such as `{ sharp: './sharp.cjs' }`. The packages need not be installed. */
  readonly replace?: Readonly<Record<string, string>>;
  /**
   * The node, or `node:port`, that programs reach at each further address: `{ 'localhost:5432': 'db' }`. A key is a
   * host name, `*.domain` or an IP address, with or without a port.
   */
  readonly addresses?: Readonly<Record<string, string>>;
  /**
   * The effect of an uncaught exception, an unhandled rejection or an exit with a status other than 0. By default it is
   * a violation. With `restart`, the node crashes, and starts again after `restartDelayMs`.
   */
  readonly onFailure?: 'violation' | 'restart';
  /** The time until a failed or exited process is restarted, if `onFailure` is `restart`. Default 100. */
  readonly restartDelayMs?: number;
  /** The scope of a crash whose fault does not specify one, as in fuzzing. Default: a random choice for each crash. */
  readonly crashScope?: 'process' | 'machine';
  /**
   * The guarantees of files in a power failure. With `ext4`, syncing a file also syncs its name, and a rename that
   * replaces a file first syncs the new content. Default `posix`.
   */
  readonly fileSystem?: 'posix' | 'ext4';
  /** The invariants to check after every step, on the state that programs expose. */
  readonly invariants?: readonly Invariant<ProgramsShape<State>>[];
  /** Labels of important messages, such as `POST /orders`. Fuzzing aims faults at them more often than at others. */
  readonly messages?: readonly string[];
  /** Decoders for protocols that splitbrain does not know, by the TCP or UDP port of the server. */
  readonly decoders?: Readonly<Record<number, Decoder>>;
  /** The names of all marks that the programs record. A campaign reports the ones that no run reached. */
  readonly marks?: readonly string[];
  /** The lines of the nodes' standard output and standard error that announce roles or record marks. */
  readonly logs?: LogPatterns;
  /** The route that is polled for each node's role, term and leader. The latest answer is the state's field `polled`. */
  readonly status?: StatusRoute;
  /**
   * The id by which `logs` and `status` name each node as a leader. Default: the node's name, an address or a port that
   * leads to it, or the number at the end of its name.
   */
  readonly nodeIds?: Readonly<Record<string, string | number>>;
  /** The faults that the system is designed to tolerate. Fuzzing stays within them by default. */
  readonly faultModel?: FaultModel;
}
