import { counted } from '../../checkers/values.js';
import type { LinkException } from '../../engine/config.js';
import { ms, seconds, UsageError, type Micros } from '../../engine/index.js';
import type { PartitionShape } from '../../engine/network/partition.js';
import { percent } from '../../harness/experiment/binomial.js';
import { overlapOf, type Period } from '../../harness/load/service-sample.js';
import { sumOf } from '../../harness/statistics.js';
import { nearest } from '../../harness/nearest.js';
import { nodeCount } from '../../harness/fields/schema-parts.js';
import type { ScenarioInput } from '../../harness/schema/schema.js';
import { totalLength } from '../../harness/timeline/periods.js';
import { linksInRun } from './links/link-faults.js';
import { replayLinks } from './links/replay-links.js';
import type { Outage } from './outages.js';
import type { OutagePhase } from './phases.js';
import type { FailureRecord } from './record.js';
import { msText, SHORTEST_US } from './replay-times.js';
import { speedDistortion, type ReplayedOutage } from './speed-distortion.js';

type Faults = NonNullable<ScenarioInput['faults']>;

/**
 * The kinds of fault that an outage can be converted to. `wipe` is a crash that erases the disk, and `zone` isolates
 * the whole zone that contains the node.
 */
export const MEANINGS = ['crash', 'wipe', 'pause', 'slow', 'partition', 'zone'] as const;
export type Meaning = (typeof MEANINGS)[number];

/**
 * The kinds of fault that a partial outage can be converted to: message loss or slow processing. The severity is
 * proportional to the fraction of the service that was down.
 */
export const PARTIAL_MEANINGS = ['loss', 'slow'] as const;
type PartialMeaning = (typeof PARTIAL_MEANINGS)[number];

/**
 * The ways to add nodes if a trace has too few. `healthy` nodes never fail. `shifted` nodes repeat the outages of the
 * trace's nodes, moved forward in time and wrapped around at the end of the window.
 */
export const FILLS = ['healthy', 'shifted'] as const;
export type Fill = (typeof FILLS)[number];

/** Options for `relive`. */
export interface Relive {
  /**
   * The names of the nodes in the trace that are mapped to n1, n2, and so on. Default: the nodes with the most outages
   * in the window.
   */
  readonly nodes?: readonly string[];
  /** The number of nodes, if `nodes` is not given. Default: 5. */
  readonly count?: number;
  /** The names of the simulated nodes. There must be at least as many as are selected. Default: n1, n2, and so on. */
  readonly simulatedNames?: readonly string[];
  /** How to add nodes if the trace has fewer than `count`. By default, none are added. */
  readonly fill?: Fill;
  /** The start of the window, in seconds from the start of the trace. Default: 0. */
  readonly from?: number;
  /** The length of the window, in seconds. Default: until the end of the trace. */
  readonly length?: number;
  /**
   * The speed-up factor, in seconds of the trace per second of the run. By default, the window is compressed to at most
   * one minute.
   */
  readonly speed?: number;
  /** The kind of fault to inject for each outage. Default: `crash`. */
  readonly means?: Meaning;
  /** The kind of fault to inject for each partial outage. Default: `loss`. */
  readonly partial?: PartialMeaning;
  /** The processing time per message on a slow node, in microseconds. Default: 100 ms. */
  readonly slowness?: Micros;
}

/** A fault plan that replays part of a failure trace. */
export interface Relived {
  readonly faults: Faults;
  /** The length of the window in the run, in microseconds. */
  readonly until: Micros;
  /** Pairs of simulated and original node names. */
  readonly nodes: readonly (readonly [simulated: string, recorded: string])[];
  /** The period of each fault in the run, in microseconds, with the simulated node whose outage it replays. */
  readonly outages: readonly { readonly node: string; readonly from: Micros; readonly to: Micros }[];
  /** For a log of the network, the usual latency and loss of each link, as the scenario's `network.links`. */
  readonly links?: readonly LinkException[];
  /** Notes about outages that the plan omits or changes. */
  readonly remarks: readonly string[];
  /** A warning, if the speed-up is likely to change the time without service by more than 5 %. */
  readonly distortion?: string;
}

