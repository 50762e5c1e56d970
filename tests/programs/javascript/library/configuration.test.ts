import { expect, test } from 'vitest';
import type { ScenarioInput, ScenarioRun } from '../../../../harness/index.js';
import { runPrograms } from '../../programs.js';

const REMOVAL = { do: 'reconfigure', change: 'remove', nodes: 'n3', at: '1s' } as const;

/** No node leads, so the operator asks every voter. The request `ignore` is never answered. */
function runExposing(argument: string, input: Partial<ScenarioInput> = {}, more = ''): Promise<ScenarioRun> {
  const main = `const voters = [...splitbrain.members];
splitbrain.exposeConfiguration(${argument});
splitbrain.serve({
  read: () => null,
  remove: ({ server }) => void voters.splice(voters.indexOf(server), 1),
  ignore: () => new Promise(() => {}),
});
${more}`;
  return runPrograms(main, {
    nodes: 3,
    until: '3s',
    define: { library: true, requests: ['read', 'remove', 'ignore'] },
    clients: { count: 1, target: 'random', operations: [{ request: 'read' }] },
    membership: { remove: { request: 'remove', args: { server: '$node' } } },
    ...input,
  });
}

test('follows a list that the program changes in place', async () => {
  const { result } = await runExposing('() => ({ voters })', { faults: [REMOVAL] });
  expect(result.marks.has('changed-membership')).toBe(true);
  const laterCalls = [...result.trace!.events(['send'])].filter(({ node, time }) => node === 'c1' && time > 2e6);
  expect(new Set(laterCalls.map(({ peer }) => peer))).toEqual(new Set(['n1', 'n2']));
});

test('sends a change only to the leader, whose role may be in any case', async () => {
  const roles = "splitbrain.expose(() => ({ role: splitbrain.id === 'n2' ? 'Leader' : 'Follower' }));";
  const { result } = await runExposing('() => ({ voters })', { faults: [REMOVAL] }, roles);
  const requests = [...result.trace!.events(['send'])].filter(({ name }) => name === 'request:remove');
  expect(requests.map(({ peer }) => peer)).toEqual(['n2']);
});

test('does not count the changes that nodes replay after a restart', async () => {
  const log = 'splitbrain.applied(1, null); setTimeout(() => splitbrain.applied(2, voters.pop()), 200);';
  const faults = [{ do: 'crash', target: 'all', at: '1s', for: '100ms' }] as const;
  const { result } = await runExposing('() => ({ voters })', { faults }, log);
  expect([...result.trace!.events(['mark'])].filter(({ name }) => name === 'changed-membership')).toHaveLength(1);
});

test('feeds the rules for configurations', async () => {
  const { violations } = await runExposing('() => ({ voters, asOf: { index: 1, term: 1 } })', { faults: [REMOVAL] });
  expect(violations).toMatchObject([{ property: 'Configuration Matching' }]);
});

test("fails for a client's unanswered request, but not of the operator's", async () => {
  const membership = { remove: { request: 'ignore', args: { server: '$node' } } };
  expect((await runExposing('() => ({ voters })', { membership, faults: [REMOVAL] })).warnings).toEqual([]);
  const script = [{ at: '1s', client: 'c1', request: 'ignore', args: {} }] as const;
  const { violations } = await runExposing('() => ({ voters })', { membership, script });
  expect(violations).toMatchObject([{ property: 'strict/hang' }]);
});

test.each([
  ['{ voters }', 'expected a function'],
  ['() => {}', 'expected an object with voters, got missing'],
  ['() => voters', 'expected an object with voters'],
  ['async () => ({ voters })', 'the configuration is an instance of Promise'],
  ['() => ({ voters: [1] })', 'expected a list of node names as voters, got [1]'],
  [
    '() => ({ voters, learner: [] })',
    'expected only the fields voters, learners, oldVoters, asOf, committed, got learner',
  ],
  ["() => ({ voters, learners: ['n9'] })", 'expected some of n1, n2, n3 as members, got "n9"'],
  ['() => ({ voters, asOf: 4 })', 'expected { index, term } as asOf, got 4'],
  ['(splitbrain.exposeConfiguration(() => ({ voters })), () => ({ voters }))', 'expected one call, got a second'],
])('refuses %s', (argument, message) =>
  expect(runExposing(argument)).rejects.toThrow(`main.js:2: splitbrain.exposeConfiguration: ${message}`),
);
