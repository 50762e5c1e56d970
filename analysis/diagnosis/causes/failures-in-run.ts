import { isFault } from '../../../engine/control/intervention.js';
import { definedFields } from '../../../base/maps.js';
import type { Fault, HostServices, Intervention, TraceLog } from '../../../engine/index.js';
import { isInTestFile } from '../../../engine/programs/test-properties.js';
import { nodeKindOf } from '../../../engine/protocol/node-kind.js';
import { isInPackage, type StackFrame } from '../../../base/stack-frames.js';
import { faultNoteOf } from '../../../engine/faults/fault-note.js';
import type { Scenario, ScenarioRun } from '../../../harness/index.js';
import { diagnosed } from '../../../harness/wording/warning-text.js';
import { keyFindingsOf } from '../explain/chain.js';
import { withoutGuesses, type Suspect } from '../explain/suspect.js';
import type { Repro } from '../repro/repro.js';
import { executeRepro } from '../repro/run-repro.js';
import { ddmin } from '../shrink/ddmin.js';
import { writtenOut } from '../shrink/explicit-plan.js';
import { outcomeOf } from '../shrink/outcome.js';
import { shrink } from '../shrink/shrink.js';
import { tryRepro } from '../shrink/try-repro.js';
import type { ShrinkHost } from '../shrink/workers.js';
import { haveSameCause, type Signature, type SignedFailure } from './signature.js';

/** One of the failures that a run's faults can cause. */
export interface ExaminedFailure extends SignedFailure {
  readonly repro: Repro;
}

export interface Examiner {
  readonly scenario: Scenario;
  readonly host: HostServices;
  /** Calls a function that runs simulations. Programs need a macrotask for that. */
  simulate<Result>(run: () => Result): Promise<Result>;
  /** Maps the positions of suspects to their source files. */
  locate(suspects: readonly Suspect[]): readonly Suspect[];
}

interface ExaminationLimits {
  readonly failuresMax: number;
  /** If given, the search continues only past failures with these causes. */
  readonly known?: readonly SignedFailure[] | undefined;
  /** Finds nothing in a long run of handlers, whose cause shows only after seconds of shrinking. */
  readonly skipsLongRuns?: boolean;
}

/** The part of a repro that can be removed. */
type Removable = Fault | Intervention;

const SHRINK_RUNS_MAX = 200;
const SHORT_RUN_EVENTS_MAX = 300;
/** The faults that are left after this many events count as needed. A cluster of real servers takes about a minute. */
const REMOVAL_EVENTS_MAX = 200_000;
/** Beside other faults, these mostly arrange the timing, and so do not belong to the cause. */
const TIMING_FAULTS: readonly string[] = ['link', 'pause', 'slow'];

/**
 * Examines a failure, and those that it hides. A run stops at its first violation, so the faults that this violation
 * needs are removed, and the rest is run again.
 *
 * @returns the failures in the order in which they were found. It is empty if the repro does not fail.
 */
export async function failuresInRun(
  given: Repro,
  examiner: Examiner,
  { failuresMax, known, skipsLongRuns = false }: ExaminationLimits,
): Promise<ExaminedFailure[]> {
  const { scenario, host, simulate } = examiner;
  if (skipsLongRuns && !isCostly(scenario)) {
    const { events } = await simulate(() => tryRepro(scenario, given, { host }));
    if (events > SHORT_RUN_EVENTS_MAX) return [];
  }
  const found: ExaminedFailure[] = [];
  let repro = await simulate(() => withRemovableFaults(given, examiner));
  while (found.length < failuresMax) {
    const run = await simulate(() => executeRepro(scenario, repro, { host }));
    if (run.verdict !== 'violation') break;
    const needed = await neededFaults(repro, run, examiner);
    const reduced = keeping(repro, (one) => needed.includes(one));
    const small = isCostly(scenario) ? reduced : await shrunk(reduced, examiner);
    const signature = await simulate(() => signatureOf(small, examiner));
    const failure = { ...describe(run, repro), signature };
    found.push(failure);
    if (needed.length === 0 || known?.some((cause) => haveSameCause(cause, failure)) === false) break;
    repro = keeping(repro, (one) => !needed.includes(one));
  }
  return found;
}

function describe({ violations, result }: ScenarioRun, repro: Repro): Omit<ExaminedFailure, 'signature'> {
  const first = violations[0]!;
  const { property } = first;
  const details = definedFields(first, ['cause', 'stack']);
  return { property, message: diagnosed(first), ...details, repro: { ...repro, property, digest: result.digest } };
}

/** The scenario's own faults can be removed only from a plan. */
function withRemovableFaults(repro: Repro, { scenario, host }: Examiner): Repro {
  if (repro.plan !== undefined || (scenario.faults ?? []).length === 0) return repro;
  const { drawn, outcome } = writtenOut(scenario, repro, { host });
  const planned = { ...repro, plan: drawn, faults: [], script: [], network: {}, disk: {} };
  return tryRepro(scenario, planned, { host }).cause === outcome!.cause ? planned : repro;
}

