import { ddmin } from '../ddmin.js';
import { edit } from '../edit.js';
import { likelySubset } from '../likely-subset.js';
import { hasRandomWorkload, OVERRIDES_MAX } from '../plan-entries.js';
import { simultaneousOperations } from '../round-times.js';
import { overrideCount, type ShrinkSearch } from '../search.js';
import {
  defaultsExcept,
  nonDefaultChoices,
  type Candidate,
  type NonDefaultChoice,
  type TimedChoices,
} from '../timed-choices.js';
import { takeLikelySeed } from './other-seeds.js';
import { DEFAULT, type ChoiceOverride } from '../../../../engine/random/choice-override.js';

type Order = (a: NonDefaultChoice, b: NonDefaultChoice) => number;

const labelOf = ({ stream }: NonDefaultChoice): string => stream.split(' ', 1)[0]!;
/** The preemptions of all functions, such as `preempt:main.handle`, are one kind. */
const kindOf = (choice: NonDefaultChoice): string => labelOf(choice).split(':', 1)[0]!;
/**
 * Sorts choices by label and value, so that the few choices that dropped a message are separated from the hundreds that
 * did not.
 */
const byValue: Order = (a, b) => (labelOf(a) === labelOf(b) ? a.value - b.value : labelOf(a) < labelOf(b) ? -1 : 1);
const byTime: Order = (a, b) => a.time - b.time;

/**
 * The coarse delta-debugging passes that are used for runs with hundreds of random choices. Each pass specifies a sort
 * order and the number of chunks to split the sorted choices into. The sort order is meant to group together choices
 * that are likely to be unnecessary.
 */
const COARSE_PASSES: readonly (readonly [order: Order, parts: number])[] = [
  [byValue, 32],
  [byTime, 16],
  [byValue, 32],
];

/** Resets every random choice to its default, except the choices that are necessary for the failure. */
export async function fewerChoices(search: ShrinkSearch): Promise<void> {
  const before = search.checkpoint();
  // A liveness failure may depend on the choices of its recovery period, which cannot be copied. If it disappears even
  // though all other choices are kept, there is no point in trying thousands of subsets.
  if (before.best.others !== DEFAULT && before.outcome.isLiveness) {
    const extremes = [{}, await search.choices()].map((choices) => search.withChoices(choices));
    if ((await search.take(extremes)) < 0) return;
  }
  for (const [order, parts] of COARSE_PASSES) {
    const choices = await search.choices();
    const nonDefault = nonDefaultChoices(choices).sort(order);
    if (nonDefault.length > OVERRIDES_MAX)
      await resetChoices(search, choices, nonDefault, Math.ceil(nonDefault.length / parts));
  }
  const choices = await search.choices();
  await resetChoices(search, choices, nonDefaultChoices(choices), 1);
  if (before.best.others !== DEFAULT && overrideCount(search.best) > OVERRIDES_MAX) search.restore(before);
}

async function resetChoices(
  search: ShrinkSearch,
  all: TimedChoices,
  nonDefault: readonly NonDefaultChoice[],
  finest: number,
): Promise<void> {
  function* candidates(lists: readonly (readonly NonDefaultChoice[])[]): Generator<Candidate> {
    for (const list of lists) yield search.withChoices(defaultsExcept(all, list));
  }
  await search.checkingLast(async () => {
    // Resetting one choice can add overrides, if the run then copies another choice several times.
    let fewest = search.best.others === DEFAULT ? search.checkpoint() : null;
    const first = async (lists: readonly (readonly NonDefaultChoice[])[]): Promise<number> => {
      const found = await search.take(candidates(lists));
      if (found >= 0 && (fewest === null || overrideCount(search.best) <= overrideCount(fewest.best)))
        fewest = search.checkpoint();
      return found;
    };
    await ddmin(nonDefault, first, finest);
    if (fewest !== null) search.restore(fewest);
  });
}

/** Tries to do without any random choice. With equal latencies, only simultaneous operations can still race. */
export async function takeDefaultChoices(search: ShrinkSearch): Promise<void> {
  const { best, plan } = search;
  if (hasRandomWorkload(plan) || (best.others === DEFAULT && overrideCount(best) === 0)) return;
  await search.take([{ ...search.withChoices({}), plan: simultaneousOperations(plan) }]);
}

