// Generates logs in any shape, together with the network that they describe.
import { mean, sumOf } from '../../harness/statistics.js';
import { readRecord, summariseLinks, type FailureRecord } from '../../analysis/failure-logs/index.js';
import { knownFleet, sampleRows } from './known-fleet.js';
import { affects, Draws, knownNetwork, withPowerCut, type KnownNetwork } from './known-network.js';
import { LOCAL_ZONE, shapedLog, type LogShape, type PerfectLog } from './log-shapes.js';
import { probeRows, TOOLS, type Prober } from './probe-log.js';

export const SUBJECTS = ['machines', 'links', 'links with a power cut'] as const;
export type LogSubject = (typeof SUBJECTS)[number];

const SLOT_SECONDS = 1_800;
const INTERVAL_SECONDS = 15;
const SLOTS = 4;

export interface KnownLog extends PerfectLog {
  /** Reads the log in one shape. */
  read(shape: LogShape): FailureRecord;
}

export function knownLog(subject: LogSubject, seed: number): KnownLog {
  const { headings, ...log } = subject === 'machines' ? logOfMachines(seed) : logOfLinks(subject, seed);
  return {
    ...log,
    read(shape) {
      const options = shape.timeZone === 'stated' ? { timeZone: LOCAL_ZONE } : {};
      return readRecord(shapedLog(log, shape, headings, seed), 'x.csv', options);
    },
  };
}

function logOfMachines(seed: number): PerfectLog & { readonly headings: string } {
  const network = knownFleet(new Draws(seed, 'recipe').pick([3, 4, 5]), SLOTS, SLOT_SECONDS, seed);
  const rows = sampleRows(network, INTERVAL_SECONDS);
  return { network, rows, intervalSeconds: INTERVAL_SECONDS, headings: 'host,status' };
}

function logOfLinks(subject: LogSubject, seed: number): PerfectLog & { readonly headings: string } {
  const draws = new Draws(seed, 'recipe');
  const others = Array.from({ length: SLOTS - 1 }, () =>
    draws.pick(['cut', 'isolation', 'blackout', 'one-way', 'reboot'] as const),
  );
  const usualLoss = draws.pick([0, 0.002, 0.01]);
  const plain = knownNetwork({ sites: 3, usualLoss, kinds: [...others, 'blackout'], slotSeconds: SLOT_SECONDS }, seed);
  const network = subject === 'links' ? plain : withPowerCut(plain, SLOT_SECONDS, seed);
  const tool = draws.pick(Object.keys(TOOLS) as Prober['tool'][]);
  const rows = probeRows(network, { tool, intervalSeconds: INTERVAL_SECONDS, isStaggered: true }, seed);
  return { network, rows, intervalSeconds: INTERVAL_SECONDS, headings: `source,target,${TOOLS[tool].columns}` };
}

/** Counts the events that no shape without gaps may change. */
export function eventsOf(record: FailureRecord): Record<string, number> {
  const { outages, pairs, partitions, lossPeriods } = summariseLinks(record);
  return { outages, cuts: sumOf(pairs, ({ cuts }) => cuts), oneWay: partitions.oneWay.count, lossPeriods };
}

/** Returns the mean time, over all groups of three, in which no two members can exchange messages. */
export function trueDowntimeSeconds({ sites, events }: KnownNetwork): number {
  const edges = events.flatMap(({ from, to }) => [from, to]).sort((a, b) => a - b);
  const isCut = (a: string, b: string, time: number): boolean =>
    events.some((event) => event.from <= time && time < event.to && (affects(event, a, b) || affects(event, b, a)));
  const downtimeOf = (a: string, b: string, c: string): number =>
    sumOf([...edges.slice(1).entries()], ([index, end]) => {
      const start = edges[index]!;
      return isCut(a, b, start) && isCut(a, c, start) && isCut(b, c, start) ? end - start : 0;
    });
  const later = (site: string): string[] => sites.filter((other) => other > site);
  return mean(sites.flatMap((a) => later(a).flatMap((b) => later(b).map((c) => downtimeOf(a, b, c)))));
}
