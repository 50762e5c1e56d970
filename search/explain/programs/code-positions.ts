import type { StackFrame } from '../../../engine/index.js';
import type { RunOptions, Scenario } from '../../../harness/index.js';
import type { Repro } from '../../repro/repro.js';
import { runRepro } from '../../repro/run-repro.js';
import { positionOf } from '../data-flow/call-site.js';
import type { StepSource } from '../data-flow/source-position.js';

/** Sampling stacks is slow, so only this many events before the failure are examined. */
const EVENTS_MAX = 5_000;

/**
 * Runs a repro of programs again, and returns the first and the last line of their own code that each step executed.
 * Steps that ran only packages and Node's modules have no entry.
 *
 * @param last the id of the event in which the failure showed
 */
export function codePositions(
  scenario: Scenario,
  repro: Repro,
  last: number,
  { host }: Pick<RunOptions, 'host'>,
): ReadonlyMap<number, StepSource> {
  const positions = new Map<number, StepSource>();
  const codeReporter = (event: number): ((frame: StackFrame) => void) | undefined => {
    if (event > last || event <= last - EVENTS_MAX) return undefined;
    return (frame) => {
      const first = positions.get(event) ?? { handler: frame.function ?? 'callback', ...positionOf(frame) };
      positions.set(event, { ...first, statement: positionOf(frame) });
    };
  };
  // Without a trace, console calls return before they report their position.
  runRepro(scenario, repro, { host: { ...host, codeReporter }, trace: 'events', evidence: false });
  return positions;
}
