import { expect, test } from 'vitest';
import { lacksPackages } from '../test-packages.js';
import { stackRunner, STACKS, storedDigests } from './stacks.js';

test.skipIf(lacksPackages).for(STACKS)('%s has its stored digest in every run', async (stack) => {
  const run = stackRunner(stack);
  const first = await run();
  expect(first.violations).toEqual([]);
  const marks = Object.fromEntries(first.result.marks);
  expect(marks['answered']).toBeGreaterThan(20);
  expect(marks['failed']).toBeGreaterThan(0);
  expect((await run({ executionMode: 'recorded', trace: 'events' })).result.digest).toBe(first.result.digest);
  expect(first.result.digest, 'if the change is intended, run `npm run golden:stacks`').toBe(storedDigests()[stack]);
});
