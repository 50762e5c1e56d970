import { ATTEMPT_TIMEOUT } from '../../../../engine/clients/client-requests.js';
import type { Fault, Micros, NodeSelector, Trigger } from '../../../../engine/index.js';
import { briefHoldMax, descriptionOf, FEW_NODES, syncsItself } from '../../../../harness/search-entry.js';
import type { Frame } from '../frame.js';
import { crashOf } from '../probes/tiers.js';

/** The choices that hold for all episodes of one run. */
export interface EpisodeHabits {
  /** The usual length of a sync. */
  readonly syncTime: Micros;
  /** The events at which an episode may begin. */
  readonly triggers: readonly Trigger[];
  /** The fraction of the episodes in which a disk stalls. */
  readonly stalls: number;
  /** The fraction of the other episodes that hold the syncs briefly, so that the crash finds several unsynced writes. */
  readonly gathers: number;
  /** The fraction of the episodes with a straggler. */
  readonly stragglers: number;
  /** True if each crash loses all unsynced writes, instead of a random number of them. */
  readonly losesAll: boolean;
  /** True if each episode begins with a failed sync. */
  readonly failsSyncs: boolean;
}

/** The victims of an episode, and its faults' start. */
interface Onset {
  readonly target: NodeSelector;
  /** A victim that returns only after the others have gone on without it. Its copy then cannot hide their loss. */
  readonly straggler?: { readonly target: NodeSelector; readonly downtime: Micros };
  readonly start: Pick<Fault, 'at' | 'when'>;
}

const EPISODES_MAX = 16;

/**
 * Returns a series of power failures and stalled disks. Most begin at an event such as a reply or a mark, and the power
 * then fails before the sync that was running has ended. Most bugs need a second failure after the first recovery.
 */
export function diskEpisodes(frame: Frame, habits: EpisodeHabits): Fault[] {
  const { random, begin, end, roundTrip } = frame;
  const shortest = Math.max(6 * (habits.syncTime + roundTrip), (end - begin) / EPISODES_MAX);
  const usualLength = random.logUniform(shortest, Math.max(shortest, (end - begin) / 4));
  const faults: Fault[] = [];
  for (let from = begin; end - from >= shortest;) {
    const wait = Math.floor(Math.min(usualLength, end - from) / 2);
    const event = habits.triggers.length > 0 && random.chance(0.8) ? random.pick(habits.triggers) : undefined;
    const start =
      event === undefined
        ? { at: from + random.integer(0, wait) }
        : { when: { ...event, node: frame.nodes, nth: random.pick([1, 1, 2, 3]), from, until: from + wait } };
    const episode = drawEpisode(frame, habits, start, wait);
    const length = wait + lengthOf(episode);
    if (from + length <= end) faults.push(...episode);
    from += length + random.integer(1, wait);
  }
  return faults;
}

/** Returns an episode that waits throughout the period for a rare event, such as the truncation of a log. */
export function ambush(frame: Frame, habits: EpisodeHabits, event: Trigger): Fault[] {
  const { random, nodes, begin, end, timeout } = frame;
  const times = random.pick([1, 2, 4]);
  const episode = drawEpisode(frame, habits, { when: event }, timeout);
  const when = { ...event, node: nodes, from: begin + 1, until: end - lengthOf(episode) };
  return when.from < when.until ? episode.map((fault) => ({ ...fault, when, times })) : [];
}

/** @param pace the time between episodes, which a long downtime should not exceed */
function drawEpisode(frame: Frame, habits: EpisodeHabits, start: Onset['start'], pace: Micros): Fault[] {
  const { random, roundTrip } = frame;
  const downtime = random.logUniform(roundTrip / 10, random.chance(0.8) ? 2 * roundTrip : pace / 2);
  const onset = drawOnset(frame, habits, start);
  const faults = habits.failsSyncs
    ? failedSync(frame, habits, onset, downtime, pace)
    : (random.chance(habits.stalls) ? stalledDisk : powerCut)(frame, habits, onset, downtime);
  return faults.map((fault) => (habits.losesAll && fault.do === 'crash' ? { ...fault, unsynced: 'lost' } : fault));
}

