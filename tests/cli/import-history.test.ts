import { readFileSync } from 'node:fs';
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
