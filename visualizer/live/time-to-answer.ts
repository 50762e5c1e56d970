import { seconds, type Micros, type TraceEvent } from '../../engine/index.js';
import { runScenario, type RunOptions, type Scenario } from '../../harness/index.js';
import { hasWorkload } from '../../engine/operations/has-workload.js';

/** The time after the end of a run in which its answer is sought. */
const LOOK_AHEAD = seconds(5);
/** A longer run continues for this fraction of its duration after the answer, so that the last messages arrive. */
const MARGIN = 0.25;

/**
 * Returns a longer duration for a run that ends before its question is answered, or null. The answer is the last of
 * these events: a scripted or manual request ends, or a node records a mark for the first time since the latest fault.
 * A candidate that times out again and again is no reason to continue, and neither is a workload's second request.
 * In a run that comes to rest by itself, every mark counts.
 */
export function timeToAnswer(scenario: Scenario, options: RunOptions): Micros | null {
  const { result } = runScenario(
    { ...scenario, until: scenario.until + LOOK_AHEAD },
    { ...options, trace: 'events', evidence: false },
  );
  const hasScriptEnded = options.interventions?.some((action) => action.do === 'end-script') === true;
  const areClientsActive = !hasScriptEnded && hasWorkload(scenario.clients);
  const comesToRest = result.virtualTime < scenario.until + LOOK_AHEAD;
  const topicOf = ({ id, kind, node, name }: TraceEvent): string =>
    (kind === 'mark' && !comesToRest) || areClientsActive ? `${node} ${kind} ${name}` : String(id);
  const seen = new Set<string>();
  let answeredAt = 0;
  for (const event of result.trace!.events(['fault', 'mark', 'ok', 'fail', 'info'])) {
    if (event.kind === 'fault') seen.clear();
    else if (!seen.has(topicOf(event))) {
      seen.add(topicOf(event));
      answeredAt = event.time;
    }
  }
  return answeredAt > scenario.until ? (1 + MARGIN) * answeredAt : null;
}
