import { ms, type Micros, type Node } from '../../engine/index.js';
import { monotonicAcrossReboots } from '../parts/reboot-clock.js';
import type { Leases } from './shape.js';

export type Site = Node<Leases>;

const MILLION = 1_000_000;

/** Reads the clock that this node uses to measure leases. */
export function clock(node: Site): Micros {
  return node.options.clock === 'wall' ? node.wall() : monotonicAcrossReboots(node);
}

/** Returns how long the lock service must wait to be sure that a term has expired, even if its clock runs fast. */
export function termAtService(node: Site, termMs: number): Micros {
  return Math.ceil(ms(termMs) * (1 + drift(node)));
}

/** Returns how long a holder can rely on a lease, even if its clock runs slow. */
export function termAtHolder(node: Site, termMs: number): Micros {
  return Math.floor(ms(termMs) * (1 - drift(node)));
}

function drift(node: Site): number {
  return node.bug('ignores-drift') ? 0 : node.options.driftPpmMax / MILLION;
}
