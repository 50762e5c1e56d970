// The additions have random streams of their own, so a scenario that asks for one keeps the rest of its plans.
import type { Fault } from '../../../../engine/index.js';
import { clientsOf, descriptionOf, PlanRandom, SeededDraws, syncsItself } from '../../../../harness/search-entry.js';
import { administratorRequests } from '../additions/administrators.js';
import { withConditions } from '../additions/conditions.js';
import { powerCuts, tearingDisk } from '../additions/power-cuts.js';
import { maintenanceOf } from '../storage/maintenance.js';
import { storageFaults } from '../storage/storage-faults.js';
import type { Addition } from './recipe.js';

/** The fractions of the runs that get power failures and stalled disks, and that get each kind of maintenance. */
const WITH_EPISODES = 0.5;
const WITH_MAINTENANCE = 0.4;

export const conditions: Addition = ({ scenario, key, end }, added) => withConditions(scenario, key, added, end);

/** Adds the conditions that matter only in a crash: late syncs, and clocks that restart at zero. */
export const settingsOnly: Addition = ({ scenario, key }, added) => withConditions(scenario, key, added);

/** If the engine holds each message until its writes are safe, late syncs change only the timing, at half again the cost. */
export const withoutLateSyncs: Addition = ({ scenario }, added) =>
  syncsItself(scenario) ? added : { disk: {}, ...added };

/** Adds the scenario's `requests` and `powerCutsAfter`. `swarm.late` needs nothing, because moves make messages late. */
export const askedFor: Addition = ({ scenario, key, begin, end }, added) => {
  const { powerCutsAfter = [], requests = [] } = scenario.swarm ?? {};
  if (powerCutsAfter.length + requests.length === 0) return added;
  const draws = new SeededDraws(key);
  const cuts = powerCuts(draws, powerCutsAfter, end - begin).flatMap((cut): Fault[] => {
    const from = begin + (cut.when?.from ?? 0);
    const until = end - (cut.after ?? 0) - (cut.for ?? 0);
    return until > from ? [{ ...cut, when: { ...cut.when, from, until } }] : [];
  });
  const faults = [...(added.faults ?? []), ...cuts];
  const script = administratorRequests(draws, requests, faults, clientsOf(scenario, added).length, end);
  return {
    ...added,
    faults,
    script,
    ...(scenario.disk === undefined && cuts.length > 0 && { disk: tearingDisk(draws) }),
  };
};

/** Adds the storage faults that a system must tolerate, and the wipes and upgrades that its scenario asks for. */
export const storageEpisodes: Addition = (given, added) => {
  const { scenario, key, seen } = given;
  const kinds = maintenanceOf(scenario);
  const losesWrites = descriptionOf(scenario).stances.lostWrites === 'required';
  if (kinds.length === 0 && !losesWrites) return added;
  const frame = { ...given, random: new PlanRandom(`storage in ${key}`) };
  const { faults: episodes = [], ...settings } =
    losesWrites && frame.random.chance(WITH_EPISODES) ? storageFaults(frame, seen.points) : {};
  const maintenance = kinds.flatMap((draw) => (frame.random.chance(WITH_MAINTENANCE) ? draw(frame) : []));
  return { ...settings, ...added, faults: [...(added.faults ?? []), ...episodes, ...maintenance] };
};
