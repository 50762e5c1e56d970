import { mutantsIn, type Mutant } from './harness/mutant.js';

const mutant = mutantsIn('checkers/properties', 'tests/checkers/properties/properties.slow.test.ts');

export const mutants: readonly Mutant[] = [
  mutant('always', 'temporal', 'return at === -1', 'return true'),
  mutant('eventually', 'temporal', 'return found\n', 'return true\n'),
  mutant(
    'eventually-within',
    'temporal',
    'const until = from + within;\n    const found',
    'const until = trace.end;\n    const found',
  ),
  mutant('eventually-from-the-last-fault', 'temporal', '(states[at + 1]?.time ?? end + 1) > from', 'true'),
  mutant(
    'eventually-a-state-lasts-until-the-next',
    'temporal',
    '(states[at + 1]?.time ?? end + 1) > from',
    'states[at]!.time >= from',
  ),
  mutant('leads-to', 'temporal', 'if (!p(state)) continue;', 'continue;'),
  mutant(
    'leads-to-in-time',
    'temporal',
    'answer !== Infinity && trace.states[answer]!.time <= until',
    'answer !== Infinity',
  ),
  mutant('leads-to-after-the-last-fault', 'temporal', 'Math.max(time, from) + within', 'time + within'),
  mutant(
    'leads-to-afterwards',
    'temporal',
    'q(trace.states[at]!.state) ? at : (next[at + 1] ?? Infinity)',
    'trace.states.findIndex((one) => q(one.state)) === -1 ? Infinity : trace.states.findIndex((one) => q(one.state))',
  ),
  mutant('eventually-always', 'temporal', 'return over <= until\n', 'return true\n'),
  mutant(
    'eventually-always-from-the-next-state',
    'temporal',
    'trace.states[last + 1]?.time ?? Infinity',
    'trace.states[last]!.time',
  ),
  mutant(
    'eventually-always-undecided',
    'temporal',
    'trace.states.length === 0 || trace.end < until',
    'trace.states.length === 0',
  ),
  mutant('too-early-to-tell', 'temporal', 'if (end >= until) return broken', 'return broken'),
];
