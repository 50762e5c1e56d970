import { originOf } from '../../../analysis/diagnosis/repro/origin.js';
import { quoted } from '../../../analysis/diagnosis/repro/typescript-text.js';
import { flowed, wrapped } from '../../../analysis/report/text/layout.js';
import { shrunkText } from '../../../analysis/report/text/fuzz-screen.js';
import { shown } from '../../input/files/files.js';
import { checkOptions, rule, rules } from '../../tasks/check-options.js';
import { seedsFrom } from '../../tasks/campaign/seeds.js';
import type { Terminal } from '../../../analysis/report/text/terminal.js';
import { UsageError } from '../../../engine/index.js';
import { reproOf, type Repro } from '../../../analysis/diagnosis/repro/repro.js';
import type { Scenario } from '../../../harness/index.js';
import type { Added } from '../../../harness/check/added.js';
import { failureText } from './failure-text.js';
import { ScenarioFailure } from './scenario-failure.js';
import { SeedsFile } from './seeds-file.js';
import { simulateFailure } from './simulate.js';
import { testConsole } from '../../../base/node/realm-bridge.js';
import type { SeedOutcome } from '../../../analysis/search/index.js';
import { refuseIdleClaims } from '../../../analysis/search/strategies/claims/idle-claims.js';
import { drawSwarm } from '../../../analysis/search/strategies/draw-swarm.js';
import { findFailurePerNode } from './modules-test.js';
import { refuseIdleSettings } from '../../../harness/check/refuse-idle-settings.js';
import { testCampaign, type SeedRun, type ShownSeed, type TestCampaign } from './test-campaign.js';
import { concludeTest } from './test-outcome.js';
import { shrunk } from './shrunk.js';
import { askedOfCampaign, CHOSEN_RUNS, type Asked } from '../../../harness/verdict/outcome.js';
import type { OutsideState } from '../../../harness/instances/outside-state.js';
import type { ShrinkState } from '../../../analysis/diagnosis/index.js';

/** Options for running a scenario with many seeds in a test. */
export interface SeedOptions {
  /** The number of seeds, or a list of seeds. Default: 100. */
  readonly seeds?: number | readonly string[];
  /** The first seed. A number counts up (`7`, `8`, …); `storm` gives `storm-1`, `storm-2`, …. Default: `1`. */
  readonly first?: string;
  /** A planted bug to enable. */
  readonly bug?: string;
  /**
   * A file that lists seeds that have failed before. These seeds run first, and any newly failing seed is added to the
   * file, with its plan.
   */
  readonly seedsFile?: string;
  /** Whether to add failing seeds to `seedsFile`. Default: true, unless the environment variable `CI` is set. */
  readonly keepSeeds?: boolean;
  /** An HTML file to write, which shows the failure in the visualizer. */
  readonly page?: string;
}

const SEEDS = 100;
const RULES = {
  seeds: rule('a number or a list of seeds', (value) => Number.isInteger(value) || Array.isArray(value)),
  first: (value: unknown) => rules.seed(String(value)),
  bug: rules.string,
  seedsFile: rules.string,
  keepSeeds: rules.boolean,
  page: rules.string,
};

/**
 * Runs seeds until one fails.
 *
 * @param call the start of the user's call, for the "reproduce" hint: `testScenario(scenario`
 * @throws ScenarioFailure
 */
export async function testSeeds(scenario: Scenario, options: SeedOptions, call: string): Promise<void> {
  checkOptions(options, RULES);
  const { bug, seedsFile, keepSeeds = !isCi(), page } = options;
  const file = seedsFile === undefined ? null : new SeedsFile(seedsFile);
  const runs = runsOf(scenario, options, file);
  refuseIdleSettings(scenario);
  refuseIdleClaims(scenario);
  const system = { scenario, settings: {}, bug };
  const campaign = await testCampaign(system, runs);
  const { failure = campaign.failure, outsideState } = campaign.failure
    ? {}
    : await findFailurePerNode(scenario, runs, bug);
  // The saved seeds run first, so they have passed unless the failure is theirs.
  if (failure === undefined || file?.seeds().includes(failure.outcome.seed) === false) warnOfUnreliableSeeds(options);
  const found = failure ?? (await concludeTest(system, campaign, askedOf(scenario, options, campaign), outsideState));
  if (found === undefined) return;
  const small = failure === undefined ? null : await shrunk(failure.scenario, failure.outcome.repro!);
  const { seed, verdict } = found.outcome;
  const again = `seeds: [${quoted(seed)}]${bug === undefined ? '' : `, bug: ${quoted(bug)}`}`;
  const reproduce = `${call}, { ${again} })`;
  const look = page ?? `${call}, { ${again}, page: 'run.html' })`;
  const isKept = file !== null && keepSeeds && verdict === 'violation';
  const kept = isKept ? saveSeed(file, seedsFile!, found.scenario, found.outcome) : null;
  const advice = { reproduce, look, ...(page === undefined ? {} : { page }) };
  throw new ScenarioFailure(
    await simulateFailure(scenario, () => textOf(found, advice, { small, outsideState, kept })),
  );
}

