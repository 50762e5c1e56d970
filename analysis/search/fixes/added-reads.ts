import type { Micros, ScriptedOperation } from '../../../engine/index.js';
import { stepsIn } from '../../../engine/operations/operation-value.js';
import { ms } from '../../../engine/time.js';
import { historyCheckOf, type RunPlan, type Scenario, type SeededDraws } from '../../../harness/search-entry.js';
import { timesIn } from './plan-times.js';

/** A read that a variation may send again, at any time and from any client. */
export type AddableRead = Omit<ScriptedOperation, 'at' | 'client'>;

const READS_MAX = 6;
/** The reads of one variation begin within this time before or after a moment of the plan. */
const SPREADS: readonly Micros[] = [ms(2), ms(20), ms(50)];

/** Returns the distinct reads of a plan. A transaction may also write, and its values must stay unique. */
export function addableReads(scenario: Scenario, { script = [] }: RunPlan): AddableRead[] {
  const check = historyCheckOf(scenario);
  if (check === undefined || check.followsClients === true) return [];
  const { names, removals } = check.reads;
  const reads = script
    .filter(({ request, args }) => names.includes(request) && !removals.includes(request) && !stepsIn(args))
    .map(({ at: _, client: __, ...read }) => read);
  return [...new Map(reads.map((read) => [JSON.stringify(read), read])).values()];
}

/**
 * Adds a few reads around one moment of a plan, each from a new client. Shrinking leaves only the reads that the failure
 * needs, so an edit passes if it merely handles the first of them correctly, or hides the damage at their times.
 */
export function withAddedReads(plan: RunPlan, reads: readonly AddableRead[], draws: SeededDraws): RunPlan {
  const { script = [] } = plan;
  const first = Math.min(...script.map(({ at }) => at));
  const moment = draws.pick('moment of the reads', [...new Set(timesIn(plan).filter((time) => time >= first))]);
  const spread = draws.pick('spread of the reads', SPREADS);
  const lastClient = Math.max(0, ...script.map(({ client }) => Number(/^c(\d+)$/.exec(client)?.[1] ?? 0)));
  const added = Array.from({ length: draws.integer('added reads', 1, READS_MAX) }, (_, i) => ({
    ...draws.pick(`read ${i}`, reads),
    client: `c${lastClient + 1 + i}`,
    at: Math.max(first, moment + draws.integer(`time of read ${i}`, -spread, spread)),
  }));
  return { ...plan, script: [...script, ...added].sort((a, b) => a.at - b.at) };
}
