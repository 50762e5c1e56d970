/** The present description of each goal that had another one up to release 1.2, by exercise and former description. */
const RENAMED: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  election: {
    'has never two leaders in a term': 'elects exactly one leader when votes arrive late',
    'nor after crashes': 'elects exactly one leader when voters restart',
    'nor in contested elections': 'elects exactly one leader in contested elections',
    'nor when a request arrives a term late': 'elects exactly one leader when a request arrives a term late',
  },
  register: {
    'never returns an older value than an earlier read': 'serves linearizable reads after a partial write',
    'is linearizable when messages overtake each other': 'serves clients correctly when messages overtake each other',
    'is linearizable when nodes restart during operations':
      'serves clients correctly when nodes restart during operations',
  },
  'exactly-once': {
    'repeats the original result': 'answers a retried request with its original result',
  },
  'replicated-log': {
    'commits only with a majority': 'replicates correctly when a leader is in a minority',
    'still has one leader per term': 'elects exactly one leader when votes arrive late',
  },
  'linearizable-store': {
    'never reads from a deposed leader': 'serves fresh reads when a leader is deposed',
    'never reads from a minority': 'serves fresh reads when a leader is in a minority',
    'never reads from a leader that is not up to date': 'serves fresh reads when a new leader is not up to date',
    'never confirms a read with messages of an earlier term':
      'serves fresh reads when messages of an earlier term arrive',
  },
};

const RENAMINGS = Object.entries(RENAMED).flatMap(([exercise, goals]) =>
  Object.entries(goals).map(([former, present]) => ({ exercise, former, present })),
);

/**
 * Returns the scenario name for a goal, such as `election/elects-a-leader`. The former description of a built-in goal gives
 * its present name.
 */
export function goalName(exercise: string, goal: string): string {
  return presentGoalName(literalName(exercise, goal));
}

/** Returns the present name of a renamed goal's scenario, and any other name unchanged. */
export function presentGoalName(name: string): string {
  const renaming = RENAMINGS.find(({ exercise, former }) => literalName(exercise, former) === name);
  return renaming === undefined ? name : literalName(renaming.exercise, renaming.present);
}

function literalName(exercise: string, goal: string): string {
  return `${exercise}/${goal.replaceAll(/[^a-z0-9]+/gi, '-')}`;
}
