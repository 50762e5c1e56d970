import { countEach } from '../../base/maps.js';
import { isServed, NOT_TAKEN } from '../../engine/operations/is-served.js';
import { requestsOf } from '../../engine/operations/requests-of.js';
import type { History, HistoryEvent } from '../../engine/index.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import type { Scenario } from '../schema/scenario.js';
import { hasWorkload } from '../../engine/operations/has-workload.js';
import type { CheckCoverage } from './coverage.js';

/** A request is considered broken, rather than unlucky, once this many operations have ended without a success. */
const ATTEMPTS_MIN = 5;
const ANY_REQUEST = 'of any kind';

/**
 * Reports whether each request of a workload of programs ever succeeded. An error in a client function only makes the
 * outcome unknown, which no check objects to, so a server on the wrong port would otherwise pass every check.
 */
export function requestCoverage(scenario: Scenario, history: History): CheckCoverage[] {
  const { protocol, clients, script = [] } = scenario;
  // A run whose only requests are interventions ends whenever its user stops it.
  if (isScripted(scenario) && script.length === 0) return [];
  if (clients === undefined || isScripted(scenario) || nodeKindOf(protocol).hasUserHandlers)
    return anyRequestCoverage(scenario, history);
  const listed = requestsOf(clients.operations).map(({ request }) => request);
  const requests = clients.session === undefined ? listed : history.map(({ f }) => f);
  const servesAny = history.some(isServed);
  return [...new Set(requests)].flatMap((request): CheckCoverage[] => {
    const ended = history.filter(({ f, type }) => f === request && type !== 'invoke');
    if (ended.length === 0 && (servesAny || !history.some(({ f }) => f === request))) return [];
    if (ended.some(isServed)) return [requestEntry(request, null)];
    // A working system may reject every request of one kind, such as each withdrawal from an empty account.
    const suspect = ended.filter(({ type }) => type === 'info');
    const reason = `never succeeded (${commonestError(ended)})`;
    return [requestEntry(request, reason, !servesAny || suspect.length >= ATTEMPTS_MIN)];
  });
}

/** A system may refuse one kind of request by design, but a run in which it served nothing has tested nothing. */
function anyRequestCoverage(scenario: Scenario, history: History): CheckCoverage[] {
  if (history.some(isServed)) return [requestEntry(ANY_REQUEST, null)];
  const ended = history.filter(({ type }) => type !== 'invoke');
  const refused = ended.filter(({ type, error }) => type === 'fail' && error !== NOT_TAKEN);
  // A script may consist of requests that must be refused.
  if (history.length === (isScripted(scenario) ? 2 * refused.length : 0)) return [];
  return [requestEntry(ANY_REQUEST, `never succeeded (${commonestError(ended)})`, !mayServeNothing(scenario))];
}

function isScripted({ clients }: Scenario): boolean {
  return !hasWorkload(clients);
}

/** A script may interrupt its only request with a fault, to test the invariants of a protocol. */
function mayServeNothing(scenario: Scenario): boolean {
  const { protocol, faults = [], check } = scenario;
  const testsInvariants =
    nodeKindOf(protocol).hasUserHandlers && faults.length > 0 && protocol.invariants !== undefined;
  return isScripted(scenario) && (testsInvariants || check?.requireInput === false);
}

/** @param reason null if the request has succeeded */
export function requestEntry(request: string, reason: string | null, isRequired = false): CheckCoverage {
  return { check: `request ${request}`, reason, isRequired, code: 'request' };
}

function commonestError(ended: readonly HistoryEvent[]): string {
  const counts = countEach(ended.map(({ error = 'no answer' }) => error));
  return [...counts].reduce((best, next) => (next[1] > best[1] ? next : best), ['no answer', 0])[0];
}
