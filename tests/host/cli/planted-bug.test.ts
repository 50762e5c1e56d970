import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { protocols } from '../../../harness/index.js';
import { catalogue } from '../../../scenarios/index.js';
import { Workplace } from './workplace.js';

let place: Workplace;
beforeAll(() => {
  place = new Workplace();
});
afterAll(() => place.remove());

/** Extracts a suggested command from the output, as arguments. */
function suggestedCommand(stdout: string, label: 'reproduce' | 'visualize'): string[] {
  const [, words = ''] = new RegExp(`${label}: npx splitbrain (.*?)(?: {6}|\\n|$)`).exec(stdout) ?? [];
  return words.split(' ');
}

describe('a scenario that shows a planted bug', () => {
  it('is always named by at least one planted bug', () => {
    const named = new Set(protocols.flatMap(({ bugs }) => Object.values(bugs).map(({ scenario }) => scenario)));
    const unnamed = catalogue.map(({ name }) => name).filter((name) => name.includes('/bug-') && !named.has(name));
    expect(unnamed).toEqual([]);
  });

  it('runs with the bug, says so, and prints a command that reproduces the run', async () => {
    const { status, stdout } = await place.run(['run', 'raft/bug-stale-read']);
    expect(status).toBe(1);
    expect(stdout).toMatch(/^✗ raft\/bug-stale-read {3}seed 1 {3}bug reads-local {3}violation: not linearizable/);
    expect(stdout.replace(/\s+/g, ' ')).toContain(
      'includes the planted bug reads-local; use --bug none to run without it',
    );
    const digest = /digest (\w+)/.exec(stdout)![1]!;
    expect((await place.run(suggestedCommand(stdout, 'reproduce'))).stdout).toContain(digest);
    expect(suggestedCommand(stdout, 'visualize')).toEqual([
      'open',
      'raft/bug-stale-read',
      '--seed',
      '1',
      '--bug',
      'reads-local',
    ]);
  });

  it('runs without the bug with --bug none, and prints a command that does the same', async () => {
    const { status, stdout } = await place.run([
      'run',
      'raft/bug-stale-read',
      '--seed',
      '1',
      '--bug',
      'none',
      '--full',
    ]);
    expect([status, stdout]).toEqual([0, expect.stringMatching(/^✓ raft\/bug-stale-read {3}seed 1 {3}ok/)]);
    expect((await place.run([...suggestedCommand(stdout, 'reproduce'), '--full'])).stdout).toBe(stdout);
    expect(suggestedCommand(stdout, 'visualize').slice(-2)).toEqual(['--bug', 'none']);
  });

  it('has its own bug field disabled by --bug none, including when the run is repeated', async () => {
    const { stdout } = await place.run(['run', 'outages/zookeeper-2845', '--bug', 'none', '--json']);
    const { bug, verdict, digest, reproduce } = JSON.parse(stdout) as Record<string, string>;
    expect([bug, verdict]).toEqual([undefined, 'ok']);
    const again = await place.run([...reproduce!.split(' ').slice(2), '--json']);
    expect(JSON.parse(again.stdout)).toMatchObject({ verdict, digest });
  });

  it('has the bug of its repro disabled by replay --set bug=none', async () => {
    const repro = { format: 'splitbrain-repro', version: 1, scenario: 'raft/bug-stale-read', seed: '1' };
    place.write('repro.json', JSON.stringify({ ...repro, bug: 'reads-local' }));
    const verdictOf = async (...more: string[]) =>
      JSON.parse((await place.run(['replay', 'repro.json', '--json', ...more])).stdout).run.verdict;
    expect(await verdictOf()).toBe('violation');
    expect(await verdictOf('--set', 'bug=none')).toBe('ok');
  });

  it('reports its bug in the JSON for one seed and for many', async () => {
    const json = async (...more: string[]): Promise<unknown> =>
      JSON.parse((await place.run(['run', 'raft/bug-stale-read', '--json', ...more])).stdout);
    expect(await json()).toMatchObject({ bug: 'reads-local', verdict: 'violation' });
    expect(await json('--seeds', '2')).toMatchObject({ bug: 'reads-local', failures: [{ seed: '1' }, { seed: '2' }] });
    expect(await json('--bug', 'none')).not.toHaveProperty('bug');
  });

  it('records the bug in traces and in repros from fuzz', async () => {
    expect((await place.run(['run', 'raft/bug-stale-read', '--trace', 'bug.jsonl'])).status).toBe(1);
    const replayed = await place.run(['replay', 'bug.jsonl', '--json']);
    expect([replayed.status, JSON.parse(replayed.stdout)]).toMatchObject([1, { run: { bug: 'reads-local' } }]);
    const fuzzed = await place.run(['fuzz', 'raft/bug-stale-read', '--runs', '1', '--workers', '1', '--json']);
    expect([fuzzed.status, JSON.parse(fuzzed.stdout)]).toMatchObject([1, { bug: 'reads-local' }]);
  });

  it('uses the first planted bug that names it, unless another bug is requested', async () => {
    expect((await place.run(['run', 'raft/bug-stale-candidate'])).stdout).toContain('bug skips-log-check');
    const other = ['run', 'raft/bug-stale-candidate', '--bug', 'refuses-only-if-both-higher'];
    expect((await place.run(other)).stdout).toContain('bug refuses-only-if-both-higher');
  });

  it('runs without the bug by default if it is a general-purpose scenario', async () => {
    const { status, stdout } = await place.run(['run', 'message-queue/consumer-crash']);
    expect([status, stdout]).toEqual([0, expect.not.stringContaining('planted bug')]);
  });
});
