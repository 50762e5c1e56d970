import type { TraceKind } from '../../engine/index.js';
import type { ScenarioRun } from '../../scenarios/index.js';
import { Teller, type ChainLink } from './narrator.js';

/** Faults have lines of their own in the story of a run. */
const UNTOLD: ReadonlySet<TraceKind> = new Set(['send', 'fault', 'start']);

type FailedRun = Pick<ScenarioRun, 'violations' | 'result'>;

/** The last steps that led to a violation, each caused by the one before: from the trace of its run, without another run. */
export function lastCauses(run: FailedRun, most: number): ChainLink[] {
  const trace = run.result.trace!;
  const steps: number[] = [];
  for (let id = failingStep(run) ?? 0; id > 0 && steps.length < 2 * most; id = trace.event(id).cause)
    if (!UNTOLD.has(trace.event(id).kind)) steps.unshift(id);
  const teller = new Teller(trace, new Set(steps));
  return steps.flatMap((id) => teller.tell(id) ?? []).slice(-most);
}

/** What belongs to the step that caused it. */
const PARTS: ReadonlySet<TraceKind> = new Set(['send', 'mark', 'drop', 'duplicate', 'corrupt', 'violation']);

/** The step in which a property was broken. A history is refuted by an answer, of which the time is known. */
export function failingStep({ violations: [violation], result }: FailedRun): number | null {
  const trace = result.trace!;
  let id = violation?.event;
  if (id === undefined)
    for (const answer of trace.events(['ok', 'fail', 'info'])) if (answer.time === violation?.time) id = answer.id;
  while (id !== undefined && id > 0 && PARTS.has(trace.event(id).kind)) id = trace.event(id).cause;
  return id === undefined || id === 0 ? null : id;
}
