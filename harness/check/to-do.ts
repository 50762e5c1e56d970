import type { NotChecked } from '../../engine/index.js';
import type { Scenario } from '../schema/scenario.js';

/** The start of each reason in a scenario's `notChecked` that the user can remove. */
export const TO_DO = 'to do: ';
/** The subjects of the to-dos that ask for a check. */
export const MISSING_CHECK = { leader: 'the agreed leader', results: 'results of requests' } as const;

/** Returns the limits that a scenario declares under `notChecked`, without the finished to-dos. */
export function declaredLimits(scenario: Scenario): NotChecked[] {
  return Object.entries(scenario.notChecked ?? {})
    .filter(([check]) => !finishedToDos(scenario).includes(check))
    .map(([check, reason]) => declaredLimit(check, reason));
}

function declaredLimit(check: string, reason: string): NotChecked {
  if (reason.startsWith(TO_DO)) return { check, reason, code: 'to-do' };
  return check === 'results' ? { check, reason, code: 'no-check-needed' } : { check, reason };
}

export function openToDos(scenario: Scenario): NotChecked[] {
  return declaredLimits(scenario).filter(({ code }) => code === 'to-do');
}

/** Lists the subjects of the to-dos that are still in a scenario, although it now has their checks. */
export function finishedToDos({ notChecked = {}, protocol, clients, check }: Scenario): string[] {
  const isFinished = (subject: string): boolean =>
    subject === MISSING_CHECK.leader
      ? protocol.invariants?.some(({ name }) => name === 'Agreed Leader') === true
      : clients !== undefined && check !== undefined;
  return Object.values(MISSING_CHECK).filter(
    (subject) => notChecked[subject]?.startsWith(TO_DO) && isFinished(subject),
  );
}
