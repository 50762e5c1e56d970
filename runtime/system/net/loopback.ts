import type { Micros } from '../../../engine/time.js';

const LATENCY: Micros = 50;

/** Carries the packets that a host sends to itself. They never enter the network, so no fault affects them. */
export class Loopback {
  private readonly deliveries: (() => void)[] = [];

  /** @param later calls a function in a later step of the host's process, unless that process has died */
  constructor(private readonly later: (delay: Micros, action: () => void) => void) {}

  /** Calls `deliver` in a later step, after the deliveries that were queued before it. */
  send(deliver: () => void): void {
    if (this.deliveries.push(deliver) > 1) return;
    this.later(LATENCY, () => this.deliveries.splice(0).forEach((delivery) => delivery()));
  }
}
