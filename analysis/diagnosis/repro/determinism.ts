import type { Violation } from '../../../engine/index.js';
import type { ScenarioRun } from '../../../harness/index.js';
import { DETERMINISM } from '../../../harness/verdict/unrepeated.js';
import { failedWith } from '../../../harness/verdict/decide.js';

export { DETERMINISM };

const DIFFERS = 'the run changes when its states are recorded';

/**
 * Compares two runs that made the same random choices but used different execution modes, and returns the first run. If
 * the digests differ, a determinism violation is added to the front of that run's list of violations.
 */
export function comparedModes(run: ScenarioRun, again: ScenarioRun): ScenarioRun {
  const { result } = run;
  if (result.digest === again.result.digest) return run;
  const { trace } = result;
  const event = trace === null || again.result.trace === null ? null : trace.firstDifference(again.result.trace);
  const shown = event === null || event > trace!.length ? {} : { event, time: trace!.event(event).time };
  return failedWith(run, { kind: 'determinism', property: DETERMINISM, ...causeOf(run, again), ...shown });
}

/** Names the exception that only one of the runs threw or, if there is none, the usual causes of a difference. */
function causeOf(...runs: readonly ScenarioRun[]): Pick<Violation, 'message' | 'stack' | 'cause'> {
  const thrown = runs.flatMap(
    ({ violations }) => violations.find(({ property }) => property === 'no-exceptions') ?? [],
  );
  if (thrown.length !== 1) {
    const cause = `${DIFFERS}: the protocol keeps data outside its node state`;
    const [seen] = runs.flatMap(({ violations }) => violations);
    return { message: seen ? `${cause}. One run violated ${seen.property} (${seen.message})` : cause, cause };
  }
  const { message, stack } = thrown[0]!;
  return { message: `${DIFFERS}: in only one of them, ${message}`, ...(stack !== undefined && { stack }) };
}
