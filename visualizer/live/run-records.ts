// The visualizer shows only runs that `runRepro` and `runTrace` have made, as `splitbrain replay` does.

import type { Repro } from '../../analysis/diagnosis/index.js';
import { WITH_STATES } from '../../analysis/diagnosis/explain/narrator.js';
import { runRepro } from '../../analysis/diagnosis/repro/run-repro.js';
import { runTrace, savedRunOfTrace, type SavedRun } from '../../analysis/diagnosis/repro/run-trace.js';
import { differenceFromRepro, TRACE_DIFFERS } from '../../analysis/diagnosis/repro/saved-run-difference.js';
import type { PageRecord } from '../../analysis/report/embed/embed-run.js';
import { recordNarration } from '../../analysis/report/model/captions/record-narration.js';
import { pageParts } from '../../analysis/search/fuzz/page-parts.js';
import type { TraceFrame } from '../../engine/index.js';
import { violates } from '../../harness/check/scenario-run.js';
import {
  traceFooter,
  traceHeader,
  type RunOptions,
  type Scenario,
  type ScenarioRun,
  type Settings,
} from '../../harness/index.js';
import { notesOfRun } from '../../harness/run/notes.js';
import { planNotes } from '../../harness/run/plan-notes.js';
import { isEarlier } from '../../harness/stored/runtime-version.js';
import type { LoadedRun } from './known-scenarios.js';
import { reproduceLine } from './reproduce-line.js';

/** A run that the engine can repeat. */
export type LiveRecord = PageRecord & { readonly repro: string };

type ReproToRun = Pick<LoadedRun, 'known' | 'repro'>;

/** Runs a repro. If it records no failure, a check without input makes it undecided, as in `splitbrain run`. */
export function shownRun(known: Scenario, repro: Repro, options: Partial<RunOptions> = WITH_STATES): ScenarioRun {
  return runRepro(known, repro, { ...options, ...(repro.property === undefined && { requireChecks: undefined }) });
}

/** Runs a repro that was stored. If the run is no longer the same, its record says so. */
export function savedRecord({ known, repro }: ReproToRun): LiveRecord {
  const run = shownRun(known, repro);
  const difference = isEarlier(repro) ? undefined : differenceFromRepro(repro, run, run.result.digest);
  return { ...recordOf(run, repro.settings, repro), difference };
}

/** Runs a repro that the page has derived from another one, whose violation it therefore need not have. */
export function derivedRecord({ known, repro }: ReproToRun): LiveRecord {
  const run = shownRun(known, repro);
  const { property, ...passing } = repro;
  if (property === undefined || violates(run, property) || isEarlier(repro))
    return recordOf(run, repro.settings, repro);
  // The property takes part in the verdict, and the repro of this run will not have it.
  return derivedRecord({ known, repro: passing });
}

/** Runs a trace again, with the scenario of its repro. */
export function traceRecord({ scenario, repro }: LoadedRun, trace: TraceFrame): LiveRecord {
  const { run } = runTrace(scenario, trace, WITH_STATES);
  const difference = run.result.digest === trace.footer.digest ? undefined : TRACE_DIFFERS;
  return { ...recordOf(run, repro.settings, savedRunOfTrace(run, trace)), difference };
}

function recordOf(run: ScenarioRun, given: Settings | undefined, saved: SavedRun): LiveRecord {
  const settings = given ?? {};
  const isDrawn = (saved.overrides ?? saved.others) === undefined;
  return {
    header: traceHeader(run, settings, 'states'),
    events: [...run.result.trace!.events()],
    history: run.result.history,
    footer: traceFooter(run),
    ...recordNarration(run),
    ...pageParts(run, settings, saved),
    ...(isDrawn && reproduceLine(run, settings)),
    notes: [...planNotes(run), ...notesOfRun(run)],
  };
}
