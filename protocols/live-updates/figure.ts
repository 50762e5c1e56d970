import type { FigureOf } from '../parts/figure.js';
import type { LiveUpdates } from './shape.js';

/** Shows the feed and the devices' copies as one numbered log, so that a device's lag is visible. */
export const liveUpdatesFigure: FigureOf<LiveUpdates> = ({ durable: { feed }, volatile }) => ({
  facts: {
    cursor: feed.cursor,
    requests: volatile?.requests || null,
    listening: [...(volatile?.listeners ?? [])].join(', ') || null,
  },
  rows: [
    {
      first: feed.cursor - feed.updates.length + 1,
      cells: feed.updates.map(({ request, key }) => ({ text: key ?? request, isFinal: true })),
    },
  ],
});