/** If a failure needs more choices than this, most of them probably serve only to keep the timing of its run. */
const NEEDED_MAX = 8;

/** Resets choices in fewer runs than `fewerChoices` takes, but falls back to a seed if many of them are needed. */
export async function resetUnlikelyChoices(search: ShrinkSearch): Promise<void> {
  if (hasRandomWorkload(search.plan) || (search.best.others !== DEFAULT && search.outcome.isLiveness)) return;
  const before = search.checkpoint();
  await resetCommonKinds(search);
  const all = await search.choices();
  const choices = nonDefaultChoices(all);
  // A rare kind of choice, such as an election timeout, matters more often than one of many latencies. So does a value
  // that is far from the default.
  const kinds = Map.groupBy(choices, kindOf);
  const weightOf = (choice: NonDefaultChoice): number =>
    (0.1 + Math.abs(choice.value - all[choice.stream]!.defaultDraw)) / Math.sqrt(kinds.get(kindOf(choice))!.length);
  await likelySubset(
    new Map(choices.map((choice) => [choice, weightOf(choice)])),
    { expected: 1.5, neededMax: NEEDED_MAX },
    async (kept) => (await search.take([search.withChoices(defaultsExcept(all, kept))])) >= 0,
  );
  if (overrideCount(search.best) <= NEEDED_MAX) return;
  if (before.best.others !== DEFAULT) search.restore(before);
  else if (!(await takeLikelySeed(search))) await fewerChoices(search);
}

/** Tries to reset all choices of a kind at once. Resetting only some of them would merely give another random timing. */
async function resetCommonKinds(search: ShrinkSearch): Promise<void> {
  const kinds = [...Map.groupBy(nonDefaultChoices(await search.choices()), kindOf)];
  const common = kinds.filter(([, same]) => same.length > NEEDED_MAX).sort((a, b) => b[1].length - a[1].length);
  for (const [kind] of kinds.length > 1 ? common : []) {
    const all = await search.choices();
    const others = nonDefaultChoices(all).filter((choice) => kindOf(choice) !== kind);
    await search.take([search.withChoices(defaultsExcept(all, others))]);
  }
}

/** Round values, in ascending order. */
const ROUND_VALUES: readonly number[] = [0, 0.001, 0.01, 0.1, 0.25, 0.5, 0.75, 0.9, 0.99, 0.999];

/** Tries to replace each overridden choice with a rounder value, in a single pass. */
export async function roundChoices(search: ShrinkSearch): Promise<void> {
  let left = Object.keys(search.best.overrides ?? {});
  while (left.length > 0 && left.length <= OVERRIDES_MAX) {
    const { best } = search;
    const { overrides = {} } = best;
    const tries = left.flatMap((key, place) => rounderValues(overrides[key]).map((value) => ({ key, place, value })));
    const found = await search.take(
      tries.map(({ key, value }) => edit(best, (draft) => (draft.overrides![key] = value))),
    );
    if (found < 0) return;
    left = left.slice(tries[found]!.place + 1);
  }
}

/** Tries to round all overridden choices at once, which takes at most three runs. */
export async function roundAllChoices(search: ShrinkSearch): Promise<void> {
  const { best } = search;
  const overrides = Object.entries(best.overrides ?? {});
  const withSteps = (steps: number): Candidate => {
    const round = (value: number): number => Math.min(steps - 1, Math.round(value * steps)) / steps;
    const rounded = overrides.map(([key, value]) => [key, value === DEFAULT ? value : round(value)] as const);
    return { ...best, overrides: Object.fromEntries(rounded) };
  };
  if (overrides.some(([, value]) => rounderValues(value).length > 0))
    await search.take([10, 100, 10_000].map(withSteps));
}

/** Returns the replacements to try: 0, 0.5, and the round values on either side of `value`. */
function rounderValues(value: ChoiceOverride | undefined): number[] {
  if (typeof value !== 'number' || ROUND_VALUES.includes(value)) return [];
  const near = [ROUND_VALUES.findLast((plain) => plain < value)!, ROUND_VALUES.find((plain) => plain > value) ?? 0];
  return [...new Set([0, 0.5, ...near])];
}
