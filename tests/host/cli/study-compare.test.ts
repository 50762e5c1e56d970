import { readdirSync } from 'node:fs';
import { afterAll, expect, it } from 'vitest';
import { NIGHTLY } from '../../optional.js';
import { StudyPlace } from './study-place.js';

const place = new StudyPlace();
afterAll(() => place.remove());

const FAILOVER = `
name: failover
summary: The leader crashes.
protocol: raft
nodes: 5
until: 1s
clocks: true
options: { electionTimeoutMsMin: 150, heartbeatMs: 75 }
network: { latency: { uniform: [6ms, 8ms] } }
state: { n1: "1, leader", n2: "1", n3: "1", n4: "1", n5: "1" }
stopAt: { mark: became-leader, after: crash }
faults: [{ do: crash, target: leader, at: { uniform: [100ms, 150ms] } }]
`;
const STUDY = `scenarios: [failover.yaml]
set: { options.electionTimeoutMsMax: [300, 151, 155, 175] }
timeUntil: { new leader: { mark: became-leader, after: crash } }
seeds: 60`;

const textsOf = (figure: string): string[] =>
  Array.from(place.output(`figures/${figure}.svg`).matchAll(/<text[^>]*>([^<]*)</g), ([, text]) => text!);

it('compares elections that stop at their mark, in the report, the files and the figures', async () => {
  place.write('failover.yaml', FAILOVER);
  const { scenarios, warnings } = await place.study(STUDY);
  expect(warnings.map(({ kind }) => kind)).not.toContain('cut-short');
  expect(scenarios[1]!.estimates['new leader']).toMatchObject({ bound: 'lower', high: null });
  expect(scenarios[1]!.difference!.estimates['new leader']).toMatchObject({ bound: 'lower', pairs: 60 });
  expect(place.output('table.csv')).toMatch(/"lower bounds"\r\n.*,""\r\n.*,"new leader; .*new leader p99"\r\n/);
  expect(place.output('differences.csv')).toMatch(
    /,151,"failover.yaml [^"]*=300","new leader",[\d.]+,[\d.]+,,"lower",60/,
  );

  const figures = ['difference-new-leader.svg', 'distribution-new-leader.svg', 'metric-new-leader.svg'];
  expect(readdirSync(place.path('x/figures')).sort()).toEqual(figures);
  const labels = textsOf('metric-new-leader');
  expect(['151', '155', '175', '300'].filter((label) => labels.includes(label))).toEqual(['151', '175', '300']);
  expect(labels.join(' ')).toContain('An arrow marks a lower bound');
  expect(textsOf('distribution-new-leader').join(' ')).toMatch(/151 \(\d+ % unfinished\)/);

  const { stdout } = await place.run(['study', 'x.yaml']);
  expect(stdout).toMatch(/=151 +≥ [\d.]+ ms \(\d+\s/);
  expect(stdout).toContain('Paired difference from options.electionTimeoutMsMax=300');
  expect(stdout).not.toContain('availability');

  // Short runs share jobs and a loaded scenario, which must not change them.
  const single = await place.run([
    'run',
    'failover.yaml',
    '--seed',
    '57',
    '--set',
    'options.electionTimeoutMsMax=175',
    '--json',
  ]);
  const row = place
    .output('runs.csv')
    .split('\r\n')
    .find((line) => line.includes(',175,57,'));
  expect(row).toContain((JSON.parse(single.stdout) as { digest: string }).digest);
});

it('tells protocols apart whose downtimes share a count, and gives a column one unit', NIGHTLY, async () => {
  const isDown = (host: number, hour: number): boolean =>
    hour === 2 * (host + 1) || (host < 2 && hour >= 10 && hour < 16);
  const samples = Array.from({ length: 24 }, (_, hour) =>
    [0, 1, 2].map(
      (host) => `${new Date(Date.UTC(2026, 2, 1, hour)).toISOString()},h${host},${isDown(host, hour) ? 'down' : 'up'}`,
    ),
  );
  place.write('hosts.csv', ['time,host,state', ...samples.flat()].join('\n'));
  const long = '{ protocol: raft, name: long, options: { electionTimeoutMsMin: 3000, electionTimeoutMsMax: 6000 } }';
  const keys = 'clients: { count: 1, think: 100ms }, outageAfter: 150ms, seeds: 3';
  place.write('t.yaml', `{ name: t, trace: { file: hosts.csv }, protocols: [raft, ${long}], ${keys} }`);
  const { stdout } = await place.run(['study', 't.yaml']);
  expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(/a paired difference of \+[\d.]+ s \(\+[\d.]+ to \+[\d.]+\) 3 seeds/);
  expect(stdout).toMatch(/ raft .* [\d.]+ s \(.*\n +long .* [\d.]+ s \(/);
});
