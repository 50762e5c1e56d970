import { invariant } from 'splitbrain';

/** A user's invariant for the counter. Like most, it covers only a part of what can go wrong. */
export const readsOwnAdds = invariant({
  name: 'Reads Own Adds',
  says: 'A server never reads a total below the number of adds that it had acknowledged before.',
  memory: () => ({ hasCompared: false }),
  vacuous: ({ hasCompared }) => (hasCompared ? null : 'no read followed an add'),
  afterStep(memory, { id, volatile: { lastRead } }) {
    if (!lastRead) return null;
    memory.hasCompared ||= lastRead.acknowledged > 0;
    const { total, acknowledged } = lastRead;
    return total < acknowledged ? `${id} read ${total} after it had acknowledged ${acknowledged} adds` : null;
  },
});
