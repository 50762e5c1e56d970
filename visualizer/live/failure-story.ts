import { keyFindingsOf } from '../../analysis/diagnosis/explain/chain.js';
import { executeRepro } from '../../analysis/diagnosis/repro/run-repro.js';
import { comparisonOf, type Comparison, type PageStory } from '../../analysis/report/embed/page-explanation.js';
import { PURPOSE } from '../../harness/run/purpose.js';
import type { LoadedRun } from './known-scenarios.js';

/** Returns the key steps of a failing run. The engine is minified, so they have no source lines. */
export function failureStory(loaded: LoadedRun): PageStory {
  requireSameRun(loaded);
  const { steadyState, keySteps } = keyFindingsOf(loaded.scenario, loaded.repro, {});
  const facts = steadyState?.facts.map(({ position: _, ...fact }) => fact) ?? [];
  return {
    ...(steadyState && { steadyState: { ...steadyState, facts } }),
    keySteps: keySteps.map(({ event, says }) => ({ event, says })),
  };
}

/** Searches for the passing run that is nearest to a failing one. */
export function nearestPassingRun(loaded: LoadedRun): Comparison {
  requireSameRun(loaded);
  return comparisonOf(loaded.scenario, loaded.repro);
}

/** @throws Error if the repro no longer gives the run from which it was made */
function requireSameRun({ known, repro }: LoadedRun): void {
  const { digest } = executeRepro(known, repro, { executionMode: 'recorded', ...PURPOSE.observation }).result;
  if (digest !== (repro.digest ?? digest))
    throw new Error(`re-executing this run gives a different digest (${digest})`);
}