const RUN_SECONDS = 60;
export const DEFAULT_COUNT = 5;

/**
 * Converts a window of a failure trace into faults for a scenario.
 *
 * @throws UsageError if the window is empty, a node is unknown, or `means` is `zone` and the trace has no zones.
 */
export function relive(record: FailureRecord, options: Relive = {}): Relived {
  const { begin, end, speed } = selectedWindow(record, options);
  const { chosen, others } = choose(record, begin, end, options);
  const nameOf = (index: number): string => options.simulatedNames?.[index] ?? `n${index + 1}`;
  const simulated = new Map(chosen.map((node, index) => [node, nameOf(index)]));
  const { means = 'crash' } = options;
  const toFault = (target: string, node: string, share: number): Faults[number] =>
    faultOfOutage(target, share, options, () => ({
      isolate: means === 'zone' ? neighbours(record, simulated, node) : target,
    }));
  const added = addedNodes(chosen, end - begin, options);
  const replayed = new Map<string | null, (readonly [index: number, shift: number])[]>();
  for (const [index, { node, shift }] of [...chosen.map((name) => ({ node: name, shift: 0 })), ...added].entries())
    replayed.set(node, [...(replayed.get(node) ?? []), [index, shift]]);
  const timed: (ReplayedOutage & { readonly node: string; readonly fault: Faults[number] })[] = [];
  let [tooShort, cut, harmless] = [0, 0, 0];
  for (const outage of within(record, begin, end)) {
    if (!simulated.has(outage.node)) continue;
    if (outage.share === 0) harmless++;
    const before = timed.length;
    for (const [index, shift] of replayed.get(outage.node)!) {
      for (const { from, to, share } of phasesWithin(outage, begin, end, shift)) {
        const at = seconds(from / speed);
        const length = seconds(to / speed) - at;
        if (length < SHORTEST_US || share === 0) continue;
        timed.push({
          at,
          length,
          node: nameOf(index),
          fault: { ...toFault(nameOf(index), outage.node, share), at: msText(at), for: msText(length) },
        });
      }
    }
    if (timed.length === before && outage.share !== 0) tooShort++;
    else if (timed.length > before && (outage.from < begin || outage.to > end)) cut++;
  }
  const remarks = [
    shortageRemark(record, options),
    countRemark(tooShort, 'omitted: too short at this speed'),
    countRemark(harmless, 'omitted: no part of the service was down'),
    countRemark(others, 'omitted: on other nodes'),
    countRemark(cut, 'truncated at the start or end of the window'),
    unobservedRemark(record, chosen, { from: begin, to: end }),
    means === 'zone' && isOneZone(record, chosen)
      ? 'all nodes are in one zone, so isolating it does not separate any of them'
      : '',
  ].filter((remark) => remark !== '');
  const nodes = [...chosen, ...added.map(({ label }) => label)].map((name, index) => [nameOf(index), name] as const);
  const { timed: ofLinks, remarks: linkRemarks, ...network } = replayLinks(record, { begin, end, speed }, nodes);
  const faults = [...timed.sort((a, b) => a.at - b.at), ...ofLinks]
    .sort((a, b) => a.at - b.at)
    .map(({ fault }) => fault);
  const distortion = speedDistortion(speed, timed, nodes.length, tooShort);
  const outages = timed.map(({ node, at, length }) => ({ node, from: at, to: at + length }));
  const until = seconds((end - begin) / speed);
  const allRemarks = [...remarks, ...linkRemarks];
  return { faults, until, nodes, outages, ...network, remarks: allRemarks, ...(distortion && { distortion }) };
}

/** @throws UsageError if the window is empty */
export function selectedWindow(record: FailureRecord, options: Relive): { begin: number; end: number; speed: number } {
  const begin = record.from + (options.from ?? 0);
  const end = Math.min(record.to, begin + (options.length ?? Infinity));
  if (record.links !== undefined && options.fill === 'shifted')
    throw new UsageError('option', '--fill shifted cannot copy the links of a site', 'pass --fill healthy');
  if (record.to === record.from)
    throw new UsageError('record', 'the failure trace covers no time, so it cannot be replayed');
  if (end <= begin) throw new UsageError('record', 'the selected window is outside the failure trace');
  return { begin, end, speed: options.speed ?? Math.max(1, (end - begin) / RUN_SECONDS) };
}

