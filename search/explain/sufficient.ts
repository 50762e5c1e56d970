import type { Fault } from '../../engine/index.js';
import type { Repro } from '../repro/repro.js';
import { withoutNeedless } from '../shrink/ddmin.js';
import type { ShrinkHost } from '../shrink/workers.js';
import { faultInWords } from './plan-in-words.js';

/** Faults of which the failure needs no others: with them alone the run fails for the same cause. */
export type SufficientSet = readonly { readonly fault: Fault; readonly says: string }[];

const SETS_MAX = 4;
const RUNS_MAX = 800;
/** Leaving out a fault changes the course of a run: it may need another seed to fail. */
const ROLLS = 4;

/**
 * Finds sets of faults that suffice, smallest ones in the sense that no fault of a set can be left out. After one is known, another is looked
 * for without each of its faults in turn: if a run still fails without the partition, something else did the same (Reiter, "A theory of
 * diagnosis from first principles", 1987).
 *
 * @param repro whose plan has all faults that struck
 */
export async function sufficientSets(repro: Repro, cause: string, host: ShrinkHost): Promise<readonly SufficientSet[]> {
  const plan = repro.plan!;
  const all = plan.faults ?? [];
  let runs = 0;
  const firstThatFails = async (lists: readonly (readonly Fault[])[]): Promise<number> => {
    const candidates = lists.flatMap((faults) =>
      Array.from({ length: ROLLS }, (_, roll): Repro => {
        const seed = roll === 0 ? repro.seed : `${repro.seed}/${roll}`;
        return { ...repro, seed, plan: { ...plan, faults } };
      }),
    );
    if (host.stopped() || runs + candidates.length > RUNS_MAX) return -1;
    runs += candidates.length;
    const found = (await host.run(candidates)).findIndex((outcome) => outcome.cause === cause);
    return found < 0 ? found : Math.floor(found / ROLLS);
  };
  const sets: (readonly Fault[])[] = [];
  const withouts: (readonly Fault[])[] = [[]];
  for (const without of withouts) {
    if (sets.length === SETS_MAX) break;
    if (sets.some((set) => !set.some((fault) => without.includes(fault)))) continue;
    const rest = all.filter((fault) => !without.includes(fault));
    if ((await firstThatFails([rest])) < 0) continue;
    const set = await withoutNeedless(rest, firstThatFails);
    sets.push(set);
    withouts.push(...set.map((fault) => [...without, fault]));
  }
  return sets.map((set) => set.map((fault) => ({ fault, says: faultInWords(fault) })));
}
