import { applyChanges, type Plain, type Role, type TraceEvent } from '../../engine/index.js';

/** Every so many events a whole image is kept, so that a jump replays at most that many. */
const CHECKPOINT_EVERY = 256;

export type NodeStatus = 'unstarted' | 'up' | 'down' | 'paused';

/** A node after an event. Never changed: images share what did not change. */
export interface NodeImage {
  readonly status: NodeStatus;
  readonly role: Role | null;
  /** `{durable, volatile}`; absent where the run was recorded without states. */
  readonly state: Plain;
}

export type ClusterImage = ReadonlyMap<string, NodeImage>;

const UNSTARTED: NodeImage = { status: 'unstarted', role: null, state: undefined };

/** Every node at every event, forwards and backwards. */
export class NodeStates {
  /** `#checkpoints[k]` is the image after the first `k * CHECKPOINT_EVERY` events. */
  readonly #checkpoints: ClusterImage[];
  #latest: { readonly after: number; readonly image: ClusterImage };

  constructor(
    private readonly events: readonly TraceEvent[],
    nodes: readonly string[],
  ) {
    const start: ClusterImage = new Map(nodes.map((node) => [node, UNSTARTED]));
    this.#checkpoints = [start];
    this.#latest = { after: 0, image: start };
  }

  /** @param at position of the last event that has happened; -1 before the first. */
  at(at: number): ClusterImage {
    const wanted = Math.max(0, Math.min(this.events.length, at + 1));
    let from = this.#nearest(wanted);
    if (this.#latest.after <= wanted && this.#latest.after > from.after) from = this.#latest;
    const image = this.#replay(from.after, from.image, wanted);
    this.#latest = { after: wanted, image };
    return image;
  }

  #nearest(wanted: number): { readonly after: number; readonly image: ClusterImage } {
    const slot = Math.min(Math.floor(wanted / CHECKPOINT_EVERY), this.#checkpoints.length - 1);
    return { after: slot * CHECKPOINT_EVERY, image: this.#checkpoints[slot] ?? new Map() };
  }

  #replay(from: number, start: ClusterImage, to: number): ClusterImage {
    if (from === to) return start;
    const image = new Map(start);
    // Nobody sees the states between two checkpoints.
    const made = new Set<unknown>();
    for (let done = from; done < to; done += 1) {
      const event = this.events[done];
      if (event !== undefined) applyEvent(image, event, made);
      if ((done + 1) % CHECKPOINT_EVERY === 0 && this.#checkpoints.length * CHECKPOINT_EVERY === done + 1) {
        this.#checkpoints.push(new Map(image));
        made.clear();
      }
    }
    return image;
  }
}

function applyEvent(image: Map<string, NodeImage>, event: TraceEvent, made: Set<unknown>): void {
  if (event.node === null) return;
  const before = image.get(event.node);
  if (before === undefined) return;
  const status = statusAfter(before.status, event);
  const { changes } = event;
  if (status === before.status && changes === undefined && event.role === undefined) return;
  let { state } = before;
  // What is not on the disk is gone with the power.
  if (status === 'down' && isState(state)) state = { durable: state['durable'] };
  if (changes !== undefined) state = applyChanges(state, changes, made);
  image.set(event.node, { status, role: event.role ?? before.role, state });
}

function isState(state: Plain): state is { readonly [key: string]: Plain } {
  return typeof state === 'object' && state !== null && 'durable' in state;
}

export function statusAfter(before: NodeStatus, event: TraceEvent): NodeStatus {
  switch (event.kind) {
    case 'start':
    case 'resume':
      return 'up';
    case 'crash':
    case 'halt':
      return 'down';
    case 'pause':
      return 'paused';
    default:
      return before;
  }
}
