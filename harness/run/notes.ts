import { counted } from '../../checkers/values.js';
import type { RunResult } from '../../engine/index.js';
import { KILLED_MARK } from '../../engine/nodes/signals.js';
import { formatDuration } from '../../engine/time.js';
import type { ScenarioRun } from '../check/scenario-run.js';
import { neverInjected, whyIdle } from '../check/written-faults.js';

/**
 * Returns the notes to print with a run's verdict: parts of the plan that had no effect, and unhandled messages.
 *
 * @param faultCount the number of faults, at the start of the plan, that the scenario declares. The others, such as the
 *   fuzzer's, share one note.
 * @param areListed true if the report lists the declared faults as not checked instead
 */
export function notesOf(result: RunResult, faultCount = Infinity, areListed = false): string[] {
  const notes = unusedChoiceNotes(result);
  const idleFaults = neverInjected(result);
  const added = idleFaults.filter(({ number }) => number >= faultCount).length;
  for (const idle of idleFaults)
    if (idle.number < faultCount ? !areListed : added === 1)
      notes.push(`fault ${idle.number + 1} (${idle.fault.do}) was never injected: ${whyIdle(idle, result)}`);
  if (added > 1) notes.push(`${added} of the added faults were never injected`);
  notes.push(...unsentOperationNotes(result));
  const killed = result.marks.get(KILLED_MARK);
  if (killed !== undefined)
    notes.push(
      `${counted(killed, 'shutdown')} ended in SIGKILL, because the process did not exit within its grace period`,
    );
  const unhandled = [...result.notUnderstood].map(([type, count]) => `${type} ×${count}`);
  if (unhandled.length > 0) notes.push(`dropped because the receiver has no handler: ${unhandled.join(', ')}`);
  return notes;
}

/** Like `notesOf`, for a report that also lists the run's coverage. */
export function notesOfRun({ result, scenario, coverage }: ScenarioRun): string[] {
  const areListed = coverage.some(({ code }) => code === 'written-fault');
  return notesOf(result, scenario.faults?.length ?? 0, areListed);
}

function unsentOperationNotes({ unsentOperations = [], finalPhase, virtualTime }: RunResult): string[] {
  const [first, ...others] = unsentOperations;
  if (first === undefined) return [];
  const isLate = first.at >= (finalPhase?.from ?? virtualTime);
  const why = isLate ? 'the workload had ended by then' : `${first.client} was busy until the end`;
  const more = others.length === 0 ? '' : `; the same holds for ${counted(others.length, 'more operation')}`;
  return [
    `the scripted ${first.request} of ${first.client} at ${formatDuration(first.at)} was never sent, because ${why}${more}`,
  ];
}

/** Returns a note for each override and intervention that had no effect. After an edit, a repro can have dozens. */
export function unusedChoiceNotes(result: RunResult): string[] {
  const notes = result.unusedOverrides.map((key) => `the override ${key} was not used: the run never made that choice`);
  for (const { intervention, why } of result.unusedInterventions) {
    const { do: what, afterEvent, afterTime } = intervention;
    const place = afterEvent === undefined ? `at ${formatDuration(afterTime)}` : `after event ${afterEvent}`;
    notes.push(`the intervention ${place} (${what}) had no effect: ${why}`);
  }
  return notes;
}
