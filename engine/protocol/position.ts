import { formatValue } from '../content/format-plain.js';

/** A replica's position in a log whose membership can change. See `Protocol.position`. */
export interface ReplicaPosition {
  /** The index of the last entry that the replica has applied. */
  readonly index: number;
  /**
   * The nodes that must follow the log as far as this replica knows, including learners. A removed node may never learn
   * of its removal, so a node need not catch up if a replica that is ahead of it does not list it.
   */
  readonly members?: readonly string[];
  /** The members that count towards a majority. The fuzzer expects no service if most stay down. Default: `members`. */
  readonly voters?: readonly string[];
}

/** @throws TypeError if `Protocol.position` has returned anything but a position or null */
export function checkedPosition(given: number | ReplicaPosition | null): ReplicaPosition | null {
  if (given === null) return null;
  const position = typeof given === 'object' ? given : { index: given };
  const { index, members = [], voters = [] } = position;
  if (Number.isFinite(index) && Array.isArray(members) && Array.isArray(voters)) return position;
  throw new TypeError(`expected a number, { index, members } or null as the position, got ${formatValue(given)}`);
}
