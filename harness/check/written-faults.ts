import { kindOf } from '../../engine/faults/fault.js';
import { ANY_MARK } from '../../engine/faults/triggers.js';
import type { Fault, IdleFault, RunResult } from '../../engine/index.js';
import { didYouMean } from '../nearest.js';
import type { Scenario } from '../schema/scenario.js';
import { labelsHint } from '../wording/program-notes.js';
import { editAdvice } from '../wording/edit-advice.js';
import type { CheckCoverage } from './coverage.js';

/**
 * Says for each of a scenario's own faults whether a run has injected it. An explicit plan has no entries, because its
 * faults were drawn.
 */
export function writtenFaultCoverage(scenario: Scenario, result: RunResult): CheckCoverage[] {
  const { faults = [], plan, notChecked = {} } = scenario;
  if (faults.length === 0 || plan !== undefined || result.ending === 'violation') return [];
  const idle = neverInjected(result);
  return faults.flatMap((fault, i) => {
    const name = `fault ${i + 1}`;
    if (name in notChecked) return [];
    const isMissed = idle.some(({ number }) => number === i) || isAfterEnd(fault, result);
    const remedy = editAdvice(scenario, `; if it need not be, add notChecked: { "${name}": REASON }`);
    const reason = isMissed ? `it was never injected: ${whyNeverInjected(i, fault, result)}${remedy}` : null;
    return { check: `the written ${name} (${fault.do})`, reason, isRequired: false, code: 'written-fault' };
  });
}

/** Fields without an effect are listed as not checked instead. */
export function neverInjected({ idleFaults }: RunResult): IdleFault[] {
  return idleFaults.filter(({ stage }) => stage !== 'field');
}

/** Explains why a fault was never injected. `number` is the fault's zero-based index in the plan. */
export function whyNeverInjected(number: number, fault: Fault, result: RunResult): string {
  const idle = neverInjected(result).find((one) => one.number === number);
  if (idle !== undefined) return whyIdle(idle, result);
  return isAfterEnd(fault, result)
    ? 'it was scheduled after the end of the run'
    : 'it was skipped to keep a majority available';
}

/** Returns the time for which a fault is scheduled, or 0 if it has a trigger. */
export function dueAt({ at, after, when }: Fault): number {
  return when === undefined ? (at ?? 0) + (after ?? 0) : 0;
}

function isAfterEnd(fault: Fault, result: RunResult): boolean {
  return dueAt(fault) > (result.finalPhase?.from ?? result.virtualTime);
}

export function whyIdle({ fault, came, stage, missing, roles }: IdleFault, result: RunResult): string {
  const { when } = fault;
  if ('target' in fault && (fault.target === 'clients' || /^c\d+$/.test(String(fault.target))))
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
  if (missing.length > 0 && mayLackRole(fault, stage)) {
    const nobody = `no node had the role ${missing.map((role) => `"${role}"`).join(' or ')} at that time`;
    return `${nobody} (roles present: ${roles.join(', ') || 'none'})`;
  }
  return stage === 'nobody'
    ? whySkipped(fault)
    : `its trigger event occurred ${came ?? 0} times, but never matched the other conditions in "when"`;
}

/** The missing roles are those of all faults. One that is still waiting has looked only for the nodes of its trigger. */
function mayLackRole({ when }: Fault, stage: IdleFault['stage']): boolean {
  return stage === 'nobody' || (when?.node ?? when?.peer) !== undefined;
}

/** Explains why a fault that was due found nothing to act on. */
function whySkipped(fault: Fault): string {
  if (fault.do === 'partition')
    return `it would separate no nodes${'isolate' in fault.shape ? '' : ', or one of its selectors matched no node'}`;
  return `its target matched no ${'connection' in kindOf(fault).fields ? 'open connection' : 'node'}`;
}
