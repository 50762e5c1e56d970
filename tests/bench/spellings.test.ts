import { expect, it } from 'vitest';
import { runCampaigns, runOnUsedSeeds, type Campaign } from '../../bench/first-drafts/campaign.js';
import { DRAFT_SETS, scenarioFileOf } from '../../bench/first-drafts/drafts.js';
import { respell, SPELLINGS } from '../../bench/spellings/respell.js';
import { bugSummaryOf, twinSummaryOf } from '../../bench/spellings/summary.js';
import { runScenario, withSettings } from '../../harness/index.js';
import { loadScenario } from '../../host/input/loading/load.js';
import type { SeedOutcome } from '../../analysis/search/fuzz/fuzz-seed.js';

it.each(Object.values(DRAFT_SETS).flat())('the corrected %s passes in every spelling', async (draft) => {
  const written = await loadScenario(scenarioFileOf(draft));
  for (const spelling of Object.keys(SPELLINGS)) {
    const scenario = respell(written, spelling);
    if (scenario === undefined) continue;
    expect(scenario.input, spelling).not.toEqual(written.input);
    const { verdict, undecided, violations } = runScenario(withSettings(scenario, { until: '3500ms' }), { seed: '1' });
    expect.soft(verdict, `${spelling}: ${violations[0]?.message ?? undecided}`).toBe('ok');
  }
});

it('every spelling applies to counted nodes with clients and liveness bugs', async () => {
  const written = await loadScenario(scenarioFileOf('small-raft'));
  expect(Object.keys(SPELLINGS).filter((spelling) => respell(written, spelling) === undefined)).toEqual([]);
});

it('arguments keep their names if a bug needs the check of the history', async () => {
  expect(respell(await loadScenario(scenarioFileOf('caspaxos')), 'argument-names')).toBeUndefined();
});

it.each(['request-names', 'argument-names'])('a run has as many events with other %s', async (spelling) => {
  // Random latencies depend on the name of the request.
  const written = withSettings(await loadScenario(scenarioFileOf('xa')), { 'network.latency': '5ms' });
  const respelled = runScenario(respell(written, spelling)!, { seed: '1' });
  expect(respelled.result.events).toBe(runScenario(written, { seed: '1' }).result.events);
});

it('a campaign keeps its first warning apart from a failure', async () => {
  const subject = { name: 'xa', scenario: await loadScenario(scenarioFileOf('xa')), bug: 'forgets-transactions' };
  const options = { drafts: [], campaigns: 1, runs: 8, twins: false };
  // Only a scenario that expects another violation leaves a stuck key as a warning.
  const lenient = { ...subject.scenario, expects: { violation: 'linearizable' } };
  expect(runCampaigns({ ...subject, scenario: lenient }, options)[0]?.warning).toMatchObject({ verdict: 'ok' });
  expect(runCampaigns(subject, options)[0]?.failure).toMatchObject({ verdict: 'violation' });
});

it('a bug counts as warned only if none of its campaigns fails', () => {
  const outcome = { seed: '1' } as SeedOutcome;
  const passed: Campaign = { runs: 1, failure: undefined, warning: undefined, seconds: 1 };
  const warned = { ...passed, warning: outcome };
  const failed = { ...passed, failure: outcome };
  const trials = [
    [warned, failed],
    [warned, passed],
    [passed, passed],
  ].map((campaigns) => ({ spelling: 'named-nodes', campaigns, original: [failed, failed] }));
  expect(bugSummaryOf(trials)).toBe(
    '2 of 3 bugs (66%): 1 failed, 1 only warned; the first campaign reports 2, and 3 as written',
  );
  expect(twinSummaryOf(trials)).toBe('3 corrected protocols: 1 failed, 1 only warned');
});

it('a failure that the corrected protocol shares is no find, and its seeds show it', async () => {
  const written = await loadScenario(scenarioFileOf('xa'));
  const corrected = { name: 'xa', scenario: withSettings(written, { progress: '1ms' }) };
  const options = { drafts: [], campaigns: 1, runs: 2, twins: false };
  const campaigns = runCampaigns({ ...corrected, bug: 'forgets-transactions' }, options);
  expect(campaigns).toMatchObject([{ runs: 2, failure: undefined }]);
  expect(runOnUsedSeeds(corrected, [campaigns], options)).toMatchObject([{ failure: { property: 'progress' } }]);
});
