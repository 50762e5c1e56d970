import { getOrInsert } from '../../../../base/maps.js';
import type { FaultSchedule, TimedFault } from './fault-schedule.js';

export type Interruption = 'crash' | 'pause';

interface ActiveFault {
  readonly fault: TimedFault;
  /** The reasons for the fault, such as the names of the node's processes that were killed. */
  readonly causes: Set<string>;
}

/** Tracks which nodes are down or paused. A node has one fault of each kind, which lasts until its last cause ends. */
export class NodeStates {
  private readonly active = { crash: new Map<string, ActiveFault>(), pause: new Map<string, ActiveFault>() };

  constructor(private readonly schedule: FaultSchedule) {}

  isDown(node: string): boolean {
    return this.active.crash.has(node);
  }

  /** @returns false if nothing changes, as when a dead process is paused */
  begin(kind: Interruption, node: string, cause: string, time: number): boolean {
    if (kind === 'pause' && this.isDown(node)) return false;
    // A paused process can be killed, and its successor is not paused.
    if (kind === 'crash') this.end('pause', node, () => true, time);
    const { causes } = getOrInsert(this.active[kind], node, () => ({
      fault: this.schedule.begin({ do: kind, target: node }, time),
      causes: new Set<string>(),
    }));
    const isNew = !causes.has(cause);
    causes.add(cause);
    return isNew;
  }

  /** @returns false if the node had no such fault with a matching cause */
  end(kind: Interruption, node: string, isEnded: (cause: string) => boolean, time: number): boolean {
    const active = this.active[kind].get(node);
    if (active === undefined) return false;
    const ended = [...active.causes].filter(isEnded);
    for (const cause of ended) active.causes.delete(cause);
    if (active.causes.size === 0) {
      active.fault.to = time;
      this.active[kind].delete(node);
    }
    return ended.length > 0;
  }
}
