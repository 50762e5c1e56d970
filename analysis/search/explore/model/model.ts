import { numbered } from '../../../../checkers/values.js';
import type { FairStep } from '../../../../engine/index.js';
import type { Scenario } from '../../../../harness/search-entry.js';
import type { Move, Reductions, Refutation } from '../transition-system.js';
import { ClientMoves } from './client-moves.js';
import type { ModelContext, Scheduling } from './context.js';
import type { Renaming } from './deep-copy.js';
import { declarationsOf } from './field-rules.js';
import { BudgetSlot } from './limits/budget.js';
import { ModelWorld } from './model-world.js';
import { HistoryMonitor } from './monitors/history-monitor.js';
import { InvariantMonitor } from './monitors/invariant-monitor.js';
import { ModelNetwork } from './network.js';
import { NodeMoves } from './node-moves.js';
import { ONE_INCARNATION } from './node-state.js';
import { cutBy, Operations } from './operations.js';
import { Parts, type PartTable } from './parts.js';
import type { Setup } from './setup.js';
import { silentStep, type PathStep } from './step.js';
import { renamingsOf } from './symmetry.js';
import { ModelRequests } from './workload.js';

/** The components of a model. Each owns some slots of the state, and contributes moves or updates. */
export class ExploredModel implements ModelContext {
  readonly parts: Parts;
  readonly operations: Operations;
  readonly workload: ModelRequests;
  readonly renamings: readonly Renaming[];
  readonly history: HistoryMonitor;
  readonly budget: BudgetSlot;
  readonly nodes: NodeMoves;
  readonly network: ModelNetwork;
  readonly clients: ClientMoves;
  readonly world: ModelWorld;
  readonly invariants: InvariantMonitor;
  /** Holds the number of ticks so far. Null if the protocol declares no clock. */
  readonly clock: { readonly table: PartTable<number>; readonly slot: number } | null = null;
  private readonly fairnessClasses = new Map<string, number>();

  /** @param standby the nodes that never run */
  constructor(
    scenario: Scenario,
    readonly setup: Setup,
    standby: ReadonlySet<string>,
    readonly reductions: Reductions = { symmetry: false, partialOrder: false, refuted: [] },
  ) {
    const declarations = declarationsOf(setup.protocol).filter(({ name }) => !reductions.refuted.includes(name));
    const parts = (this.parts = new Parts(declarations));
    const operations = (this.operations = new Operations(setup.nodes.count));
    this.workload = new ModelRequests(setup);
    this.renamings = renamingsOf(setup, this.workload);
    this.history = new HistoryMonitor(scenario);
    this.budget = new BudgetSlot(setup.bounds, parts, operations);
    this.nodes = new NodeMoves(this);
    this.network = new ModelNetwork(this);
    this.clients = new ClientMoves(this);
    this.world = new ModelWorld(setup, this.nodes.states, standby);
    this.invariants = new InvariantMonitor(this, this.world, this.nodes.states);
    if (setup.tickUs === null) return;
    const table = parts.define<number>({ name: 'clock', encode: String, moves: (ticks) => [this.tick(ticks)] });
    this.clock = { table, slot: operations.newSlot() };
  }

  /** Set if the search must start again, and count the crashes of each node. */
  get refutation(): Refutation | undefined {
    const needsCount = this.world.hasReadIncarnation && this.setup.declared.mergesIncarnations !== true;
    if (!needsCount || this.nodes.runner.countsIncarnations) return undefined;
    return { reductions: [ONE_INCARNATION], reason: 'an invariant reads incarnations' };
  }

  /**
   * Gives a step its own fairness class, if the protocol has liveness goals and the kind of step is fair.
   * @param kind null for a step that is always fair
   */
  fairness(kind: FairStep | null, key: string): Scheduling {
    if (this.setup.declared.eventually === undefined || (kind !== null && !this.isFair(kind))) return {};
    return { fairness: numbered(this.fairnessClasses, `${kind} ${key}`) };
  }

  /** Like `fairness`, for a step that ends a fault. Unless it is fair, a run may end without it. */
  repair(kind: 'restart' | 'reopen', key: string): Scheduling {
    return this.isFair(kind) ? this.fairness(kind, key) : { optional: true };
  }

  private isFair(kind: FairStep): boolean {
    return this.setup.declared.fair?.includes(kind) ?? true;
  }

  private tick(ticks: number): Move<PathStep> {
    const { setup, network } = this;
    const byUs = setup.tickUs!;
    const deadlines = network.deadlines(ticks * byUs);
    return {
      step: silentStep({ kind: 'tick', byUs }),
      source: this.clock!.table.intern(ticks + 1),
      ...deadlines,
      updates: [...this.nodes.tick(), ...deadlines.updates, ...this.invariants.recheck],
      ...(ticks >= setup.bounds.ticks && { outcome: cutBy('ticks') }),
      ...this.fairness(null, 'tick'),
    };
  }
}
