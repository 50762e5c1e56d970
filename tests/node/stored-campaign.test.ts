import { fileURLToPath } from 'node:url';
import { afterAll, expect, it } from 'vitest';
import { Workplace } from '../cli/workplace.js';

const place = new Workplace();
afterAll(() => place.remove());

it('a campaign saved by an earlier release is read completely', async () => {
  const kept = fileURLToPath(new URL('../golden/lcr-stormy.campaign', import.meta.url));
  const { status, stdout } = await place.run(['merge', kept, '--json']);
  const { runs, failures } = JSON.parse(stdout) as { runs: number; failures: { seed: string; property: string }[] };
  expect([status, runs, failures.map(({ seed }) => seed)]).toEqual([1, 3, ['1', '2', '3']]);
  expect(new Set(failures.map(({ property }) => property))).toEqual(new Set(['the maximum leads']));
});
