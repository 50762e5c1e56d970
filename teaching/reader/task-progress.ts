import type { TraceEvent } from '../../engine/index.js';
import { faultNoteOf } from '../../engine/faults/fault-note.js';
import { CLIENT_NAME } from '../../analysis/report/model/search.js';
import { matchesOf } from './find-in-run.js';
import type { TaskCheck } from './lesson.js';

/** The indexes of an intervention's events: from `sameEvents` up to, but not including, `changedEvents`. */
interface Intervention {
  readonly sameEvents: number;
  readonly changedEvents: number;
}

/** A finished run and, unless it is the original, the intervention that forked it from another. */
export interface Attempt {
  readonly record: { readonly events: readonly TraceEvent[]; readonly footer: { readonly verdict: string } };
  readonly fork: (Intervention & { readonly from: Attempt }) | null;
}

/** The state of a task in one run. `resultAt` is the index of the last event that the check asks for, if any. */
export type TaskProgress =
  | { readonly state: 'done'; readonly resultAt: number | null }
  | { readonly state: 'untried' | 'early' | 'late' | 'unmet' };

/**
 * Checks a task in a run. Each click forks a branch, so the task's action may be any intervention in the run, but the
 * outcome must hold in this run: a later intervention can undo it.
 */
export function taskProgress(check: TaskCheck, attempt: Attempt): TaskProgress {
  const interventions = interventionsIn(attempt);
  if (interventions.length === 0) return { state: 'untried' };
  const actions = actionsIn(attempt.record.events, check);
  const progresses = interventions.flatMap(({ sameEvents, changedEvents }) => {
    const actedAt = actions === null ? sameEvents : actions.find((at) => sameEvents <= at && at < changedEvents);
    return actedAt === undefined ? [] : [progressAfter(check, attempt, actedAt, changedEvents)];
  });
  return progresses.find(({ state }) => state === 'done') ?? progresses[0] ?? { state: 'unmet' };
}

/** Returns the indexes of the events that can be the task's action, or null if any intervention can. */
function actionsIn(events: readonly TraceEvent[], { action, sides }: TaskCheck): number[] | null {
  if (sides === undefined) return action === undefined ? null : matchesOf(events, action);
  return matchesOf(events, action ?? 'partition').filter((at) => hasSides(events[at]!, sides));
}

/** True if an event begins a partition into these sides, in any order. A client that no side names may be anywhere. */
function hasSides(event: TraceEvent, sides: NonNullable<TaskCheck['sides']>): boolean {
  const { groups = [] } = faultNoteOf(event);
  const lists = sides.filter((side) => typeof side !== 'number');
  const isNamed = (name: string): boolean => lists.some((list) => list.includes(name));
  const keyOf = (side: number | readonly string[]): string =>
    typeof side === 'number' ? String(side) : side.toSorted().join();
  const made = groups
    .map((group) => group.filter((name) => isNamed(name) || !CLIENT_NAME.test(name)))
    .map((members) => (members.some(isNamed) ? members : members.length));
  return made.map(keyOf).toSorted().join(' ') === sides.map(keyOf).toSorted().join(' ');
}

/** Returns the interventions in a run, latest first. Rewinding past an intervention and acting again discards it. */
function interventionsIn({ fork }: Attempt): Intervention[] {
  if (fork === null) return [];
  return [fork, ...interventionsIn(fork.from).filter(({ changedEvents }) => changedEvents <= fork.sameEvents)];
}

function progressAfter(check: TaskCheck, { record }: Attempt, actedAt: number, changedEvents: number): TaskProgress {
  const { events, footer } = record;
  const hasHappened = (query: string): boolean => matchesOf(events, query).some((at) => at < actedAt);
  const follows = (query: string): boolean => matchesOf(events, query).some((at) => at >= changedEvents);
  if (check.before.some(hasHappened)) return { state: 'late' };
  if (!check.after.every(hasHappened)) return { state: 'early' };
  const sequence = matchesInOrder(events, [...check.then, ...check.later], changedEvents);
  const hasVerdict = check.verdict === undefined || check.verdict === footer.verdict;
  if (sequence === null || !hasVerdict || check.never.some(follows)) return { state: 'unmet' };
  return { state: 'done', resultAt: sequence.at(-1) ?? null };
}

/** Returns the index of one event for each query, in order and starting at `from`, or null if one is missing. */
function matchesInOrder(events: readonly TraceEvent[], queries: readonly string[], from: number): number[] | null {
  const found: number[] = [];
  for (const query of queries) {
    const previous = found.at(-1) ?? from - 1;
    const next = matchesOf(events, query).find((at) => at > previous);
    if (next === undefined) return null;
    found.push(next);
  }
  return found;
}
