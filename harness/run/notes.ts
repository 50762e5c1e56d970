import { kindOf } from '../../engine/faults/fault.js';
import { counted } from '../../checkers/values.js';
import { hasTarget, targetOf } from '../../engine/faults/target-key.js';
import { ANY_MARK } from '../../engine/faults/triggers.js';
import type { Fault, IdleFault, RunResult } from '../../engine/index.js';
import { KILLED_MARK } from '../../engine/nodes/signals.js';
import { formatDuration } from '../../engine/time.js';
import { labelsHint } from './program-notes.js';
import { didYouMean } from '../nearest.js';

/**
 * Returns the notes to print with a run's verdict: parts of the plan that had no effect, and unhandled messages.
 *
 * @param faultCount the number of faults, at the start of the plan, that the scenario declares. The others, such as the
 *   fuzzer's, share one note.
 */
export function notesOf(result: RunResult, faultCount = Infinity): string[] {
  const notes = unusedChoiceNotes(result);
  const idleFaults = neverInjected(result);
  const added = idleFaults.filter(({ number }) => number >= faultCount).length;
  for (const idle of idleFaults)
    if (idle.number < faultCount || added === 1)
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

/** Fields without an effect are listed as not checked instead. */
function neverInjected({ idleFaults }: RunResult): IdleFault[] {
  return idleFaults.filter(({ stage }) => stage !== 'field');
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

/** Explains why a fault was never injected. `number` is the fault's zero-based index in the plan. */
export function whyNeverInjected(number: number, fault: Fault, result: RunResult): string {
  const idle = neverInjected(result).find((one) => one.number === number);
  if (idle !== undefined) return whyIdle(idle, result);
  return fault.when === undefined && (fault.at ?? 0) + (fault.after ?? 0) > result.virtualTime
    ? 'it was scheduled after the end of the run'
    : 'it was skipped to keep a majority available';
}

function whyIdle({ fault, came, stage, missing, roles }: IdleFault, result: RunResult): string {
  const { when } = fault;
  if (hasTarget(fault) && (targetOf(fault) === 'clients' || /^c\d+$/.test(String(targetOf(fault)))))
    return 'it applies only to nodes, not to clients (use a link or partition fault for clients)';
  if (stage === 'ahead') return 'its trigger fired, but the run ended during its "after" delay';
  if (when !== undefined && came === 0) {
    if (when.systemCall !== undefined) return `no program made a system call that matches "${when.systemCall}"`;
    if (when.mark === undefined) {
      const type = when.sent ?? when.delivered!;
      return `no ${type} was ${when.sent === undefined ? 'delivered' : 'sent'}${labelsHint(type, result)}`;
    }
    if (when.mark === ANY_MARK) return 'no mark occurred';
    const names = [...result.marks.keys()];
    return `the mark "${when.mark}" never occurred (marks in this run: ${names.join(', ') || 'none'})${didYouMean(when.mark, names)}`;
  }
  if (missing.length > 0) {
    const nobody = `no node had the role ${missing.map((role) => `"${role}"`).join(' or ')} at that time`;
    return `${nobody} (roles present: ${roles.join(', ') || 'none'})`;
  }
  return stage === 'nobody'
    ? whySkipped(fault)
    : `its trigger event occurred ${came ?? 0} times, but never matched the other conditions in "when"`;
}

/** Explains why a fault that was due found nothing to act on. */
function whySkipped(fault: Fault): string {
  if (fault.do === 'partition')
    return `it would separate no nodes${'isolate' in fault.shape ? '' : ', or one of its selectors matched no node'}`;
  return `its target matched no ${'connection' in kindOf(fault).fields ? 'open connection' : 'node'}`;
}
