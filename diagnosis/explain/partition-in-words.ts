import type { TraceEvent } from '../../engine/index.js';
import { faultNoteOf } from '../../engine/trace/fault-note.js';

type Groups = readonly (readonly string[])[];

/**
 * Describes the groups of a partition, naming each node only once per statement. Two nodes can communicate if they
 * share a group, so groups may overlap. For example, `{n1 n2}`, `{n1 n3}` and `{n1 n4}` are written as
 * `{n2} | {n3} | {n4}, bridged by n1`. Other overlapping groups are written as the links that are cut.
 */
export function groupsInWords(groups: Groups): string {
  return sidesInWords(groups) ?? `that cuts ${blockedLinksInWords(groups)}`;
}

/** Returns null if the groups overlap in more than the nodes that bridge all of them. */
export function sidesInWords(groups: Groups): string | null {
  const nodes = [...new Set(groups.flat())];
  const bridges = groups.length < 2 ? [] : nodes.filter((node) => groups.every((group) => group.includes(node)));
  const sides = groups.map((group) => group.filter((node) => !bridges.includes(node)));
  const isDisjoint = sides.flat().length === nodes.length - bridges.length;
  if (!isDisjoint || (bridges.length > 0 && sides.some((side) => side.length === 0))) return null;
  const text = sides.map((side) => `{${side.join(' ')}}`).join(' | ');
  return bridges.length === 0 ? text : `${text}, bridged by ${bridges.join(' ')}`;
}

export function blockedLinksInWords(groups: Groups): string {
  const nodes = [...new Set(groups.flat())];
  const isBlocked = (a: string, b: string): boolean => !groups.some((group) => group.includes(a) && group.includes(b));
  const links = nodes.flatMap((a, i) => nodes.slice(i + 1).flatMap((b) => (isBlocked(a, b) ? `${a}–${b}` : [])));
  return links.join(', ') || 'no link';
}

/** The sentences of skipped faults are part of the digest, so they are reworded for display. */
const REWORDED = [
  ['nobody there to strike', 'no node matches its target'],
  ['nobody there at one of its ends', 'no node matches one of its ends'],
  ['nobody there to part from anybody', 'it would separate no nodes'],
  [' is left out: no majority would be left', ': it would leave no majority'],
] as const;

/**
 * Describes a fault event. The trace's own sentence lists overlapping groups, but is fixed because stored traces are
 * compared with it.
 */
export function faultEventInWords(event: TraceEvent): string {
  if (event.name === 'skipped')
    return REWORDED.reduce((text, [recorded, shown]) => text.replace(recorded, shown), event.why ?? 'a fault');
  const { action, groups } = faultNoteOf(event);
  if (action?.do !== 'partition' || !('groups' in action.shape)) return event.why ?? 'a fault';
  // Only the beginning of a partition has `groups`.
  const sides: unknown = groups ?? action.shape.groups;
  const isValid = Array.isArray(sides) && sides.every((side) => Array.isArray(side));
  return isValid ? `partition ${groupsInWords(sides as Groups)}` : (event.why ?? 'a fault');
}