/** Returns the nodes that `fill` adds. Each replays `node`, `shift` seconds later; a healthy node replays nothing. */
export function addedNodes(
  chosen: readonly string[],
  windowSeconds: number,
  { nodes, count = DEFAULT_COUNT, fill }: Relive,
): { readonly node: string | null; readonly shift: number; readonly label: string }[] {
  if (fill === undefined || nodes !== undefined) return [];
  if (!nodeCount.safeParse(count).success)
    throw new UsageError('option', `--nodes: expected 1 to ${nodeCount.maxValue} nodes, got ${count}`);
  const copies = Math.ceil(count / chosen.length);
  return Array.from({ length: count - chosen.length }, (_, index) => {
    if (fill === 'healthy') return { node: null, shift: 0, label: 'a node that never fails' };
    const node = chosen[index % chosen.length]!;
    const shift = (windowSeconds * (1 + Math.floor(index / chosen.length))) / copies;
    return { node, shift, label: `${node}, shifted by ${Math.round(shift)} s` };
  });
}

function unobservedRemark({ unobserved }: FailureRecord, chosen: readonly string[], window: Period): string {
  const seconds = sumOf(chosen, (node) => sumOf(unobserved.get(node) ?? [], (gap) => overlapOf(gap, window)));
  const fraction = seconds / (chosen.length * (window.to - window.from));
  return seconds === 0
    ? ''
    : `the nodes are unobserved for ${percent(fraction, 1)} of the time, in which no fault of the replay begins`;
}

function shortageRemark({ nodes, links }: FailureRecord, { nodes: named, count, fill }: Relive): string {
  const wanted = count ?? (nodes.length === 1 ? DEFAULT_COUNT : 0);
  if (named !== undefined || fill !== undefined || wanted <= nodes.length) return '';
  return (
    `the trace has only ${nodes.length === 1 ? 'one node' : `${nodes.length} nodes`}; to get ${wanted}, pass --fill healthy ` +
    `(the other nodes never fail)${links ? '' : ' or --fill shifted (they have the same outages at other times)'}`
  );
}

/** Returns the phases of an outage in seconds from the start of the window. */
export function phasesWithin(
  outage: Omit<Outage, 'node' | 'line'>,
  begin: number,
  end: number,
  shift: number,
): OutagePhase[] {
  const phases = outage.phases ?? [{ from: outage.from, to: outage.to, share: outage.share ?? 1 }];
  return phases.flatMap((phase) => partsWithin(phase, begin, end, shift));
}

/** Returns a period in seconds from the start of the window. A shifted one wraps around at the window's end. */
export function partsWithin<Part extends Period>(period: Part, begin: number, end: number, shift: number): Part[] {
  const length = end - begin;
  const from = Math.max(period.from, begin) - begin + shift;
  const to = Math.min(period.to, end) - begin + shift;
  const parts = [
    { ...period, from, to: Math.min(to, length) },
    { ...period, from: Math.max(from - length, 0), to: to - length },
  ];
  return parts.filter((part) => part.to > part.from);
}

/** Yields the outages that overlap the window. */
export function* within({ outages }: FailureRecord, begin: number, end: number): Generator<Outage, void> {
  for (let index = 0; index < outages.length && outages.from(index) < end; index++)
    if (outages.to(index) > begin) yield outages.at(index);
}

/**
 * Returns the requested nodes, or else the nodes with the most outages and cuts in the window. Ties go to the site whose links
 * have trouble for longer, and then to the node that appears first in the trace.
 */
