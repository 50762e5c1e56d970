import type { DiskConfig, Micros, Trigger } from '../../../../engine/index.js';
import type { StorageFault } from '../../../../engine/protocol/fault-model.js';
import { nodeKindOf } from '../../../../engine/protocol/node-kind.js';
import {
  descriptionOf,
  shortestWorkTime,
  syncsItself,
  type Added,
  type Scenario,
} from '../../../../harness/search-entry.js';
import type { Frame } from '../frame.js';
import type { Point } from '../probes/points.js';
import { ambush, diskEpisodes } from './disk-episodes.js';

/**
 * Draws the power failures and stalls of one run, and the disk on which they can lose, tear or reorder writes.
 *
 * @param trial a fault that the run gets in any case, besides the required ones
 */
export function storageFaults(
  frame: Frame,
  points: readonly Point[],
  trial?: StorageFault,
): Pick<Added, 'faults' | 'disk'> {
  const { scenario, random } = frame;
  const { stances } = descriptionOf(scenario);
  const workTime = shortestWorkTime(scenario);
  // The disk keeps its speed during the recovery, so a slower one could overload a correct system.
  const syncTime = random.logUniform(workTime / 3, workTime);
  const stalls = stances.slowSyncs === 'none' ? 0 : random.pick(trial === 'slowSyncs' ? [0.5, 1] : [0, 0, 0.3, 1]);
  const gathers = stances.slowSyncs === 'none' ? 0 : random.pick([0, 0.5, 1, 1]);
  const stragglers = random.pick([0, 0.3, 0.8]);
  // An operating system has its own model of a disk.
  const disk = syncsItself(scenario) ? drawDisk(frame, syncTime, trial) : undefined;
  const isWhole = stances.lostWrites === 'required' && (disk?.torn ?? disk?.reorder) === undefined;
  const { usual, rare } = eventsOf(scenario, points);
  const triggers = drawTriggers(frame, usual);
  const losesAll = isWhole && random.chance(0.7);
  const habits = { syncTime, stalls, gathers, stragglers, triggers, losesAll, failsSyncs: trial === 'failedSyncs' };
  const ambushes = random.sample(rare, random.pick([0, 1, 2, 4])).flatMap((event) => ambush(frame, habits, event));
  // A series of power failures can keep a rare event from happening.
  const series = ambushes.length > 0 && random.chance(0.5) ? [] : diskEpisodes(frame, habits);
  return { faults: [...series, ...ambushes], ...(disk && { disk }) };
}

/**
 * Returns the events after which a node may have unsynced writes. The rare ones do not recur in a healthy system, and
 * include the declared marks and messages that no profiling run has shown.
 */
function eventsOf({ protocol }: Scenario, points: readonly Point[]): Record<'usual' | 'rare', Trigger[]> {
  const types = nodeKindOf(protocol).declaresMessages ? Object.keys(protocol.onMessage) : [];
  const declared = [...(protocol.marks ?? []).map((mark) => ({ mark })), ...types.map((sent) => ({ sent }))];
  const seen = points.filter(({ node }) => node !== undefined);
  const usual = distinct(seen.filter(({ isSteady }) => isSteady).map(({ event }) => event));
  const all = distinct([...usual, ...seen.map(({ event }) => event), ...declared]);
  const withDeliveries = (events: readonly Trigger[]): Trigger[] =>
    events.flatMap((event) => (types.includes(event.sent ?? '') ? [event, { delivered: event.sent! }] : event));
  return { usual: withDeliveries(usual), rare: withDeliveries(all.slice(usual.length)) };
}

function distinct(events: readonly Trigger[]): Trigger[] {
  return [...new Map(events.map((event) => [JSON.stringify(event), event])).values()];
}

/** As in a swarm, some runs aim all their episodes at one event. */
function drawTriggers({ random }: Frame, events: readonly Trigger[]): readonly Trigger[] {
  if (events.length === 0) return [];
  const replies = events.filter(({ sent }) => sent === 'reply:ok');
  return random.pick([events, [...replies, random.pick(events)], [random.pick(events)]]);
}

function drawDisk({ scenario, random }: Frame, syncTime: Micros, trial: StorageFault | undefined): DiskConfig {
  const { stances } = descriptionOf(scenario);
  const probabilityOf = (fault: StorageFault): number =>
    fault === trial ? random.pick([0.5, 1]) : stances[fault] === 'required' ? random.pick([0, 0.5, 1]) : 0;
  const torn = probabilityOf('tornWrites');
  const reorder = probabilityOf('reorderedWrites');
  const effects = { ...(torn > 0 && { torn }), ...(reorder > 0 && { reorder }) };
  if (scenario.disk !== undefined) return effects;
  const syncLatency = { uniform: [0, 2 * syncTime] } as const;
  return { syncLatency, ...effects, ...(stances.lostWrites === 'none' && { loseUnsynced: false }) };
}
