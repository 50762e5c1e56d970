import type { FaultNote, Plain, TraceEvent } from '../../../engine/index.js';
import { ringReach } from '../../../engine/network/partition.js';
import { faultNoteOf } from '../../../engine/faults/fault-note.js';
import { exactValue } from './words.js';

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

/** The ring of three nodes is open, because they would otherwise all reach each other. */
function ringInWords(nodes: readonly string[]): string {
  if (nodes.length <= 3) return groupsInWords([nodes.slice(0, 2), nodes.slice(1)]);
  const ring = [...nodes, nodes[0]].join('–');
  return `into the ring ${ring} (each node reaches only its ${2 * ringReach(nodes.length)} nearest neighbours)`;
}

const MESSAGE_ACTIONS = new Map([
  ['deliver', 'is delivered at once'],
  ['lose', 'is dropped'],
  ['sever', 'is dropped by breaking its connection'],
  ['double', 'is duplicated'],
  ['delay', 'is delayed'],
  ['hasten', 'arrives earlier'],
]);

/** Describes a manual action on a message. Its sentence in the trace uses the engine's notation, such as `n1>n2 Vote#1`. */
export function messageActionText({ manualKind = '', message }: FaultNote): string | undefined {
  if (message === undefined) return undefined;
  const [type, from, to] = message;
  const outcome = MESSAGE_ACTIONS.get(manualKind);
  return outcome && `${type.replace(/^(request|reply):(.*)/, '$1 “$2”')} from ${from} to ${to} ${outcome}`;
}

/** Describes a fault event. Its `action` adds what the trace's sentence omits, such as options and bridging nodes. */
export function faultEventInWords(event: TraceEvent): string {
  const sentence = event.why ?? 'a fault';
  if (event.name === 'skipped') return sentence;
  const note = faultNoteOf(event);
  const { action, groups, manual, nodes } = note;
  // The trace says "by hand", although the fuzzer and the explorer intervene in the same way as a person.
  if (manual !== undefined) return messageActionText(note) ?? manual;
  if (action !== undefined && 'options' in action) return sentence + optionsSuffix(action.options);
  if (action?.do === 'partition' && 'ring' in action.shape && nodes.length > 0)
    return `partition ${ringInWords(nodes)}`;
  if (action?.do !== 'partition' || !('groups' in action.shape)) return sentence;
  // Only the beginning of a partition has `groups`.
  const sides: unknown = groups ?? action.shape.groups;
  const isValid = Array.isArray(sides) && sides.every((side) => Array.isArray(side));
  return isValid ? `partition ${groupsInWords(sides as Groups)}` : sentence;
}

function optionsSuffix(options: Readonly<Record<string, Plain>> = {}): string {
  const settings = Object.entries(options).map(([name, value]) => `${name} = ${exactValue(value)}`);
  return settings.length === 0 ? '' : ` with ${settings.join(', ')}`;
}
