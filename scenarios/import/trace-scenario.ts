import { ms, seconds, UsageError, type Micros } from '../../engine/index.js';
import { nearest } from '../schema/nearest.js';
import type { ScenarioInput } from '../index.js';
import type { FailureRecord, Outage } from './record.js';

type Faults = NonNullable<ScenarioInput['faults']>;

/** What an outage means to a simulated node. `wipe`: it comes back with an empty disk. `zone`: all nodes of its zone are cut off. */
export const MEANINGS = ['crash', 'wipe', 'pause', 'slow', 'partition', 'zone'] as const;
export type Meaning = (typeof MEANINGS)[number];

/** What it means that a service was down in part: that share of its messages is lost, or it is slow by that share. */
export const PARTIAL_MEANINGS = ['loss', 'slow'] as const;
export type PartialMeaning = (typeof PARTIAL_MEANINGS)[number];

export interface Relive {
  /** Nodes of the record, in the order of the simulated n1, n2, …; default: those with the most outages in the window. */
  readonly nodes?: readonly string[];
  /** How many, without `nodes`. Default: 5. */
  readonly count?: number;
  /** Seconds after the beginning of the record, and for how long. Default: all of it. */
  readonly from?: number;
  readonly length?: number;
  /** So many seconds of the record pass in one of the run. Default: the window in a minute. */
  readonly speed?: number;
  /** Default: `crash`. */
  readonly means?: Meaning;
  /** Default: `loss`. */
  readonly partial?: PartialMeaning;
  /** How long a slow node takes for each message. Default: 100 ms. */
  readonly slowness?: Micros;
}

/** A fault plan in which a part of a record happens again. */
export interface Relived {
  readonly faults: Faults;
  readonly until: Micros;
  /** By simulated node. */
  readonly nodes: readonly (readonly [simulated: string, recorded: string])[];
  /** What the plan leaves out or changes, in sentences. */
  readonly remarks: readonly string[];
}

/** Shorter than a message takes on its way. */
const SHORTEST_US = 1_000;
const RUN_SECONDS = 60;

export function relive(record: FailureRecord, wish: Relive = {}): Relived {
  const begin = record.from + (wish.from ?? 0);
  const end = Math.min(record.to, begin + (wish.length ?? Infinity));
  if (end <= begin) throw new UsageError('record', 'there is nothing in this part of the record');
  const speed = wish.speed ?? Math.max(1, (end - begin) / RUN_SECONDS);
  const { chosen, others } = choose(record, begin, end, wish);
  const simulated = new Map(chosen.map((node, place) => [node, `n${place + 1}`]));
  const { means = 'crash' } = wish;
  const strike = striker(record, simulated, means, wish);
  const faults: Faults[number][] = [];
  let [tooShort, cut] = [0, 0];
  for (const outage of within(record, begin, end)) {
    const whom = simulated.get(outage.node);
    if (whom === undefined) continue;
    const at = seconds((Math.max(outage.from, begin) - begin) / speed);
    const length = seconds((Math.min(outage.to, end) - begin) / speed) - at;
    if (length < SHORTEST_US) tooShort++;
    else {
      faults.push({ ...strike(whom, outage), at: inWords(at), for: inWords(length) });
      if (outage.from < begin || outage.to > end) cut++;
    }
  }
  const remarks = [
    told(tooShort, 'too short at this speed, and left out'),
    told(others, 'of other nodes, and left out'),
    told(cut, 'cut where the window begins or ends'),
    means === 'zone' && isOneZone(record, chosen) ? 'all nodes are in one zone: to cut it off parts none of them' : '',
  ].filter((remark) => remark !== '');
  const nodes = [...simulated].map(([recorded, name]) => [name, recorded] as const);
  return { faults, until: seconds((end - begin) / speed), nodes, remarks };
}

/** Outages that touch the window, one object at a time. */
function* within({ outages }: FailureRecord, begin: number, end: number): Generator<Outage, void> {
  for (let place = 0; place < outages.length && outages.from(place) < end; place++)
    if (outages.to(place) > begin) yield outages.at(place);
}

/** The nodes that were wished for, or those that failed the most in the window; of equals, the one that the record names first. */
function choose(
  { nodes, outages }: FailureRecord,
  begin: number,
  end: number,
  wish: Relive,
): { readonly chosen: readonly string[]; readonly others: number } {
  const counts = new Uint32Array(nodes.length);
  let all = 0;
  for (let place = 0; place < outages.length && outages.from(place) < end; place++) {
    if (outages.to(place) <= begin) continue;
    counts[outages.node(place)]!++;
    all++;
  }
  const places = new Map(nodes.map((name, place) => [name, place]));
  const { count = 5 } = wish;
  const byFailures = [...nodes.keys()].sort((a, b) => counts[b]! - counts[a]!);
  // If none is left out, they keep their order: in groups of nodes, those that fail most would else be together.
  const chosen =
    wish.nodes ?? (count >= nodes.length ? nodes : byFailures.slice(0, count).map((place) => nodes[place]!));
  const kept = chosen.map((name) => {
    const place = places.get(name);
    if (place === undefined)
      throw new UsageError('record', `the record has no node ${JSON.stringify(name)}`, nearest(name, nodes));
    return counts[place]!;
  });
  return { chosen, others: kept.reduce((rest, count) => rest - count, all) };
}

type Strike = (whom: string, outage: Outage) => Faults[number];

/** What happens to a simulated node, by what one says that an outage means. */
function striker(record: FailureRecord, simulated: ReadonlyMap<string, string>, means: Meaning, wish: Relive): Strike {
  const { partial = 'loss', slowness = ms(100) } = wish;
  const slow = (whom: string, share: number): Faults[number] => ({
    do: 'slow',
    whom,
    processing: inWords(Math.round(slowness * share)),
  });
  const whole = (whom: string, node: string): Faults[number] => {
    if (means === 'slow') return slow(whom, 1);
    if (means === 'partition') return { do: 'partition', shape: { isolate: whom } };
    if (means === 'zone') return { do: 'partition', shape: { isolate: neighbours(record, simulated, node) } };
    return means === 'wipe' ? { do: 'crash', disk: 'wiped', whom } : { do: means, whom };
  };
  return (whom, { node, share }) => {
    if (share === undefined) return whole(whom, node);
    // Of what it is asked, and of its answers.
    return partial === 'slow' ? slow(whom, share) : { do: 'link', from: whom, bothWays: true, rule: { loss: share } };
  };
}

/** The simulated nodes of the zone to which this node of the record belongs. */
function neighbours({ zones }: FailureRecord, simulated: ReadonlyMap<string, string>, node: string): string[] {
  if (zones.size === 0)
    throw new UsageError('record', 'the record was read without zones', 'name their column: --zone rack');
  const zone = zones.get(node);
  return [...simulated].flatMap(([other, name]) => (zones.get(other) === zone ? [name] : []));
}

function isOneZone({ zones }: FailureRecord, nodes: readonly string[]): boolean {
  return new Set(nodes.map((node) => zones.get(node))).size === 1;
}

/** `3 outages are …`; nothing where there is none. */
function told(count: number, says: string): string {
  return count === 0 ? '' : `${count} outage${count === 1 ? ' is' : 's are'} ${says}`;
}

function inWords(time: Micros): string {
  return `${time / 1_000} ms`;
}
