// Generates fleets of machines whose outages are known, and samples them as a monitor does.
import { Draws, type KnownNetwork, type NetworkEvent } from './known-network.js';
import type { ProbeRow } from './probe-log.js';

/** Each machine is down once in most slots, for between a fifth and three fifths of the slot. */
export function knownFleet(machines: number, slots: number, slotSeconds: number, seed: number): KnownNetwork {
  const { fraction } = new Draws(seed, 'fleet');
  const sites = Array.from({ length: machines }, (_, index) => `site${index + 1}`);
  const events: NetworkEvent[] = [];
  for (let slot = 0; slot < slots; slot++) {
    for (const site of sites.filter(() => fraction() < 0.6)) {
      const from = slotSeconds * (slot + 0.1 + 0.2 * fraction());
      events.push({ kind: 'reboot', site, from, to: from + slotSeconds * (0.2 + 0.4 * fraction()), loss: 1 });
    }
  }
  return { sites, seconds: slots * slotSeconds, usualLoss: 0, events };
}

/** Returns one row for each machine and round. The machine is the row's source, and the row has no target. */
export function sampleRows({ sites, seconds, events }: KnownNetwork, intervalSeconds: number): ProbeRow[] {
  const rows: ProbeRow[] = [];
  for (let time = 0; time < seconds; time += intervalSeconds) {
    for (const source of sites) {
      const isDown = events.some(({ site, from, to }) => site === source && from <= time && time < to);
      rows.push({ time, source, target: '', cells: isDown ? 'down' : 'up' });
    }
  }
  return rows;
}
