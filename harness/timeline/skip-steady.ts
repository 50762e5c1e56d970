import { kindOf, repeatsUntilEnd } from '../../engine/faults/fault.js';
import { UsageError, type Fault, type Micros, type Violation } from '../../engine/index.js';
import type { Scenario } from '../schema/scenario.js';
import { withSettings, type Settings } from '../schema/settings.js';
import { withDrawnTimes } from '../swarm/drawn-times.js';
import { PilotRun, type SkipLimits, type SkipOptions } from './pilot-run.js';
import { changesOf, startOf } from './plan-changes.js';
import { TimeScale } from './time-scale.js';
import { violationInStep } from '../verdict/unrepeated.js';
import { hasWorkload } from '../../engine/operations/has-workload.js';
import { settingsWithUnits } from '../schema/duration-units.js';

/** A scenario whose steady periods have been cut out, for one seed. */
export interface ShortenedScenario {
  readonly scenario: Scenario;
  /** The settings that turn the original scenario into the shortened one. */
  readonly settings: Settings;
  readonly scale: TimeScale;
  readonly limits: SkipLimits;
  /** The end of the pilot run, and the digest that the shortened scenario also has there. */
  readonly pilotEnd: { readonly time: Micros; readonly digest: string };
  /** The violation that has ended the pilot run, which the shortened scenario must repeat. */
  readonly violation?: Violation | undefined;
}

/**
 * Shortens a long plan of faults without changing its time scale. After each change, a pilot run continues only until
 * the service is steady, and then moves on to the next change. The result is an ordinary scenario that repeats the
 * pilot run with this seed, so it can be checked, traced and shrunk like any other.
 *
 * @throws UsageError if the load is not constant, or a fault has no fixed time
 */
export function skipSteady(written: Scenario, options: SkipOptions): ShortenedScenario {
  const scenario = withDrawnTimes(written, options.seed);
  const problem = whyNotSteady(scenario);
  if (problem !== null)
    throw new UsageError('skip-steady', `the steady periods of ${scenario.name} cannot be skipped: ${problem}`);
  const { faults = [], clients, until, budget } = scenario;
  const loadEnd = Math.min(clients?.stop ?? until, until);
  const changes = changesOf(scenario).filter(({ time }) => time < loadEnd);
  const pilot = new PilotRun(scenario, options, changes, loadEnd);
  const times = pilot.follow();
  const shortTime = (time: Micros): Micros => times.get(time) ?? time - pilot.skipped;
  const shortFaults = faults.map((fault, number) => {
    const { after: _, ...input } = scenario.input.faults![number]!;
    const start = startOf(fault, scenario);
    const at = shortTime(start);
    return { ...input, at, ...(fault.for !== undefined && { for: shortTime(start + fault.for) - at }) };
  });
  const settings = settingsWithUnits({
    faults: JSON.stringify(shortFaults),
    until: String(shortTime(until)),
    ...(clients?.stop !== undefined && { 'clients.stop': String(shortTime(clients.stop)) }),
    'budget.events': String(budget?.events ?? Number.MAX_SAFE_INTEGER),
  });
  const { samples, limits, simulation } = pilot;
  const pilotEnd = { time: simulation.now, digest: simulation.digest };
  return {
    scenario: withSettings(scenario, settings),
    settings,
    scale: new TimeScale(samples),
    limits,
    pilotEnd,
    violation: violationInStep(simulation),
  };
}

function whyNotSteady({ clients, faults = [], history, stopAt }: Scenario): string | null {
  if (stopAt !== undefined) return 'it stops at a mark';
  if (clients === undefined || clients.count === 0 || !hasWorkload(clients))
    return 'it has no clients that generate operations';
  if (clients.load !== undefined) return 'clients.load changes the load over time';
  if (
    clients.operationsMax !== undefined ||
    (clients.session === undefined && clients.operations.every(({ times }) => times !== undefined))
  )
    return 'its clients stop after a number of operations';
  if (history === 'measured') return 'history is "measured", so the service cannot be measured';
  const index = faults.findIndex((fault) => !isTimed(fault));
  return index < 0 ? null : `fault ${index + 1} (${faults[index]!.do}) does not begin and end at fixed times`;
}

function isTimed(fault: Fault): boolean {
  const isTemporaryRepair = kindOf(fault).repairs === true && fault.for !== undefined;
  const isRepeated = (fault.times ?? 1) > 1 || repeatsUntilEnd(fault);
  return fault.when === undefined && !isRepeated && fault.rolling === undefined && !isTemporaryRepair;
}
