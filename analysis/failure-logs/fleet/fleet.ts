import { seconds, type Micros } from '../../../engine/index.js';
import type { Period } from '../../../harness/load/service-sample.js';
import { firstIndex } from '../first-index.js';
import { linksInRun } from '../links/link-faults.js';
import type { RecordedLink } from '../links/recorded-link.js';
import type { Resolution } from '../observation/resolutions.js';
import type { FailureRecord } from '../record.js';
import { SHORTEST_US } from '../replay-times.js';
import { addedNodes, partsWithin, phasesWithin, selectedWindow, within, type Relive } from '../trace-scenario.js';

/** A machine of a failure trace. Times are in microseconds from the start of the replayed window. */
export interface FleetMachine {
  readonly name: string;
  readonly zone: string | undefined;
  /** In order, with the fraction of the service that was down. One spans a gap if the machine is down on both sides. */
  readonly outages: readonly (Period & { readonly share: number })[];
  /** The periods in which it is not known to be up or down, in order. Absent if there are none. */
  readonly unobserved?: readonly Period[];
  /** The delay with which its changes were noticed, in order. Absent if its times are exact. */
  readonly resolutions?: readonly Resolution[];
  /** The time from its first observation to its last, if the log began earlier or ended later. */
  readonly lifetime?: Period;
}

/** The machines on which a study may place replicas. */
export interface Fleet {
  readonly machines: readonly FleetMachine[];
  /** The links between the machines, if the trace is a log of the network. Their periods are in microseconds too. */
  readonly links?: readonly RecordedLink[];
  /** Present if the links were probed. Two of these sites are unobserved throughout if the log has no link between them. */
  readonly probedSites?: ReadonlySet<string>;
  readonly until: Micros;
}

/** Returns the machines in a window of a trace, followed by those that `fill` adds. */
export function fleetOf(record: FailureRecord, options: Relive): Fleet {
  const { begin, end } = selectedWindow(record, options);
  const byNode = Map.groupBy(within(record, begin, end), ({ node }) => node);
  const recorded = record.nodes.map((node) => ({ node, shift: 0, label: node }));
  const machines = [...recorded, ...addedNodes(record.nodes, end - begin, options)].map(({ node, shift, label }) => {
    if (node === null) return { name: label, zone: undefined, outages: [] };
    const outages = (byNode.get(node) ?? [])
      .flatMap((outage) => phasesWithin(outage, begin, end, shift))
      .map(({ from, to, share }) => ({ from: seconds(from), to: seconds(to), share }))
      .filter(({ from, to, share }) => share > 0 && to - from >= SHORTEST_US)
      .sort((a, b) => a.from - b.from);
    const inWindow = <Part extends Period>(periods: readonly Part[]): Part[] =>
      periods
        .flatMap((period) => partsWithin(period, begin, end, shift))
        .map((part) => ({ ...part, from: seconds(part.from), to: seconds(part.to) }))
        .sort((a, b) => a.from - b.from);
    const gaps = record.unobserved.get(node) ?? [];
    const unobserved = inWindow(gaps);
    const resolutions = inWindow(record.resolutions.get(node) ?? []);
    const lifetime = shift === 0 ? lifetimeOf(gaps, record, { from: begin, to: end }) : undefined;
    const zone = record.zones.get(node);
    return {
      name: label,
      zone,
      outages,
      ...(unobserved.length > 0 && { unobserved }),
      ...(resolutions.length > 0 && { resolutions }),
      ...(lifetime && { lifetime }),
    };
  });
  const links = record.links && linksInRun(record.links.all, { from: begin, to: end }, 1);
  return {
    machines,
    ...(links && { links }),
    ...(record.links?.omitsHealthy === false && { probedSites: new Set(record.nodes) }),
    until: seconds(end - begin),
  };
}

/** Returns undefined if the machine's observations span the whole window. */
function lifetimeOf(gaps: readonly Period[], log: Period, window: Period): Period | undefined {
  const from = gaps.find((gap) => gap.from === log.from)?.to ?? log.from;
  const to = gaps.findLast((gap) => gap.to === log.to)?.from ?? log.to;
  if (from <= window.from && to >= window.to) return undefined;
  return { from: seconds(from - window.from), to: seconds(to - window.from) };
}

/** True if the machine belongs to the fleet at this time. */
export function isPresent({ lifetime }: FleetMachine, time: Micros): boolean {
  return lifetime === undefined || (lifetime.from <= time && time < lifetime.to);
}

/** Returns the first later time at which the machine joins or leaves the fleet, or Infinity. */
export function nextTurnover({ lifetime }: FleetMachine, time: Micros): Micros {
  return [lifetime?.from, lifetime?.to].find((edge) => edge !== undefined && edge > time) ?? Infinity;
}

/** Returns the first outage that has not ended by this time. */
function nextOutage({ outages }: FleetMachine, time: Micros): FleetMachine['outages'][number] | undefined {
  return outages[firstIndex(outages, ({ to }) => to > time)];
}

/** Returns the start of the machine's current outage, or null if it is at least partly up. */
export function downSince(machine: FleetMachine, time: Micros): Micros | null {
  const outage = nextOutage(machine, time);
  return outage !== undefined && outage.from <= time && outage.share === 1 ? outage.from : null;
}

/** Returns the first later time at which an outage of the machine begins or ends, or Infinity. */
export function nextChange(machine: FleetMachine, time: Micros): Micros {
  const outage = nextOutage(machine, time);
  if (outage === undefined) return Infinity;
  return outage.from > time ? outage.from : outage.to;
}
