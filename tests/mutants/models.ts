import { mutantsIn, type Mutant } from './harness/mutant.js';

const mutant = mutantsIn('checkers/models', 'tests/checkers/models/models-oracle.slow.test.ts');

export const mutants: readonly Mutant[] = [
  mutant('spans-begin-first', 'steps', 'if (!begun.includes(id)) return [];', ''),
  mutant(
    'spare-everything',
    'omittable',
    'if (value === EVERYTHING) everything = true;',
    'if (value === EVERYTHING) return;',
  ),
  mutant(
    'spare-by-what-it-is-about',
    'omittable',
    'everything || wanted.has(canonical(isAbout(operation)))',
    'everything',
  ),
  mutant(
    'foresee-of-containers',
    'containers',
    'if (earliest < from) return false;',
    'if (earliest <= to) return false;',
  ),
];
