import type { ScenarioRun } from '../../scenarios/index.js';

/** The property violated by a protocol whose runs differ between the two execution modes. */
export const DETERMINISM = 'determinism';

const MESSAGE =
  'the run differs between direct and recorded mode: the protocol keeps data outside its node state, or its nodes share memory';

/**
 * Compares two runs of the same choices, one in each execution mode, and returns the first run. If their digests
 * differ, a determinism violation is added at the front of its violations.
 */
export function comparedSpeeds(run: ScenarioRun, again: ScenarioRun): ScenarioRun {
  const { result } = run;
  if (result.digest === again.result.digest) return run;
  const { trace } = result;
  const event = trace === null || again.result.trace === null ? null : trace.firstDifference(again.result.trace);
  const shown = event === null || event > trace!.length ? {} : { event, time: trace!.event(event).time };
  const difference = { property: DETERMINISM, message: MESSAGE, ...shown };
  return {
    ...run,
    verdict: 'violation',
    expected: false,
    undecided: null,
    violations: [difference, ...run.violations],
  };
}
