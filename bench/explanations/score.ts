import { keyFindingsOf } from '../../diagnosis/explain/chain.js';
import { WITH_STATES } from '../../diagnosis/explain/narrator.js';
import { runRepro, type Repro } from '../../diagnosis/index.js';
import type { Scenario } from '../../harness/index.js';
import { falseClaimsIn } from './claims.js';
import { triggerOf } from './trace-reader.js';

export interface Score {
  readonly hasStep: boolean;
  readonly hasSuspect: boolean;
  /** True if the first suspect ran in the handler of the faulty step. */
  readonly isInHandler: boolean;
  readonly falseClaims: readonly string[];
}

/** Scores the default report of a repro. `faulty` is the id of the step at which the failure last needs its bug. */
export function scoreOf(scenario: Scenario, repro: Repro, faulty: number): Score {
  const trace = runRepro(scenario, repro, WITH_STATES).result.trace!;
  const report = keyFindingsOf(scenario, repro, {});
  const shown = report.keySteps.flatMap(({ event, events = [] }) => [event, ...events]);
  const first = report.suspects.find(({ isWeak }) => isWeak !== true);
  const handlerOf = (id: number): string => {
    const { kind, name } = triggerOf(id, trace);
    return `${kind} ${name}`;
  };
  return {
    hasStep: shown.includes(faulty) || shown.includes(triggerOf(faulty, trace).id),
    hasSuspect: first !== undefined,
    isInHandler: first?.event !== undefined && handlerOf(first.event) === handlerOf(faulty),
    falseClaims: falseClaimsIn(report, { scenario, repro }),
  };
}
