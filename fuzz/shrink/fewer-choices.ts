import { withoutNeedless } from './delta.js';
import { NAMED_MAX, namedChoices, type Search } from './search.js';
import { dullBut, livelyChoices, type Candidate, type LivelyChoice, type TimedChoices } from './timed-choices.js';

type Order = (a: LivelyChoice, b: LivelyChoice) => number;

const labelOf = ({ stream }: LivelyChoice): string => stream.split(' ', 1)[0]!;
/** The few choices that lost a message stand together, and so do the hundreds that did not. */
const byValue: Order = (a, b) => (labelOf(a) === labelOf(b) ? a.value - b.value : labelOf(a) < labelOf(b) ? -1 : 1);
const byTime: Order = (a, b) => a.time - b.time;

/** Hundreds of choices are left out in so many parts, in orders that put those together which are likely to be needless. */
const ROUGHLY: readonly (readonly [order: Order, parts: number])[] = [
  [byValue, 32],
  [byTime, 16],
  [byValue, 32],
];

/**
 * Chance takes the dullest way everywhere, but for the choices that the failure needs. What should happen by the end may need chance: a
 * node that always compares its data with the same neighbour never hears of the others'. Such a failure keeps its seed.
 */
export async function fewerChoices(search: Search): Promise<void> {
  if (search.outcome.isMissing) return;
  const before = search.now();
  for (const [order, parts] of ROUGHLY) {
    const { choices } = await search.writeOut();
    const lively = livelyChoices(choices).sort(order);
    if (lively.length > NAMED_MAX) await leaveOut(search, choices, lively, Math.ceil(lively.length / parts));
  }
  const { choices } = await search.writeOut();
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
  await withoutNeedless(lively, (lists) => search.take(candidates(lists)), finest);
}
