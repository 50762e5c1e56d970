import type { HostServices } from '../../engine/index.js';
import { runScenario, type Scenario, type ScenarioRun, type Settings } from '../../scenarios/index.js';
import { areJudgedOnline } from '../../scenarios/check/online-properties.js';
import { drawSwarm, type Swarm } from '../../scenarios/swarm/swarm.js';
import { totalsOfRun, type CheckTotal } from './check-tally.js';
import { comparedSpeeds } from './determinism.js';
import { faultOutcome, type FaultOutcome } from './fault-tally.js';
import { HandlerNotes, type Missed } from './missed.js';
import { makeRepro, type Repro } from '../repro/repro.js';

/** What became of one seed of a campaign: small, since there are many. */
export interface SeedOutcome {
  readonly seed: string;
  readonly verdict: ScenarioRun['verdict'];
  readonly property: string | null;
  readonly message: string | null;
  /** Null where a handler never returned. */
  readonly digest: string | null;
  readonly events: number;
  readonly faults: FaultOutcome;
  readonly marks: Readonly<Record<string, number>>;
  /** Not known of a run that did not end. */
  readonly missed?: Missed;
  /** Absent if the run did not end. */
  readonly checks?: readonly CheckTotal[];
  /** Of a failure only. */
  readonly repro: Repro | null;
}

export interface FuzzOptions {
  readonly bug?: string;
  readonly settings: Settings;
  readonly host?: HostServices;
  /** Runs this seed at both speeds, and reports a difference as a failure. */
  readonly both?: boolean;
}

/**
 * Runs one seed with the swarm that the seed draws.
 *
 * Nearly all runs of a campaign are right, and to judge a history once, at its end, takes less time than to judge it on the way. So a run
 * that is not `ok` is repeated, and then ends where it is refuted. A failure is run again recorded: if that ends with another digest, the
 * protocol keeps something where it must not, and that is the failure.
 */
export function fuzzSeed(scenario: Scenario, seed: string, given: FuzzOptions): SeedOutcome {
  const notes = new HandlerNotes(given.host);
  const options = { ...given, host: notes.host };
  const swarm = drawSwarm(scenario, seed);
  const whole = runSwarm(scenario, seed, swarm, options, 'direct', false);
  const run = whole.verdict === 'ok' ? whole : runSwarm(scenario, seed, swarm, options, 'direct');
  if (run.verdict !== 'violation' && options.both !== true) return outcome(run, swarm, options.settings, notes);
  const compared = comparedSpeeds(run, runSwarm(scenario, seed, swarm, options, 'recorded'));
  return outcome(compared, swarm, options.settings, notes);
}

/** Runs a scenario with what a swarm adds. @param online does it end where its history, or a property, is refuted? */
export function runSwarm(
  scenario: Scenario,
  seed: string,
  swarm: Swarm,
  options: Pick<FuzzOptions, 'bug' | 'host'>,
  speed: 'direct' | 'recorded',
  online = endsWhereRefuted(scenario, options.bug),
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

/** Not where another property is to be seen broken: the history, or a property, might be refuted before that. */
function endsWhereRefuted({ expects, protocol, properties = [], check }: Scenario, bug: string | undefined): boolean {
  const level = check !== undefined && 'model' in check ? check.consistency : undefined;
  const sought = [typeof expects === 'object' ? expects.violation : undefined, bug && protocol.bugs[bug]?.property];
  return sought.every((property) => property === undefined || (property === level && !areJudgedOnline(properties)));
}

function outcome(run: ScenarioRun, swarm: Swarm, settings: Settings, notes: HandlerNotes): SeedOutcome {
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
