import { withoutNeedless } from './ddmin.js';
import { edit } from './edit.js';
import { NAMED_MAX, namedChoices, type Search } from './search.js';
import { dullBut, livelyChoices, type Candidate, type LivelyChoice, type TimedChoices } from './timed-choices.js';

type Order = (a: LivelyChoice, b: LivelyChoice) => number;

const labelOf = ({ stream }: LivelyChoice): string => stream.split(' ', 1)[0]!;
/**
 * Sorts by label and value, so that the few choices that dropped a message are grouped apart from the hundreds that did
 * not.
 */
const byValue: Order = (a, b) => (labelOf(a) === labelOf(b) ? a.value - b.value : labelOf(a) < labelOf(b) ? -1 : 1);
const byTime: Order = (a, b) => a.time - b.time;

/**
 * Coarse passes for runs with hundreds of choices. Each gives a sort order that groups choices likely to be
 * unnecessary, and a number of chunks.
 */
const ROUGHLY: readonly (readonly [order: Order, parts: number])[] = [
  [byValue, 32],
  [byTime, 16],
  [byValue, 32],
];

/** Resets every random choice to its default, except those that the failure needs. */
export async function fewerChoices(search: Search): Promise<void> {
  const before = search.now();
  for (const [order, parts] of ROUGHLY) {
    const choices = await search.choices();
    const lively = livelyChoices(choices).sort(order);
    if (lively.length > NAMED_MAX) await leaveOut(search, choices, lively, Math.ceil(lively.length / parts));
  }
  const choices = await search.choices();
  await leaveOut(search, choices, livelyChoices(choices), 1);
  if (before.best.others !== 'dull' && namedChoices(search.best) > NAMED_MAX) search.backTo(before);
}

async function leaveOut(
  search: Search,
  all: TimedChoices,
  lively: readonly LivelyChoice[],
  finest: number,
): Promise<void> {
  function* candidates(lists: readonly (readonly LivelyChoice[])[]): Generator<Candidate> {
    for (const list of lists) yield search.withChoices(dullBut(all, list));
  }
  await search.checkingLast(() => withoutNeedless(lively, (lists) => search.take(candidates(lists)), finest));
}

/** Round values, in ascending order. */
const PLAIN: readonly number[] = [0, 0.001, 0.01, 0.1, 0.25, 0.5, 0.75, 0.9, 0.99, 0.999];

/** Tries to replace each overridden choice with a rounder value, in a single pass. */
export async function plainerChoices(search: Search): Promise<void> {
  let left = Object.keys(search.best.overrides ?? {});
  while (left.length > 0 && left.length <= NAMED_MAX) {
    const { best } = search;
    const { overrides = {} } = best;
    const tries = left.flatMap((key, place) => plainerValues(overrides[key]).map((value) => ({ key, place, value })));
    const found = await search.take(
      tries.map(({ key, value }) => edit(best, (draft) => (draft.overrides![key] = value))),
    );
    if (found < 0) return;
    left = left.slice(tries[found]!.place + 1);
  }
}

/** Returns the replacements to try: 0, 0.5, and the round values on either side of `value`. */
function plainerValues(value: number | 'dull' | undefined): number[] {
  if (typeof value !== 'number' || PLAIN.includes(value)) return [];
  const near = [PLAIN.findLast((plain) => plain < value)!, PLAIN.find((plain) => plain > value) ?? 0];
  return [...new Set([0, 0.5, ...near])];
}