function isCostly({ protocol }: Scenario): boolean {
  return nodeKindOf(protocol).isCostly === true;
}

/** Later faults are left out, because they might cause another failure that looks the same. */
async function neededFaults(repro: Repro, run: ScenarioRun, examiner: Examiner): Promise<Removable[]> {
  const { scenario, host, simulate } = examiner;
  const { cause, at: failsAt } = outcomeOf(run);
  const planned = [...(repro.plan?.faults ?? []), ...(repro.faults ?? [])].filter(({ at = 0 }) => at <= failsAt);
  const all: Removable[] = [...planned, ...(repro.interventions ?? []).filter(isFault)];
  // A storm has hundreds of faults, so they are tried by kind. Shrinking then finds out which of them matter.
  const units = isCostly(scenario) ? all.map((one) => [one]) : [...Map.groupBy(all, (one) => one.do).values()];
  let events = 0;
  const needed = await ddmin(units, async (candidates) => {
    for (const [i, kept] of candidates.entries()) {
      if (events > REMOVAL_EVENTS_MAX) break;
      const candidate = keeping(repro, (one) => kept.some((unit) => unit.includes(one)));
      const outcome = await simulate(() => tryRepro(scenario, candidate, { host }));
      events += outcome.events + (outcome.laterEvents ?? 0);
      if (outcome.cause === cause) return i;
    }
    return -1;
  });
  return needed.flat();
}

/** In a long run of handlers, the suspects would be whatever is unusual in any storm, such as a restart. */
async function shrunk(repro: Repro, { scenario, host }: Examiner): Promise<Repro> {
  const inThisThread: ShrinkHost = {
    run: (repros) => Promise.resolve(repros.map((one) => tryRepro(scenario, one, { host }))),
    writeOut: (one) => Promise.resolve(writtenOut(scenario, one, { host })),
    stopped: () => false,
  };
  return (await shrink(repro, inThisThread, { runsMax: SHRINK_RUNS_MAX, isQuick: true }))?.repro ?? repro;
}

function keeping(repro: Repro, isKept: (fault: Removable) => boolean): Repro {
  const { plan, faults, interventions } = repro;
  return {
    ...repro,
    ...(plan?.faults && { plan: { ...plan, faults: plan.faults.filter(isKept) } }),
    ...(faults && { faults: faults.filter(isKept) }),
    ...(interventions && { interventions: interventions.filter((one) => !isFault(one) || isKept(one)) }),
  };
}

/** @param repro a repro with only the faults that its failure needs */
function signatureOf(repro: Repro, examiner: Examiner): Signature {
  const { scenario, host } = examiner;
  const { violations, result } = executeRepro(scenario, repro, { host, trace: 'events' });
  const thrownAt = distinguishingFrame(violations[0]?.stack ?? []);
  const suspects = thrownAt ? [thrownAt] : examiner.locate(distinguishingLines(repro, examiner));
  return { faults: faultKindsIn(result.trace!), lines: suspects.map(({ file, line }) => ({ file, line })) };
}

/** The guesses for a shrunk run are lines on which its failure depends. In a long run, they have merely run. */
function distinguishingLines(repro: Repro, { scenario, host }: Examiner): readonly Suspect[] {
  const { suspects } = keyFindingsOf(scenario, repro, { host });
  return isCostly(scenario) ? withoutGuesses(suspects) : suspects;
}

/** Tests share helpers that wait or assert, so a failure in a test file is identified by the line of the test itself. */
function distinguishingFrame(stack: readonly StackFrame[]): StackFrame | undefined {
  const innermost = stack.find((frame) => !isInPackage(frame)) ?? stack[0];
  return innermost !== undefined && isInTestFile(innermost) ? stack.findLast(isInTestFile) : innermost;
}

function faultKindsIn(trace: TraceLog): string[] {
  const begun = [...trace.events(['fault'])].filter(({ name }) => name === 'begin').map(faultNoteOf);
  const all = begun.filter(({ action }) => action !== undefined);
  const severe = all.filter(({ action }) => !TIMING_FAULTS.includes(action!.do));
  const kinds = (severe.length > 0 ? severe : all).map(({ action, nodes, groups }) => {
    // A partition names every node, and affects mostly the smallest side.
    const affected = groups?.toSorted((a, b) => a.length - b.length)[0] ?? nodes;
    return `${action!.do} ${sortedSet(affected.map((node) => node.replaceAll(/\d+/g, '#'))).join(', ')}`.trimEnd();
  });
  return sortedSet(kinds);
}

function sortedSet(texts: readonly string[]): string[] {
  return [...new Set(texts)].sort((a, b) => (a < b ? -1 : 1));
}
