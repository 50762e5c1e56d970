import type { Probes } from '../probes.js';

/** The number of packets in a probe that reports a loss, if nothing shows that number. */
const ASSUMED_PACKETS = 10;
/** Probers that report a loss rarely send fewer or more packets. */
const PACKETS = { min: 3, max: 100 } as const;
/** A loss may be rounded to a whole percentage. */
const ROUNDING_ERROR = 0.007;

/**
 * Fills in the number of packets of the probes that report only a loss. The losses show that number: 33 % and 67 % come from
 * three packets.
 *
 * @returns the number that was filled in, or undefined if every probe had its own
 */
export function fillPacketCounts(links: readonly Probes[]): number | undefined {
  const uncounted = links.filter(({ packets }) => packets.includes(NaN));
  if (uncounted.length === 0) return undefined;
  const count = packetsPerProbe(uncounted);
  for (const { packets } of uncounted)
    for (let index = 0; index < packets.length; index++) if (Number.isNaN(packets[index])) packets[index] = count;
  return count;
}

function packetsPerProbe(links: readonly Probes[]): number {
  const partial = new Set<number>();
  for (const { losses } of links) for (const loss of losses) if (loss > 0 && loss < 1) partial.add(loss);
  // Random loss takes whole probes, and never a part of one, only if each is a single ping.
  if (partial.size === 0) return 2 * links.filter(hasSingleLostProbe).length > links.length ? 1 : ASSUMED_PACKETS;
  const losses = [...partial];
  const fits = (count: number): boolean =>
    losses.every((loss) => Math.abs(Math.max(1, Math.round(loss * count)) / count - loss) <= ROUNDING_ERROR);
  let count: number = PACKETS.min;
  while (count < PACKETS.max && !fits(count)) count++;
  return count;
}

function hasSingleLostProbe({ losses }: Probes): boolean {
  return losses.some((loss, index) => loss === 1 && losses[index - 1] === 0 && losses[index + 1] === 0);
}
