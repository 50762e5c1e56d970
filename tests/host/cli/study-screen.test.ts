import { expect, it } from 'vitest';
import { studyScreen } from '../../../host/cli/commands/study-screen.js';
import type { Estimate } from '../../../analysis/report/html/estimate.js';
import type { StudyMetric, StudyWarning } from '../../../analysis/report/json/study-report.js';
import { silentTerminal } from '../../../analysis/report/text/terminal.js';
import type { StudyResult } from '../../../host/tasks/study/run-study.js';

const METRICS: readonly StudyMetric[] = [
  { name: 'availability', says: 'served', unit: '%' },
  { name: 'p50', says: 'median latency', unit: 'ms' },
  { name: 'silence', says: 'longest silence', unit: 'ms' },
  { name: 'downtime', says: 'total length', unit: 'ms', table: 'service' },
  { name: 'added', says: 'added by the protocol', unit: 'ms', table: 'service' },
  { name: 'mean time to data loss', says: 'time at risk', unit: 'ms', table: 'durability' },
  { name: 'data loss', says: 'placements', unit: '%', table: 'durability' },
  { name: 'new leader', says: 'time until the mark', unit: 'ms' },
  { name: 'p50 at tokyo', says: 'there', unit: 'ms', slice: { metric: 'p50', by: 'site', label: 'at tokyo' } },
];

type Estimates = Readonly<Record<string, Estimate>>;

const around = (mean: number, margin = 10): Estimate => ({ mean, low: mean - margin, high: mean + margin });

/** Formats a study of the configurations `a`, `b`, …, which has the metrics of the first one. */
function screenOf(all: readonly Estimates[], warnings: readonly StudyWarning[] = [], isFull = false): string {
  const scenarios = all.map((estimates, i) => ({
    scenario: 'abc'[i],
    settings: {},
    runs: 20,
    violations: 0,
    undecided: 0,
    failed: 0,
    estimates,
    measuredRuns: Object.fromEntries(Object.keys(estimates).map((name) => [name, 20])),
    period: { from: 237_046, to: 5e6 },
  }));
  const metrics = METRICS.filter(({ name }) => name in all[0]!);
  const rest = { verdict: 'ok', experiments: [], failures: [], resumed: 0, files: ['x/table.csv'], interrupted: false };
  const result = { name: 'x', seeds: 20, metrics, scenarios, warnings, ...rest } as unknown as StudyResult;
  return studyScreen(result, silentTerminal(120), isFull);
}

it('leads with the lowest and the highest value, and says if their intervals overlap', () => {
  expect(screenOf([{ downtime: around(300) }, { downtime: around(100) }, { downtime: around(200) }])).toMatch(
    /^x: downtime from 100.0 ms \(b\) to 300.0 ms \(a\)\n/,
  );
  expect(screenOf([{ downtime: around(100) }, { downtime: around(115) }])).toMatch(/^x: .*, but the intervals overlap/);
});

it('leads with a metric that the study has asked for', () => {
  expect(screenOf([{ downtime: around(300), 'new leader': around(200) }])).toMatch(/^x: new leader 200.0 ms\n/);
});

it('does not rank a lower bound of the time to data loss', () => {
  const screen = screenOf([
    { 'mean time to data loss': around(900), 'data loss': around(40) },
    { 'mean time to data loss': { mean: Infinity, low: 500, high: Infinity }, 'data loss': around(0, 0) },
  ]);
  expect(screen).toMatch(/^x: data loss from 0.00 % \(b\) to 40.0 % \(a\)\n[^]*≥ 500.0 ms \(no loss\)/);
});

it('keeps the latency at each site', () => {
  expect(screenOf([{ p50: around(80), 'p50 at tokyo': around(150) }])).toMatch(/at tokyo +150.0 ms \(140.0 to 160.0\)/);
});

it('warns before the table, and leaves the other metrics with their warnings to --full', () => {
  const rows = [{ downtime: around(300), added: around(20), availability: around(80), silence: around(50) }];
  const warnings: StudyWarning[] = [
    { kind: 'unsampled', message: 'a declared quorum was not enough', configurations: ['a'] },
    { kind: 'fractions-differ', message: 'the availability differs', configurations: ['a'] },
  ];
  const details = [/silence/, /the availability differs/, /Measured\s+from/, /added by the protocol/];
  const short = screenOf(rows, warnings);
  const full = screenOf(rows, warnings, true);
  for (const screen of [short, full]) expect(screen).toMatch(/quorum was not enough[^]*290.0 to 310.0/);
  expect(short).toMatch(/other\s+tables,\s+1\s+warning\s/);
  expect(details.filter((detail) => detail.test(short))).toEqual([]);
  expect(details.filter((detail) => !detail.test(full))).toEqual([]);
});

it.each([false, true])('prints no interval whose ends look the same, with --full: %s', (isFull) => {
  const screen = screenOf([{ p50: around(21, 0.003) }, { p50: around(30, 0) }], [], isFull);
  expect(screen).toMatch(/21\.000 ms[^]*20\.997 to 21\.003[^]*no variation/);
});
