import type { Micros } from '../../../engine/time.js';
import type { SimulatedProcess } from '../../javascript/process/simulated-process.js';

const LATENCY: Micros = 50;

/** Carries the packets that a host sends to itself. They never enter the network, so no fault affects them. */
export class Loopback {
  private readonly deliveries: (() => void)[] = [];

  constructor(private readonly process: SimulatedProcess) {}

  /** Calls `deliver` in a later step, after the deliveries that were queued before it. */
  send(deliver: () => void): void {
    if (this.deliveries.push(deliver) > 1) return;
    this.process.after(
      LATENCY,
      () => this.deliveries.splice(0).forEach((delivery) => delivery()),
      'a loopback transfer',
    );
  }
}

/** Use it as `process.local(loopbackOf)`. */
export function loopbackOf(process: SimulatedProcess): Loopback {
  return new Loopback(process);
}
