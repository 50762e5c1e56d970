import type { PlantedBug } from '../../engine/index.js';
import type { ThreePhaseCommit } from './shape.js';

/** Each bug changes one line of the protocol. */
export const bugs: { readonly [K in ThreePhaseCommit['bugs']]: PlantedBug } = {
  'skips-pre-commit': {
    summary:
      'The coordinator commits as soon as all nodes vote Yes. The result is two-phase commit, for which the termination protocol is unsafe.',
    property: 'AC1 agreement',
    source: 'Skeen 1981: no state may be adjacent to both a commit state and an abort state',
    scenario: 'three-phase-commit/uncertain-together',
  },
  'commits-over-uncertain': {
    summary:
      'A new coordinator in the pre-commit state commits immediately, without first sending PreCommit to the uncertain participants.',
    property: 'AC1 agreement',
    source: 'Bernstein, Hadzilacos, Goodman 1987, section 7.5: termination rule TR4',
    scenario: 'three-phase-commit/cascading-crash',
  },
  'aborts-on-recovery': {
    summary: 'A node that recovers without a decision aborts, although the others may have decided in its absence.',
    property: 'AC1 agreement',
    source: 'Bernstein, Hadzilacos, Goodman 1987, section 7.5: recovery',
    scenario: 'three-phase-commit/returning-coordinator',
  },
};
