import type { Scenario, ScenarioRun, Settings } from '../../../../harness/index.js';
import { LINEARIZABLE } from '../check/check-run.js';
import { requestKinds } from '../check/experiment.js';
import type { OutcomeVerdict } from '../check/finding.js';
import { makeRepro, type Repro } from '../../../../analysis/diagnosis/repro/repro.js';
import {
  cellKey,
  worstFirst,
  type CellRun,
  type RequestMatrix,
} from '../../../../analysis/search/fuzz/request-matrix.js';
import type { PlannedRound } from './rounds.js';
import type { SelfSubject } from './subjects.js';

/**
 * Returns one seed's part of the matrix: its own cell, and the faults that its round plans. The rows are those of the
 * whole scenario, because a round in a recorded state has only the requests that succeed there.
 */
export function seedMatrix(
  scenario: Scenario,
  round: PlannedRound,
  { cell }: SelfSubject,
  tried: readonly CellRun[],
): RequestMatrix {
  const faults = round.subjects.map((one) => one.cell).filter(({ fault }) => fault !== undefined);
  return {
    requests: [...new Set(requestKinds(scenario).map(({ name }) => name))],
    cells: [
      ...Array.from(Map.groupBy(faults, cellKey).values(), (all) => ({
        ...all[0]!,
        points: all.length,
        experiments: 0,
      })),
      { ...cell, experiments: tried.length, worst: tried.toSorted(worstFirst)[0] },
    ],
  };
}

export function startedCell(run: ScenarioRun, settings: Settings): CellRun {
  const { finding, violations, warnings, undecided, coverage } = run;
  const repro = makeRepro(run, settings);
  const own = finding?.isAccepted === false ? finding.kind : undefined;
  const [violation, warning] = [violations[0], warnings[0]];
  if (violation) return { status: 'violation', kind: own ?? violation.property, message: violation.message, repro };
  if (warning) return { status: 'warning', kind: own ?? warning.kind, message: warning.message, repro };
  if (undecided !== null) return { status: 'undecided', message: undecided, repro };
  return passedCell(
    finding?.kind,
    coverage.findLast(({ check }) => check === LINEARIZABLE)?.reason ?? undefined,
    repro,
  );
}

/** Describes an experiment that has passed its screening, and so has had no start of its own. */
export function screenedCell({ accepted, unjudged }: OutcomeVerdict, repro: Repro): CellRun {
  return passedCell(accepted, unjudged, repro);
}

function passedCell(accepted: string | undefined, unjudged: string | undefined, repro: Repro): CellRun {
  if (accepted !== undefined) return { status: 'accepted', kind: accepted, repro };
  return unjudged === undefined ? { status: 'ok', repro } : { status: 'not compared', message: unjudged, repro };
}
