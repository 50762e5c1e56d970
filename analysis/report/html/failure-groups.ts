import type { StudyFailure } from '../json/study-report.js';
import { configurationText } from './configuration-text.js';

const SEEDS_LISTED = 10;

/** Groups a study's failed runs by configuration and cause. Each group has a title and its first failure. */
export function failureGroups(
  failures: readonly StudyFailure[],
): { readonly title: string; readonly first: StudyFailure }[] {
  const groups = Map.groupBy(failures, (failure) => `${failure.cause} ${configurationText(failure)}`);
  return [...groups.values()].map((group) => {
    const [first, seeds] = [group[0]!, group.map(({ seed }) => seed)];
    const more = seeds.length > SEEDS_LISTED ? ` and ${seeds.length - SEEDS_LISTED} more` : '';
    const listed = `${seeds.length === 1 ? 'seed' : 'seeds'} ${seeds.slice(0, SEEDS_LISTED).join(', ')}${more}`;
    return { title: `${configurationText(first)} failed with ${listed}`, first };
  });
}

/** Formats the cell that counts the violations of a configuration, and its undecided and failed runs. */
export function outcomeLines(row: Readonly<Record<'runs' | 'violations' | 'undecided' | 'failed', number>>): string[] {
  return [
    ...(row.runs === 0 && row.failed > 0 ? [] : [`${row.violations} of ${row.runs}`]),
    ...(row.undecided === 0 ? [] : [`${row.undecided} undecided`]),
    ...(row.failed === 0 ? [] : [`${row.failed} failed`]),
  ];
}
