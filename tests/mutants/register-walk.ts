import { mutantsIn, type Mutant } from './harness/mutant.js';

const mutant = mutantsIn('checkers/linearizability', 'tests/checkers/linearizability/register-walk.test.ts');

export const mutants: readonly Mutant[] = [
  mutant('joins-the-race', 'race', '&& this.registerWalk.steps <= others;', '&& false;'),
  mutant('overwritten-only-where-it-was-open', 'register-walk', ' && this.callOf(returning) < standing.since)', ')'),
  mutant(
    'seen-only-by-who-was-open',
    'register-walk',
    'this.isRead(i, value) && this.callOf(i) < at && ',
    'this.isRead(i, value) && ',
  ),
  mutant('stands-for-one-with-fewer-reads-left', 'register-walk', '(own & ~theirs & mask) | ', ''),
  mutant('stands-for-one-with-more-writes-left', 'register-walk', ' | (theirs & ~own & ~mask)', ''),
  mutant('stands-for-one-that-changed-later', 'register-walk', ' || one.since < other.since', ''),
  mutant('all-returned', 'register-walk', 'optional.length === 0 && ', ''),
  mutant('violation-where-some-were-dropped', 'register-walk', 'this.dropped = true;', ''),
];
