import type { Action, Fault, FaultFamily, Micros, NodeSelector, Trigger } from '../../../../engine/index.js';
import type { Frame } from '../frame.js';

/** One fault, or a few that belong together. A schedule decides where and when it is made, and for how long. */
export interface Move {
  readonly families: readonly FaultFamily[];
  /** A further requirement, apart from the families. */
  applies?(frame: Frame): boolean;
  /** Set for a move that ends while the messages from before it, and the replies to them, are still in flight. */
  readonly isInstant?: true;
  /** Makes the move's own random choices. */
  draw(site: Site, frame: Frame): Pattern;
}

/** The nodes and the messages at which a schedule aims a move. */
export interface Site {
  /** The victims. A random selector is resolved again for each fault. */
  readonly target: NodeSelector;
  /** One definite victim, for a move with several faults. It may be `subject`. */
  readonly node: string;
  /** The other end of the links that the move disturbs. */
  readonly peer: NodeSelector;
  /** The types of the messages that the move singles out. Default: all messages. */
  readonly types?: readonly string[];
  /** The length of an instant restart. */
  readonly downtime: Micros;
}

/** Returns the faults of a move that has the given duration. */
export type Pattern = (lasts: Micros) => readonly Part[];

/** One fault of a move. Its times are relative to the start of the move. */
export interface Part {
  readonly action: Action;
  readonly offset: Micros;
  readonly lasts: Micros;
  /** Injects the fault after each such event in the period that begins at `offset`, instead of once. */
  readonly upon?: { readonly event: Trigger; readonly within: Micros };
}

/** Returns the pattern of faults that all last as long as their move. */
export function together(...actions: readonly Action[]): Pattern {
  return (lasts) => actions.map((action) => ({ action, offset: 0, lasts }));
}

/** Returns a part's action with its duration, unless that would have no effect or undo a jump that is meant to stay. */
export function faultOfPart({ action, lasts }: Part): Fault {
  const isJump = action.do === 'clock' && action.driftPpm === undefined;
  const hasNoDuration = isJump || action.do === 'restart' || action.do === 'reset';
  return hasNoDuration ? action : { ...action, for: lasts };
}

export function cutOff(side: NodeSelector): Action {
  return { do: 'partition', shape: { groups: [side, { not: side }] } };
}

/** Selects the frame's remaining nodes. */
export function othersThan(side: NodeSelector, { nodes, hasOtherNodes }: Frame): NodeSelector {
  return { not: hasOtherNodes ? [side, { not: nodes }] : side };
}
