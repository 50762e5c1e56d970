import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { seconds } from '../../../engine/index.js';
import { readYamlScenario, runScenario, type ScenarioRun } from '../../../harness/index.js';
import { SOAK } from '../../checkers/soak.js';
import { named } from '../../scenarios/catalogue-runs.js';

const NAME = 'examples/retry-storm.yaml';
const text = readFileSync(new URL(`../../../${NAME}`, import.meta.url), 'utf8');
const storm = readYamlScenario(text, NAME);
const fixed = readYamlScenario(text.replace('retryBudget: null', 'retryBudget: 0.1'), NAME);

/** Returns a part's mean rate in the last two seconds. */
function finalRate({ result }: ScenarioRun, part: string, metric: 'offered' | 'throughput' | 'goodput'): number {
  const windows = result.parts!.find(({ name }) => name === part)!.windows.filter(({ from }) => from >= seconds(6));
  return windows.reduce((sum, window) => sum + window[metric], 0) / windows.length;
}

describe(NAME, () => {
  describe.each(Array.from({ length: SOAK }, (_, i) => String(i + 1)))('with seed %s', (seed) => {
    it('serves nobody, although the store has recovered, and is the same run as in the catalogue', () => {
      const run = runScenario(storm, { seed, evidence: false });
      expect(run.violations.map(({ property }) => property)).toEqual(['progress']);
      expect(finalRate(run, 'limit', 'goodput')).toBe(0);
      expect(finalRate(run, 'db', 'goodput')).toBeGreaterThan(15);
      expect(finalRate(run, 'edge', 'offered')).toBeGreaterThan(3 * finalRate(run, 'retry', 'offered'));
      const copy = runScenario(named('resilience/retry-storm'), { seed, evidence: false });
      expect([copy.result.digest, copy.coverage]).toEqual([run.result.digest, run.coverage]);
    });
    it('recovers once one line has changed', () => {
      const run = runScenario(fixed, { seed });
      expect(run.verdict).toBe('ok');
      expect(finalRate(run, 'limit', 'goodput')).toBeGreaterThan(20);
    });
    it('without the crash, rejects only requests above the rate limit, and never retries', () => {
      const { result } = runScenario({ ...storm, faults: [] }, { seed });
      const errors = result.history.flatMap(({ error }) => error ?? []);
      expect(new Set(errors)).toEqual(new Set(['rate limited']));
      expect(result.marks.has('retried')).toBe(false);
    });
  });
});
