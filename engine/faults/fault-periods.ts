import type { Immutable } from '../nodes/memento.js';
import type { Endpoint } from '../kernel/numbers.js';
import type { Micros } from '../time.js';
import { kindOf, type Fault } from './fault.js';

/** A span of time in which a fault was active. `to` is Infinity if the fault has not ended. */
export interface FaultPeriod {
  readonly from: Micros;
  readonly to: Micros;
}

/** A fault that is still active, with the nodes that it affects. */
export interface LastingFault {
  readonly fault: Fault;
  readonly nodes: readonly string[];
}

interface ActiveFault {
  readonly fault: Fault;
  readonly from: Micros;
  /** The nodes at which no later fault has undone this one. */
  nodes: readonly Endpoint[];
}

/** Records when faults were active. A fault may also be ended by a later one, as a crash is by a restart. */
export class FaultPeriods {
  static readonly immutable: Immutable = { ended: 'items' };
  private readonly ended: FaultPeriod[] = [];
  private readonly active = new Map<number, ActiveFault>();

  list(): FaultPeriod[] {
    return [...this.ended, ...Array.from(this.active.values(), ({ from }) => ({ from, to: Infinity }))];
  }

  lasting(nameOf: (node: Endpoint) => string): LastingFault[] {
    return Array.from(this.active.values(), ({ fault, nodes }) => ({ fault, nodes: nodes.map(nameOf) }));
  }

  begin(id: number, fault: Fault, nodes: readonly Endpoint[], now: Micros): void {
    const { undoes } = kindOf(fault);
    for (const [earlierId, earlier] of undoes === undefined ? [] : this.active) {
      if (!undoes!(fault, earlier.fault)) continue;
      earlier.nodes = 'target' in fault ? earlier.nodes.filter((node) => !nodes.includes(node)) : [];
      if (earlier.nodes.length === 0) this.end(earlierId, now);
    }
    this.active.set(id, { fault, from: now, nodes });
  }

  /** An unknown id stands for a fault that took no time. */
  end(id: number, now: Micros): void {
    this.ended.push({ from: this.active.get(id)?.from ?? now, to: now });
    this.active.delete(id);
  }
}
