import type { Plain } from '../../../../engine/index.js';
import { valueAt } from '../../../../engine/trace/changes.js';
import { SERVICE_CAUSES } from '../../../../harness/warnings/liveness-report.js';
import { roughly } from '../../../../harness/wording/warning-text.js';
import type { Path } from '../data-flow/state-reads.js';
import { occasionOf } from '../../event-in-words.js';
import { type ProvenFact } from '../facts/proven-fact.js';
import type { Step } from '../record/run-record.js';
import { fieldName, fieldsIn, sizeOf } from './state-fields.js';
import { steadyFact } from './steady-fact.js';
import type { SteadyPeriod } from './steady-period.js';

/** The requests in progress come and go, so a smaller decrease can be chance. */
const DECREASE_MIN = 3;

interface Queue {
  readonly path: Path;
  /** The sizes at the start and at the end of the period. */
  readonly first: number;
  readonly last: number;
  readonly lastRemoval: Step;
}

/** If service is only late, finds the collection that is larger than without faults, and shrinks most in the period. */
export function drainingQueue(period: SteadyPeriod): ProvenFact | undefined {
  const { record, from, to } = period;
  if (record.failed.violations[0]!.cause !== SERVICE_CAUSES.late) return undefined;
  const queues = period.running.flatMap((node) => queuesAt(node, period));
  const [queue] = queues.sort((a, b) => b.first - b.last - (a.first - a.last));
  if (queue === undefined) return undefined;
  const { path, first, last } = queue;
  const { event } = queue.lastRemoval;
  const interval = roughly(Math.round((to - from) / (first - last)));
  const says = `${fieldName(path)} drains from ${first} to ${last} items, one per ${interval}; one leaves when ${occasionOf(event)}`;
  const position = record.lineOf(event.id, { writes: path });
  return { witnesses: [], steady: steadyFact('because', event, says, position) };
}

function queuesAt(node: string, period: SteadyPeriod): Queue[] {
  const steps = period.changesAt(node).filter(({ event }) => event.time >= period.from);
  const start = steps[0]?.state.before;
  const end = steps.at(-1)?.state.after;
  return fieldsIn(start).flatMap((path) => {
    const sizeIn = (state: Plain): number => sizeOf(valueAt(state, path));
    const first = sizeIn(start);
    const last = sizeIn(end);
    if (first - last < DECREASE_MIN || period.healthy.reaches(path, first, period.from)) return [];
    const removals = steps.filter(({ state }) => sizeIn(state.after) < sizeIn(state.before));
    // A log that is compacted shrinks in one step.
    return removals.length < DECREASE_MIN ? [] : { path, first, last, lastRemoval: removals.at(-1)! };
  });
}
