import { compareOutcomes } from '../outcomes/compare-outcomes.js';
import { FieldRules } from '../outcomes/field-rules.js';
import type { ObservedOutcome } from '../outcomes/outcome.js';
import type { Observation } from '../../../../engine/control/aftermath.js';
import type { Micros } from '../../../../engine/index.js';
import type { Step } from './experiment.js';
import { errorOf, replyTable } from './requests.js';
import { isSuccess } from '../../../../harness/reach/reply-status.js';
import { spaced, type FreshRunner, type SerialPlan } from './serial-runs.js';
import { comparableTables } from './comparable-tables.js';

/**
 * The corruption of `model: self`: a request is acknowledged, but its effects are left out. The stored data and the
 * other replies are then those of a serial run without that request, and the comparison should notice it.
 *
 * @returns null if it does, or else the likely cause
 */
export function whyLostEffectsGoUnnoticed(
  steps: readonly Step[],
  run: FreshRunner,
  { settle, ignore }: { readonly settle: Micros; readonly ignore?: readonly string[] | undefined },
): string | null {
  const all = [...steps.keys()];
  const planWith = (kept: readonly number[]): SerialPlan => ({
    ...spaced(kept.map((i) => steps[i]!)),
    settle,
    restarted: [],
  });
  const [whole] = run([planWith(all)], 1);
  if (typeof whole !== 'object') return `a serial run failed: ${whole}`;
  const succeeded = all.filter((i) => isSuccess(whole.replies[i]!));
  if (succeeded.length === 0) return `no request succeeded (${errorOf(whole.replies[0]!)})`;
  // A repetition may hide the loss of the first `set`, and only a repetition may show the loss of the first `increment`.
  const omissions = [...Map.groupBy(succeeded, (i) => steps[i]!.request).values()].flatMap((same) =>
    same.length > 1 ? [same, same.slice(0, 1)] : [same],
  );
  const remainders = omissions.map((omitted) => all.filter((i) => !omitted.includes(i)));
  const [again, ...restored] = run([all, ...remainders].map(planWith), 0);
  if (typeof again !== 'object') return `a serial run failed: ${again}`;
  const rules = new FieldRules(
    [[outcomeOf(whole, all, again), outcomeOf(again, all, whole)]],
    ignore,
    true,
    whole.state.start,
  );
  const isNoticed = (kept: readonly number[], seen: Observation | string | undefined): boolean => {
    const complete = { ...whole, replies: kept.map((i) => whole.replies[i]!) };
    return (
      typeof seen === 'object' &&
      compareOutcomes(outcomeOf(seen, kept, whole), outcomeOf(complete, kept, seen), rules) !== null
    );
  };
  // In a shared start, the memory still holds the effects of the request that is left out.
  const isAnyNoticed =
    remainders.some((kept, i) => isNoticed(kept, restored[i])) ||
    remainders.some((kept) => isNoticed(kept, run([planWith(kept)], 0)[0]));
  if (isAnyNoticed) return null;
  const compared = ignore === undefined && rules.unstable.size === 0 ? 'anything' : 'anything that is compared';
  return `no request changed ${compared}, in the stored data or in a later reply; add a request that does`;
}

function outcomeOf({ replies, state }: Observation, numbers: readonly number[], other: Observation): ObservedOutcome {
  return [...replies.map((reply, i) => replyTable(reply, numbers[i]!)), ...comparableTables(state, [other.state])];
}
