import { isFaultKind, kindOf, type Action } from '../faults/fault.js';
import type { Plain } from '../protocol/shape.js';
import type { Micros } from '../time.js';
import type { SessionChoices } from '../sessions/session.js';

/**
 * A manual action on a paused run. A message is identified by its link, type and ordinal: `n2>n4 Vote#1` is the first
 * `Vote` that n2 sent to n4.
 */
export type HandAction =
  /** Injects a fault. With `for`, it ends automatically. With `survivable`, it must leave a working majority. */
  | (Action & { readonly for?: Micros; readonly survivable?: true })
  /**
   * Issues a client request, to `target` or to the node that the target policy picks. To add a client, pass the next
   * unused client name, such as `c3` if there are two clients.
   */
  | {
      readonly do: 'request';
      readonly client: string;
      readonly request: string;
      readonly args?: Plain;
      /** As in `ScriptedOperation`, but the session's sleeps take no time. */
      readonly session?: SessionChoices;
      readonly target?: string;
    }
  /** The client sends its open request again, to `target`. */
  | { readonly do: 'retry'; readonly client: string; readonly target: string }
  /** The client's open request times out now. */
  | { readonly do: 'give-up'; readonly client: string }
  /** Delivers the message now. */
  | { readonly do: 'deliver'; readonly message: string }
  /** Drops the message. */
  | { readonly do: 'lose'; readonly message: string }
  /** Drops a message on a connection by breaking that connection, which also loses its other messages in flight. */
  | { readonly do: 'sever'; readonly message: string }
  /** Duplicates the message. The copy arrives right after the original. */
  | { readonly do: 'double'; readonly message: string }
  /** Changes values in the message, by paths such as `entries.0.term`. Its sender is Byzantine from then on. */
  | { readonly do: 'lie'; readonly message: string; readonly set: Readonly<Record<string, Plain>> }
  /** Delays the message until the given time. */
  | { readonly do: 'delay'; readonly message: string; readonly until: Micros }
  /**
   * With manual clocks: advances this node's clock by `by` and fires the timers that become due. Other clocks do not
   * move.
   */
  | { readonly do: 'tick'; readonly node: string; readonly by: Micros }
  /** Advances this node's clock by `by`, but does not fire or reschedule its timers. */
  | { readonly do: 'advance'; readonly node: string; readonly by: Micros }
  /**
   * Fires one running timer of a node now, without moving any clock. If several timers match `timer` and `key`, or
   * neither is given, the one that is due next fires.
   */
  | { readonly do: 'timeout'; readonly node: string; readonly timer?: string; readonly key?: string }
  /**
   * Like `timeout`, but also works if the handler compares the clock with a deadline, as Raft's election timer does.
   * While the node only sets the timer again, its monotonic clock skips the wait and the timer fires again, up to 32 times.
   */
  | { readonly do: 'expire'; readonly node: string; readonly timer?: string; readonly key?: string }
  /**
   * Ends the scenario's faults, script and workload. No planned fault begins or ends after this, so a crashed node stays
   * down. Open requests continue, and later interventions still apply.
   */
  | { readonly do: 'end-script' }
  /**
   * With manual clocks: lets all clocks run by themselves from now on, and gives every message this latency, including
   * those in flight. The run of a script can then continue like any other.
   */
  | { readonly do: 'unfreeze'; readonly latency: Micros }
  /**
   * Makes the local events of all nodes wait until the given time: their messages to themselves, the completions of
   * their syncs, and the notices about their connections. A crash discards those of the node. With `sender`, only that
   * node's messages to itself wait.
   */
  | { readonly do: 'hold'; readonly until: Micros; readonly sender?: string }
  /** Lets a node handle its oldest held notice about the connection to `peer` or, without a peer, its oldest sync. */
  | { readonly do: 'release'; readonly node: string; readonly peer?: string }
  /** Reseeds all random streams from this point on. */
  | { readonly do: 'reseed'; readonly seed: string };

/**
 * A manual action and the point in the run at which it is applied. Interventions are plain data: a configuration with
 * the same `interventions` reproduces the run.
 *
 * `afterEvent` applies the action as soon as the given number of events have happened. `afterTime` applies it once all
 * events up to the given time have happened; no event needs to occur at exactly that time.
 */
export type Intervention = HandAction & (AfterEvent | AfterTime);

interface AfterEvent {
  readonly afterEvent: number;
  readonly afterTime?: never;
}

interface AfterTime {
  readonly afterTime: Micros;
  readonly afterEvent?: never;
}

/** The actions that only make requests, or decide the order of events. */
const NOT_FAULTS: ReadonlySet<HandAction['do']> = new Set([
  'request',
  'retry',
  'give-up',
  'deliver',
  'timeout',
  'expire',
  'end-script',
  'unfreeze',
  'hold',
  'release',
  'tick',
  'advance',
  'reseed',
]);

/** True if a manual action begins a fault, such as a crash, a partition or the loss of a message. */
export function isFault(action: HandAction): boolean {
  return isFaultKind(action.do) ? kindOf(action).repairs !== true : !NOT_FAULTS.has(action.do);
}
