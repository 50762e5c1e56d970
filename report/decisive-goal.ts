interface Result {
  readonly runs: number;
  readonly missed: number;
}

/**
 * Picks the most informative failed goal: the first goal whose failure rate is at least half of the highest failure
 * rate. For example, a protocol that never elects a second leader may fail the first goal with one seed in a hundred
 * because of a split vote, and the second goal with every seed. The second goal is the one to report.
 */
export function decisiveGoal<T extends Result>(goals: readonly T[]): T | undefined {
  const share = ({ runs, missed }: Result): number => missed / runs;
  const worst = Math.max(...goals.map(share));
  return goals.find((goal) => goal.missed > 0 && share(goal) >= worst / 2);
}
