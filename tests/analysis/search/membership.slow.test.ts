import { describe, expect, it } from 'vitest';
import { changingRaft } from '../../../bench/first-drafts/changing-raft/protocol.js';
import { runRepro } from '../../../analysis/diagnosis/index.js';
import { reproOf } from '../../../analysis/diagnosis/repro/repro.js';
import { seconds } from '../../../engine/index.js';
import { runScenario } from '../../../harness/index.js';
import { viewstampedReplication } from '../../../protocols/viewstamped-replication/protocol.js';
import { fuzzSeed } from '../../../analysis/search/index.js';
import { builtInRaft, change, changing } from '../../engine/membership/changing-clusters.js';

function* campaign(scenario, runs, bug?) {
  for (let seed = 1; seed <= runs; seed++) yield fuzzSeed(scenario, String(seed), { settings: {}, bug });
}

function firstFailure(scenario, runs, bug?) {
  for (const outcome of campaign(scenario, runs, bug)) if (outcome.verdict !== 'ok') return outcome;
  return undefined;
}

const diskless = (fields = {}) =>
  changing({
    protocol: viewstampedReplication,
    options: { configuration: ['n1', 'n2', 'n3'] },
    membership: { setVoters: { request: 'reconfigure', args: { configuration: '$voters' } }, votersMin: 3 },
    ...fields,
  });

describe('a default campaign', () => {
  it.each([
    ['restart-uses-first', 'Configuration Matching', changing],
    ['install-ignores-config', 'Configuration Matching', changing],
    ['snapshot-has-latest', 'Configuration Matching', changing],
    ['no-rollback', 'Configuration Matching', changing],
    ['removed-leader-counts-itself', 'Commit Quorum', changing],
    ['concurrent-changes', 'Quorum Overlap', changing],
    ['change-before-own-term', 'Quorum Overlap', changing],
    ['learners-confirm-reads', 'linearizable', changing],
    ['removed-never-campaigns', 'progress', changing],
    ['counts-learners', 'Commit Quorum', builtInRaft],
    ['leaves-joint-early', 'Quorum Overlap', builtInRaft],
    ['changes-before-own-commit', 'Quorum Overlap', builtInRaft],
  ])('finds %s as a violation of %s', (bug, property, scenarioOf) => {
    expect(firstFailure(scenarioOf(), 1000, bug)?.property).toContain(property);
  });

  it.each([changing, builtInRaft, diskless])(
    'passes a correct protocol, and leaves it a majority (%#)',
    (scenarioOf) => {
      const outcomes = [...campaign(scenarioOf({ swarm: { endings: ['crash'], strategies: 'walk' } }), 30)];
      expect(outcomes.filter(({ verdict }) => verdict !== 'ok')).toEqual([]);
      const withProgress = outcomes.filter(({ checks }) => checks.find(({ check }) => check === 'progress').runs > 0);
      expect(withProgress.length).toBeGreaterThanOrEqual(28);
    },
  );
});

/** Without this claim, losing two of the three voters is already excused as the loss of a duty. */
const CLAIMS_OUTAGES = { swarm: { permanent: true } };

describe('without the declaration', () => {
  it('the restarts of the family membership count as crashes', () => {
    const outcomes = [...campaign(changing({ membership: undefined, swarm: { families: ['membership'] } }), 5)];
    expect(new Set(outcomes.flatMap(({ faults }) => Object.keys(faults.swarm)))).toEqual(new Set(['crash']));
    const reason = expect.stringContaining('only restarts nodes');
    expect(outcomes[0].checks).toContainEqual(expect.objectContaining({ check: 'changes of membership', reason }));
  });

  it.each([
    { request: 'removeServer', expected: { verdict: 'ok', warnings: [{ cause: 'undeclared voters' }] } },
    { request: 'toggle', expected: { verdict: 'ok', warnings: [{ cause: 'undeclared voters' }] } },
    { request: 'toggle', progress: undefined, expected: { verdict: 'ok', warnings: [{ cause: 'undeclared voters' }] } },
    { request: 'read', args: { key: 'x' }, expected: { verdict: 'violation' } },
    { request: 'read', args: { key: 'x', to: 'n3' }, expected: { verdict: 'violation' } },
  ])('a stall in an outage after $request gives $expected.verdict (%#)', ({ request, args, expected, ...more }) => {
    const onRequest = { ...changingRaft.onRequest, toggle: changingRaft.onRequest.removeServer };
    const scenario = changing({
      membership: undefined,
      check: undefined,
      protocol: { ...changingRaft, position: undefined, onRequest },
      ...CLAIMS_OUTAGES,
      ...more,
    });
    const script = [{ at: seconds(1), client: 'c9', request, args: args ?? { server: 'n3' } }];
    const faults = [{ do: 'crash', target: ['n1', 'n2'], at: seconds(2) }];
    const repro = reproOf({ scenario, seed: '1', property: 'progress', digest: null }, {}, { script, faults });
    const { verdict, warnings } = runRepro(scenario, { ...repro, fuzzed: true });
    expect({ verdict, warnings }).toMatchObject(expected);
  });
});

it('a stall in an outage only warns if the scenario has "membership", but no node declares its voters', () => {
  const scenario = changing({ protocol: { ...changingRaft, position: () => null }, ...CLAIMS_OUTAGES });
  const faults = [{ do: 'crash', target: ['n1', 'n2'], at: seconds(2) }];
  const repro = reproOf({ scenario, seed: '1', property: 'progress', digest: null }, {}, { faults });
  const { verdict, warnings } = runRepro(scenario, { ...repro, fuzzed: true });
  expect(verdict).toBe('ok');
  expect(warnings[0].cause).toBe('undeclared voters');
});

it('a replica of Viewstamped Replication learns that it was added again while it was cut off', () => {
  const faults = [
    change('100ms', 'setVoters', ['n2', 'n4', 'n5']),
    { do: 'partition', shape: { isolate: 'n1' }, at: '500ms', for: '1500ms' },
    change('600ms', 'setVoters', ['n1', 'n3', 'n6']),
    { do: 'crash', target: 'n6', at: '3s' },
  ];
  const { verdict, violations } = runScenario(diskless({ nodes: 6, faults }), { seed: '1' });
  expect({ verdict, violations }).toEqual({ verdict: 'ok', violations: [] });
});
