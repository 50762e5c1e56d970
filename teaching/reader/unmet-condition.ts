import type { TaskCheck } from './lesson.js';
import { taskProgress, type Attempt } from './task-progress.js';

/** The keys of a check, each with the reason why a solution does not meet it. */
const CONDITIONS: readonly (readonly [key: keyof TaskCheck, why: string])[] = [
  ['action', 'matches none of its actions'],
  ['sides', 'are not the sides of a partition that it makes'],
  ['after', 'has not happened before it'],
  ['before', 'has already happened'],
  ['then', 'does not follow it'],
  ['later', 'does not follow it'],
  ['never', 'follows it'],
  ['verdict', 'is not the verdict of its run'],
];

/** Names the first condition of a check that an attempt does not meet, for the author. Returns null if the task is done. */
export function unmetCondition(check: TaskCheck, attempt: Attempt): string | null {
  if (taskProgress(check, attempt).state === 'done') return null;
  let partial: TaskCheck = { after: [], before: [], then: [], later: [], never: [] };
  for (const [key, why] of CONDITIONS) {
    for (const { value, added } of growing(key, check)) {
      partial = { ...partial, [key]: value };
      if (taskProgress(partial, attempt).state !== 'done') return `check.${key}: ${JSON.stringify(added)} ${why}`;
    }
  }
  throw new Error('a check that is not met has no unmet condition');
}

/** Returns the values of a key, with one more of its searches in each. */
function growing(key: keyof TaskCheck, check: TaskCheck): { readonly value: unknown; readonly added: unknown }[] {
  if (key === 'action' || key === 'sides' || key === 'verdict') return [{ value: check[key], added: check[key] }];
  return check[key].map((added, index) => ({ value: check[key].slice(0, index + 1), added }));
}
