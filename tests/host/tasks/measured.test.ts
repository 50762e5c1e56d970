import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { Workplace } from '../cli/workplace.js';

let place: Workplace;
beforeAll(() => {
  place = new Workplace();
});
afterAll(() => place.remove());

it('a run with history: measured reports latencies over time, plots and faults', async () => {
  const argv = ['run', 'raft/leader-crash', '--seed', '42', '--set', 'history=measured', '--html', 'plots.html'];
  expect((await place.run(argv.slice(0, -2))).status).toBe(3);
  const { stdout, status } = await place.run([...argv, '--set', 'notChecked.history=unneeded', '--json']);
  expect(status).toBe(0);
  const { digest, latency, latencies, story, files } = JSON.parse(stdout) as {
    readonly latency: { readonly p99: number };
    readonly latencies: { readonly all: { readonly p99: number }; readonly windows: readonly unknown[] };
    readonly story: readonly { readonly text: string }[];
  } & Record<'digest' | 'files', unknown>;
  expect([digest, files]).toEqual(['c2b90f35ac0075c5', ['plots.html']]);
  expect(latency.p99).toBe(latencies.all.p99);
  expect(latencies.windows).toHaveLength(60);
  expect(story.map(({ text }) => text)).toEqual([
    'crash n4 for 2 s',
    'partition {n1 n4} | {n2 n3 n5} for 1.5 s',
    'messages: loss 20 % for 500 ms',
  ]);
  const page = readFileSync(place.path('plots.html'), 'utf8');
  // There are two plots for each of the three request types. The latency plot for `cas` has a gap wherever no `cas`
  // request succeeded.
  expect(page.match(/<svg class="plot"/g)).toHaveLength(6);
  expect(page.match(/class="plot-line" points/g)!.length).toBeGreaterThan(12);
});
