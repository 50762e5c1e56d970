// Generates networks whose faults are known, for the tests and the benchmark of logs of links.
import { seededStream } from '../../engine/random/single-draw.js';

export const EVENT_KINDS = ['cut', 'isolation', 'blackout', 'one-way', 'reboot', 'burst'] as const;
type EventKind = (typeof EVENT_KINDS)[number];

/** A period of trouble. Times are in seconds. */
export interface NetworkEvent {
  readonly kind: EventKind;
  readonly from: number;
  readonly to: number;
  /** The affected site or, with `peer`, the affected link. A blackout, and a burst without a site, affect all links. */
  readonly site?: string;
  readonly peer?: string;
  /** The fraction of the packets that are lost. */
  readonly loss: number;
}

export interface KnownNetwork {
  readonly sites: readonly string[];
  readonly seconds: number;
  readonly usualLoss: number;
  /** Only reboots may overlap. */
  readonly events: readonly NetworkEvent[];
}

export interface NetworkRecipe {
  readonly sites: number;
  readonly usualLoss: number;
  /** The kind of each event. */
  readonly kinds: readonly EventKind[];
  /** Each event has a slot of this length, and lasts for between a fifth and three fifths of it. */
  readonly slotSeconds: number;
}

const BURST_LOSSES: readonly number[] = [0.2, 0.3, 0.5, 0.7];

export class Draws {
  readonly fraction: () => number;

  constructor(seed: number, purpose: string) {
    this.fraction = seededStream(String(seed), purpose, '');
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[Math.floor(this.fraction() * items.length)]!;
  }
}

export function knownNetwork(
  { sites: count, usualLoss, kinds, slotSeconds }: NetworkRecipe,
  seed: number,
): KnownNetwork {
  const draws = new Draws(seed, 'network');
  const sites = Array.from({ length: count }, (_, index) => `site${index + 1}`);
  const events = kinds.map((kind, slot): NetworkEvent => {
    const from = slotSeconds * (slot + 0.15 + 0.1 * draws.fraction());
    const period = { kind, from, to: from + slotSeconds * (0.2 + 0.4 * draws.fraction()) };
    const site = draws.pick(sites);
    const peer = draws.pick(sites.filter((other) => other !== site));
    if (kind === 'burst')
      return { ...period, ...draws.pick([{}, { site }, { site, peer }]), loss: draws.pick(BURST_LOSSES) };
    if (kind === 'blackout') return { ...period, loss: 1 };
    return { ...period, site, ...((kind === 'cut' || kind === 'one-way') && { peer }), loss: 1 };
  });
  return { sites, seconds: slotSeconds * Math.max(1, kinds.length), usualLoss, events };
}

/** Adds a slot in which the hosts lose their power in turn, and get it back in the same order. */
export function withPowerCut(network: KnownNetwork, slotSeconds: number, seed: number): KnownNetwork {
  const { fraction } = new Draws(seed, 'power');
  const length = slotSeconds * (0.4 + 0.1 * fraction());
  const lag = (slotSeconds * (0.2 + 0.1 * fraction())) / network.sites.length;
  const reboots = network.sites.map((site, index): NetworkEvent => {
    const from = network.seconds + 0.15 * slotSeconds + index * lag;
    return { kind: 'reboot', site, from, to: from + length, loss: 1 };
  });
  return { ...network, seconds: network.seconds + slotSeconds, events: [...network.events, ...reboots] };
}

export function affects({ kind, site, peer }: NetworkEvent, source: string, target: string): boolean {
  if (kind === 'one-way') return source === site && target === peer;
  return [site, peer].every((end) => end === undefined || end === source || end === target);
}
