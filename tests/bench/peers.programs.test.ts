import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';
import { compare } from '../../bench/peers/compare.js';
import { splitbrain, synctest } from '../../bench/peers/contestants.js';
import type { Campaign } from '../../bench/peers/rows.js';
import { Workplace } from '../host/cli/workplace.js';
import { NIGHTLY } from '../optional.js';
import { BUILD_MS, lacksGo } from '../programs/wasm/probes.js';

const place = new Workplace();
afterAll(() => place.remove());

describe.skipIf(lacksGo)('the programs for synctest', { timeout: BUILD_MS }, () => {
  it('deliver as many messages as `splitbrain fuzz`', NIGHTLY, async () => {
    const folders = { root: fileURLToPath(new URL('../..', import.meta.url)), scratch: place.folder };
    const campaigns: Campaign[] = [
      { workload: 'register', seeds: 100 },
      { workload: 'busy', seeds: 10 },
      { workload: 'quiet', seeds: 2 },
    ];
    const rows = campaigns.map((campaign) => ({ name: campaign.workload, title: campaign.workload, campaign }));
    await expect(compare([splitbrain(folders), synctest(folders)], rows, 1, () => {})).resolves.toHaveLength(3);
  });
});
