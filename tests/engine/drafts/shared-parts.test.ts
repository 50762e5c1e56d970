import { describe, expect, it } from 'vitest';
import { createDraft, finishDraft } from '../../../engine/drafts/draft.js';
import { SharedParts } from '../../../engine/drafts/shared-parts.js';

function step(before, change) {
  const draft = createDraft(before, { drafts: new Map(), sharing: new SharedParts(before) });
  change(draft.volatile);
  return finishDraft(draft);
}

/** Returns a state whose `durable` counts how often its log is read. */
function watchedState() {
  const reads = { count: 0 };
  const durable = {
    get log() {
      reads.count++;
      return [];
    },
  };
  return { reads, state: { durable, volatile: { queue: [{ id: 1 }, { id: 2 }], latest: null } } };
}

describe('the search for shared parts', () => {
  it('does not visit the rest of the state for a list that a step has replaced', () => {
    const { reads, state } = watchedState();
    const replaced = step(state, (volatile) => (volatile.queue = volatile.queue.slice(1)));
    const after = step(replaced, (volatile) => volatile.queue.push({ id: 3 }));
    expect(after.volatile.queue).toEqual([{ id: 2 }, { id: 3 }]);
    expect(reads.count).toBe(0);
  });

  it('visits it once in a step that changes an object in two places', () => {
    const { reads, state } = watchedState();
    const shared = step(state, (volatile) => (volatile.latest = volatile.queue[1]));
    const after = step(shared, (volatile) => {
      volatile.latest.id = 7;
      volatile.queue.push({ id: 3 });
    });
    expect(after.volatile).toEqual({ queue: [{ id: 1 }, { id: 7 }, { id: 3 }], latest: { id: 7 } });
    expect(reads.count).toBe(1);
  });
});
