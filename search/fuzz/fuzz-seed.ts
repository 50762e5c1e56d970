import type { HostServices } from '../../engine/index.js';
import { runScenario, type Scenario, type ScenarioRun, type Settings } from '../../scenarios/index.js';
import { areJudgedOnline } from '../../scenarios/check/online-properties.js';
import { drawSwarm, type Swarm } from '../../scenarios/swarm/swarm.js';
import { totalsOfRun, type CheckTotal } from './check-tally.js';
import { comparedSpeeds } from './determinism.js';
import { faultOutcome, type FaultOutcome } from './fault-tally.js';
import { HandlerCoverage, type Missed } from './missed.js';
import { makeRepro, type Repro } from '../repro/repro.js';

/** The outcome of one seed. It is kept small, because a campaign has many seeds. */
export interface SeedOutcome {
  readonly seed: string;
  readonly verdict: ScenarioRun['verdict'];
  /** The first violated property, or null if there is none. */
  readonly property: string | null;
  /** The violation message, or the reason why the run is undecided. Null if the run passed. */
  readonly message: string | null;
  /** Null if a handler hung. */
  readonly digest: string | null;
  readonly events: number;
  readonly faults: FaultOutcome;
  /** How many times each mark was reached. */
  readonly marks: Readonly<Record<string, number>>;
  /** Absent if the run did not finish. */
  readonly missed?: Missed;
  /** Absent if the run did not finish. */
  readonly checks?: readonly CheckTotal[];
  /** Null unless the run failed. */
  readonly repro: Repro | null;
}

/** Options for `fuzzSeed`. */
export interface FuzzOptions {
  /** The name of a planted bug to enable. */
  readonly bug?: string;
  /** The `--set` overrides already applied to the scenario. They are only copied into the repro. */
  readonly settings: Settings;
  readonly host?: HostServices;
  /** Runs the seed in both execution modes, and reports any difference as a failure. */
  readonly both?: boolean;
}

/**
 * Runs one seed with the swarm that the seed draws.
 *
 * Nearly all runs pass, and checking a history once at the end is faster than checking it online. So only a run that is
 * not `ok` is repeated with online checking, which stops it at the violation. A failure is then run again in recorded
 * mode. If that gives a different digest, the protocol is nondeterministic, and this is reported as the failure
 * instead.
 */
export function fuzzSeed(scenario: Scenario, seed: string, given: FuzzOptions): SeedOutcome {
  const notes = new HandlerCoverage(given.host);
  const options = { ...given, host: notes.host };
  const swarm = drawSwarm(scenario, seed);
  const whole = runSwarm(scenario, seed, swarm, options, 'direct', false);
  const run = whole.verdict === 'ok' ? whole : runSwarm(scenario, seed, swarm, options, 'direct');
  if (run.verdict !== 'violation' && options.both !== true) return outcome(run, swarm, options.settings, notes);
  const compared = comparedSpeeds(run, runSwarm(scenario, seed, swarm, options, 'recorded'));
  return outcome(compared, swarm, options.settings, notes);
}

/**
 * Runs a scenario with a swarm's additions.
 *
 * @param online whether to stop the run as soon as the history or a property is violated
 */
export function runSwarm(
  scenario: Scenario,
  seed: string,
  swarm: Swarm,
  options: Pick<FuzzOptions, 'bug' | 'host'>,
  speed: 'direct' | 'recorded',
  online = canCheckOnline(scenario, options.bug),
): ScenarioRun {
  return runScenario(scenario, {
    seed,
    speed,
    ...swarm.added,
    evidence: false,
    // The campaign as a whole must exercise each check, not every seed.
    requireChecks: false,
    online,
    ...(options.bug === undefined ? {} : { bug: options.bug }),
    ...(options.host === undefined ? {} : { host: options.host }),
  });
}

/**
 * True if online checking is safe. It is not if the run should demonstrate a particular violation, because another
 * check could stop the run first.
 */
function canCheckOnline({ expects, protocol, properties = [], check }: Scenario, bug: string | undefined): boolean {
  const level = check !== undefined && 'model' in check ? check.consistency : undefined;
  const sought = [typeof expects === 'object' ? expects.violation : undefined, bug && protocol.bugs[bug]?.property];
  return sought.every((property) => property === undefined || (property === level && !areJudgedOnline(properties)));
}

function outcome(run: ScenarioRun, swarm: Swarm, settings: Settings, notes: HandlerCoverage): SeedOutcome {
  const first = run.violations[0];
  return {
    seed: run.seed,
    verdict: run.verdict,
    property: first?.property ?? null,
    message: first?.message ?? run.undecided,
    digest: run.result.digest,
    events: run.result.events,
    faults: faultOutcome(run.scenario, swarm, run.result),
    marks: Object.fromEntries(run.result.marks),
    missed: notes.missed(run.scenario.protocol, run.result.marks),
    checks: totalsOfRun(run.coverage),
    repro: run.verdict === 'violation' ? makeRepro(run, settings) : null,
  };
}
