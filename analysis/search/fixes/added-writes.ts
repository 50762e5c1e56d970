import { writeNames } from '../../../checkers/models/register.js';
import type { Micros, ScriptedOperation } from '../../../engine/index.js';
import { isPlainRecord } from '../../../engine/operations/operation-value.js';
import { ms } from '../../../engine/time.js';
import { historyCheckOf, type RunPlan, type Scenario, type SeededDraws } from '../../../harness/search-entry.js';
import { timesIn, type Insertion } from './plan-times.js';

/** One write leaves the empty state, and this many pass the usual thresholds for snapshots and compaction. */
const WRITES_MAX = 24;
const INTERVALS: readonly Micros[] = [ms(20), ms(50)];
/** The time that the system gets to finish the last added write. */
const PAUSE: Micros = ms(100);
/** Some checks need each value to be unique, so the added ones lie this far above those of the plan's writes. */
const VALUE_GAP = 1_000_000;

/** Returns the operations of a plan that overwrite a register of a built-in model with a number. */
export function addableWrites(scenario: Scenario, { script = [] }: RunPlan): ScriptedOperation[] {
  const model = historyCheckOf(scenario)?.model;
  if (model === undefined || model.definedBy !== undefined) return [];
  return script.filter(
    ({ request, args }) => writeNames.has(request) && isPlainRecord(args) && typeof args['value'] === 'number',
  );
}

/**
 * Repeats one of a plan's writes with new values, before one of its moments. Shrinking removes the history that a failure
 * does not need, so an edit passes if it handles only a system that is still empty.
 */
export function earlierWrites(plan: RunPlan, writes: readonly ScriptedOperation[], draws: SeededDraws): Insertion {
  const write = draws.pick('repeated write', writes);
  const first = Math.min(...(plan.script ?? []).map(({ at }) => at));
  const moments = new Set(timesIn(plan).filter((time) => time >= first && time <= write.at));
  const at = draws.pick('moment of the writes', [...moments]);
  const count = draws.chance('few writes', 0.3) ? 1 : draws.integer('added writes', 2, WRITES_MAX);
  const interval = draws.pick('interval of the writes', INTERVALS);
  const firstValue = VALUE_GAP + Math.max(0, ...writes.map(({ args }) => (args as { value: number }).value));
  const script = Array.from({ length: count }, (_, i) => ({
    ...write,
    at: at + i * interval,
    args: { ...(write.args as object), value: firstValue + i },
  }));
  return { at, length: count * interval + PAUSE, script };
}
