import type { ScenarioRun } from '../../scenarios/index.js';

/** The property that a protocol breaks whose runs end differently at the two speeds of the engine. */
export const DETERMINISM = 'determinism';

const SAYS =
  'the two speeds of the engine end differently: the protocol keeps something outside of its states, or its nodes share memory';

/** The first of two runs of the same choices, one at each speed. That they differ is a failure, and comes before any other. */
export function comparedSpeeds(run: ScenarioRun, again: ScenarioRun): ScenarioRun {
  const { result } = run;
  if (result.digest === again.result.digest) return run;
  const { trace } = result;
  const event = trace === null || again.result.trace === null ? null : trace.firstDifference(again.result.trace);
  const shown = event === null || event > trace!.length ? {} : { event, time: trace!.event(event).time };
  const difference = { property: DETERMINISM, message: SAYS, ...shown };
  return {
    ...run,
    verdict: 'violation',
    expected: false,
    undecided: null,
    violations: [difference, ...run.violations],
  };
}
