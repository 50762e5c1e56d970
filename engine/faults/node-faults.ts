import type { Endpoint, EventId } from '../kernel/numbers.js';
import type { Distribution } from '../random/distribution.js';
import { UsageError } from '../errors.js';
import type { Action, Fault } from './fault.js';
import type { Kernel } from '../kernel/kernel.js';
import type { Lifecycle } from '../nodes/lifecycle.js';
import type { NodeTimers } from '../nodes/node-timers.js';
import type { Runtime } from '../protocol/runtime.js';
import type { Survival } from './survival.js';

const SLOW_SYNC: Distribution = { constant: 100_000 };

/** A function that ends an injected fault, or null if there is nothing to undo. */
export type End = ((event: EventId) => void) | null;

/** Injects and ends the faults that affect a single node, its clock or its disk. */
export class NodeFaults {
  private readonly layers = new Map<string, unknown[]>();

  constructor(
    private readonly kernel: Kernel,
    private readonly lifecycle: Lifecycle,
    private readonly timers: NodeTimers,
    private readonly survival: Survival,
    private readonly versions: Readonly<Record<string, Runtime>>,
  ) {}

  /** Injects a fault into one node. */
  begin(node: Endpoint, fault: Fault, event: EventId): End {
    const { lifecycle, kernel } = this;
    switch (fault.do) {
      case 'crash':
        return this.crash(node, fault, event);
      case 'restart':
        lifecycle.crash(node, event, 'crash');
        lifecycle.start(node, 'restart', event);
        return null;
      case 'pause':
        lifecycle.pause(node, event);
        return this.layer(`pause ${node}`, true, (still, at) => {
          if (still === undefined) lifecycle.resume(node, at);
        });
      case 'resume':
        this.layers.delete(`pause ${node}`);
        lifecycle.resume(node, event);
        return null;
      case 'slow':
        lifecycle.setProcessing(node, fault.processing);
        return this.layer(`slow ${node}`, fault.processing, (before) => lifecycle.setProcessing(node, before ?? null));
      case 'stop':
        lifecycle.leave(node, event);
        return null;
      case 'start':
        lifecycle.join(node, event);
        return (at) => lifecycle.leave(node, at);
      case 'upgrade':
        lifecycle.upgrade(node, this.version(fault.version), fault.options ?? null, event);
        return null;
      case 'clock':
        if (fault.jump !== undefined) kernel.clocks.jump(node, fault.jump);
        return fault.driftPpm === undefined ? null : this.drift(node, fault.driftPpm);
      case 'disk':
        return this.beginDisk(node, fault, event);
      default:
        return null;
    }
  }

  /**
   * Crashes a node and returns a function that restarts it, or null if the node was already down. The function does
   * nothing if something else has restarted the node in the meantime.
   */
  private crash(node: Endpoint, fault: Extract<Action, { do: 'crash' }>, event: EventId): End {
    const { lifecycle, kernel } = this;
    const wasUp = kernel.nodes.isUp(node);
    lifecycle.crash(node, event, 'crash', undefined, fault.scope);
    if (fault.disk === 'wiped') {
      this.survival.lost(node);
      lifecycle.wipe(node, event);
    }
    if (!wasUp) return null;
    const incarnation = kernel.nodes.incarnation[node];
    return (at) => {
      if (kernel.nodes.incarnation[node] === incarnation) lifecycle.start(node, 'restart', at);
    };
  }

  private drift(node: Endpoint, ppm: number): End {
    const first = !this.layers.has(`drift ${node}`);
    if (first) this.layer(`drift ${node}`, this.kernel.clocks.driftOf(node), () => undefined);
    this.setDrift(node, ppm);
    return this.layer(`drift ${node}`, ppm, (before) => this.setDrift(node, before!));
  }

  /**
   * Stacks overlapping faults on the same target, such as two drifts of one clock. The most recent one is in effect.
   * @param apply called when a fault ends, with the value now in effect, or undefined if none remains
   */
  private layer<T>(key: string, value: T, apply: (top: T | undefined, event: EventId) => void): NonNullable<End> {
    const layers = (this.layers.get(key) ?? []) as { readonly value: T }[];
    this.layers.set(key, layers);
    const own = { value };
    layers.push(own);
    return (event) => {
      const at = this.layers.get(key) === layers ? layers.indexOf(own) : -1;
      if (at < 0) return;
      layers.splice(at, 1);
      apply(layers.at(-1)?.value, event);
    };
  }

  private beginDisk(node: Endpoint, fault: Extract<Action, { do: 'disk' }>, event: EventId): End {
    const { lifecycle } = this;
    switch (fault.how) {
      case 'full':
        lifecycle.setFull(node, true, event);
        return this.layer(`full ${node}`, true, (still, at) => lifecycle.setFull(node, still === true, at));
      case 'slow': {
        const latency = fault.syncLatency ?? SLOW_SYNC;
        lifecycle.setSlowSync(node, latency);
        return this.layer(`slow disk ${node}`, latency, (before) => lifecycle.setSlowSync(node, before ?? null));
      }
      default:
        if (lifecycle.spoil(node, fault.how, fault.noticed ?? true, event, fault.field)) this.survival.lost(node);
        return null;
    }
  }

  private setDrift(node: Endpoint, ppm: number): void {
    const old = this.kernel.clocks.driftOf(node);
    this.kernel.clocks.setDrift(node, ppm, this.kernel.now);
    this.timers.rescale(node, old);
  }

  private version(name: string | undefined): Runtime | null {
    if (name === undefined) return null;
    const runtime = Object.hasOwn(this.versions, name) ? this.versions[name] : undefined;
    if (runtime === undefined) {
      const known = Object.keys(this.versions).join(', ') || 'none';
      throw new UsageError(
        'unknown-version',
        `cannot upgrade to the unknown version ${JSON.stringify(name)}`,
        `known versions: ${known}`,
      );
    }
    return runtime;
  }
}
