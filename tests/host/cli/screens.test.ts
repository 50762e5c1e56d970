import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { fuzzScreen } from '../../../analysis/report/text/fuzz-screen.js';
import type { Terminal } from '../../../analysis/report/text/terminal.js';
import { catalogue } from '../../../scenarios/index.js';
import { privateWordsIn } from '../../private-words.js';
import { Workplace } from './workplace.js';

let place: Workplace;
beforeAll(() => {
  place = new Workplace();
});
afterAll(() => place.remove());

describe('terminal output', () => {
  it('has no colours without a terminal, unless they are forced', async () => {
    const argv = ['run', 'raft/bug-stale-read', '--bug', 'reads-local'];
    expect((await place.run(argv)).stdout).not.toContain('\u001b');
    expect((await place.run(argv, { env: { FORCE_COLOR: '1' } })).stdout).toContain('\u001b[');
    expect((await place.run(argv, { env: { FORCE_COLOR: '1', NO_COLOR: '1' } })).stdout).not.toContain('\u001b');
  });
  it('for a failing run shows the evidence, then the timeline, then the next steps', async () => {
    expect((await place.run(['run', 'raft/bug-stale-read', '--bug', 'reads-local'])).stdout).toMatchSnapshot();
  });
  it('for a run fits a narrow terminal, except for commands to copy', async () => {
    const { stdout } = await place.run(['run', 'raft/leader-crash', '--seed', '42', '--full'], {
      env: { COLUMNS: '40' },
    });
    const [figures] = stdout.slice(stdout.indexOf('  clients ')).split('  reproduce:');
    expect(figures!.split('\n').filter((line) => line.length > 43)).toEqual([]);
    expect(figures).toMatch(
      /\n {2}latency .* p90 .*\n {15}p99 .*\n {2}uptime .*(\n {15}.*)+\n {2}availability sent, served, longest gap\n {2}0\.00 s – 2\.00 s /,
    );
    expect(figures).toMatch(/\n {6}crash n\d\n/);
  });
  it('for a search shows full summaries, wrapped to fit', async () => {
    const { stdout } = await place.run(['list', 'raft/constrained'], { env: { COLUMNS: '80' } });
    expect(stdout).not.toContain('…');
    expect(stdout.replace(/\s+/g, ' ')).toContain('lacks the latest entries');
  });
  it('for a storm shows only the worst phases for clients, in time order', async () => {
    const { stdout } = await place.run([
      'run',
      'raft/stormy',
      '--set',
      'until=4s',
      '--set',
      'clients.stop=4s',
      '--full',
    ]);
    const phases = [...stdout.matchAll(/(\S+) s – \S+ s +\d+  .*? {2}(\d\S*) ms/g)];
    expect(phases.length).toBe(12);
    expect(phases.map(([, from]) => Number(from))).toEqual(
      phases.map(([, from]) => Number(from)).toSorted((a, b) => a - b),
    );
    expect(stdout).toMatch(/… and \d+ phases with shorter gaps/);
  });
  it('for a planted bug that caused no violation names the scenario that exposes it', async () => {
    const { stdout } = await place.run([
      'run',
      'raft/happy-path',
      '--bug',
      'commits-old-term-entries',
      '--set',
      'until=1s',
    ]);
    expect(stdout).toContain(
      'commits-old-term-entries caused no violation in this run; raft/bug-figure-8 is designed to expose it',
    );
  });
  it.each([
    ['run raft/leader-crash', 'permanent'],
    ['fuzz paxos/lossy-disks --runs 8 --workers 1', 'lasting partitions'],
  ])('for a passing %s has at most twelve lines', async (line, minorGap) => {
    const brief = (await place.run(line.split(' '))).stdout.trimEnd().split('\n');
    expect(brief[0]).toMatch(/^✓/);
    expect(brief.length).toBeLessThanOrEqual(12);
    expect(brief.join('\n')).toMatch(/and \d+ more; --full lists all/);
    expect(brief.join('\n')).not.toContain(minorGap);
    expect(privateWordsIn(brief.join('\n'))).toEqual([]);
    expect((await place.run([...line.split(' '), '--full'])).stdout).toContain(minorGap);
  });
  it('for the full list has one entry for each protocol, with the core ones first', async () => {
    const lines = (await place.run(['list'], { env: { COLUMNS: '80' } })).stdout.split('\n');
    expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(80);
    const names = lines.filter((line) => !line.startsWith('   ')).map((line) => line.trim().split(' ')[0]);
    expect(names.slice(1, 5)).toEqual(['raft', 'paxos', 'bully', 'zab']);
    const folders = new Set(catalogue.map(({ name }) => name.split('/')[0]));
    expect(names.filter((name) => folders.has(name)).sort()).toEqual([...folders].sort());
  });
  it('for a model shows its description', async () =>
    expect((await place.run(['list', 'kv-text'])).stdout).toMatch(/^Models and levels .*\n {2}kv-text /));
  it('for a very short campaign claims no bound on the failure rate', async () => {
    const { stdout } = await place.run([
      'fuzz',
      'raft/happy-path',
      '--runs',
      '2',
      '--workers',
      '1',
      '--set',
      'until=1s',
    ]);
    expect(stdout).toContain('no failures in 2 runs: too few to estimate a failure rate');
  });
  it('for a campaign calls the entries that its failure rate leaves out by their names on the screen', async () => {
    const { stdout } = await place.run('fuzz raft/happy-path --runs 1 --workers 1 --set until=1s --json'.split(' '));
    const stall = { kind: 'stall', cause: 'stuck', message: 'no answer', runs: 1, first: '1' };
    const terminal = { columns: 200, paint: (_: unknown, text: string) => text } as Terminal;
    const screenWith = (...warnings: object[]): string =>
      fuzzScreen({ ...JSON.parse(stdout), failingAtMost: 0.5, warnings }, terminal);
    expect(screenWith()).toMatch(/confidence$/);
    expect(screenWith(stall)).toMatch(/1 warning[^]*not counting the warning above$/);
    expect(screenWith({ ...stall, isQuestion: true })).toMatch(/ question [^]*not counting the question above$/);
  });
});

describe('an unedited starter', () => {
  /** Asks for an edit. A report may still name the next command, as in `(use fuzz)`. */
  const ADVICE = /[(;:,] ?(?:add|set|give|declare|raise|allow|list|vary|let)\b.*|^ {2}(?:next|note|question) .*/gm;

  it.each([
    ['register', 'new register', 'fuzz register --runs 20 --workers 1'],
    ['library', 'new library log', 'run log'],
    ['document', 'new library notes --document', 'run notes'],
    ['fork', 'new my-paxos --from paxos', 'fuzz my-paxos --runs 2 --workers 1'],
  ])('passes without advice: %s', async (_, create, test) => {
    await place.run(create.split(' '));
    const { status, stdout } = await place.run(test.split(' '));
    expect([status, stdout.match(ADVICE), privateWordsIn(stdout)]).toEqual([0, null, []]);
  });

  it('of a fork gets advice once its scenario has a setting of its own', async () => {
    await place.run(['new', 'short-paxos', '--from', 'paxos']);
    const file = 'short-paxos/scenario.ts';
    place.write(file, readFileSync(place.path(file), 'utf8').replace('  name:', "  until: '2s',\n  name:"));
    expect((await place.run(['fuzz', file, '--runs', '2', '--workers', '1'])).stdout).toMatch(ADVICE);
  });
});
