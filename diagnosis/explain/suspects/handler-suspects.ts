import { mostRelevant } from '../data-flow/backward-search.js';
import { sourceOf } from '../data-flow/call-site.js';
import type { Lead } from '../data-flow/dependencies.js';
import { probe, type RunFacts } from '../data-flow/probe.js';
import type { StepHistory } from '../data-flow/step-history.js';
import type { Symptoms } from '../data-flow/symptoms.js';
import { distinctPlaces, type Suspect } from './suspect.js';

/** What the backward search has found out about a failure of handlers. */
export interface TracedFailure {
  readonly symptoms: Symptoms;
  readonly leads: readonly Lead[];
  readonly history: StepHistory;
  readonly runFacts: RunFacts;
}

const STEPS_MAX = 12;

/** Returns the statements behind the most relevant steps. */
export function handlerSuspects({ symptoms, leads, history, runFacts }: TracedFailure): Suspect[] {
  const ranked = mostRelevant(leads, { ...symptoms, visible: [] }, history, STEPS_MAX).flatMap((finding) => {
    if (!('step' in finding)) return [];
    const { step, facts } = finding;
    const source = sourceOf(facts, probe(step, runFacts, true));
    if (source === undefined) return [];
    const { file, line, column = 1 } = source.statement ?? source;
    return { file, line, column, says: `ran in ${step.title} at ${step.node.id}`, event: step.event.id };
  });
  return distinctPlaces(ranked);
}
