import { expect, it } from 'vitest';
import type { FaultFamily } from '../../../engine/index.js';
import { mainGaps } from '../../../analysis/report/main-gaps.js';
import { campaignGaps } from '../../../analysis/search/fuzz/campaign-gaps.js';
import { NO_RUNS } from '../../../analysis/search/fuzz/campaign-tally.js';

it.each<[FaultFamily, number, boolean]>([
  ['crash', 2, true],
  ['crash', 5, false],
  ['clock', 2, false],
  ['clock', 5, false],
])('for a drawn %s fault that missed all %i nodes, the advice to add nodes is %s', (family, servers, isAdvised) => {
  const reach = { runs: 4, possible: { faults: [family] }, done: {}, scale: { servers } };
  const faults = { own: [], swarm: { [family]: { planned: 3, struck: 0 } } };
  const notChecked = campaignGaps({ ...NO_RUNS, runs: 4, reach, faults }, []);
  const { shown } = mainGaps({ notChecked, reach }, 'campaign');
  const text = shown.map(({ reason }) => reason).join('\n');
  expect(text.includes('add nodes')).toBe(isAdvised);
  expect(text).toContain(`no ${family} fault was injected (run more seeds)`);
  // Without that advice, the reason would only repeat the line above.
  expect(text.includes('every planned')).toBe(isAdvised);
});
