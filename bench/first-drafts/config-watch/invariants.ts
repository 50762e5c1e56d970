import { invariant, type Invariant } from 'splitbrain';
import type { ConfigWatch, Values } from './shape.js';

function show(values: Readonly<Values>): string {
  return JSON.stringify(values, Object.keys(values).sort());
}

export const faithfulCaches: Invariant<ConfigWatch> = invariant({
  name: 'Faithful Caches',
  says: "An agent's cache has the values that the primary had at the cache's revision.",
  memory: () => new Map<number, string>(),
  afterStep(states, { id, durable: { store }, volatile: { cache, revision } }) {
    if (id === 'primary') states.set(store.revision, show(store.values));
    if (revision === 0 || show(cache) === states.get(revision)) return null;
    return `${id} has ${show(cache)} at revision ${revision}, but the primary had ${states.get(revision)}`;
  },
});

export const monotonicCaches: Invariant<ConfigWatch> = invariant({
  name: 'Monotonic Caches',
  says: 'While an agent is up, the revision of its cache never decreases.',
  memory: () => new Map<string, number>(),
  afterStep(revisions, { id, incarnation, volatile: { revision } }) {
    const key = `${id} ${incarnation}`;
    const before = revisions.get(key) ?? 0;
    revisions.set(key, revision);
    return revision >= before ? null : `${id} went back from revision ${before} to ${revision}`;
  },
});
