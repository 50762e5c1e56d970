import type { Micros, Plain, SessionChoices } from '../../../../engine/index.js';
import type { Move } from '../transition-system.js';
import type { ModelViolation } from './monitors/violation.js';

/** A message between two nodes, or a reply from a node to a client. */
export interface StepMessage {
  readonly from: string;
  readonly to: string;
  /** The message's type. Replies are `reply:ok`, `reply:fail`, `reply:unknown` and `reply:redirect`. */
  readonly type: string;
  /** The message as the engine carries it. The body of a reply has the request's `ref`. */
  readonly body: Plain;
}

/** The label of the engine's choice of how many unsynced writes survive a crash. */
export const SURVIVORS = 'disk.survivors';

/** A random choice that a handler made, or `SURVIVORS`. */
export interface StepChoice {
  /** The label, as the handler gave it. For `node.rarely(label)` it is `rarely LABEL`. */
  readonly label: string;
  readonly kind: 'integer' | 'chance' | 'pick' | 'unit';
  /** The inclusive range. For `pick` it is a range of indices, and for `chance` 1 means true. */
  readonly range: readonly [min: number, max: number];
  readonly value: number;
  /** The number in [0, 1) that makes the engine's stream `node.LABEL` of this node produce the value. */
  readonly draw: number;
}

/** A change of a connection that one end has yet to notice. */
export type Notice = 'reset' | 'open';

/** One attempt of a client's request. Attempts after the first repeat the open request. */
export interface StepRequest {
  readonly client: string;
  readonly sequence: number;
  readonly attempt: number;
  readonly name: string;
  readonly args: Plain;
  /** The choices with which the client's session makes the request, if it does. */
  readonly session?: SessionChoices;
}

/** The event that a step consists of. */
export type StepAction =
  /**
   * A node's first `onStart`. These steps are left out if they choose and send nothing. A path that continues a paused
   * run may begin with one such step, in which nothing happens.
   */
  | { readonly kind: 'start'; readonly node: string }
  /** Delivering a message to a node that is down, or has no handler for it, discards the message. */
  | { readonly kind: 'deliver' | 'lose' | 'duplicate'; readonly message: StepMessage }
  /** A timer fires. `advanceUs` is 0 unless the path continues a paused run: the node's clock first advances by it. */
  | {
      readonly kind: 'timer';
      readonly node: string;
      readonly name: string;
      readonly key: string | undefined;
      readonly advanceUs: Micros;
    }
  /** A client sends a request, which reaches `target` at once. With `late-request`, it was sent in an `issue` step. */
  | (StepRequest & { readonly kind: 'request' | 'late-request'; readonly target: string })
  /** A client sends a request that is delayed. Its target is decided when it arrives. */
  | (StepRequest & { readonly kind: 'issue' })
  /** A delayed reply reaches its client. */
  | { readonly kind: 'late-reply'; readonly message: StepMessage }
  /** A client stops waiting for its open request. */
  | { readonly kind: 'client-timeout'; readonly client: string }
  | { readonly kind: 'crash' | 'restart'; readonly node: string }
  /** The connection between two nodes breaks, or is established again. `connection` steps follow later. */
  | { readonly kind: 'reset' | 'reopen'; readonly nodes: readonly [string, string] }
  /** A node's `onConnection` handler runs. */
  | { readonly kind: 'connection'; readonly node: string; readonly peer: string; readonly event: Notice }
  /** A node's `onDisk.synced` handler runs. */
  | { readonly kind: 'synced'; readonly node: string }
  /** All clocks advance. Timers that become due fire in later steps. */
  | { readonly kind: 'tick'; readonly byUs: Micros };

/** One step of a path through a model, with everything that is needed to repeat it on the engine. */
export type PathStep = StepAction & {
  /** The random choices of the step's handler, in order. */
  readonly choices: readonly StepChoice[];
  /** The messages and replies that the handler sent, in order. */
  readonly sent: readonly StepMessage[];
  /** True if the replies arrive in later steps. Otherwise they reach their clients within this step. */
  readonly delaysReplies?: boolean;
  /** The names of the marks that the handler recorded. */
  readonly marks: readonly string[];
};

/** Creates a step in which no handler runs. */
export function silentStep(action: StepAction): PathStep {
  return Object.assign({ choices: [], sent: [], marks: [] }, action);
}

/** Returns a string that is equal for moves with the same effects. */
export function effectsKey(move: Move<PathStep> & { readonly violation?: ModelViolation }): string {
  const { source, receiver, sends = [], updates = [], outcome, violation } = move;
  const sorted = (numbers: readonly number[]): number[] => numbers.toSorted((a, b) => a - b);
  const operations = sorted(updates.map(({ operation }) => operation));
  return [source, receiver, sorted(sends), operations, outcome, violation?.property].join(' ');
}

/** Returns a message without the fields that only the model uses. */
export function stepMessage({ from, to, type, body }: StepMessage): StepMessage {
  return { from, to, type, body };
}
