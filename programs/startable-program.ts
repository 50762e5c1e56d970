import type { FaultModel, Invariant } from '../engine/index.js';
import type { DeviceClass, Host } from './system/host.js';
import type { SimulatedProcess } from './javascript/process/simulated-process.js';
import type { BuiltInProgram } from './program.js';
import type { RealServer } from './real-server.js';
import type { NodeCall } from './javascript/commands/node-arguments.js';
import type { GoCommand } from './wasm/go/go-command.js';
import type { RecordedState } from './system/recorded-state.js';

/** The internal form of every program. It is separate, so that the published types do not need those of Node. */
export interface StartableProgram extends BuiltInProgram {
  /** Starts the program in a new process. A client program returns an object with its functions, or a promise of one. */
  start(process: SimulatedProcess): unknown;
  /** The absolute path of a program that is a file. */
  readonly file?: string;
  /** True for a server that ships with splitbrain, as opposed to the user's program. */
  readonly isService?: boolean;
  /** Set for a program that is a command line. */
  readonly command?: {
    /** A file of the project that the host shows. */
    readonly projectFile: string;
    dryRunWith(env: Readonly<Record<string, string>>): DryRun;
  };
  /** Set for a Go package. `projectFile` is a file of the project that the host shows. */
  readonly compiled?: GoCommand & { readonly projectFile: string; readonly usesLibraryHooks?: boolean };
  /** The real server that a service imitates. */
  readonly realServer?: RealServer | undefined;
  /** The devices that the program needs in addition to TCP and UDP, by the `via` field of their packets. */
  readonly devices?: Readonly<Record<string, DeviceClass>>;
  /** The absolute paths of other files that the program reads. An edit to one of them invalidates stored results. */
  readonly inputs?: readonly string[];
  /** The invariants that the program's options declare. */
  readonly invariants?: readonly Invariant<object>[];
  /** The default fault model of a system that runs nothing but such programs. */
  readonly faultModel?: FaultModel;
  /** The node from which a database server replicates at first. */
  readonly standbyOf?: string | undefined;
  /** The name of the `term` that a service exposes, such as `timeline`. */
  readonly termName?: string | undefined;
  /** A host name whose node can change during a run. `owner` is the host that runs this program. */
  readonly hostName?: { readonly name: string; nodeOf(owner: Host): string } | undefined;
  /** Does slow work for a node before a run begins, outside any step. */
  prepare?(preparation: Preparation): void;
  /** Returns the program for one definition of programs. `resolve` makes a path of that definition absolute. */
  bind?(resolve: (path: string) => string): BoundProgram;
}

/** The effects of a command line if all its commands succeed. */
export interface DryRun {
  readonly calls: readonly NodeCall[];
  /** True if the shell itself reads a file or creates a folder. */
  readonly usesFiles: boolean;
}

export type BoundProgram = Pick<
  StartableProgram,
  'start' | 'inputs' | 'invariants' | 'prepare' | 'standbyOf' | 'termName' | 'hostName'
>;

type Environment = Readonly<Record<string, string | number | boolean>>;

/** A service while a command sets it up. */
export interface SetupServer extends StartableProgram {
  readonly wasUsed: () => boolean;
  /** True if a request has not been answered. */
  readonly isWaiting: () => boolean;
}

export interface Preparation {
  readonly node: string;
  readonly env: Environment;
  readonly recorded: RecordedState | undefined;
  /** The programs of all nodes. */
  readonly programs: ReadonlyMap<string, StartableProgram>;
  /**
   * Runs a separate simulation, in which the node runs `server` and another node runs a file or a command line.
   * @param defaults the variables that the command gets unless `env` has them
   * @throws UsageError if the command fails
   */
  readonly simulate: (server: SetupServer, command: string, defaults: Environment) => void;
}
