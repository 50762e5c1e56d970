import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { parse } from 'yaml';
import { studyShape } from '../../report/json/study-report.js';
import { readStudy } from '../../runner/tasks/study/plan.js';
import { Workplace } from './workplace.js';

const place = new Workplace();
afterAll(() => place.remove());
const output = (name: string): string => readFileSync(join(place.folder, 'day', name), 'utf8');

/** In 10 hours, `a` and `b` are down together from 2 h until `end`. */
const trace = (end: number): string => `node,start,end\nc,0,1\na,3600,${end}\nb,7200,18000\nc,35999,36000\n`;
const STUDY = `name: A day
trace: { file: day.csv, nodes: [a, b, c] }
protocols: [raft, { name: Two of three, protocol: quorum }]
clients: { count: 2 }
seeds: 2
`;

async function study(text: string, log = /^$/) {
  place.write('day.yaml', text);
  const { stdout, stderr } = await place.run(['study', 'day.yaml', '--json']);
  expect(stderr).toMatch(log);
  return studyShape.parse(JSON.parse(stdout));
}

it('a study replays one trace on several protocols, and repeats the runs if the trace or the threshold changes', async () => {
  place.write('day.csv', trace(10_800));
  const first = await study(`${STUDY}timeUntil: { elected: { mark: became-leader } }`);
  expect(first.trace).toMatchObject({ nodes: ['a', 'b', 'c'], faults: 4, length: 36_000_000_000 });
  expect(first.scenarios.map(({ scenario }) => scenario)).toEqual(['raft', 'Two of three']);
  for (const { estimates } of first.scenarios) expect(estimates['uptime']!.mean).toBeCloseTo(90, 1);
  const [raft, quorum] = ['raft', 'two-of-three'].map((name) => parse(output(`scenarios/${name}.yaml`)));
  expect([quorum.clients, quorum.faults]).toEqual([raft.clients, raft.faults]);
  expect([raft.check.consistency, quorum.check.consistency]).toEqual(['linearizable', 'regular']);
  expect(output('figures/timeline.svg')).toContain('Outages in the trace');
  expect(output('index.html')).toContain('href="figures/metric-elected.svg"');

  place.write('day/figures/mine.svg', '');
  expect((await study(STUDY)).resumed).toBe(4);
  const exists = (name: string) => existsSync(join(place.folder, 'day', 'figures', name));
  expect([exists('metric-elected.svg'), exists('mine.svg')]).toEqual([false, true]);

  const onlyRaft = STUDY.replace(/protocols: .*/, 'protocols: [raft]');
  expect((await study(`${onlyRaft}outageAfter: 2s`)).resumed).toBe(0);
  place.write('day.csv', trace(14_400));
  const changed = await study(onlyRaft, /The runs of raft will be repeated/);
  expect([changed.resumed, Math.round(changed.scenarios[0]!.estimates['uptime']!.mean)]).toEqual([0, 80]);
});

it.each([
  ['trace: t.csv', 'x.yaml:2:8: trace: list the protocols that face it'],
  ['protocols: [raft]', 'protocols: this applies only to a `trace`'],
  ['scenarios: [a]\nclients: { count: 1 }', 'clients: this applies only to a `trace`'],
  ['trace: t.csv\nscenarios: [a]', 'scenarios: a study with a `trace` lists `protocols` instead'],
  ['trace: t.csv\nprotocols: [raft, raft]', 'raft is listed twice'],
  ['trace: { file: t.csv, node: 5 }\nprotocols: [raft]', 'did you mean nodes?'],
  ['scenarios: [a]\noutageAfter: soon', 'x.yaml:3:14: outageAfter'],
])('the study %j is refused', (text, message) => {
  expect(() => readStudy(`name: x\n${text}`, 'x.yaml')).toThrow(message);
});
