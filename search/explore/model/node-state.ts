import { compareText } from '../../../checkers/values.js';
import type { Micros, NodeId, NodeView, Plain } from '../../../engine/index.js';
import { encode } from './encoding.js';
import type { Setup } from './setup.js';
import type { StepMessage } from './step.js';

/** A running timer. */
export interface Timer {
  readonly name: string;
  readonly key: string | undefined;
  readonly payload: Plain;
  /** Comparable with `NodeState.elapsed`. Always 0 if clocks stand still. */
  readonly due: Micros;
}

/** The state of one node. It is immutable. */
export interface NodeState {
  readonly id: NodeId;
  /** A `new` node has yet to run its first `onStart`, and a `started` node waits until all others have run theirs. */
  readonly status: 'new' | 'started' | 'up' | 'down' | 'standby';
  readonly durable: object;
  readonly volatile: object;
  readonly timers: readonly Timer[];
  /** The time that has passed on this node since the initial state. */
  readonly elapsed: Micros;
}

/** A message to a node. */
export interface Envelope extends StepMessage {
  /** The latest time of delivery, comparable with `NodeState.elapsed`. Infinity if delays are unlimited. */
  readonly deadline: Micros;
}

export function encodeNodeState({ rules }: Setup, state: NodeState): string {
  const timers = state.timers.map(
    ({ name, key, due, payload }) => encode([name, key, due]) + encode(payload, rules.at('timers').at(name)),
  );
  return [
    encode([state.id, state.status, state.elapsed]),
    encode(state.durable, rules.at('durable')),
    encode(state.volatile, rules.at('volatile')),
    ...timers.sort(compareText),
  ].join();
}

export function encodeEnvelope({ rules }: Setup, { from, to, type, body, deadline }: Envelope): string {
  return encode([from, to, type, deadline]) + encode(body, rules.at('messages').at(type));
}

/** Returns the view that invariants have of a node. `state` is called on every access to the node's state. */
export function viewOf({ nodes }: Setup, index: number, state: () => NodeState): NodeView<object> {
  return {
    id: nodes.ids[index]!,
    members: nodes.members[index]!,
    options: nodes.options[index]!,
    get durable() {
      return state().durable;
    },
    get synced() {
      return state().durable;
    },
    get volatile() {
      return state().volatile;
    },
    get up() {
      return isRunning(state());
    },
  };
}

export function isRunning({ status }: NodeState): boolean {
  return status !== 'down' && status !== 'standby';
}

/** Returns the state of a node after a crash. */
export function crashed(state: NodeState): NodeState {
  return { ...state, status: 'down', volatile: {}, timers: [] };
}