function lengthOf(episode: readonly Fault[]): Micros {
  return Math.max(0, ...episode.map(({ after = 0, for: lasts = 0 }) => after + lasts));
}

/** A stall outlasts the timeout of the system, or that after which a client sends its request again. */
function drawStall({ scenario: { clients }, random, begin, end, timeout }: Frame): Micros {
  const retryTime = clients?.retry === true ? (clients.attemptTimeout ?? ATTEMPT_TIMEOUT) : timeout;
  const outlasted = random.pick([timeout, retryTime, retryTime]);
  return Math.min(Math.ceil((end - begin) / 2), random.logUniform(1.05 * outlasted, 2 * outlasted));
}

function drawOnset({ random, nodes, timeout }: Frame, habits: EpisodeHabits, start: Onset['start']): Onset {
  const one = start.when === undefined ? random.pick(nodes) : 'subject';
  const majority = random.sample(nodes, Math.floor(nodes.length / 2) + 1);
  const target = random.weighted<NodeSelector>([
    [4, one],
    [4, nodes],
    [1, majority],
  ]);
  if (nodes.length < FEW_NODES || !random.chance(habits.stragglers)) return { target, start };
  const downtime = random.logUniform(timeout, 2.5 * timeout);
  return { target, start, straggler: { target: random.pick([one, random.pick(nodes)]), downtime } };
}

function powerCut(frame: Frame, { syncTime, gathers }: EpisodeHabits, onset: Onset, downtime: Micros): Fault[] {
  const { scenario, random } = frame;
  const isGathered = random.chance(gathers);
  const delay = isGathered
    ? random.logUniform(2 * syncTime, briefHoldMax(scenario) - 1)
    : random.pick([0, 0, random.integer(0, syncTime), random.integer(0, 2 * syncTime)]);
  // The second failure interrupts the writes of the recovery itself.
  const again = random.chance(0.25) ? [delay + downtime + random.integer(1, 2 * syncTime)] : [];
  const crashes = [delay, ...again].flatMap((after) => crashAfter(frame, onset, after, downtime));
  return isGathered ? [holdOf(onset, delay + 1), ...crashes] : crashes;
}

/**
 * The loss shows only after a restart, which must come before the node has written the same data again. After a brief hold,
 * the sync that fails has several writes, of which a node may repair only the last.
 */
function failedSync(frame: Frame, habits: EpisodeHabits, onset: Onset, downtime: Micros, pace: Micros): Fault[] {
  const { scenario, random } = frame;
  const { syncTime, gathers } = habits;
  const delay = random.logUniform(4 * syncTime, Math.max(4 * syncTime, pace));
  const failure: Fault = { ...{ do: 'fsync', target: onset.target }, ...onset.start, for: delay };
  // Programs get too few of these runs to spend some on a second kind.
  if (!syncsItself(scenario) || !random.chance(gathers)) return [failure, ...crashAfter(frame, onset, delay, downtime)];
  const hold = random.logUniform(2 * syncTime, briefHoldMax(scenario) - 1);
  // The held sync ends first, and the next one has the writes that have waited.
  const after = hold + random.integer(1, 2 * syncTime);
  return [holdOf(onset, hold), { ...failure, after }, ...crashAfter(frame, onset, after + delay, downtime)];
}

function stalledDisk(frame: Frame, _: EpisodeHabits, onset: Onset, downtime: Micros): Fault[] {
  const stall = drawStall(frame);
  return [holdOf(onset, stall), ...(frame.random.chance(0.75) ? crashAfter(frame, onset, stall - 1, downtime) : [])];
}

function holdOf({ target, start }: Onset, length: Micros): Fault {
  return { ...{ do: 'hold-syncs', target }, ...start, for: length };
}

function crashAfter({ scenario }: Frame, onset: Onset, after: Micros, downtime: Micros): Fault[] {
  if (!descriptionOf(scenario).faults.families.includes('crash')) return [];
  // The first crash of a node decides when it restarts.
  const outages = [...(onset.straggler ? [onset.straggler] : []), { target: onset.target, downtime }];
  return outages.map((outage) => ({
    ...crashOf(scenario, outage.target, 'machine'),
    ...onset.start,
    ...(after > 0 && { after }),
    for: outage.downtime,
  }));
}
