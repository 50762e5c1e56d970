import type { Violation } from '../../engine/index.js';
import type { JudgedRun } from './scenario-run.js';
import { nodesOf } from '../schema/scenario.js';
import { strictProperty, STUCK, warningKindOf } from '../wording/warning.js';
import { exploredProperties } from './explored-run.js';
import { divergingCheck, historyCheckOf } from '../history/history-checks.js';
import { OnlineProperties } from './properties/online-properties.js';

/** True if the violation outlasted a period without faults and requests, which the run itself has added to its plan. */
export function followsRecovery({ scenario, result }: JudgedRun, { property, evidence }: Violation): boolean {
  if (evidence !== undefined) return result.finalPhase?.isOver === true;
  return scenario.protocol.invariants?.find(({ name }) => name === property)?.afterRecovery !== undefined;
}

/** True if the violation is that something had not happened by the end of the run. */
export function isLivenessViolation(run: JudgedRun, { property, node }: Violation): boolean {
  const { scenario, added } = run;
  const { protocol, properties = [] } = scenario;
  const invariant = protocol.invariants?.find(({ name }) => name === property);
  // An invariant with an `atEnd` check can also fail earlier, during a node's step. Only a failure at the end of the
  // run counts as a liveness failure.
  if (invariant !== undefined) return (invariant.atEnd ?? invariant.afterRecovery) !== undefined && node === undefined;
  if (added.explored !== undefined && exploredProperties(protocol).includes(property)) return true;
  const own = properties.filter((one) => (one.name ?? one.property) === property);
  // A property that can be violated by a single event is a safety property. Any other property might still be satisfied
  // if the run continued, so it counts as a liveness property.
  if (own.length > 0) return !new OnlineProperties(own, nodesOf(scenario)).names.includes(property);
  if (isAboutService(property)) return true;
  return warningKindOf(property) === undefined && isDivergence(run, property);
}

/**
 * Replicas that have diverged may still converge later, so divergence is a liveness failure. Contradictory reads cannot
 * be undone, so they are a safety failure.
 */
function isDivergence({ scenario, judgement, result }: JudgedRun, property: string): boolean {
  const levels = judgement?.kind === 'levels' ? judgement.result.levels : [];
  const pattern = levels.find(({ level }) => level === property)?.evidence?.pattern ?? 'Diverged';
  const diverging = divergingCheck(scenario, property);
  const { settle } = diverging ?? historyCheckOf(scenario) ?? {};
  const isAfterFinalReads = result.finalPhase?.isOver === true && diverging !== undefined;
  return (isAfterFinalReads || settle !== undefined) && pattern === 'Diverged';
}

const SERVICE_PROPERTIES: ReadonlySet<string | undefined> = new Set([
  'progress',
  STUCK,
  'recovery',
  ...(['stall', 'late', 'queue'] as const).map(strictProperty),
]);

/** True for the properties that are violated when clients keep asking and are not served. */
export function isAboutService(property: string | undefined): boolean {
  return SERVICE_PROPERTIES.has(property);
}
