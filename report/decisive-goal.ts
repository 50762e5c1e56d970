interface Result {
  readonly runs: number;
  readonly missed: number;
}

/**
 * The goal whose failure says most about a protocol: the first of those that it misses about as often as any. One that never elects a second
 * leader may miss the first goal with one seed of a hundred, by a split vote, and the second goal with all.
 */
export function tellingGoal<T extends Result>(goals: readonly T[]): T | undefined {
  const share = ({ runs, missed }: Result): number => missed / runs;
  const worst = Math.max(...goals.map(share));
  return goals.find((goal) => goal.missed > 0 && share(goal) >= worst / 2);
}
