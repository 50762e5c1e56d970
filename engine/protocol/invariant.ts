import type { EndedOperation } from '../clients/final-reads-config.js';
import type { ElectionRule } from '../programs/election-rules.js';
import type { Micros } from '../time.js';
import type { NodeView, World } from './node.js';
import type { StateService } from './service.js';
import type { DeepReadonly, OptionsOf } from './shape.js';

/**
 * A safety property that must hold in every state of every run. An invariant keeps its own ghost state between checks,
 * which is called its memory. Each check receives the node that just changed, so its cost depends on what changed
 * rather than on the size of the system.
 */
export interface Invariant<P, Memory = unknown> {
  /** The property name under which violations are reported. */
  readonly name: string;
  /** The property in one sentence, for reports. */
  readonly says: string;
  /** The paper and section that state the property. */
  readonly source?: string;
  /** True if this is the protocol's main guarantee. A short report names it before the other invariants. */
  readonly isMain?: boolean;
  /**
   * For a property that no protocol can guarantee, the sentence with which the report of a violation says so.
   *
   * @internal
   */
  readonly impossibility?: string;
  /**
   * For a liveness property, the service that it demands of each node. It is the default of the protocol's `service`.
   *
   * @internal
   */
  readonly service?: StateService<P>;
  /** Creates the invariant's initial memory. It is called once per run, or once per group of nodes. Default: null */
  memory?(): Memory;
  /**
   * Called before the first check for each node that starts from the scenario's `state`. Use it to remember what the
   * state implies about the past, such as that its values were proposed. It must not read `node.volatile`.
   */
  given?(memory: Memory, node: NodeView<P>): void;
  /**
   * Updates the memory before each call of `afterStep`. Invariants that use the same `note` function share
   * one memory, and the function is called once for all of them.
   */
  note?(memory: Memory, node: NodeView<P>, world: World<P>): void;
  /**
   * Checks the invariant after a node has changed: after a step, after a sync if the invariant reads `synced`, and as
   * `whileDown` describes. An invariant that reads `world` is also called for the other running nodes.
   * @returns nothing if the invariant holds, or a message that names the offending nodes and values. The message is not
   *   part of the digest.
   */
  afterStep(memory: Memory, node: NodeView<P>, world: World<P>): string | null | undefined;
  /**
   * Whether `afterStep` is called for a node that has gone down, or whose disk or options change while it is down. By
   * default it is, but the call has no effect if it reads `node.volatile` or throws, or if the disk is damaged. With
   * true, every call counts, `volatile` is empty, and the node is also seen down during an upgrade. Of the invariants that
   * share a `note`, the first one decides.
   */
  readonly whileDown?: boolean;
  /**
   * True for an observer that must also see the steps of Byzantine nodes.
   *
   * @internal
   */
  readonly seesByzantine?: boolean;
  /**
   * True if the runtime does the checking, as for a SQL query, so that altering a node's state would prove nothing.
   *
   * @internal
   */
  readonly isCheckedByRuntime?: boolean;
  /**
   * If set, a failure is only a warning of this kind. It records no event, and the run continues.
   *
   * @internal
   */
  readonly warnsAs?: ElectionRule;
  /**
   * True if the run continues past the time of a violation before it reports it, as when other tests follow a failed
   * one. A run that ends at that time would report nothing.
   *
   * @internal
   */
  readonly isReportedLate?: boolean;
  /**
   * Checks the invariant once, when the run finishes normally. The return value has the same meaning as in `afterStep`.
   */
  atEnd?(memory: Memory, world: World<P>): string | null | undefined;
  /**
   * The time that `atEnd` needs between the last fault and the end of the run.
   *
   * @internal
   */
  readonly settlingTime?: Micros;
  /**
   * The part of `settlingTime` for which plans must allow, because the invariant asks for the rest in `overtime`.
   *
   * @internal
   */
  readonly usualSettlingTime?: Micros;
  /**
   * Called before `atEnd`. Returns the time for which the run must continue before it is asked again, or 0.
   *
   * @internal
   */
  overtime?(memory: Memory, world: World<P>): Micros;
  /** True if `atEnd` is the whole check. The runs that confirm a fix then also leave time for it after their faults. */
  readonly needsFullRun?: boolean;
  /** True if fuzzing may end runs after their recovery. That is faster, but only a few runs then call `atEnd`. */
  readonly allowsEarlyEnd?: boolean;
  /**
   * Checks a condition that must come to hold once the workload has stopped and all faults have healed. It is called
   * after doubling pauses, and only a message that it still returns after `recoveryMax` is a violation.
   *
   * @internal
   */
  afterRecovery?(memory: Memory, world: World<P>, operations: readonly EndedOperation[]): string | null | undefined;
  /** @internal */
  readonly recoveryMax?: Micros;
  /**
   * The number above which `$unique` begins, for an invariant that must tell the clients' values from the nodes' counters.
   *
   * @internal
   */
  readonly uniqueBase?: number;
  /** True if a run that does not check the invariant is undecided. A campaign then needs one run that checks it. */
  readonly isRequired?: boolean;
  /**
   * Disables the invariant when the protocol is configured in a way that does not guarantee it. If any node's options
   * disable the invariant, `afterStep` and `atEnd` are no longer called, and reports list it as not checked.
   * @returns the reason, such as `options.acks is "leader"`, or nothing if the invariant applies
   */
  disabled?(options: DeepReadonly<OptionsOf<P>>): string | null | undefined;
  /**
   * Called after the run to find out whether the invariant held vacuously, because it had nothing to check. If so,
   * reports list it as not checked. This does not affect the verdict.
   *
   * @returns the reason, such as `no order was confirmed`, or nothing if the invariant checked something.
   */
  vacuous?(memory: Memory, world: World<P>): string | null | undefined;
}

/**
 * Declares an invariant. The memory type is inferred from `memory`, and the protocol type from the context.
 * @example
 * ```ts
 * import { defineProtocol, invariant, ms, Simulation, type Invariant } from 'splitbrain';
 *
 * interface Lock {
 *   volatile: { holds: boolean };
 * }
 *
 * const mutualExclusion: Invariant<Lock> = invariant({
 *   name: 'Mutual Exclusion',
 *   says: 'At most one node holds the lock.',
 *   memory: () => new Set<string>(),
 *   afterStep(holders, node) {
 *     if (node.volatile.holds) holders.add(node.id);
 *     else holders.delete(node.id);
 *     return holders.size > 1 ? `${[...holders].join(' and ')} hold the lock` : null;
 *   },
 * });
 *
 * const protocol = defineProtocol<Lock>({
 *   name: 'broken-lock',
 *   volatile: () => ({ holds: true }),
 *   invariants: [mutualExclusion],
 * });
 * const { violations } = new Simulation({ protocol, nodes: 2, seed: '1', until: ms(1) }).run();
 * violations[0]?.message; // => 'n1 and n2 hold the lock'
 * ```
 */
export function invariant<P, Memory>(definition: Invariant<P, Memory>): Invariant<P>;
export function invariant(definition?: unknown): unknown {
  // The first starter of `new` calls `invariant<P>()({ … })`, and replaying its stored runs loads that code.
  return definition ?? invariant;
}
