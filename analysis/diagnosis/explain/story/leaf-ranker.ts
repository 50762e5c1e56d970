import { getOrInsert } from '../../../../base/maps.js';
import { hasFields } from '../../../../engine/content/plain.js';
import { applyChanges, type Plain } from '../../../../engine/index.js';
import { changesBetween } from '../../../../engine/trace/changes.js';
import type { Fact } from '../data-flow/fact.js';
import { fingerprint, watchCall, type RunFacts } from '../data-flow/watched-call.js';
import type { RecordedStep } from '../data-flow/recorded-steps.js';
import { LEAVES_MAX, leavesOf, RANK, type Leaf } from './abridge.js';

/** The fields of a message are tested against this many of a step's facts. */
const FACTS_MAX = 2;
const VARIANTS_MAX = 6;

/** Returns the `RANK` of a field of a message. */
export type LeafRanker = (leaf: Leaf) => number;

/**
 * Returns a function that rates a field of a step's message, by executing the step again with other values in that
 * field. For example, a lower `term` only makes Raft ignore a reply, whereas a lower `matchIndex` changes what it stores.
 */
export function leafRanker(step: RecordedStep, facts: readonly Fact[], run: RunFacts): LeafRanker {
  const message = step.args[0] as Plain;
  const outcomeWith = (received: Plain) => {
    const execution = watchCall({ ...step, args: [received, step.args[1]] }, run);
    const effects = execution.effects.filter(({ kind }) => kind !== 'timer');
    const changes = changesBetween(execution.before, execution.state);
    const written = facts.slice(0, FACTS_MAX).flatMap((fact) => (fact.paths ? fact.observe(execution) : []));
    return {
      isIgnored: effects.length + changes.length === 0 || effects.some(({ kind }) => kind === 'throw'),
      decision: fingerprint([
        effects.map(({ kind, name, body }) => (kind === 'reply' ? [name, body] : name)),
        changes.map(({ path }) => path[1]),
        written,
      ]),
      content: fingerprint([effects.map(({ body }) => body), changes]),
    };
  };
  let actual: ReturnType<typeof outcomeWith> | undefined;
  const rankOf = (variant: Plain): number => {
    const [outcome, { decision, content }] = [outcomeWith(variant), (actual ??= outcomeWith(message))];
    if (outcome.decision !== decision) return outcome.isIgnored ? RANK.used : RANK.decisive;
    return outcome.content === content ? RANK.unused : RANK.used;
  };
  const ranks = new Map<string, number>();
  return ({ path, value }) =>
    getOrInsert(ranks, path.join(), () => {
      const variants = neighboursOf(value).map((to) => applyChanges(message, [{ path, to }]));
      let rank: number = RANK.unused;
      for (const variant of variants.slice(0, VARIANTS_MAX))
        if (rank < RANK.decisive) rank = Math.max(rank, rankOf(variant));
      return rank;
    });
}

/** True if another value in some field of a step's message would make the step act differently, short of ignoring it. */
export function contentsMatter(step: RecordedStep, rankOf: LeafRanker): boolean {
  const leaves = leavesOf(step.args[0] as Plain, []).slice(0, LEAVES_MAX);
  return leaves.some((leaf) => rankOf(leaf) === RANK.decisive);
}

/** Returns values that differ a little. A value that is far off could send a handler into a long loop. */
function neighboursOf(value: Plain): Plain[] {
  if (typeof value === 'number') return value >= 1 ? [value - 1, value + 1] : [value + 1];
  if (typeof value === 'boolean') return [!value];
  if (typeof value === 'string') return [`${value}'`];
  if (Array.isArray(value)) return value.length > 0 ? [[]] : [];
  if (!hasFields(value)) return value === null ? [0] : [null];
  return Object.entries(value).flatMap(([key, field]) => neighboursOf(field).map((to) => ({ ...value, [key]: to })));
}
