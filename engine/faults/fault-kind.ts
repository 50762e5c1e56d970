import type { Endpoint, EventId } from '../kernel/numbers.js';
import type { PlannedChange, WantedChange } from '../membership/membership-config.js';
import type { OpenConnection } from '../network/connections.js';
import type { Partition, InjectionContext } from '../network/partition.js';
import type { Micros } from '../time.js';
import type { EndFault, FaultControls } from './fault-controls.js';
import type { FaultFamily } from '../protocol/fault-model.js';
import type { NodeSelector } from '../selectors/node-selector.js';

/**
 * A kind of fault. Each file in `kinds/` exports one, and the file's name is the value of the fault's `do` key.
 * `Fields` are the kind's own keys, without `do`, `target` and the keys that say when the fault is injected.
 */
export type FaultKind<Fields = object> = NodeFaultKind<Fields> | NetworkFaultKind<Fields>;

/** A kind that applies to each node that the fault's `target` selects. */
export interface NodeFaultKind<Fields = object> extends CommonKind<Fields> {
  /** Describes the fault in the trace. Stored traces are compared with it. Default: the kind's name, then the nodes. */
  sentence?(fault: Fields, nodes: string): string;
  /** True if the node stops serving, so that a `survivable` plan counts it as failed. */
  disables?(fault: Fields): boolean;
  /** Set if the node restarts at once, without its volatile state. */
  readonly restarts?: true;
  /** Set if the node's process dies at once, so that the fault can interrupt a step at a system call. */
  readonly kills?: true;
  begin(fault: Fields, node: Endpoint, event: EventId, run: FaultControls, prolong: Prolong): EndFault;
}

/**
 * Keeps a fault from ending until the returned function has been called, for a fault whose length depends on the node.
 * Such a fault ends even if it has no `for`.
 */
type Prolong = () => () => void;

/** A kind that has no `target`, and resolves its own selectors. */
export interface NetworkFaultKind<Fields = object> extends CommonKind<Fields> {
  /** Resolves the fault's selectors, and changes nothing yet: the driver may still skip the fault. */
  prepare(fault: Fields, context: NetworkContext): PreparedFault;
}

export interface NetworkContext extends InjectionContext {
  /** True if a message has triggered the fault. */
  readonly hasMessage: boolean;
  /** Lists both directions of each open connection, beginning with the one that a fault should prefer. */
  readonly connections: () => readonly OpenConnection[];
  /** Returns undefined if no such change of membership is possible now. */
  readonly planChange: (wanted: WantedChange) => PlannedChange | undefined;
}

export interface PreparedFault {
  /** Describes the fault in the trace. Stored traces are compared with it. */
  readonly sentence: string;
  readonly endpoints: readonly Endpoint[];
  /** The fields that hold selectors, with names in place of them. */
  readonly resolved: object;
  /** If a selector matches nothing, the sentence with which the fault is skipped. */
  readonly unmatched?: string | false;
  readonly partition?: Partition;
  begin(event: EventId, run: FaultControls, prolong: Prolong): EndFault;
}

interface CommonKind<Fields> {
  readonly family: FaultFamily;
  /** The scenario schema is built from these, in this order. */
  readonly fields: Readonly<Record<keyof Fields, FaultField> & Record<string, FaultField>>;
  /** True if a fault without `for` stays in effect. By default a fault is instantaneous. */
  lasts?(fault: Fields): boolean;
  /** True if `for` has an effect, although the fault does not last without it. */
  usesDuration?(fault: Fields): boolean;
  /** The reason why `for` has had no effect in a run, if no injection has left anything to undo. */
  readonly nothingToUndo?: string;
  /**
   * Returns, for each of the kind's own fields that can be without effect, the reason why it is, or false. The field
   * `do` stands for the whole fault.
   */
  ignores?(fault: Fields, context: FieldContext): Readonly<Record<string, string | false>>;
  /** True if the fault ends an earlier one on the same target, as that one's `for` would. */
  undoes?(fault: Fields, earlier: { readonly do: string; readonly name?: string }): boolean;
  /** Set if the kind only brings nodes or links into service, so that it does not count as a fault. */
  readonly repairs?: true;
  /** Set if the kind has no effect on nodes that exchange datagrams. */
  readonly needsConnections?: true;
  /** Set if the kind has no effect on perfect disks, although it is not of the family `disk`. */
  readonly needsDisks?: true;
  /** Set if a fault at time 0 begins before the nodes' `onStart`, and so also affects the messages that it sends. */
  readonly precedesStart?: true;
  /**
   * Narrates the fault in the visualizer, with its selectors resolved. Default: the sentence. Null if the nodes record
   * events of their own, such as `crash`, which are narrated instead.
   */
  readonly caption?: ((fault: Fields, context: CaptionContext) => string) | null;
  /**
   * Draws the fields for the fuzzer. A kind that no strategy names is drawn only if the scenario lists it in
   * `swarm.kinds`.
   */
  draw?(context: DrawContext): Fields;
  /**
   * Returns changes for the shrinker to try, simplest first. Each must be strictly simpler, or shrinking would not end.
   * @param rounder returns nearby times with fewer significant digits
   */
  simplify?(fault: Fields, rounder: (us: Micros) => Micros[]): Partial<Fields>[];
}

/** The facts about a system that decide whether a field has an effect. */
export interface FieldContext {
  readonly plan: readonly { readonly do: string; readonly name?: string }[];
  readonly hasPrograms: boolean;
  readonly hasDisks: boolean;
  /** True if some messages between nodes may travel as datagrams, or on connections. */
  readonly hasDatagrams: boolean;
  readonly hasConnections: boolean;
}

export interface FaultField {
  /** A named type, a list of the valid strings, or a range of numbers. */
  readonly type: FieldType | readonly string[] | { readonly min: number; readonly max: number };
  readonly required?: true;
  /** The text that editors show for the field. */
  readonly description?: string;
}

export type FieldType =
  | 'boolean'
  | 'name'
  | 'count'
  | 'duration'
  | 'signedDuration'
  | 'distribution'
  | 'selector'
  | 'messageTypes'
  | 'options'
  | 'linkRule'
  | 'partitionShape';

interface CaptionContext {
  readonly nodes: readonly string[];
  readonly isEnd: boolean;
  /** Lists names in prose: `n1, n2 and n3`. */
  readonly listed: (names: readonly string[]) => string;
}

interface DrawContext {
  readonly random: {
    chance(probability: number): boolean;
    integer(min: number, max: number): number;
    logUniform(min: number, max: number): number;
    pick<T>(items: readonly T[]): T;
    weighted<T>(items: readonly (readonly [weight: number, item: T])[]): T;
  };
  /** The nodes that the fault aims at. */
  readonly target: NodeSelector;
  /** The types of the messages between nodes. */
  readonly types: readonly string[];
  /** The time scale of a node's own work, such as a disk sync. */
  readonly workTime: Micros;
}
