import { keyFindingsOf } from '../../analysis/diagnosis/explain/chain.js';
import { WITH_STATES } from '../../analysis/diagnosis/explain/narrator.js';
import { stepsIn } from '../../analysis/diagnosis/explain/record/run-record.js';
import { runRepro, type Repro, type Suspect } from '../../analysis/diagnosis/index.js';
import type { Plain } from '../../engine/index.js';
import { changesBetween } from '../../engine/trace/changes.js';
import type { Scenario } from '../../harness/index.js';
import { falseClaimsIn } from './claims.js';
import { holesIn } from './holes.js';
import { stalledFieldOf } from './stall-causes.js';
import { kindOf, namesIn } from './suspect-kinds.js';
import { triggerOf } from './trace-reader.js';

export interface ScoredSuspect {
  readonly kind: string;
  readonly isWeak: boolean;
  /** True if the suspect ran in the handler of the faulty step. */
  readonly isInHandler: boolean;
  /** True if it is in that handler, or names a faulty field. */
  readonly isRight: boolean;
}

export interface Score {
  readonly hasStep: boolean;
  /** The number of key steps, and the sizes of the run that they tell. */
  readonly sizes: Readonly<Record<'steps' | 'operations' | 'faults', number>>;
  readonly holes: readonly string[];
  readonly suspects: readonly ScoredSuspect[];
  readonly falseClaims: readonly string[];
}

/** Scores the report of a repro. `faulty` is the id of the step at which the failure last needs its bug. */
export function scoreOf(scenario: Scenario, repro: Repro, faulty: number): Score {
  const trace = runRepro(scenario, repro, WITH_STATES).result.trace!;
  const report = keyFindingsOf(scenario, repro, {});
  const shown = report.keySteps.flatMap(({ event, events = [] }) => [event, ...events]);
  const handlerOf = (id: number): string => {
    const { kind, name } = triggerOf(id, trace);
    return `${kind} ${name}`;
  };
  const namesFaultyField = (suspect: Suspect, event: number): boolean => {
    const names = namesIn(suspect);
    if (names.some((name) => name === stalledFieldOf(repro.bug))) return true;
    if (names[0] === undefined || trace.event(event).node !== trace.event(faulty).node) return false;
    return fieldsChangedByBug(scenario, repro, faulty).includes(names[0]);
  };
  const scored = (suspect: Suspect): ScoredSuspect => {
    const { event, isWeak = false } = suspect;
    const isInHandler = event !== undefined && handlerOf(event) === handlerOf(faulty);
    const isRight = isInHandler || (event !== undefined && namesFaultyField(suspect, event));
    return { kind: kindOf(suspect), isWeak, isInHandler, isRight };
  };
  return {
    hasStep: shown.includes(faulty) || shown.includes(triggerOf(faulty, trace).id),
    sizes: {
      steps: report.keySteps.length,
      operations: [...trace.events(['invoke'])].length,
      faults: [...trace.events(['fault'])].filter(({ name }) => name === 'begin').length,
    },
    holes: holesIn(report.keySteps, { scenario, repro }),
    suspects: report.suspects.map(scored),
    falseClaims: falseClaimsIn(report, { scenario, repro }),
  };
}

/** Returns the fields that a step leaves with other values if the planted bug is off. An edit of a library has none. */
function fieldsChangedByBug(scenario: Scenario, repro: Repro, step: number): string[] {
  const stateWith = (bugUntil: number): Plain => {
    const { trace } = runRepro(scenario, repro, { ...WITH_STATES, bugUntil }).result;
    return stepsIn(trace!, step).find(({ event }) => event.id === step)?.state.after;
  };
  return changesBetween(stateWith(step), stateWith(step - 1)).map(({ path }) => String(path[1]));
}
