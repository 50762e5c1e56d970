import { UsageError } from '../../base/errors.js';
import type { SystemCall } from '../programs/system-calls.js';
import type { Micros } from '../time.js';
import type { FaultKind, NodeFaultKind } from './fault-kind.js';
import type { FaultFamily } from '../protocol/fault-model.js';
import { FAULT_KINDS } from './kinds/index.js';
import type { NodeSelector } from '../selectors/node-selector.js';

type Kinds = typeof FAULT_KINDS;
/** The name of a kind of fault, which is the value of a fault's `do` key. */
export type FaultKindName = keyof Kinds;

/** Both types distribute over `Name`, so they give a union with one member per kind. */
type DetailsOf<Name> = Name extends FaultKindName
  ? Kinds[Name] extends FaultKind<infer Fields>
    ? Merged<{ readonly do: Name } & Fields>
    : never
  : never;
type ActionOf<Name> = Name extends FaultKindName
  ? Kinds[Name] extends Pick<NodeFaultKind<never>, 'begin'>
    ? Merged<DetailsOf<Name> & { readonly target: NodeSelector }>
    : DetailsOf<Name>
  : never;
/** Merges an intersection into one object type, which editors can show. */
type Merged<T> = { [Key in keyof T]: T[Key] } & {};

/** An `Action` without its target: the kind of fault and its own fields. */
export type FaultDetails = DetailsOf<FaultKindName>;

/**
 * The action of a fault. `do` selects the kind, and the other fields specify the affected nodes or links. The section
 * "Faults" of the scenario reference lists the kinds and their fields.
 */
export type Action = ActionOf<FaultKindName>;

/** Triggers a fault on a protocol event: a mark, a send, a delivery or the system call of a program. */
export interface Trigger {
  /** The name of a mark. The fault triggers when a node records this mark with `node.mark`. `*` matches any mark. */
  readonly mark?: string;
  /** A message type. The fault triggers when such a message is sent. */
  readonly sent?: string;
  /** A message type. The fault triggers when such a message is handled. */
  readonly delivered?: string;
  /**
   * A kind of system call, or `*` for any. The fault triggers when a program is about to make such a call. If it crashes
   * or restarts that node at once, the call and the rest of its step do not happen.
   */
  readonly systemCall?: SystemCall | '*';
  /** With `systemCall`: counts only calls that change a file with this name, in which `*` stands for any characters. */
  readonly file?: string;
  /** With `systemCall`: counts only the calls of nodes that have recorded this mark since `from`. */
  readonly afterMark?: string;
  /** Counts only events at these nodes. */
  readonly node?: NodeSelector;
  /** Counts only messages sent to or received from these nodes. */
  readonly peer?: NodeSelector;
  /** The first matching event that triggers the fault, counting from 1. Earlier matches are ignored. Default 1. */
  readonly nth?: number;
  /** Ignores events before this time. */
  readonly from?: Micros;
  /** Ignores events after this time. */
  readonly until?: Micros;
}

/** One entry of a fault plan: an action, and when to inject it. */
export type Fault = Action & {
  /** The time of injection. Default 0. */
  readonly at?: Micros;
  /** Injects the fault on this event instead of at a fixed time. */
  readonly when?: Trigger;
  /** An extra delay after `at` or `when`. */
  readonly after?: Micros;
  /**
   * Ends the fault after this duration: for example, a crashed node restarts or a partition heals. By default, the
   * fault is permanent.
   */
  readonly for?: Micros;
  /**
   * The number of injections. A timed fault is repeated at the interval `every`, and a triggered fault is injected once
   * per trigger event. Selectors are resolved again each time. Default 1, but a timed fault with `every` is repeated
   * until the run ends.
   */
  readonly times?: number;
  /** The interval between repeated injections of a timed fault. */
  readonly every?: Micros;
  /**
   * Injects the fault into one node of its target at a time. Each node's turn comes this long after the fault has ended
   * at the previous node. By default, all nodes are affected at once.
   */
  readonly rolling?: Micros;
};

/**
 * An entry of the `faults` of a `Simulation`.
 * @example
 * ```ts
 * import { defineProtocol, ms, Simulation, type FaultInput } from 'splitbrain';
 *
 * const protocol = defineProtocol({ name: 'idle' });
 * const faults: FaultInput[] = [
 *   { do: 'crash', target: 'n1', at: ms(100), for: ms(50), times: 2, every: ms(200) },
 *   { do: 'partition', shape: { isolate: 'n2' }, at: ms(500), for: ms(100) },
 * ];
 * new Simulation({ protocol, nodes: 3, seed: '1', until: ms(1000), faults }).run().strikes; // => [2, 1]
 * ```
 */
export type FaultInput = Fault;

export const FAULT_KIND_NAMES = Object.keys(FAULT_KINDS) as readonly FaultKindName[];

const KINDS_BY_NAME = new Map<unknown, FaultKind>(Object.entries(FAULT_KINDS) as [string, FaultKind][]);

export function isFaultKind(name: unknown): name is FaultKindName {
  return KINDS_BY_NAME.has(name);
}

/** @throws UsageError if there is no such kind */
export function kindOf({ do: name }: { readonly do: string }): FaultKind {
  const kind = KINDS_BY_NAME.get(name);
  if (kind !== undefined) return kind;
  const known = `known kinds: ${FAULT_KIND_NAMES.join(', ')}`;
  throw new UsageError('fault-plan', `unknown kind of fault ${JSON.stringify(name)}`, known);
}

/** Returns the family that a fault belongs to. */
export function familyOf(action: Action): FaultFamily {
  return kindOf(action).family;
}

/** True if the fault can change the options or the version that its nodes run. */
export function mayUpgrade<One extends { readonly do: string }>(
  fault: One,
): fault is Extract<One, { do: 'upgrade' | 'shutdown' }> {
  return 'version' in kindOf(fault).fields;
}

/** True if the fault stays in effect, and has no duration that ends it. */
export function isEndless(fault: FaultDetails & { readonly for?: Micros }): boolean {
  return fault.for === undefined && kindOf(fault).lasts?.(fault) === true;
}

/** True if the fault has an interval, and no limit on its repetitions. */
export function repeatsUntilEnd({ when, times, every = 0 }: Fault): boolean {
  return when === undefined && times === undefined && every > 0;
}

/** Returns the number of injections that a fault plans for a run that ends at `until`. */
export function timesOf(fault: Fault, until: Micros): number {
  const { at = 0, after = 0, times = 1, every = 0 } = fault;
  return repeatsUntilEnd(fault) ? Math.max(1, Math.ceil((until - at - after) / every)) : times;
}

/** True if the fault has no effect on perfect disks. */
export function needsDisks(fault: { readonly do: string }): boolean {
  const kind = kindOf(fault);
  return kind.family === 'disk' || kind.needsDisks === true;
}

export function isWipe(fault: FaultDetails): boolean {
  return fault.do === 'crash' && fault.disk === 'wiped';
}

export function isPermanentCrash(fault: Fault): boolean {
  return fault.do === 'crash' && isEndless(fault);
}

/** True if the plan has a `replace` fault. The members are then the nodes that have started and have not been stopped. */
export function replacesMembers({ faults = [] }: { readonly faults?: readonly Fault[] }): boolean {
  return faults.some((fault) => fault.do === 'replace');
}