function choose(
  { nodes, outages, links }: FailureRecord,
  begin: number,
  end: number,
  options: Relive,
): { readonly chosen: readonly string[]; readonly others: number } {
  const counts = new Uint32Array(nodes.length);
  let all = 0;
  for (let index = 0; index < outages.length && outages.from(index) < end; index++) {
    if (outages.to(index) <= begin) continue;
    counts[outages.node(index)]!++;
    all++;
  }
  const indices = new Map(nodes.map((name, index) => [name, index]));
  const { count = DEFAULT_COUNT } = options;
  const failures = counts.slice();
  const troubleTimes = new Float64Array(nodes.length);
  for (const { source, target, cuts, losses } of linksInRun(links?.all ?? [], { from: begin, to: end }, 1)) {
    for (const site of [source, target ?? source]) {
      failures[indices.get(site)!]! += cuts.length;
      troubleTimes[indices.get(site)!]! += totalLength([...cuts, ...losses]);
    }
  }
  const byFailures = [...nodes.keys()].sort(
    (a, b) => failures[b]! - failures[a]! || troubleTimes[b]! - troubleTimes[a]!,
  );
  // If all nodes are used, keep their original order. Sorting by number of failures would put the least reliable nodes
  // in the same replica group.
  const chosen =
    options.nodes ?? (count >= nodes.length ? nodes : byFailures.slice(0, count).map((index) => nodes[index]!));
  const kept = chosen.map((name) => {
    const index = indices.get(name);
    if (index === undefined)
      throw new UsageError('record', `the failure trace has no node ${JSON.stringify(name)}`, nearest(name, nodes));
    return counts[index]!;
  });
  return { chosen, others: kept.reduce((rest, count) => rest - count, all) };
}

/**
 * Converts an outage of a simulated node to a fault without times.
 *
 * @param isolation returns the partition that cuts off the node or its zone
 */
export function faultOfOutage(
  target: string,
  share: number,
  { means = 'crash', partial = 'loss', slowness = ms(100) }: Relive,
  isolation: () => PartitionShape,
): Faults[number] {
  const kind = share === 1 ? means : partial;
  if (kind === 'slow') return { do: 'slow', target, processing: msText(Math.round(slowness * share)) };
  // Loss applies in both directions, to requests and replies.
  if (kind === 'loss') return { do: 'link', from: target, bothWays: true, rule: { loss: share } };
  if (kind === 'partition' || kind === 'zone') return { do: 'partition', shape: isolation() };
  return kind === 'wipe' ? { do: 'crash', disk: 'wiped', target } : { do: kind, target };
}

/** Returns the simulated nodes that are in the same zone as this node of the trace. */
function neighbours({ zones }: FailureRecord, simulated: ReadonlyMap<string, string>, node: string): string[] {
  if (zones.size === 0)
    throw new UsageError(
      'record',
      'the failure trace has no zones',
      'name the column that contains them, as in --zone rack',
    );
  const zone = zones.get(node);
  return [...simulated].flatMap(([other, name]) => (zones.get(other) === zone ? [name] : []));
}

function isOneZone({ zones }: FailureRecord, nodes: readonly string[]): boolean {
  return new Set(nodes.map((node) => zones.get(node))).size === 1;
}

/** Returns a remark such as `3 outages omitted: …`, or an empty string if the count is 0. */
function countRemark(count: number, says: string): string {
  return count === 0 ? '' : `${counted(count, 'outage')} ${says}`;
}

/** Returns a note for each option of a replay that has no effect on this trace. */
export function unusedReplayOptions({ nodes, outages }: FailureRecord, options: Relive): string[] {
  const { fill, count = DEFAULT_COUNT, means, partial, slowness } = options;
  let hasPartial = false;
  for (let index = 0; index < outages.length && !hasPartial; index++) hasPartial = outages.share(index) < 1;
  const lacksNodes = options.nodes === undefined && count > nodes.length;
  const slows = means === 'slow' || (hasPartial && partial === 'slow');
  return [
    fill !== undefined && !lacksNodes && '--fill has no effect: the trace has enough nodes',
    partial !== undefined && !hasPartial && '--partial has no effect: the trace has no partial outage',
    slowness !== undefined && !slows && '--slowness has no effect: no outage makes a node slow',
  ].filter((note) => note !== false);
}
