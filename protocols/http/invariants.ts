import { invariant, type Invariant } from '../../engine/index.js';
import type { Http } from './shape.js';

const streamLimit: Invariant<Http> = invariant({
  name: 'Stream Limit',
  says: 'The server never has more than streamsMax requests of one connection in progress.',
  source: 'RFC 9113, section 5.1.2; RFC 9000, section 4.6',
  memory: () => ({ wasReached: false }),
  disabled: ({ version }) => (version === 'http1' ? 'options.version is "http1"' : null),
  vacuous: ({ wasReached }) => (wasReached ? null : 'no connection had streamsMax requests in progress'),
  afterStep(memory, { id, options: { streamsMax }, volatile }) {
    for (const { peer, serving } of volatile.connections.values()) {
      memory.wasReached ||= serving >= streamsMax;
      if (serving > streamsMax)
        return `${id} has ${serving} requests in progress on one connection of ${peer}, but streamsMax is ${streamsMax}`;
    }
    return null;
  },
});

export const invariants: readonly Invariant<Http>[] = [streamLimit];
