import { mutantsIn, type Mutant } from './harness/mutant.js';

const mutant = mutantsIn('checkers/properties', 'tests/checkers/properties/properties.slow.test.ts');

export const mutants: readonly Mutant[] = [
  mutant('election-from-the-last-fault-on', 'elections', "type === 'leaves' || time < from", "type === 'leaves'"),
  mutant('election-time', 'elections', 'if (since !== null && time - since > within)', 'if (false)'),
  mutant('election-time-to-the-end', 'elections', 'since !== null && end - since > within ?', 'false ?'),
  mutant('election-terms', 'elections', 'terms.size > termsMax', 'false'),
  mutant('election-terms-since-the-last-leader', 'elections', 'terms.clear();', ''),
  mutant('any-leader-will-do', 'elections', '&& leaders.size === 0', ''),
];
