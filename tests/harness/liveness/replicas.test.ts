import { describe, expect, it } from 'vitest';
import { expectFixed } from '../../../host/api/testing.js';
import { openRun } from '../../../harness/index.js';
import { raft } from '../../../protocols/raft/protocol.js';
import { runPrograms } from '../../programs/programs.js';
import { campaign, counter, fuzz, lossOf, restartOf, run, scenarioOf } from './systems.js';

const NEVER = { sleepS: 1e6 };
const faults = [restartOf('n3')];
const removal = (args) => [{ at: '1s', client: 'c4', target: 'n1', request: 'remove', args }];

describe('a replica that never catches up', () => {
  it('fails a run, also a live one', () => {
    const { violations } = run(counter, { options: NEVER, faults });
    const message = expect.stringMatching(/^n3 never catches up: it stays at \d+, while n1 .*reach/);
    expect(violations).toMatchObject([{ property: 'progress/stuck', node: 'n3', message }]);
    expect(openRun(scenarioOf(counter, { options: NEVER, faults }), { seed: '1' }).finish().violations).toEqual(
      violations,
    );
  });

  it('is not fixed by deleting the positions', async () => {
    const setup = { options: NEVER, faults };
    const { repro } = fuzz(counter, setup);
    const { position: _, ...blind } = counter;
    for (const runs of [1, 5])
      await expect(expectFixed(scenarioOf(blind, setup), repro, { runs })).rejects.toThrow('no check reports it');
    await expectFixed(scenarioOf(counter, { faults }), repro, { runs: 1 });
  });

  it.each([
    ['after missing entries', { faults }],
    ['although it missed nothing', { faults, clients: { start: '2s' } }],
    ['while another stays down', { nodes: 5, faults: [...faults, lossOf('n5')] }],
    ['while the clients were idle', { faults, clients: { stop: '1300ms' } }],
  ])('fails a campaign %s', (_, more) => {
    expect(fuzz(counter, { options: NEVER, ...more })).toMatchObject({
      property: 'progress/stuck',
      cause: 'a replica stalled',
    });
  });

  it('is found by a walk', () => {
    const swarm = { strategies: 'walk', permanent: false };
    const outcomes = campaign(scenarioOf(counter, { options: NEVER, swarm }), 2);
    expect(outcomes.map(({ property }) => property)).toContain('progress/stuck');
  });

  it('is listed as not checked if the protocol has no positions', () => {
    const { warnings, coverage } = run({ ...counter, position: undefined }, { options: NEVER, faults });
    expect(warnings).toEqual([]);
    expect(coverage.find(({ check }) => check === 'stuck replicas').reason).toMatch(/"position"/);
  });
});

it.each([
  ['catches up late', { options: { sleepS: 30 }, faults }],
  ['is down', { faults: [lossOf('n3')] }],
  ['is deaf', { faults: [{ do: 'partition', shape: { from: 'n1', to: 'n3' }, at: '1s' }] }],
  ['was wiped', { options: NEVER, faults: [{ ...faults[0], disk: 'wiped' }] }],
  ['never started', { standby: ['n3'], clients: { target: { nodes: 'n1' } } }],
  ['is a witness', { options: { witness: 'n3' }, faults }],
  ['is no longer listed as a member', { options: { listsMembers: true }, script: removal({ number: 3 }) }],
  ['was removed by its name', { script: removal({ server: 'n3' }) }],
  ['was removed by its number', { script: removal({ number: 3 }) }],
])('a replica that %s is neither a failure nor a warning', (_, more) => {
  const { verdict, warnings } = fuzz(counter, more);
  expect([verdict, warnings]).toEqual(['ok', undefined]);
});

it('a replica that lags only while clients are idle is a warning, which the idle ending finds', () => {
  const swarm = { strategies: 'walk', endings: ['idle'] };
  const causes = (isLazy) =>
    campaign(scenarioOf(counter, { options: { isLazy }, swarm }), 20).flatMap(
      ({ property, warnings = [] }) => property ?? warnings.map(({ cause }) => cause),
    );
  expect(new Set(causes(true))).toEqual(new Set(['a replica lags while idle']));
  expect(causes(false)).toEqual([]);
});

it('a position that is no number is a violation that names the value', () => {
  const [violation] = run({ ...counter, position: ({ volatile }) => volatile.misspelled }).violations;
  expect(violation.message).toMatch(/position.*expected a number.*got missing/);
});

it('a campaign lists the lasting partitions that it has not tried', () => {
  const unchecked = (swarm) => fuzz(counter, { swarm }).checks.flatMap(({ check, runs }) => (runs === 0 ? check : []));
  expect(unchecked({ permanent: false })).toContain('lasting partitions');
  expect(unchecked({ strategies: 'as-written', endings: ['deaf', 'partial-partition'] })).toEqual([
    'refusals by a single node',
  ]);
});

it.each([
  ['stops applying', "applied(1, 'a')", ['n2']],
  ['has all commands', "applied(1, 'a'); applied(2, 'b')", []],
  ["has a snapshot that ends at the library's own entry", 'installedSnapshot(3)', []],
])('a library whose node %s', async (_, second, stalled) => {
  const main = `const { id, applied, installedSnapshot } = splitbrain;
setInterval(() => {}, 1000);
if (id === 'n1') { applied(1, 'a'); applied(2, 'b'); } else { ${second} }`;
  const { stalls } = await runPrograms(main, { nodes: 2, define: { consensus: ['order'] } });
  expect(stalls.map(({ node }) => node)).toEqual(stalled);
});

it('the loss of a minority of the nodes does not fail if they are most of the voters', () => {
  const swarm = { strategies: 'walk', endings: ['crash'], nodesMin: 5 };
  const more = { nodes: 5, options: { voters: ['n1', 'n2', 'n3'] }, progress: '2s', swarm };
  const outcomes = campaign(scenarioOf(raft, more), 3);
  expect(outcomes.flatMap(({ message }) => message ?? [])).toEqual([]);
  expect(outcomes.flatMap(({ checks }) => checks.map(({ check }) => check))).toContain('some permanent outages');
});

it('an ending that needs an excluded family is refused', () => {
  expect(() => scenarioOf(counter, { swarm: { families: ['crash'], endings: ['deaf'] } })).toThrow(
    /deaf requires partition/,
  );
});
