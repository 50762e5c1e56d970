import type { Repro } from '../../diagnosis/index.js';
import { seconds, type RunPosition } from '../../../engine/index.js';
import type { LiveRun } from '../../../harness/index.js';

/** An action in this last fraction of a run's duration makes the run longer. */
const LAST_FRACTION = 0.1;
/** A run is doubled, but beyond this duration it grows only by half, because each action executes all of it. */
const DOUBLED_MAX = seconds(5);

/** A position in the branch that has the repro `text`. */
export interface BranchPosition {
  readonly text: string;
  readonly place: RunPosition;
}

/**
 * Returns the position at which to apply an action so that its consequences can be seen. Near the end of a run, that is
 * the same moment of a longer run. If the run has ended at a violation, it is the moment before.
 *
 * @param visit moves the simulation of a branch to a position
 */
export function roomForAction(
  wanted: BranchPosition,
  visit: (position: BranchPosition) => LiveRun['simulation'],
): BranchPosition {
  const { now, events, ending, system } = visit(wanted);
  const { until } = system.config;
  if (ending !== null && ending !== 'finished') return { ...wanted, place: { time: Math.max(0, now - 1) } };
  if (ending === null && now < (1 - LAST_FRACTION) * until) return wanted;
  const duration = Math.max(now, until);
  const text = withDuration(wanted.text, duration * (duration > DOUBLED_MAX ? 1.5 : 2));
  if (ending === 'finished') return { text, place: { time: now } };
  // Final reads and random faults depend on the duration, so a longer run may have another past.
  const longer = visit({ ...wanted, text });
  return longer.events === events && longer.now === now ? { ...wanted, text } : wanted;
}

export function withDuration(text: string, durationUs: number): string {
  const repro = JSON.parse(text) as Repro;
  const until = `${Math.ceil(durationUs / 1_000)}ms`;
  const ignoresSetting = repro.plan !== undefined || repro.until !== undefined;
  return JSON.stringify(ignoresSetting ? { ...repro, until } : { ...repro, settings: { ...repro.settings, until } });
}