/** A list of seeds reproduces earlier failures, so it need not exercise every check and claim. */
function askedOf({ strict }: Scenario, { seeds = SEEDS }: SeedOptions, { undecided }: TestCampaign): Asked {
  const asked = typeof seeds === 'number' ? askedOfCampaign(seeds) : CHOSEN_RUNS;
  const needsEveryRun = strict === true || undecided.some(({ stored }) => stored !== undefined);
  return needsEveryRun ? { ...asked, undecidedMax: 0 } : asked;
}

function warnOfUnreliableSeeds({ seedsFile: path, seeds: asked }: SeedOptions): void {
  if (path === undefined || typeof asked === 'object') return;
  const seeds = new SeedsFile(path).unreliableSeeds();
  if (seeds.length === 0) return;
  testConsole().warn(
    `${shown(path)}: these seeds pass, but have no plan of today's rules, so they may no longer test their failures: ` +
      `${seeds.join(', ')}; run the test on the unfixed code to save new plans, or delete their lines`,
  );
}

/** The saved seeds come first, each with its saved plans. */
function runsOf(
  scenario: Scenario,
  { seeds = SEEDS, first = '1', bug }: SeedOptions,
  file: SeedsFile | null,
): SeedRun[] {
  const chosen = typeof seeds === 'number' ? seedsFrom(first, seeds) : seeds;
  if (chosen.length === 0) throw new UsageError('seeds', 'a test needs at least one seed');
  const kept = new Set(typeof seeds === 'number' ? file?.seeds() : seeds);
  const plans = (file?.plans() ?? []).filter(
    (plan) => plan.scenario === scenario.name && plan.bug === (bug ?? scenario.bug),
  );
  return [...new Set([...kept, ...chosen])].flatMap((seed): SeedRun[] => {
    const own = plans.filter((plan) => originOf(plan).seed === seed && kept.has(seed));
    return own.length === 0 ? [{ seed }] : own.map((stored) => ({ seed, stored }));
  });
}

/** Detects CI the same way as vitest and jest. */
function isCi(): boolean {
  return !['', '0', 'false'].includes(process.env['CI'] ?? '');
}

/**
 * Adds the seed to the file and returns a message that describes the outcome. Write errors are reported in that message
 * rather than thrown, so that they cannot hide the test failure.
 */
function saveSeed(file: SeedsFile, path: string, scenario: Scenario, outcome: SeedOutcome): string | null {
  const { seed, property, repro } = outcome;
  try {
    return file.add(seed, `${scenario.name}: ${property}`, repro!)
      ? `seed ${seed} in ${shown(path)}; it will run first from now on`
      : null;
  } catch (error) {
    if (error instanceof UsageError) return `nothing: ${error.message}`;
    throw error;
  }
}

interface FailureDetails {
  /** Null if the run could not be shrunk. */
  readonly small: ShrinkState | null;
  readonly outsideState: OutsideState | undefined;
  /** The answer of `saveSeed`. */
  readonly kept: string | null;
}

function textOf(
  { scenario, settings, bug, outcome, added }: ShownSeed,
  advice: Parameters<typeof failureText>[2],
  { small, outsideState, kept }: FailureDetails,
): string {
  const { seed } = outcome;
  const more = (terminal: Terminal): string[] => [
    ...(small === null ? [] : [`  ${shrunkText(small)}`]),
    ...(outsideState === undefined ? [] : flowed('modules', outsideState.message, terminal)),
    ...(kept === null ? [] : wrapped('kept', kept.split(' '), terminal, ' ')),
  ];
  const reproOfPlan = (plan: Added): Repro =>
    reproOf({ scenario, seed, bug, property: undefined, digest: null }, settings, plan);
  const repro = small?.repro ?? outcome.repro ?? reproOfPlan(added ?? drawSwarm(scenario, seed).added);
  return failureText(scenario, repro, { ...advice, seen: outcome }, more);
}
