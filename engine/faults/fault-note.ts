import { isRecord } from '../../base/objects.js';
import type { FaultField } from './fault-kind.js';
import { isFaultKind, kindOf, type FaultDetails } from './fault.js';
import type { TraceEvent } from '../trace/record.js';

/** The body of a `fault` event. It is not part of the digest. */
export interface FaultNote {
  /**
   * The sequence number of this fault injection. The events for the beginning and the end of the fault have the same
   * number.
   */
  readonly fault: number;
  readonly family: string;
  readonly nodes: readonly string[];
  /** At the beginning of a partition: the groups of nodes that can still communicate internally. */
  readonly groups?: readonly (readonly string[])[];
  /** At the beginning of a named partition: the name by which a later fault can heal it. */
  readonly name?: string;
  /** The fault's kind and its own fields, with names in place of selectors. `nodes` lists its targets. */
  readonly action?: FaultDetails;
  /** In place of `action`: the description of a manual action that is not a fault, such as delivering a message. */
  readonly manual?: string;
  /** With `manual`: the action's `do`, such as `delay`. A delay to an earlier time is `hasten`. */
  readonly manualKind?: string;
  /** With `manual`: the message to which the action applies, if there is one. */
  readonly message?: readonly [type: string, from: string, to: string];
}

type Fields = Readonly<Record<string, unknown>>;

/**
 * Returns the body of a `fault` event. The event may come from a file, so invalid fields are replaced, and `action` is
 * absent if the kind is unknown to this release.
 */
export function faultNoteOf({ id, body }: TraceEvent): FaultNote {
  const { fault, family, nodes, groups, name, action, manual, manualKind, message } = isRecord(body)
    ? body
    : ({} as Fields);
  const note = {
    fault: typeof fault === 'number' ? fault : -id,
    family: typeof family === 'string' ? family : 'fault',
    nodes: isNames(nodes) ? nodes : [],
    ...(Array.isArray(groups) && { groups: groups.filter(isNames) }),
    ...(typeof name === 'string' && { name }),
  };
  if (typeof manual === 'string') {
    const about = isNames(message) && message.length === 3 ? { message: message as [string, string, string] } : {};
    return { ...note, manual, ...(typeof manualKind === 'string' && { manualKind }), ...about };
  }
  return isAction(action) ? { ...note, action } : note;
}

function isAction(value: unknown): value is FaultDetails {
  if (!isRecord(value) || !isFaultKind(value['do'])) return false;
  return Object.entries(kindOf({ do: value['do'] }).fields).every(([key, field]) => fits(value[key], field));
}

/** Checks a value only as far as is needed to display it. */
function fits(value: unknown, { type, required }: FaultField): boolean {
  if (value === undefined) return required !== true;
  if (type === 'messageTypes') return isNames(value);
  if (type === 'selector') return isNames([value].flat());
  const isNested = type === 'linkRule' || type === 'partitionShape' || type === 'options' || type === 'distribution';
  return isNested === isRecord(value);
}

function isNames(value: unknown): value is string[] {
  return Array.isArray(value) && value.every((item) => typeof item === 'string');
}
