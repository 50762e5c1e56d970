import type { Packet } from '../engine/programs/operating-system.js';
import type { DeviceClass } from './host.js';
import type { SimulatedProcess } from './process/simulated-process.js';

/** The path of a JavaScript or TypeScript file, or a program that ships with splitbrain, such as `redis()`. */
export type Program = string | BuiltInProgram;

/** A program that ships with splitbrain. */
export interface BuiltInProgram {
  /** The name that messages use for the program. */
  readonly name: string;
  /**
   * Starts the program in a new process. A client program returns an object with its functions, or a promise of one.
   *
   * @internal
   */
  start(process: SimulatedProcess): unknown;
  /**
   * The devices that the program needs in addition to TCP and UDP, by the `via` field of their packets.
   *
   * @internal
   */
  readonly devices?: Readonly<Record<Packet['type'], DeviceClass>>;
}

/** The second argument of a client function. The first is the operation's `args`. */
export interface ClientContext {
  /** The node that the workload has chosen for this operation; see `clients.target`. */
  readonly host: string;
  /** The client's own name, such as `c1`. */
  readonly client: string;
}
