import type { HistoryEvent, NextRequest, RunResult } from '../../../engine/index.js';
import { requestsOf } from '../../../engine/operations/requests-of.js';
import { compileDistribution } from '../../../engine/random/distribution.js';
import { beforeFinalReads, type Scenario } from '../../../harness/search-entry.js';

/** True if some operation of the workload has follow-up requests. */
export function hasFollowUps({ clients }: Scenario): boolean {
  return clients?.operations.some(({ then }) => then !== undefined) === true;
}

/**
 * True if the scenario's clients could have sent the follow-up requests of a run. With other timing, a listed request
 * may come although its predecessor has failed, or too soon. For example, a client would release a lock that it was
 * refused, and a correct system could then fail.
 */
export function followsWorkload(scenario: Scenario, result: RunResult): boolean {
  const operations = scenario.clients?.operations ?? [];
  const specs: readonly NextRequest[] = requestsOf(operations);
  const followUps = operations.flatMap(({ then = [] }) => then);
  const clientOfProcess = new Map<HistoryEvent['process'], string>();
  const lastOutcomes = new Map<string, HistoryEvent>();
  let invoked = 0;
  for (const event of beforeFinalReads(result).history) {
    if (event.type !== 'invoke') {
      lastOutcomes.set(clientOfProcess.get(event.process)!, event);
      continue;
    }
    const { client, request } = result.operations[invoked++]!;
    clientOfProcess.set(event.process, client);
    const previous = lastOutcomes.get(client);
    const isInTurn = (followUp: NextRequest): boolean =>
      previous !== undefined &&
      continuesAfter(previous, specs) &&
      event.time - previous.time >= shortestPause(followUp);
    if (!followUps.filter((followUp) => followUp.request === request).every(isInTurn)) return false;
  }
  return true;
}

function continuesAfter({ type, f, reply }: HistoryEvent, specs: readonly NextRequest[]): boolean {
  if (type === 'ok' && reply !== false) return true;
  const rule = type === 'info' ? 'ifUnknown' : 'ifFailed';
  return specs.every((spec) => spec.request !== f || spec[rule] === 'continue');
}

function shortestPause({ think }: NextRequest): number {
  return think === undefined ? 0 : compileDistribution(think).sample(0);
}
