import type { Intervention, Micros } from '../../engine/index.js';
import { US_PER_MS } from '../../engine/time.js';
import { RECOVERY_SEED } from '../../scenarios/schema/repro-schema.js';
import type { Repro } from '../repro/repro.js';
import type { Outcome } from './outcome.js';

/*
 * Where something never happens, chance must not be dull to the end: a node that always compares its data with the same neighbour never hears
 * of the others', with or without a bug. But the harm is done before the system is left in peace. So chance is dull up to there, and goes on
 * as usual in the time that the system has to recover.
 */

const SEED = RECOVERY_SEED.internal;
/** The last fault or operation may need some messages to do its harm. */
const MARGIN: Micros = 100 * US_PER_MS;

/** The latest time from which chance must go on as usual, for a run with this outcome to be fair. */
export function latestPeace({ peaceFrom }: Outcome): Micros {
  return (Math.floor(peaceFrom / MARGIN) + 2) * MARGIN;
}

/** From when a repro that is dull draws its choices as usual; undefined if it never does. */
export function peaceOf({ interventions = [] }: Repro): Micros | undefined {
  return interventions.find(isPeace)?.afterTime;
}

/** @param from undefined for a repro without such a time */
export function withPeace<T extends Repro>(repro: T, from: Micros | undefined): T {
  const { interventions: all = [], ...rest } = repro;
  const interventions = all.filter((one) => !isPeace(one));
  if (from !== undefined) interventions.push({ do: 'reseed', seed: SEED, afterTime: from });
  return (interventions.length === 0 ? rest : { ...rest, interventions }) as T;
}

function isPeace(intervention: Intervention): boolean {
  return intervention.do === 'reseed' && intervention.seed === SEED;
}
