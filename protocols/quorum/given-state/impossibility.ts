import type { DeepReadonly, ImpossibleState, PicturedNode } from '../../../engine/index.js';
import { descends, latest, sameDot, showDot } from '../../parts/causal-context.js';
import { listed } from '../../parts/narration.js';
import { sameValue, showValue } from '../../parts/values.js';
import type { Quorum, Version } from '../shape.js';

type Copy = DeepReadonly<Version> & { readonly id: string; readonly key: string };

const PROPERTY = 'One Version Per Dot';

/** Checks that each version comes from a write of its own. */
export function quorumImpossibility(nodes: readonly PicturedNode<Quorum>[]): ImpossibleState[] {
  const copies = nodes.flatMap(({ id, durable }) =>
    [...durable.store].flatMap(([key, versions]) => versions.map((version) => ({ id, key, ...version }))),
  );
  const conflicts = conflictingCopies(copies);
  return conflicts.length > 0 ? conflicts : clocksWithoutWrite(copies);
}

/** Finds the writes of which the replicas hold different copies. */
function conflictingCopies(copies: readonly Copy[]): ImpossibleState[] {
  const isSameWrite = (a: Copy, b: Copy): boolean => a.key === b.key && sameDot(a.dot, b.dot);
  const isEqual = (a: Copy, b: Copy): boolean => sameValue(a.value, b.value) && sameValue(a.context, b.context);
  return copies.flatMap((first) => {
    const all = copies.filter((other) => isSameWrite(first, other));
    const distinct = all.filter((copy) => all.find((other) => isEqual(copy, other)) === copy);
    if (all[0] !== first || distinct.length === 1) return [];
    const held = listed(distinct.map(({ id, key, value }) => `${key}=${showValue(value)} on ${id}`));
    const write = first.context === null && first.label !== undefined ? first.label : showDot(first.dot);
    return { property: PROPERTY, message: `${held} come from the same write, ${write}` };
  });
}

/**
 * A write adds one entry to its vector clock, and any other clock with exactly that entry descends from the write's. So
 * [A:1 B:1] cannot exist beside both [A:1 C:1] and [B:1].
 */
function clocksWithoutWrite(copies: readonly Copy[]): ImpossibleState[] {
  const written = copies.filter(({ label, context }) => label !== undefined && context !== null);
  return written.flatMap((copy) => {
    const { key, label } = copy;
    const clock = copy.context!;
    const unrelated = written.filter((other) => other.key === key && !descends(other.context!, clock));
    const sharers = Object.keys(clock).map((actor) =>
      unrelated.find((other) => latest(other.context!, actor) === latest(clock, actor)),
    );
    const isFirst = written.find((other) => other.key === key && other.label === label) === copy;
    if (!isFirst || sharers.includes(undefined)) return [];
    const others = listed(sharers.map((other) => `[${other!.label}]`));
    const message = `no write of ${key} can have made [${label}] on ${copy.id}, because each of its entries also occurs in a clock that does not descend from it: ${others}`;
    return { property: PROPERTY, message };
  });
}
