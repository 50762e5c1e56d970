import { hasExperiments } from '../../../harness/self/experiment.js';
import { trySubject } from '../../self/try-subject.js';
import type { Strategy } from '../strategy.js';

/** Makes the experiments of a scenario with `model: self`. */
export const selfModel: Strategy = {
  name: 'self-model',
  weight: () => 0,
  search({ scenario, seed, host, reach }) {
    if (!hasExperiments(scenario)) return null;
    const { run, family, ...covered } = trySubject(scenario, seed, host, reach);
    const families = family === undefined ? [] : [family];
    return { plan: { allowed: families, families, drawn: families, added: run?.added ?? {} }, run, ...covered };
  },
};
