import type { Endpoint, EventId } from '../kernel/numbers.js';
import { takeMemento, type Depth, type KeepsItsPast } from '../control/memento.js';
import { asProtocolFault, ProtocolFault } from '../errors.js';
import type { Kernel } from '../kernel/kernel.js';
import type { World } from '../protocol/node.js';
import type { AnyProtocol, Invariant } from '../protocol/protocol.js';
import type { ProtocolCode } from '../protocol/protocol-code.js';
import { NONE } from '../trace/log.js';
import { TableWorld } from './nodes.js';

interface Checked {
  readonly invariant: Invariant<object>;
  readonly afterStep: Invariant<object>['afterStep'];
  /** Is it the one that notes, for all that share its memory? */
  readonly notes: boolean;
  /** Its name in messages, and its key for the thread that watches this one. */
  readonly title: string;
  readonly key: number;
  broken: boolean;
}

/** A group of nodes, which is a system of its own. */
interface Group {
  readonly world: World<object>;
  /** What each invariant remembers of it, in their order. */
  readonly memories: readonly unknown[];
}

function checkedBy(invariants: readonly Invariant<object>[], code: ProtocolCode): Checked[] {
  const noting = new Set<unknown>();
  return invariants.map((invariant) => {
    const note: unknown = Reflect.get(invariant, 'note');
    const title = `the invariant "${invariant.name}"`;
    const notes = note !== undefined && !noting.has(note);
    if (notes) noting.add(note);
    return { invariant, afterStep: invariant.afterStep, title, key: code.keyOf(title), broken: false, notes };
  });
}

/** Invariants with the same `note` share one memory. */
function memoriesOf(all: readonly Checked[], code: ProtocolCode): unknown[] {
  const shared = new Map<unknown, unknown>();
  return all.map(({ invariant, title, notes }) => {
    const note: unknown = Reflect.get(invariant, 'note');
    if (note !== undefined && !notes) return shared.get(note);
    const memory = code.call(title, () => invariant.memory());
    if (notes) shared.set(note, memory);
    return memory;
  });
}

/** Checks a protocol's invariants as the run goes. Each is told once. */
export class Invariants implements KeepsItsPast {
  /** Has the run gone back to a place for which their memories are not known? Then they are not checked. */
  areBehind = false;
  private readonly exist: boolean;
  private all: readonly Checked[] = [];
  private groups: readonly Group[] = [];

  constructor(
    private readonly protocol: AnyProtocol,
    private readonly kernel: Kernel,
  ) {
    this.exist = (protocol.invariants ?? []).length > 0;
  }

  /** Is there anything to check? */
  get any(): boolean {
    return this.exist && !this.areBehind;
  }

  /** Makes their memories: a part of the run, as that is protocol code too. */
  begin(): void {
    const invariants = (this.protocol.invariants ?? []) as readonly Invariant<object>[];
    const { nodes } = this.kernel;
    this.all = checkedBy(invariants, nodes.code);
    this.groups = Array.from({ length: nodes.groups.count }, (_, group) => ({
      world: new TableWorld(nodes, () => this.kernel.now, nodes.groups.range(group)),
      memories: memoriesOf(this.all, nodes.code),
    }));
  }

  afterStep(node: Endpoint, event: EventId): void {
    // A node that stopped in its step has no volatile state to look at; what it made durable shows when it starts again.
    if (!this.kernel.nodes.isUp(node)) return;
    const view = this.kernel.nodes.view(node);
    const { code, groups } = this.kernel.nodes;
    const { all } = this;
    const { memories, world } = this.groups[groups.of(node)]!;
    const before = code.enter(0);
    for (let i = 0; i < all.length; i++) {
      const checked = all[i]!;
      if (checked.broken && !checked.notes) continue;
      code.enter(checked.key);
      let message: string | null | undefined;
      try {
        if (checked.notes) checked.invariant.note!(memories[i], view, world);
        if (checked.broken) continue;
        message = checked.afterStep.call(checked.invariant, memories[i], view, world);
      } catch (error) {
        this.threw(checked, node, event, error);
        continue;
      }
      if (typeof message === 'string') this.broke(checked, node, event, message);
    }
    code.leave(before);
  }

  /** What each invariant remembers now, by its name; of several groups of nodes, for the first. */
  memories(): ReadonlyMap<string, unknown> {
    return new Map(this.all.map(({ invariant }, i) => [invariant.name, this.groups[0]!.memories[i]]));
  }

  save(depth: Depth): () => void {
    const { all, groups, exist, areBehind } = this;
    const broken = all.map((one) => one.broken);
    const remembers = exist && !areBehind && depth === 'whole';
    const restoreMemories = remembers ? takeMemento([groups.map(({ memories }) => memories)], new Set(), depth) : null;
    return () => {
      this.all = all;
      this.groups = groups;
      all.forEach((one, i) => (one.broken = broken[i]!));
      restoreMemories?.();
      this.areBehind = exist && !remembers;
    };
  }

  atEnd(): void {
    for (const { memories, world } of this.groups)
      this.all.forEach((checked, i) => this.judgeEnd(checked, memories[i], world));
  }

  private judgeEnd(checked: Checked, memory: unknown, world: World<object>): void {
    if (checked.broken) return;
    let message: string | null | undefined;
    try {
      message = this.kernel.nodes.code.call(checked.title, () => checked.invariant.atEnd?.(memory, world));
    } catch (error) {
      this.threw(checked, NONE, this.kernel.events, error);
      return;
    }
    if (typeof message === 'string') this.broke(checked, NONE, this.kernel.events, message);
  }

  private threw(checked: Checked, node: Endpoint, event: EventId, error: unknown): void {
    const fault = asProtocolFault(error, checked.title);
    if (!(fault instanceof ProtocolFault)) throw fault;
    checked.broken = true;
    this.kernel.recorder.recordViolation(fault.property, fault.message, node, event);
  }

  private broke(checked: Checked, node: Endpoint, event: EventId, message: string): void {
    checked.broken = true;
    this.kernel.recorder.recordViolation(checked.invariant.name, message, node, event);
  }
}
