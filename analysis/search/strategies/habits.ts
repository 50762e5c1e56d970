import type { PlanRandom } from '../../../harness/search-entry.js';

/**
 * Lists the possible values of each of a run's habits, as in swarm testing (Groce et al., ISSTA 2012). A value that is
 * listed twice is twice as likely.
 */
export type HabitTable<Habits> = { readonly [Name in keyof Habits]: readonly Habits[Name][] };

/** A range of times, in timeouts. Every order of magnitude in it is equally likely. */
export type Timeouts = readonly [min: number, max: number];

/** Picks one value of each habit, which then holds for the whole run. */
export function drawHabits<Habits>(random: PlanRandom, table: HabitTable<Habits>): Habits {
  const entries = Object.entries<readonly unknown[]>(table).map(([name, values]) => [name, random.pick(values)]);
  return Object.fromEntries(entries) as Habits;
}
