import type { HostServices } from '../../engine/index.js';
import { inMacrotask } from '../../runtime/javascript/process/macrotask.js';
import {
  chainOf,
  eventInWords,
  tryRepro,
  writtenOut,
  type CausalChain,
  type ShrinkOutcome,
  type PlacedEvent,
  type Repro,
  type WrittenOut,
} from '../../search/index.js';
import { confirmedDigest } from '../../search/shrink/confirmed-digest.js';
import type { Scenario } from '../../harness/index.js';
import type { LoadScenario } from '../loading/load.js';
import { loadOnce } from '../loading/loaded-scenarios.js';
import { withSourceFiles } from './step-sources.js';

/** Runs a batch of candidate repros for the shrinker. */
export async function runRepros(
  repros: readonly Repro[],
  load: LoadScenario,
  host: HostServices,
): Promise<ShrinkOutcome[]> {
  const outcomes: ShrinkOutcome[] = [];
  for (const repro of repros)
    outcomes.push(await simulate(repro, load, (scenario) => tryRepro(scenario, repro, { host })));
  return outcomes;
}

export function writeOutRepro(repro: Repro, load: LoadScenario, host: HostServices): Promise<WrittenOut> {
  return simulate(repro, load, (scenario) => writtenOut(scenario, repro, { host }));
}

export async function chainOfRepro(repro: Repro, load: LoadScenario, host: HostServices): Promise<CausalChain> {
  return withSourceFiles(await simulate(repro, load, (scenario) => chainOf(scenario, repro, { host })));
}

export function eventOfRepro(
  repro: Repro,
  event: number,
  load: LoadScenario,
  host: HostServices,
): Promise<PlacedEvent | null> {
  return simulate(repro, load, (scenario) => eventInWords(scenario, repro, event, { host }));
}

/** Loads a repro's scenario, and passes it to a function that runs it. */
async function simulate<T>(repro: Repro, load: LoadScenario, run: (scenario: Scenario) => T | Promise<T>): Promise<T> {
  const scenario = await loadOnce(repro.file ?? repro.scenario, repro.settings ?? {}, load);
  return inMacrotask(() => run(scenario));
}

/** See `confirmedDigest`. */
export function confirmRepro(repro: Repro, load: LoadScenario, host: HostServices): Promise<string | null> {
  return simulate(repro, load, (scenario) => confirmedDigest(scenario, repro, host));
}
