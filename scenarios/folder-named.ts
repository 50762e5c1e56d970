import { loaders } from './generated/loaders.js';

/** Other common names of protocols, in the form that `lettersOf` returns. */
const ALIASES = new Map([
  ['2pc', 'two-phase-commit'],
  ['2phasecommit', 'two-phase-commit'],
  ['3pc', 'three-phase-commit'],
  ['3phasecommit', 'three-phase-commit'],
  ['2generals', 'two-generals'],
  ['quorumreplication', 'quorum'],
  ['synod', 'paxos'],
  ['vr', 'viewstamped-replication'],
  ['vsr', 'viewstamped-replication'],
]);

/**
 * Returns the folder of the catalogue that a name refers to, or undefined if there is none. Each protocol has a folder
 * with its own name. `2PC`, `TwoPhaseCommit` and `two_phase_commit/` all give `two-phase-commit`.
 */
export function folderNamed(name: string): string | undefined {
  const letters = lettersOf(name);
  return ALIASES.get(letters) ?? [...loaders.keys()].find((folder) => lettersOf(folder) === letters);
}

function lettersOf(name: string): string {
  return name.toLowerCase().replaceAll(/[-_ ]|\/$/g, '');
}
