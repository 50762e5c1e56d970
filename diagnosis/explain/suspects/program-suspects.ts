import type { ScenarioRun } from '../../../harness/index.js';
import type { ChainLink } from '../narrator.js';
import { distinctPlaces, type Suspect } from './suspect.js';

/**
 * Returns the suspect lines of a failure of programs.
 *
 * @param ranked the steps of the story, with the most relevant first
 */
export function programSuspects(ranked: readonly ChainLink[], _run: ScenarioRun): Suspect[] {
  return distinctPlaces(
    ranked.flatMap(({ source, event, at }) => {
      if (source === undefined) return [];
      const { file, line, column = 1 } = source.statement ?? source;
      return { file, line, column, says: `ran at ${at.join(', ')}`, event };
    }),
  );
}
