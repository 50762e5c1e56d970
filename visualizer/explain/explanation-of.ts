import { signal, type ReadonlySignal } from '@preact/signals';
import type { SteadyFact } from '../../analysis/diagnosis/explain/stall/steady-fact.js';
import type { Comparison, PageExplanation } from '../../analysis/report/embed/page-explanation.js';
import type { RunModel } from '../../analysis/report/model/run-model.js';
import { describeEvent } from '../../analysis/diagnosis/event-in-words.js';
import type { ViewContext } from '../view/view-context.js';

/** A key step, with the position of its event. */
export type PlacedStep = Omit<PageExplanation['keySteps'][number], 'event'> & { readonly at: number };

export type PlacedFact = PlacedStep & Pick<SteadyFact, 'aspect'>;

export interface KeySteps {
  /** The steady state of a stall. Empty for other failures. */
  readonly facts: readonly PlacedFact[];
  readonly steps: readonly PlacedStep[];
  /** False if the run could not be traced, so that the steps are only its faults and the violation's last causes. */
  readonly isTraced: boolean;
}

const FAULTS_MAX = 4;
const CAUSES_MAX = 8;

/** Starts a search once for each run, and returns a signal that is null until the search has ended. */
function searched<T>(search: (view: ViewContext) => Promise<T>): (view: ViewContext) => ReadonlySignal<T | null> {
  const results = new WeakMap<object, ReadonlySignal<T | null>>();
  return (view) => {
    const { record } = view.model;
    if (!results.has(record)) {
      const result = signal<T | null>(null);
      results.set(record, result);
      void search(view).then((found) => (result.value = found));
    }
    return results.get(record)!;
  };
}

/** Returns the key steps that the page contains, or else those that its engine finds. */
export const keyStepsIn = searched(async ({ model, live }): Promise<KeySteps> => {
  const found = model.record.explanation ?? (await live?.keySteps().catch(() => undefined));
  const placed = <Line extends { readonly event: number }>({ event, ...line }: Line) => {
    const at = model.positionOf(event);
    return at === undefined ? [] : [{ ...line, at }];
  };
  const steps = (found?.keySteps ?? []).flatMap(placed);
  const facts = (found?.steadyState?.facts ?? []).flatMap(({ position, ...fact }) =>
    placed({ ...fact, ...(position && { source: { handler: '', ...position } }) }),
  );
  const isTraced = steps.length + facts.length > 0;
  return { facts, steps: isTraced ? steps : lastCauses(model), isTraced };
});

function lastCauses({ record, events, faults, placeOf, chainOf }: RunModel): PlacedStep[] {
  const end = placeOf(record.footer.violations[0]!);
  const causes = chainOf(end).filter((at) => at >= 0 && events[at]!.kind !== 'send');
  const begun = faults.map(({ beginsAt }) => beginsAt).filter((at) => at <= end);
  return [...new Set([...begun.slice(-FAULTS_MAX), ...causes.slice(0, CAUSES_MAX)])]
    .sort((a, b) => a - b)
    .map((at) => ({ at, says: describeEvent(events[at]!) }));
}

/** Returns the nearest passing run, or a sentence that says why there is none. */
export const passingRunOf = searched(async ({ model, live }): Promise<NonNullable<Comparison['passing']> | string> => {
  try {
    const comparison = model.record.explanation?.comparison ?? (await live?.comparison());
    if (comparison === undefined)
      return 'This page has only a recording. To compare, shrink the failure and pass its repro to “splitbrain open”.';
    return (
      comparison.passing ??
      `No passing run was found in ${comparison.tried} variations of the faults, the timing and the random choices.`
    );
  } catch (error) {
    return `The search for a passing run failed: ${(error as Error).message}`;
  }
});
