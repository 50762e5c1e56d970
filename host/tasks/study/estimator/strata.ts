import { countEach } from '../../../../base/maps.js';
import { sumOf } from '../../../../harness/statistics.js';
import type { PlacementCount, Replay } from '../fleet/replay.js';

/*
 * Stratified sampling (Cochran, Sampling Techniques, chapter 5). The count sorts all placements by what happens to them,
 * and the seeds take turns among these strata. A stratum's runs share its fraction of the placements as their weight.
 */

/** In the order in which they get their first run. */
const STRATA = ['lost-quorum', 'member-outages', 'lost-larger-quorum', 'lost-data', 'calm'] as const;
export type StratumName = (typeof STRATA)[number];

/** With fewer seeds than strata, a stratum without a run is represented by the most similar one. */
const STAND_INS: Readonly<Partial<Record<StratumName, StratumName>>> = {
  'lost-larger-quorum': 'lost-quorum',
  'lost-data': 'lost-quorum',
  calm: 'member-outages',
};

export interface Stratum<Run> {
  readonly name: StratumName;
  /** The fraction of the placements. */
  readonly share: number;
  /** The fraction of the placements in another stratum that this one represents. */
  readonly borrowed: number;
  readonly isRepresented: boolean;
  readonly runs: readonly Run[];
}

export function stratumOf({ dataLostAt, losesEveryQuorum, outages, exposed, faults }: PlacementCount): StratumName {
  if (dataLostAt !== null) return 'lost-data';
  if (losesEveryQuorum) return 'lost-quorum';
  if (outages > 0 || exposed > 0) return 'lost-larger-quorum';
  return faults > 0 ? 'member-outages' : 'calm';
}

/**
 * Returns the number of the placement that each seed simulates. The placements are already in random order, so each
 * stratum gives its first ones. More seeds extend the choice, and do not change it.
 */
export function choosePlacements(placements: readonly PlacementCount[], seeds: number): number[] {
  const numbers = Map.groupBy(
    placements.map((_, index) => index + 1),
    (number) => stratumOf(placements[number - 1]!),
  );
  const strata = STRATA.flatMap((name) => (numbers.has(name) ? [numbers.get(name)!] : []));
  return Array.from({ length: seeds }, (_, index) => {
    const own = strata[index % strata.length];
    return own?.[Math.floor(index / strata.length) % own.length] ?? 1;
  });
}

export function placementOf({ runs, count }: Replay, seed: number): PlacementCount {
  return count.placements[runs[seed - 1]!.placement - 1]!;
}

/** Returns the strata that have placements, each with those of the runs that simulated it. */
export function strataOf<Run extends { readonly seed: number }>(replay: Replay, runs: readonly Run[]): Stratum<Run>[] {
  const { placements } = replay.count;
  if (placements.length === 0) return [];
  const sizes = countEach(placements.map(stratumOf));
  const byName = Map.groupBy(runs, ({ seed }) => stratumOf(placementOf(replay, seed)));
  const shareOf = (name: StratumName): number => (sizes.get(name) ?? 0) / placements.length;
  const representative = (name: StratumName): StratumName => (byName.has(name) ? name : (STAND_INS[name] ?? name));
  // The protocol is taken to add nothing to a calm placement, so that stratum lends no downtime.
  const lendersTo = (name: StratumName): StratumName[] =>
    STRATA.filter((other) => other !== name && other !== 'calm' && representative(other) === name);
  return STRATA.filter((name) => sizes.has(name)).map((name) => ({
    name,
    share: shareOf(name),
    borrowed: sumOf(lendersTo(name), shareOf),
    isRepresented: name === 'calm' || byName.has(representative(name)),
    runs: byName.get(name) ?? [],
  }));
}

/** Returns the fraction of all placements for which each run stands. Without a trace, the runs have equal weights. */
export function weightsOf<Run extends { readonly seed: number }>(
  replay: Replay | undefined,
  runs: readonly Run[],
): Map<Run, number> {
  const strata = replay === undefined ? [] : strataOf(replay, runs);
  if (strata.length === 0) return new Map(runs.map((run) => [run, 1 / runs.length]));
  const unsimulated = strata.filter((stratum) => stratum.runs.length === 0);
  const weights = strata.flatMap(({ name, share, runs: own }) => {
    const represented = sumOf(unsimulated, (other) => (STAND_INS[other.name] === name ? other.share : 0));
    return own.map((run) => ({ run, weight: (share + represented) / own.length }));
  });
  const total = sumOf(weights, ({ weight }) => weight);
  return new Map(weights.map(({ run, weight }) => [run, weight / total]));
}
