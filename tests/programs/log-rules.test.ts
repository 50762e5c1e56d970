import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { invariant } from '../../engine/index.js';
import type { ScenarioRun } from '../../harness/index.js';
import { runGaps } from '../../harness/reach/gaps.js';
import { ReachRecord } from '../../harness/reach/reach-record.js';
import { loadScenario } from '../../host/input/loading/load.js';
import type { LogPatterns } from '../../programs/index.js';
import { folderWith, runPrograms, type Setup } from './programs.js';

/** n1 leads from 1 s on, and n2 from 2 s on. With STEPS_DOWN, n1 says at 1.5 s that it has stepped down. */
const ELECTIONS = `const { HOSTNAME, STEPS_DOWN } = process.env;
  const term = Number(HOSTNAME[1]);
  setInterval(() => {}, 100);
  setTimeout(() => { process.stderr.write('INFO: became lea'); console.log('other'); process.stderr.write('der at term ' + term + '\\n'); }, 1000 * term);
  if (STEPS_DOWN && term === 1) setTimeout(() => console.log('became follower'), 1500);`;
const leader = String.raw`became leader at term (?<term>\d+)`;

const run = (logs: LogPatterns, { define, ...setup }: Setup = {}) =>
  runPrograms(ELECTIONS, { nodes: 2, until: '3s', ...setup, define: { logs, ...define } });
const marksOf = ({ result }: ScenarioRun) =>
  [...result.trace!.events(['mark'])].map(({ node, name, body }) => [node, name, body]);
const pausedAt = async (logs: LogPatterns, at: string) => {
  const { result } = await run(logs, { faults: [{ do: 'pause', target: 'leader', at }] });
  return result.struckFaults.map((fault) => 'target' in fault && fault.target);
};

describe('the logs of a scenario', () => {
  test('record marks with their named groups, even if a line is written in parts', async () => {
    expect(marksOf(await run({ roles: { leader }, marks: { info: /^(?<level>info):/gi } }))).toEqual([
      ['n1', 'became-leader', { term: 1 }],
      ['n1', 'info', { level: 'INFO' }],
      ['n2', 'became-leader', { term: 2 }],
      ['n2', 'info', { level: 'INFO' }],
    ]);
  });

  test('are matched without colour codes', async () => {
    const program = String.raw`console.log('became \x1b[32mleader\x1b[0m at term 3')`;
    const ran = await runPrograms(program, { nodes: 1, define: { logs: { roles: { leader } } } });
    expect(marksOf(ran)).toEqual([['n1', 'became-leader', { term: 3 }]]);
  });

  test('give the same run without a trace', async () => {
    const logs = { marks: { other: 'other' } };
    const untraced = await runPrograms(ELECTIONS, { nodes: 2, until: '3s', define: { logs } }, { trace: undefined });
    expect(untraced.result.marks.get('other')).toBe(2);
    expect(untraced.result.digest).toBe((await run(logs)).result.digest);
  });

  test('pass a single role to the node that printed its line last', async () => {
    expect(await pausedAt({ roles: { leader } }, '1200ms')).toEqual(['n1']);
    expect(await pausedAt({ roles: { leader } }, '2500ms')).toEqual(['n2']);
  });

  test('let an invariant catch a leader that does not step down', async () => {
    const oneLeader = invariant({
      name: 'One Leader',
      says: 'At most one node leads.',
      memory: () => null,
      afterStep: (_, _node, { nodes }) =>
        nodes.filter(({ volatile }) => (volatile as { role?: string }).role === 'leader').length > 1 ? 'two' : null,
    });
    const verdictWith = async (env: Record<string, string>) =>
      (await run({ roles: { leader, follower: 'became follower' } }, { define: { env, invariants: [oneLeader] } }))
        .verdict;
    expect(await verdictWith({})).toBe('violation');
    expect(await verdictWith({ STEPS_DOWN: 'yes' })).toBe('ok');
  });

  test('end a role at a restart', async () => {
    const faults = [
      { do: 'crash', target: 'n1', at: '1100ms', for: '100ms' },
      { do: 'pause', target: 'leader', at: '1500ms' },
    ] as const;
    expect((await run({ roles: { leader } }, { faults })).result.strikes).toEqual([1, 0]);
  });

  test('list a pattern that never matched as not checked', async () => {
    const ran = await run({ roles: { leader }, marks: { snapshot: 'saved snapshot' } });
    const [gap] = runGaps(new ReachRecord(ran.scenario).takeRun(ran).reach(), []);
    expect(gap!.reason).toContain('no line matched the pattern for snapshot in "logs"');
  });

  test.each([
    ['(leader', /a\.yaml:7.*Unterminated group/s],
    ['x*', /a\.yaml:7.*x\* matches even an empty line/s],
  ])('are reported with their line if a pattern is invalid: %s', async (pattern, message) => {
    const yaml = `name: a\nsummary: A.\nprograms: main.js\nnodes: 2\nuntil: 1s\nlogs:\n  roles: { leader: '${pattern}' }`;
    await expect(loadScenario(join(folderWith({ 'main.js': '', 'a.yaml': yaml }), 'a.yaml'))).rejects.toThrow(message);
  });
});
