import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { ZooReport, ZooRow } from '../../../analysis/report/json/zoo-report.js';
import { isWrong } from '../../../analysis/report/json/zoo-verdict.js';
import { zooMarkdown } from '../../../analysis/report/text/zoo-screen.js';
import { Workplace } from './workplace.js';

let place: Workplace;
beforeAll(() => {
  place = new Workplace();
});
afterAll(() => place.remove());

async function zoo(line: string, status = 0): Promise<ZooReport> {
  const done = await place.run(['zoo', ...line.split(' '), '--json']);
  expect([done.status, done.stderr]).toEqual([status, '']);
  return JSON.parse(done.stdout) as ZooReport;
}

describe('zoo', () => {
  it('reports how many seeds it takes to find each bug, and that the protocol passes without bugs', async () => {
    const { rows } = await zoo('lcr --budget 3 --campaigns 2 --no-shrink');
    expect(rows.map(({ bug }) => bug)).toEqual([null, 'relays-smaller', 'halts-before-relaying']);
    expect(rows[0]).toMatchObject({ found: false, seedsMedian: null, property: null, undecided: 0 });
    expect(rows[0]!.campaigns).toHaveLength(2);
    expect(rows[1]).toMatchObject({ found: true, seedsMedian: 1, scenario: 'lcr/stormy', withoutBug: false });
    expect(rows[1]!.says).toMatch(/^n\d \(identity \d+\) considers itself the leader/);
  });
  it('starts each campaign at a different seed', async () => {
    const seedsOf = async (line: string): Promise<(number | null)[]> =>
      (await zoo(`halts-lowest-first --no-shrink --budget 4 ${line}`)).rows[0]!.campaigns.map(({ seeds }) => seeds);
    const apart = [...(await seedsOf('--campaigns 1')), ...(await seedsOf('--campaigns 1 --seed 5'))];
    expect(await seedsOf('--campaigns 2')).toEqual(apart);
    expect(apart[0]).not.toBe(apart[1]);
  });
  it("falls back to a bug's own scenario if no storm finds it, and shrinks the failure", async () => {
    const { rows } = await zoo('forgets-next-check --budget 1 --campaigns 1');
    expect(rows).toMatchObject([
      { found: false, seedsMedian: null, scenario: 'bully/bug-forgotten-check', property: 'one coordinator' },
    ]);
    expect(rows[0]!.sizeAfter).toBeLessThanOrEqual(rows[0]!.sizeBefore!);
  });
  it('reports the same results in text and in Markdown', async () => {
    const line = ['zoo', 'relays-smaller', '--budget', '1', '--campaigns', '1', '--no-shrink'];
    const { stdout } = await place.run(line);
    expect(stdout).toMatch(
      /relays-smaller +1 of 1 +1 +\d+\.\d s +0 +lcr\/stormy +1\n +n\d .* considers itself the leader/,
    );
    expect(stdout).toContain('1 of 1 planted bug found in stress scenarios');
    expect((await place.run([...line, '--markdown'])).stdout).toMatch(
      /^\| lcr \| `relays-smaller` \| 1 of 1 \| 1 \| `lcr\/stormy` \| n\d /m,
    );
  });
  it('rejects a name that is neither a protocol nor a bug', async () => {
    expect(await place.refusal(['zoo', 'relays-smallest'])).toContain('did you mean relays-smaller?');
  });
  it('reports partial results on Ctrl-C', async () => {
    const argv = ['zoo', 'relays-smaller', 'forgets-next-check', '--budget', '100000', '--json'];
    const { status, stdout } = await place.interrupted([...argv, '--workers', '1'], / [1-9][\d,]* seeds?$/);
    expect(status).toBe(130);
    expect(JSON.parse(stdout)).toMatchObject({ interrupted: true });
  });
});

describe('a row counts as wrong for', () => {
  const row: ZooRow = {
    protocol: 'lcr',
    bug: null,
    found: false,
    seedsMedian: null,
    secondsMedian: null,
    campaigns: [],
    undecided: 0,
    scenario: null,
    seed: null,
    property: null,
    says: null,
    sizeBefore: null,
    sizeAfter: null,
    withoutBug: false,
  };
  const broken = { property: 'one leader', says: 'n1 | n2' };
  it.each([
    ['a protocol that fails without a bug', { ...row, ...broken }, true],
    ['a bug that never causes a failure', { ...row, bug: 'relays-smaller' }, true],
    [
      'a minimized run that also fails without the bug',
      { ...row, ...broken, bug: 'relays-smaller', withoutBug: true },
      true,
    ],
    ['not for a protocol that passes', row, false],
    ['not for a bug that is found', { ...row, ...broken, bug: 'relays-smaller' }, false],
  ])('%s', (_, one, wrong) => expect(isWrong(one)).toBe(wrong));
  it('escapes | in Markdown table cells', () => {
    const report = { budget: 1, campaigns: 1, seconds: 0, interrupted: false };
    expect(zooMarkdown({ ...report, rows: [{ ...row, ...broken, bug: 'b' }] })).toContain('| n1 \\| n2 |');
  });
});
