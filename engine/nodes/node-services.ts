import type { Endpoint } from '../kernel/numbers.js';
import type { Kernel } from '../kernel/kernel.js';
import type { NodeTimers } from './node-timers.js';
import type { NodeId, Plain } from '../protocol/shape.js';
import type { StepHost } from './step.js';
import type { Micros } from '../time.js';

/**
 * The engine services that a handler uses synchronously, rather than through queued effects: clocks, randomness, node
 * names, timers and marks.
 */
export class NodeServices implements StepHost {
  readonly choices: Kernel['choices'];

  constructor(
    private readonly kernel: Kernel,
    private readonly timers: NodeTimers,
  ) {
    this.choices = kernel.choices;
  }

  endpointName(index: number): string {
    return this.kernel.endpointName(index);
  }

  nodeIndex(id: string): number {
    return this.kernel.nodes.index(id);
  }

  monotonic(node: Endpoint): Micros {
    return this.kernel.clocks.monotonic(node, this.kernel.now);
  }

  wall(node: Endpoint): Micros {
    return this.kernel.clocks.wall(node, this.kernel.now);
  }

  membersOf(node: Endpoint): readonly NodeId[] {
    return this.kernel.nodes.members[node]!;
  }

  peersOf(node: Endpoint): readonly NodeId[] {
    return this.kernel.nodes.peersOf(node);
  }

  isBug(node: Endpoint, name: string): boolean {
    const { bug, nodes, current, config } = this.kernel;
    if (bug !== name || current > (config.bugUntil ?? Infinity)) return false;
    return Object.hasOwn(nodes.runtimes[node]!.protocol.bugs, name);
  }

  mark(node: Endpoint, name: string, detail: Plain, why: string | undefined): void {
    this.kernel.mark(node, this.kernel.current, name, detail, why);
  }

  setTimer(node: Endpoint, name: string, after: Micros, payload: Plain, key: string | undefined): void {
    this.timers.set(node, name, after, payload, key);
  }

  cancelTimer(node: Endpoint, name: string, key: string | undefined): void {
    this.timers.cancel(node, name, key);
  }
}
