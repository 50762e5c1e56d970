import { afterAll, describe, expect, it } from 'vitest';
import type { FuzzReport } from '../../../analysis/report/json/campaign-reports.js';
import {
  genericZooShape,
  type BugMeasurement,
  type GenericZooReport,
} from '../../../analysis/report/json/generic-zoo-report.js';
import { genericZooSummary } from '../../../analysis/report/json/generic-zoo-summary.js';
import { genericZooMarkdown, genericZooScreen } from '../../../analysis/report/text/generic-zoo-screen.js';
import { silentTerminal } from '../../../analysis/report/text/terminal.js';
import { NIGHTLY } from '../../optional.js';
import { Workplace } from './workplace.js';

const place = new Workplace();
afterAll(() => place.remove());

it('measures a bug, runs the control, lists the unreachable bug, and fuzz reproduces the row', async () => {
  const done = await place.run('zoo --generic chang-roberts -c 1 --controls 3 --seed 7 -w 1 --json'.split(' '));
  expect([done.status, done.stderr]).toEqual([0, '']);
  const report = genericZooShape.parse(JSON.parse(done.stdout));
  expect(report).toEqual(JSON.parse(done.stdout));
  expect(report).toMatchObject({
    controls: [{ runs: 3, falseAlarms: [] }],
    unreachable: [{ bug: 'sleeper-swallows' }],
    unfinished: 0,
  });
  const { bug, current } = report.rows[0]!;
  const { seed, message, runs } = current.first!;
  const again = await place.run(`fuzz chang-roberts/generic -b ${bug} -s 7 -w 1 --no-shrink --json`.split(' '));
  const found = JSON.parse(again.stdout) as FuzzReport;
  expect(found).toMatchObject({ runs, failures: [{ seed, message }] });
  expect((await place.run(['replay', found.failures[0]!.repro])).stdout).toContain('the failure still occurs');
});

it('compares a bug behind a part with the bare protocol, and lists what cannot be wired', NIGHTLY, async () => {
  const names = 'skips-log-check relays-smaller';
  const done = await place.run(`zoo --generic ${names} --behind shard-router -c 1 -w 1 --json`.split(' '));
  const { rows, unreachable, behind } = genericZooShape.parse(JSON.parse(done.stdout));
  expect([behind, unreachable[0]?.needs]).toEqual(['shard-router', 'a run without clients']);
  const { bug, current, baseline } = rows[0]!;
  expect(baseline!.failures).toBe(1);
  const { seed, message } = current.first!;
  const command = `fuzz raft/generic-behind-shard-router -b ${bug} -s ${seed} -n 1 -w 1 --no-shrink --json`;
  expect(JSON.parse((await place.run(command.split(' '))).stdout)).toMatchObject({ failures: [{ message }] });
});

it.each([
  ['--generic --behind cache', 'load-balancer, shard-router'],
  ['--seconds 5', '--seconds applies only to the generic benchmark'],
  ['--controls 2000', '--controls applies only'],
  ['--generic --budget 40', '--budget'],
  ['--generic --no-shrink', '--no-shrink'],
  ['--generic --controls -1', 'expected 0 or a positive integer'],
])('rejects zoo %s', async (flags, message) => {
  expect(await place.refusal(['zoo', 'lcr', ...flags.split(' ')])).toContain(message);
});

describe('the summary', () => {
  const measured = (planner: number, mean: number | null): BugMeasurement => ({
    planner,
    secondsPerFailure: mean,
    failures: 1,
    runs: 9,
    undecided: 0,
    seconds: 1,
    first: mean === null ? null : { seed: '9', property: 'safe', message: 'broken', runs: 9, seconds: 0.0021 },
  });
  const row = (bug: string, current: number | null, baseline: number | null) => {
    return { protocol: 'raft', bug, current: measured(2, current), baseline: measured(1, baseline) };
  };
  const rows = [row('faster', 0.5, 32), row('lost', null, 15), row('new', 1, null), row('also-new', 2, null)];
  const options = { secondsMax: 60, hasBaseline: true };
  const report: GenericZooReport = {
    rows,
    controls: [
      { protocol: 'raft', runs: 2_000, undecided: 3, falseAlarms: [{ seed: '5', property: 'p', message: 'a | b' }] },
    ],
    unreachable: [{ protocol: 'zab', bug: 'far', needs: 'options.reads' }],
    summary: genericZooSummary(rows, options),
    planner: 2,
    clock: 'thread',
    seed: '1',
    secondsMax: 60,
    failuresMax: 5,
    seconds: 1,
    unfinished: 2,
    interrupted: true,
  };

  it('compares only the bugs that the baseline found, and counts a miss as the limit', () => {
    // The ratios are 1/64 and 60/15.
    const baseline = { found: 2, timeRatio: expect.closeTo(0.25) as number, countedAsLimit: 1 };
    expect(report.summary).toEqual({ bugs: 4, found: 3, baseline });
    expect(genericZooSummary(rows.slice(2), options).baseline).toMatchObject({ found: 0, timeRatio: null });
  });
  it('is shown in text and in Markdown', () => {
    const [text, markdown] = [genericZooScreen(report, silentTerminal(200)), genericZooMarkdown(report)];
    for (const expected of [
      'Fuzzing found 3 of 4 reachable bugs (75%)',
      'the baseline, found 2 of 4 reachable bugs (50%)',
      'takes 0.25 times',
      'missed 1 of the bugs that the baseline found; in that mean, a miss counts as 60 seconds',
      '1 false alarm in 2,000 seeds, 3 undecided',
      'options.reads',
      '2 measurements unfinished',
    ])
      expect([text, markdown]).toEqual([expect.stringContaining(expected), expect.stringContaining(expected)]);
    expect(text).toContain('✗ seed 5: a | b\n      npx splitbrain fuzz raft/generic --seed 5 --runs 1');
    expect(markdown).toContain('| raft | `lost` | missed | – | – | 2.1 ms | 15 s | 9 | > 4 |');
    expect(markdown).toContain('| raft | 5 | a \\| b |');
  });
});
