import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { inOrder } from '../../../analysis/search/fixes/in-order.js';

it('takes the same results for any number of workers and any order of completion', async () => {
  const property = fc.property(
    fc.scheduler(),
    fc.integer({ min: 1, max: 5 }),
    fc.nat(30),
    fc.nat(30),
    async (scheduler, workers, wanted, failing) => {
      const taken = [];
      const done = inOrder({
        workers,
        isWanted: () => taken.length < wanted,
        async start(index) {
          await scheduler.schedule(Promise.resolve());
          if (index === failing) throw new Error('failed');
          return index;
        },
        take: (index) => void taken.push(index),
      });
      const [{ status }] = await scheduler.waitFor(Promise.allSettled([done]));
      expect(status).toBe(failing < wanted ? 'rejected' : 'fulfilled');
      expect(taken).toEqual(Array.from({ length: Math.min(wanted, failing) }, (_, index) => index));
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 50 });
});
