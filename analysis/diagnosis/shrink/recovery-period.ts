import type { Intervention, Micros } from '../../../engine/index.js';
import { US_PER_MS } from '../../../engine/time.js';
import type { Repro } from '../repro/repro.js';
import type { ShrinkOutcome } from './outcome.js';

/*
 * When shrinking a liveness failure, the random choices cannot be replaced by their defaults for the whole run. With
 * default choices, a node would always gossip with the same peer, so the system would never converge, with or without
 * the bug. Since the bug takes effect before the system starts to recover, the shrinker uses default choices until the
 * recovery period starts, and random choices from then on.
 */

/** The seed of the random choices in the recovery period. */
const SEED = 'recovery';
/**
 * Extra time allowed before random choices resume, because the last fault or operation may need a few more messages to
 * trigger the bug.
 */
const MARGIN: Micros = 100 * US_PER_MS;

/**
 * Returns the latest time at which random choices may resume while still giving the system a fair chance to recover.
 */
export function latestRecoveryStart({ recoveryStart }: ShrinkOutcome): Micros {
  return (Math.floor(recoveryStart / MARGIN) + 2) * MARGIN;
}

/** Returns the time at which a repro switches from default to random choices, or undefined if it never does. */
export function recoveryStartOf({ interventions = [] }: Repro): Micros | undefined {
  return interventions.find(isRecoveryReseed)?.afterTime;
}

/** Sets the time at which a repro switches to random choices. Pass undefined to remove the switch. */
export function withRecoveryStart<T extends Repro>(repro: T, from: Micros | undefined): T {
  const { interventions: all = [], ...rest } = repro;
  const interventions = all.filter((one) => !isRecoveryReseed(one));
  if (from !== undefined) interventions.push({ do: 'reseed', seed: SEED, afterTime: from });
  return (interventions.length === 0 ? rest : { ...rest, interventions }) as T;
}

function isRecoveryReseed(intervention: Intervention): boolean {
  return intervention.do === 'reseed' && intervention.seed === SEED;
}
