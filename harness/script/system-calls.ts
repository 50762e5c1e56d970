import type { AnyProtocol, Micros, Simulation } from '../../engine/index.js';
import { protocolOfNode } from '../../engine/layout/parts-of.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';

/** The name of the timer that completes a system call of a program. */
export const IO_TIMER = 'io';

export interface PendingCall {
  readonly node: string;
  /** The key of the call's timer. */
  readonly key: string;
  readonly left: Micros;
}

/**
 * The system calls of programs, such as a sync, that are under way in a script. Each is a timer on its node's clock, but a
 * disk works while that clock stands still. So the time that a script waits counts too.
 */
export class SystemCalls {
  private readonly waited = new Map<string, Micros>();

  constructor(
    private readonly simulation: Simulation,
    private readonly protocol: AnyProtocol,
  ) {}

  /** Returns the calls in the order in which they end. A built-in service uses the same timer for its timeouts. */
  pending(): PendingCall[] {
    const { nodes, timers } = this.simulation.system;
    const calls = nodes.ids.flatMap((node, index) => {
      const { boot, isService } = nodeKindOf(protocolOfNode(this.protocol, node));
      if (boot === undefined || !nodes.isUp(index) || nodes.isPaused(index) || isService?.(node) === true) return [];
      return timers
        .runningOn(index)
        .filter(({ name }) => name === IO_TIMER)
        .map(({ key = '', left }) => ({ node, key, left: left - (this.waited.get(this.idOf(node, key)) ?? 0) }));
    });
    return calls.sort((a, b) => a.left - b.left);
  }

  noteWait(calls: readonly PendingCall[], time: Micros): void {
    for (const { node, key } of calls) {
      const id = this.idOf(node, key);
      this.waited.set(id, (this.waited.get(id) ?? 0) + time);
    }
  }

  /** Each process numbers its timers from 1. */
  private idOf(node: string, key: string): string {
    return `${node} ${this.simulation.node(node)!.incarnation} ${key}`;
  }
}
