import { groupBy } from '../../../collections/maps.js';
import { handlerKey, type RunRecord, type Step } from '../record/run-record.js';
import { occasionOf, suspectAt, type ProvenFact } from './proven-fact.js';
import { actionsOf, conditionsOf, exampleOf, type Condition } from './traits.js';

/** An action of a handler under a condition, with a step of the failing run that shows it. */
interface Trait {
  readonly step: Step;
  readonly action: string;
  readonly condition: Condition;
  /** The number of passing runs that have the trait. */
  passing: number;
}

const STEPS_MAX = 16;
const FAILING_RUNS = { min: 3, max: 4 };
const PASSING_RUNS_MIN = 10;
/** The largest fraction of the passing runs that may have a trait. */
const RARE = 0.1;

/** Finds what all failing runs do, and passing runs rarely do. It stops making runs as soon as no candidate is left. */
export function contrasts(record: RunRecord): ProvenFact[] {
  const { otherRuns } = record;
  let traits = otherRuns === undefined ? [] : traitsOf(record);
  if (otherRuns === undefined || traits.length === 0) return [];
  let failing = 1;
  for (const steps of otherRuns.failing) {
    traits = shownBy(steps, traits);
    if (traits.length === 0) return [];
    if (++failing === FAILING_RUNS.max) break;
  }
  if (failing < FAILING_RUNS.min) return [];
  let passing = 0;
  for (const steps of otherRuns.passing) {
    passing++;
    for (const trait of shownBy(steps, traits)) trait.passing++;
    traits = traits.filter((trait) => trait.passing <= 2 * RARE * Math.max(passing, PASSING_RUNS_MIN));
    if (traits.length === 0) return [];
  }
  const [rarest] = traits.sort((a, b) => a.passing - b.passing);
  if (rarest === undefined || passing < PASSING_RUNS_MIN || rarest.passing > RARE * passing) return [];
  const { step, action, condition } = rarest;
  const counts = `in all ${failing} failing runs and in ${rarest.passing} of ${passing} passing ones`;
  const says = `${occasionOf(step.event)} and ${action}${exampleOf(action, step)}${condition.says}; this happens ${counts}`;
  return [{ witnesses: [step], suspect: suspectAt(record, step.event, says, actionsOf(step).get(action)) }];
}

function traitsOf({ steps, causes }: RunRecord): Trait[] {
  const all = [...causes.keys()].slice(0, STEPS_MAX).flatMap((step) => {
    const { node, id } = step.event;
    const restart = steps.findLast(({ event }) => event.kind === 'start' && event.node === node && event.id < id);
    const actions = [...actionsOf(step).keys()];
    return conditionsOf(step, restart).flatMap((condition) =>
      actions.map((action) => ({ step, action, condition, passing: 0 })),
    );
  });
  const alike = groupBy(all, ({ step, action, condition }) => `${handlerKey(step)} ${action}${condition.says}`);
  return Array.from(alike.values(), ([first]) => first!);
}

function shownBy(steps: readonly Step[], traits: readonly Trait[]): Trait[] {
  const byHandler = groupBy(steps, handlerKey);
  return traits.filter(({ step, action, condition }) =>
    byHandler.get(handlerKey(step))?.some((other) => condition.holds(other) && actionsOf(other).has(action)),
  );
}
