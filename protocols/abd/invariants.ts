import { invariant, type Invariant } from '../../engine/index.js';
import type { KeyValueDatum } from '../parts/key-value.js';
import { getOrInsert } from '../parts/maps.js';
import { sameValue, showValue } from '../parts/values.js';
import type { Abd } from './shape.js';
import { compareTags, showTag, type Tag } from './tag.js';

/** The maximum number of recent tags that the invariant `One Value Per Tag` remembers. */
export const REMEMBERED_TAGS_MAX = 20_000;

interface Held {
  readonly value: KeyValueDatum;
  readonly at: string;
  /** The incarnation of that node, as the simulator counts it and as the node does. */
  readonly incarnation: number;
  readonly life: number;
  isReplicated: boolean;
}

export const oneValuePerTag: Invariant<Abd> = invariant({
  name: 'One Value Per Tag',
  says: 'No two replicas hold different values for the same key and tag.',
  source: 'Lynch and Shvartsman 1997: every write has a unique tag',
  memory: () => ({
    tags: new Map<string, Held>(),
    /** Each node's incarnation and number of register updates at the time it was last checked. */
    seen: new Map<string, { readonly life: number; readonly stored: number }>(),
  }),
  vacuous: ({ tags }) => (tags.size > 0 ? null : 'no value was stored'),
  afterStep({ tags, seen }, { id, incarnation, durable, volatile: { lastStored, stored } }) {
    const before = seen.get(id);
    if (before !== undefined && before.stored === stored && before.life === durable.life) return null;
    seen.set(id, { life: durable.life, stored });
    const register = lastStored === null ? undefined : durable.registers.get(lastStored);
    if (register === undefined) return null;
    const tag = `${lastStored} ${showTag(register.tag)}`;
    const held = { value: register.value, at: id, incarnation, life: durable.life, isReplicated: false };
    if (wasUndone(tags.get(tag), held)) tags.delete(tag);
    const known = getOrInsert(tags, tag, () => held, REMEMBERED_TAGS_MAX);
    known.isReplicated ||= known.at !== id;
    if (!sameValue(known.value, register.value)) {
      return `tag ${tag} has two values: ${showValue(known.value)} at ${known.at} and ${showValue(register.value)} at ${id}`;
    }
    return null;
  },
});

/**
 * A crash before the first sync undoes a whole incarnation, including its `life`. It has sent nothing, so a single writer
 * may issue its tags again.
 */
function wasUndone(earlier: Held | undefined, now: Held): boolean {
  if (earlier === undefined || earlier.isReplicated || earlier.at !== now.at) return false;
  return earlier.life === now.life && earlier.incarnation !== now.incarnation;
}

interface Incarnation {
  readonly life: number;
  readonly incarnation: number;
  readonly stored: number;
  readonly tags: Map<string, Tag>;
}

/**
 * This invariant is checked within each incarnation. A crash may lose unsynced writes, which is safe because they were
 * never acknowledged.
 */
export const tagsRise: Invariant<Abd> = invariant({
  name: 'Tags Rise',
  says: 'The tag of a register never decreases while its replica is running.',
  source: 'Attiya, Bar-Noy, Dolev 1995: a replica keeps the value with the largest label',
  memory: () => new Map<string, Incarnation>(),
  vacuous: (_, { nodes }) => (nodes.some(({ durable }) => durable.registers.size > 0) ? null : 'no value was stored'),
  afterStep(incarnations, { id, incarnation, durable, volatile: { lastStored, stored } }) {
    const before = incarnations.get(id);
    // A crash can undo the increment of `life`.
    const isSame = before?.life === durable.life && before.incarnation === incarnation;
    if (isSame && before.stored === stored) return null;
    const tags = isSame ? before.tags : new Map<string, Tag>();
    incarnations.set(id, { life: durable.life, incarnation, stored, tags });
    const register = lastStored === null ? undefined : durable.registers.get(lastStored);
    if (lastStored === null || register === undefined) return null;
    const old = tags.get(lastStored) ?? null;
    tags.set(lastStored, { ...register.tag });
    if (compareTags(register.tag, old) >= 0) return null;
    return `the tag of key ${lastStored} at ${id} decreased from ${showTag(old)} to ${showTag(register.tag)}`;
  },
});

export const completedAtMajority: Invariant<Abd> = invariant({
  name: 'Completed Writes At A Majority',
  says: 'When a write completes, a majority of replicas store its value or a newer one.',
  source: 'Attiya, Bar-Noy, Dolev 1995: the writer waits for acknowledgements from a majority',
  memory: () => ({ seen: new Map<string, number>(), hasCompleted: false }),
  vacuous: ({ hasCompleted }) => (hasCompleted ? null : 'no write completed'),
  afterStep(memory, { id, members, volatile: { lastCompleted, completed } }, world) {
    if (memory.seen.get(id) === completed) return null;
    memory.seen.set(id, completed);
    if (lastCompleted === null || completed === 0) return null;
    memory.hasCompleted = true;
    const { key, tag } = lastCompleted;
    let holders = 0;
    for (const { durable } of world.nodes) {
      if (compareTags(durable.registers.get(key)?.tag ?? null, tag) >= 0) holders += 1;
    }
    if (holders > members.length / 2) return null;
    return `${id} completed a write of ${key} with tag ${showTag(tag)}, but it is stored on only ${holders} of ${members.length} replicas`;
  },
});

export const abdInvariants: readonly Invariant<Abd>[] = [oneValuePerTag, tagsRise, completedAtMajority];
