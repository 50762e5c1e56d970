import { afterAll, expect, it } from 'vitest';
import { StudyPlace } from './study-place.js';

const place = new StudyPlace();
afterAll(() => place.remove());

it.each([
  { name: 'correct', set: '{}', status: 0 },
  {
    name: 'broken',
    set: '{ properties: [[{ name: idle, property: always, holds: { not: { event: ok } } }]] }',
    status: 1,
  },
])('the study of a $name scenario writes its table, and has status $status', async ({ name, set, status }) => {
  place.write(`${name}.yaml`, `name: x\nscenarios: [abd/happy-path]\nseeds: 2\nset: ${set}`);
  const done = await place.run(['study', `${name}.yaml`, '--out', `x/${name}`]);
  expect(done.status, done.stderr).toBe(status);
  expect(place.output(`${name}/table.csv`)).toContain('abd/happy-path');
});

it('a violation that its scenario expects is none of the study', async () => {
  const { scenarios } = await place.study('scenarios: [raft/unsynced-disk-careless]\nseeds: 2');
  expect(scenarios).toMatchObject([{ violations: 2 }]);
});

it('a study of an earlier release may select a version, which is ignored', async () => {
  place.write('old.yaml', 'name: old\nscenarios: [abd/happy-path]\nseeds: 2\nset: { runtimeVersion: 5 }');
  const { status, stderr } = await place.run(['study', 'old.yaml']);
  expect([status, stderr]).toEqual([0, expect.stringContaining('ignoring runtimeVersion')]);
});
