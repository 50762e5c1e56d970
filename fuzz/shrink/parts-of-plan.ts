import type { Fault, Micros, ScriptedOperation } from '../../engine/index.js';
import { nodeNames } from '../../engine/nodes/node-names.js';
import { US_PER_MS } from '../../engine/time.js';
import { Dice } from '../../scenarios/dice.js';
import type { RunPlan } from '../../scenarios/index.js';
import { idleTimes, planWithout } from './idle-times.js';
import { fewerNodes, withNames } from './node-names.js';

/** A fault or an operation may come up to ten of one of these sooner or later. */
const STEPS: readonly Micros[] = [US_PER_MS, 10 * US_PER_MS, 10 * US_PER_MS, 50 * US_PER_MS];

/**
 * A plan with fewer faults and operations than this one, drawn at random: some of them, a few moved to other times and nodes.
 *
 * Leaving out one thing at a time ends where each is needed. With five nodes, say, it takes two partitions to make the third node the highest
 * that is left; with three nodes and other luck, one does.
 *
 * @param special nodes that must stay
 */
export function partOfPlan(plan: RunPlan, special: readonly string[], seed: string): RunPlan {
  const dice = new Dice(seed);
  const some = someOf(plan, dice);
  const names = nodeNames(plan.nodes).filter((name) => !special.includes(name));
  const faults = some.faults.flatMap((one, i) => {
    const alone = { ...plan, script: [], faults: [moved(one, dice, `fault ${i}`)] };
    return elsewhere(alone, names, dice, `fault ${i}`).faults!;
  });
  const script = some.script.flatMap((one, i) => {
    const alone = { ...plan, faults: [], script: [moved(one, dice, `operation ${i}`)] };
    return elsewhere(alone, names, dice, `operation ${i}`).script!;
  });
  let part: RunPlan = { ...plan, faults, script: script.sort((a, b) => a.at - b.at) };
  for (let i = 0; dice.chance(`fewer nodes ${i}`, 0.5); i++) {
    const smaller = fewerNodes(part, special);
    if (smaller.length < 2) break;
    part = dice.pick(`node ${i}`, smaller);
  }
  const [idle] = idleTimes(part);
  return idle === undefined || dice.chance('idle time stays', 0.3) ? part : planWithout(part, idle);
}

function someOf({ faults = [], script = [] }: RunPlan, dice: Dice): { faults: Fault[]; script: ScriptedOperation[] } {
  const all = [...faults, ...script].map((one, i) => ({ one, place: dice.unit(`place ${i}`) }));
  // The larger of two: most parts that fail lack little.
  const count = Math.max(dice.integer('count', 1, all.length - 1), dice.integer('count again', 1, all.length - 1));
  const kept = new Set(
    all
      .sort((a, b) => a.place - b.place)
      .slice(0, count)
      .map(({ one }) => one),
  );
  return { faults: faults.filter((one) => kept.has(one)), script: script.filter((one) => kept.has(one)) };
}

function moved<T extends Fault | ScriptedOperation>(one: T, dice: Dice, label: string): T {
  if (one.at === undefined || dice.chance(`${label} stays`, 0.5)) return one;
  return {
    ...one,
    at: Math.max(0, one.at + dice.integer(`${label} steps`, -10, 10) * dice.pick(`${label} step`, STEPS)),
  };
}

/** Now and then, two of these nodes change places. */
function elsewhere(plan: RunPlan, names: readonly string[], dice: Dice, label: string): RunPlan {
  if (names.length < 2 || !dice.chance(`${label} elsewhere`, 0.4)) return plan;
  const [a, b] = [dice.pick(`${label} from`, names), dice.pick(`${label} to`, names)];
  return withNames(plan, (name) => (name === a ? b : name === b ? a : name));
}
