import type { ClientsConfig, OpeningPhase } from './clients-config.js';
import type { Kernel } from '../kernel/kernel.js';
import { compileDistribution, type Distribution, type Sampler } from '../random/distribution.js';
import { US_PER_SECOND, type Micros } from '../time.js';
import { ClientTargets } from './client-targets.js';

/** The think time of closed-loop clients whose configuration gives none. */
export const DEFAULT_THINK: Distribution = { exponential: { mean: 50_000 } };
/** The timeout of an operation if the configuration gives none. */
export const DEFAULT_TIMEOUT: Micros = US_PER_SECOND;

/** The client settings that can differ between the opening phase of a run and the rest of it. */
export interface ClientPhase {
  /** The number of clients that generate operations. */
  readonly count: number;
  readonly keys: number;
  readonly weights: ReadonlyMap<string, number> | undefined;
  readonly collisions: number;
  readonly think: Sampler;
  readonly timeout: Micros;
  readonly targets: ClientTargets;
  readonly followsLeader: boolean;
}

/** Returns the settings of the opening phase if one is given, and otherwise the usual settings. */
export function clientPhase(
  kernel: Kernel,
  config: ClientsConfig,
  zones: Readonly<Record<string, readonly string[]>>,
  opening?: OpeningPhase,
): ClientPhase {
  const target = opening?.target ?? config.target ?? 'leader';
  return {
    count: config.count + (opening?.extraClients ?? 0),
    keys: opening?.keys ?? config.keys ?? 1,
    weights: opening?.weights && new Map(Object.entries(opening.weights)),
    collisions: opening?.collisions ?? 0,
    think: compileDistribution(opening?.think ?? config.think ?? DEFAULT_THINK),
    timeout: opening?.timeout ?? config.timeout ?? DEFAULT_TIMEOUT,
    targets: new ClientTargets(kernel, target, zones),
    followsLeader: target === 'leader',
  };
}

/** Returns the number of clients that generate operations at some time in the run, or set it up. */
export function workloadClients(config: ClientsConfig | undefined): number {
  if (config === undefined) return 0;
  return Math.max(config.count + (config.opening?.extraClients ?? 0), config.setup === undefined ? 0 : 1);
}

/** Returns the time at which the warm-up or the set-up phase ends, or 0 if there is neither. */
export function preparationEnd(config: ClientsConfig | undefined): Micros {
  return (config?.warmUp ?? config?.setup) === undefined ? 0 : (config?.start ?? 0);
}
