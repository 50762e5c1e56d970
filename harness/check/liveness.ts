import type { Violation } from '../../engine/index.js';
import type { JudgedRun } from './scenario-run.js';
import { SERVICE_WARNINGS, strictProperty, STUCK } from '../wording/warning.js';

/**
 * True if the violation outlasted a period without faults and requests, which the run itself has added to its plan. For
 * example, a write is still missing in the final reads, or replicas differ after an invariant's `afterRecovery`.
 */
export function followsRecovery({ scenario, result }: JudgedRun, violation: Violation): boolean {
  if (isOfHistory(violation)) return result.finalPhase?.isOver === true;
  const invariant = scenario.protocol.invariants?.find(({ name }) => name === violation.property);
  return invariant?.afterRecovery !== undefined;
}

/** True if a check of the clients' history has reported the violation. Only those checks attach `evidence`. */
export function isOfHistory({ evidence }: Violation): boolean {
  return evidence !== undefined;
}

/** True if the violation is that something had not happened by the end of the run. */
export function isLiveness({ kind }: Violation): boolean {
  return kind === 'service' || kind === 'final-state';
}

export function isSafety({ kind }: Violation): boolean {
  return kind === 'safety';
}

const SERVICE_PROPERTIES: ReadonlySet<string | undefined> = new Set([
  'progress',
  STUCK,
  'recovery',
  ...SERVICE_WARNINGS.map(strictProperty),
]);

/** True for the properties of the kind `service`. A repro and a list of checks have only their names. */
export function isAboutService(property: string | undefined): boolean {
  return SERVICE_PROPERTIES.has(property);
}
