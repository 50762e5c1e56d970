import type { NodeId } from '../../engine/index.js';

/**
 * A timestamp that orders values by sequence number and then by writer (Lynch and Shvartsman 1997). `life` is the
 * writer's incarnation. The papers assume crash-stop processes, so a restarted node is treated as a new writer.
 */
export interface Tag {
  readonly seq: number;
  readonly node: NodeId;
  readonly life: number;
}

/**
 * Returns a negative number if `a` is older than `b`, 0 if they are equal, and a positive number otherwise. Null, which
 * means "never written", is older than any tag.
 */
export function compareTags(a: Tag | null, b: Tag | null): number {
  if (a === null || b === null) return (a === null ? 0 : 1) - (b === null ? 0 : 1);
  if (a.seq !== b.seq) return a.seq - b.seq;
  if (a.node !== b.node) return a.node < b.node ? -1 : 1;
  return a.life - b.life;
}

/** Formats a tag for display or for use as a map key. */
export function showTag(tag: Tag | null): string {
  return tag === null ? 'none' : `${tag.seq}.${tag.node}/${tag.life}`;
}
