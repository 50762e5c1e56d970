import type { AnyProtocol, HostServices } from '../../engine/index.js';
import { catalogue, scenarioNamed, type Scenario } from '../../scenarios/index.js';
import { fuzzSeed, type SeedOutcome } from './fuzz-seed.js';
import { runRepro } from '../repro/run-repro.js';
import { shrink } from '../shrink/shrink.js';
import { tryRepro } from '../shrink/try-repro.js';
import { writtenOut } from '../shrink/explicit-plan.js';

/** A protocol with one of its planted bugs, or as it is. */
export interface Specimen {
  readonly protocol: AnyProtocol;
  readonly bug: string | null;
}

export interface ZooOptions {
  /** The seeds of each campaign. */
  readonly campaigns: readonly (readonly string[])[];
  /** How many runs it may take to make a failure small; 0 leaves it as it was found. */
  readonly shrinkRuns: number;
  /** Milliseconds. */
  now(): number;
  stopped(): boolean;
  /** Called with the number of seeds so far, all campaigns together. */
  progress(seeds: number): void;
  readonly host?: HostServices;
}

/** What fuzzing makes of a planted bug, or of a protocol without any. */
export interface ZooFinding {
  /** Of each campaign, as far as there was time: how many seeds it took until one failed; null if none did. */
  readonly campaigns: readonly { readonly seeds: number | null; readonly seconds: number }[];
  /** Runs that could not be judged. */
  readonly undecided: number;
  /** The first failure. If no storm has one, it is from the scenario that is laid out for the bug. */
  readonly failure: ZooFailure | null;
}

export interface ZooFailure {
  readonly scenario: string;
  readonly seed: string;
  readonly property: string;
  /** What went wrong, with the names and numbers of the smallest run. */
  readonly says: string;
  /** Faults and operations. */
  readonly sizeBefore: number;
  /** Null if it was not made small. */
  readonly sizeAfter: number | null;
  /** Does the smallest run fail without the bug, too? Then the protocol itself is wrong. */
  readonly withoutBug: boolean;
}

/** The scenarios of a protocol that are made for fuzzing. */
export function stormsOf(protocol: AnyProtocol): readonly Scenario[] {
  return catalogue
    .filter((entry) => entry.kind === 'scenario' && entry.protocol === protocol && /\/stormy(-|$)/.test(entry.name))
    .map(({ name }) => scenarioNamed(name) as Scenario);
}

/** Some protocols show a bug in few seeds of the scenario that is laid out for it. */
const LAID_OUT_SEEDS = 20;

/** Runs each seed in all storms of the protocol until one fails, campaign by campaign, and makes the first failure small. */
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
    // One that was cut short says nothing of how many seeds it takes.
    if (found === null && options.stopped()) break;
    campaigns.push({ seeds: found, seconds: (options.now() - begun) / 1_000 });
  }
  first ??= options.stopped() ? null : laidOut(specimen, options);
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

function laidOut(specimen: Specimen, options: ZooOptions): Found | null {
  const { protocol, bug } = specimen;
  if (bug === null) return null;
  const scenario = scenarioNamed(protocol.bugs[bug]!.scenario) as Scenario;
  for (let seed = 1; seed <= LAID_OUT_SEEDS; seed++) {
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
    // What was left when it was stopped is not the smallest.
    sizeAfter: small === null || options.stopped() ? null : small.faults + small.operations,
    withoutBug: bug !== undefined && tryRepro(scenario, without, host).cause !== null,
  };
}
