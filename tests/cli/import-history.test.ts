import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { Workplace } from './workplace.js';

const place = new Workplace();
afterAll(() => place.remove());

it("importing a run's history gives the same faults at the same times", async () => {
  await place.run(['run', 'raft/leader-crash', '--seed', '42', '--set', 'until=7500ms', '--history', 'first.edn']);
  const imported = await place.run(['import', 'first.edn', '--speed', '1', '--out', 'again.yaml']);
  expect([imported.status, imported.stderr]).toEqual([0, '']);
  expect((await place.run(['run', 'again.yaml', '--history', 'second.edn'])).status).toBe(0);
  const [first, second] = ['first.edn', 'second.edn'].map((file) => {
    const lines = readFileSync(join(place.folder, file), 'utf8').split('\n');
    return lines.flatMap((line) => /:time \d+.*:f :start-.*"fault" {.*}/.exec(line) ?? []);
  });
  expect(first!.length).toBeGreaterThan(2);
  expect(second).toEqual(first);
});

it('a long history keeps its times', async () => {
  const event = (seconds: number, type: string) =>
    `{:time ${seconds}000000000, :type :${type}, :f :write, :value 1, :process 0}\n`;
  writeFileSync(
    join(place.folder, 'long.edn'),
    event(1, 'invoke') + event(2, 'ok') + event(300, 'invoke') + event(301, 'ok'),
  );
  expect((await place.run(['import', 'long.edn', '--out', 'long.yaml'])).stdout).not.toContain('note');
  expect(readFileSync(join(place.folder, 'long.yaml'), 'utf8')).toContain('at: 300000 ms');
});

it('a history without times is reported as such', async () => {
  writeFileSync(join(place.folder, 'history.txt'), '0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n');
  const { stdout } = await place.run(['import', 'history.txt', '--out', 'untimed.yaml']);
  expect(stdout).toContain('the history has no times, so its events are placed 10 ms apart');
  expect(stdout).not.toContain(', over ');
});
