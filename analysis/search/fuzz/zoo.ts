import type { AnyProtocol, HostServices } from '../../../engine/index.js';
import { partsOf } from '../../../engine/layout/parts-of.js';
import type { Scenario } from '../../../harness/search-entry.js';
import { catalogueWhere, scenarioNamed } from '../../../scenarios/catalogue.js';
import { runRepro } from '../../diagnosis/repro/run-repro.js';
import { writtenOut } from '../../diagnosis/shrink/explicit-plan.js';
import { shrink } from '../../diagnosis/shrink/shrink.js';
import { tryRepro } from '../../diagnosis/shrink/try-repro.js';
import { fuzzSeed, type SeedOutcome } from './fuzz-seed.js';

/** A protocol with one of its planted bugs enabled, or with none. */
export interface Specimen {
  readonly protocol: AnyProtocol;
  readonly bug: string | null;
}

export interface ZooOptions {
  /** The seeds of each campaign. */
  readonly campaigns: readonly (readonly string[])[];
  /** The run budget for shrinking a failure; 0 disables shrinking. */
  readonly shrinkRuns: number;
  /** Returns the wall-clock time in milliseconds. */
  now(): number;
  stopped(): boolean;
  /** Called with the number of seeds run so far, across all campaigns. */
  progress(seeds: number): void;
  readonly host?: HostServices;
}

/** The result of fuzzing a protocol, either with one planted bug enabled or with none. */
export interface ZooFinding {
  /**
   * One entry for each campaign that ran. `seeds` is the number of seeds tried up to the first failure, or null if no
   * seed failed.
   */
  readonly campaigns: readonly { readonly seeds: number | null; readonly seconds: number }[];
  /** The number of undecided runs. */
  readonly undecided: number;
  /**
   * The first failure found. If none of the protocol's random-fault scenarios fails, the failure comes from the
   * scenario that was written to demonstrate the bug.
   */
  readonly failure: ZooFailure | null;
}

interface ZooFailure {
  readonly scenario: string;
  readonly seed: string;
  readonly property: string;
  /** The violation message from the minimized run. */
  readonly says: string;
  /** The number of faults and operations before shrinking. */
  readonly sizeBefore: number;
  /** The number of faults and operations after shrinking; null if the failure was not minimized. */
  readonly sizeAfter: number | null;
  /** True if the minimized run also fails without the bug, which means that the protocol itself is wrong. */
  readonly withoutBug: boolean;
}

/** Returns the protocol's storms, which are the scenarios with many random faults that are designed for fuzzing. */
export function stormsOf(protocol: AnyProtocol): readonly Scenario[] {
  return catalogueWhere(({ name }) => name.startsWith(`${protocol.name}/`) && /\/stormy(-|$)/.test(name)).filter(
    (entry): entry is Scenario => entry.kind === 'scenario' && isAbout(entry, protocol),
  );
}

/** A composed system is named after the part that its scenario is about. */
function isAbout(scenario: Scenario, protocol: AnyProtocol): boolean {
  return scenario.protocol.name === protocol.name && partsOf(scenario).some(({ original }) => original === protocol);
}

/**
 * The number of seeds to try in the scenario written to demonstrate a bug. Even in that scenario, some bugs appear with
 * only a small fraction of seeds.
 */
const OWN_SCENARIO_SEEDS = 20;

/**
 * For each campaign, tries successive seeds on all of the protocol's fuzzing scenarios until a run fails. The first
 * failure is then shrunk.
 */
export async function examine(specimen: Specimen, options: ZooOptions): Promise<ZooFinding> {
  const storms = stormsOf(specimen.protocol);
  const campaigns: ZooFinding['campaigns'][number][] = [];
  let [undecided, seedsRun] = [0, 0];
  let first: Found | null = null;
  for (const seeds of options.campaigns) {
    const begun = options.now();
    let found: number | null = null;
    for (const [i, seed] of seeds.entries()) {
      if (options.stopped()) break;
      const outcomes = untilFailure(storms, seed, specimen, options);
      undecided += outcomes.filter(({ outcome }) => outcome.verdict === 'undecided').length;
      options.progress(++seedsRun);
      const last = outcomes.at(-1);
      if (last?.outcome.verdict !== 'violation') continue;
      first ??= last;
      found = i + 1;
      break;
    }
    // Discard an interrupted campaign, because it does not show how many seeds it takes to find the bug.
    if (found === null && options.stopped()) break;
    campaigns.push({ seeds: found, seconds: (options.now() - begun) / 1_000 });
  }
  first ??= options.stopped() ? null : failureInOwnScenario(specimen, options);
  return { campaigns, undecided, failure: first && (await described(first, options)) };
}

interface Found {
  readonly scenario: Scenario;
  readonly outcome: SeedOutcome;
}

function untilFailure(scenarios: readonly Scenario[], seed: string, specimen: Specimen, options: ZooOptions): Found[] {
  const outcomes: Found[] = [];
  for (const scenario of scenarios) {
    outcomes.push({ scenario, outcome: fuzz(scenario, seed, specimen, options) });
    if (outcomes.at(-1)!.outcome.verdict === 'violation') break;
  }
  return outcomes;
}

function fuzz(scenario: Scenario, seed: string, { bug }: Specimen, { host }: ZooOptions): SeedOutcome {
  return fuzzSeed(scenario, seed, { settings: {}, ...(bug !== null && { bug }), ...(host && { host }) });
}

function failureInOwnScenario(specimen: Specimen, options: ZooOptions): Found | null {
  const { protocol, bug } = specimen;
  if (bug === null) return null;
  const scenario = scenarioNamed(protocol.bugs[bug]!.scenario) as Scenario;
  for (let seed = 1; seed <= OWN_SCENARIO_SEEDS; seed++) {
    const outcome = fuzz(scenario, String(seed), specimen, options);
    if (outcome.verdict === 'violation') return { scenario, outcome };
  }
  return null;
}

async function described({ scenario, outcome }: Found, options: ZooOptions): Promise<ZooFailure> {
  const { seed, property, message } = outcome;
  const found = outcome.repro!;
  const host = options.host && { host: options.host };
  const { faults = [], script = [] } = writtenOut(scenario, found).plan;
  const small =
    options.shrinkRuns === 0
      ? null
      : await shrink(
          found,
          {
            run: (repros) => Promise.resolve(repros.map((repro) => tryRepro(scenario, repro, host))),
            writeOut: (repro) => Promise.resolve(writtenOut(scenario, repro)),
            stopped: () => options.stopped(),
          },
          { runsMax: options.shrinkRuns },
        );
  const { bug, ...without } = small?.repro ?? found;
  return {
    scenario: scenario.name,
    seed,
    property: property!,
    says: runRepro(scenario, small?.repro ?? found, host).violations[0]?.message ?? message ?? '',
    sizeBefore: faults.length + script.length,
    // If shrinking was interrupted, the result is not minimal.
    sizeAfter: small === null || options.stopped() ? null : small.faults + small.operations,
    withoutBug: bug !== undefined && tryRepro(scenario, without, host).cause !== null,
  };
}
