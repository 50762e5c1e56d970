import { z } from 'zod';
import type { Scenario } from '../../scenarios/index.js';

/** What was published about the failure that a run relives, for `--json` and the screen. */
export const publishedShape = z
  .object({
    source: z.string(),
    url: z.string(),
    events: z
      .array(
        z.object({
          timeUs: z.int().min(0).optional().describe('In the run; missing for what came after it'),
          says: z.string(),
        }),
      )
      .readonly(),
    assumed: z.string().optional().describe('What the scenario adds to what was published'),
  })
  .describe('A published account of the failure that the run relives');

export type PublishedReport = z.output<typeof publishedShape>;

export function publishedReport({ published }: Scenario): { readonly published?: PublishedReport } {
  if (published === undefined) return {};
  const events = published.events.map(({ at, says }) => ({ ...(at === undefined ? {} : { timeUs: at }), says }));
  return { published: { ...published, events } };
}
