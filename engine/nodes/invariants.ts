import type { Endpoint, EventId } from '../kernel/numbers.js';
import { takeMemento, type Depth, type Restorable } from './memento.js';
import { asProtocolFault, ProtocolFault } from '../../base/errors.js';
import type { EndedOperation } from '../clients/final-reads-config.js';
import type { Kernel } from '../kernel/kernel.js';
import type { BrokenRule } from '../programs/election-rules.js';
import type { ElectionFacts } from '../protocol/electorate.js';
import { nodeKindOf } from '../protocol/node-kind.js';
import type { NodeView, World } from '../protocol/node.js';
import type { Invariant } from '../protocol/invariant.js';
import type { AnyProtocol } from '../protocol/protocol.js';
import type { Micros } from '../time.js';
import { NONE } from '../trace/log.js';
import type { NotChecked } from '../trace/record.js';
import { checkedBy, memoriesOf, type CheckedInvariant, type Family } from './checked-invariant.js';
import { READS, STATUS, TableWorld } from './nodes.js';
import { tryWhileDown } from './try-while-down.js';

/**
 * The number of abandoned checks in a row after which an invariant is no longer tried on nodes that are down. Each try
 * copies its memory, which may grow with the run.
 */
const ABANDONED_MAX = 3;
/** Repeating the checks of every node after every step would take quadratic time in a large cluster. */
const READERS_MAX = 9;

/** The reason why a run that ended early has not checked an invariant with `atEnd`. */
const STOPPED_BEFORE_FINAL_CHECK = 'the run stopped before its final check';

/** A group of nodes with its own invariants: an independent system, or one copy of a part. */
interface Group {
  readonly world: World<object>;
  readonly range: readonly [from: Endpoint, to: Endpoint];
  readonly part: string | undefined;
  /** Groups that run the same protocol share this list. */
  readonly checked: readonly CheckedInvariant[];
  /** The state (`Invariant.memory`) of each invariant in `checked`. */
  readonly memories: readonly unknown[];
  /**
   * The options object most recently passed to `Invariant.disabled`, cached to avoid repeating the call. Nodes usually
   * share one options object until an upgrade replaces it.
   */
  lastOptions: object | null;
}

/**
 * Checks a protocol's invariants whenever a `NodeView` changes: after a step, after a sync, and when a node goes down
 * or changes while it is down. Each invariant is reported at most once.
 */
export class Invariants implements Restorable {
  /**
   * True if the run was rewound to a snapshot that omits the invariants' accumulated state. Invariants are not checked
   * while this is set.
   */
  areStale = false;
  /** The list is replaced and never changed, so a run's result can share it. */
  brokenRules: readonly BrokenRule[] = [];
  /** True until every node has started from a given state, which must be complete before it is checked. */
  private isWaiting = false;
  private readonly exist: boolean;
  private all: readonly CheckedInvariant[] = [];
  private groups: readonly Group[] = [];
  /** The highest node that has taken a step. At first, nodes are up while they wait in order for their `onStart`. */
  private lastStarted = NONE;
  /** For a node, the other groups whose invariants have looked it up. */
  private watchers = new Map<Endpoint, readonly number[]>();
  /** The nodes whose latest check read other nodes, and so must be repeated when another node changes. */
  private readers = new Set<Endpoint>();
  /** For a node that is down, the reason why an invariant could not check the latest change of its disk. */
  private unseen = new Map<Endpoint, string>();

  constructor(
    private readonly protocol: AnyProtocol,
    private readonly kernel: Kernel,
    private readonly electionsOf: (group: number) => ElectionFacts,
  ) {
    this.exist = (protocol.invariants ?? []).length > 0;
  }

  /** True if there are invariants to check. */
  get any(): boolean {
    return this.exist && !this.areStale && !this.isWaiting;
  }

  /**
   * Creates the initial state of the invariants. This calls protocol code, so it is done during the run rather than in
   * the constructor.
   */
  begin(): void {
    const { nodes } = this.kernel;
    const { protocol } = this;
    const parts = protocol.system?.parts.map((part) => ({ ...part, count: part.copies.length }));
    const groups: Group[] = [];
    for (const { name, protocol: own, count } of parts ?? [{ name: undefined, protocol, count: nodes.groups.count }]) {
      const checked = checkedBy((own.invariants ?? []) as readonly Invariant<object>[], nodes.code);
      for (let i = 0; i < count; i++) {
        const index = groups.length;
        const range = nodes.groups.range(index);
        const world = new TableWorld(
          nodes,
          () => this.kernel.now,
          range,
          (node) => this.watch(node, index),
          this.electionsOf(index),
        );
        groups.push({
          world,
          range,
          part: name,
          checked,
          memories: memoriesOf(checked, nodes.code),
          lastOptions: null,
        });
      }
    }
    this.groups = groups;
    this.all = [...new Set(groups.flatMap(({ checked }) => checked))];
    groups.forEach((group, i) => {
      for (const options of new Set(nodes.options.slice(...nodes.groups.range(i)))) this.disableFor(group, options);
    });
  }

  /** Lets the memories begin with the given state, and suspends the checks until `checkGivenState`. */
  awaitGivenState(): void {
    const { nodes, config } = this.kernel;
    this.isWaiting = true;
    for (const id of config.givenState!.nodes.keys()) {
      const node = nodes.index(id);
      if (node < 0 || nodes.status[node] === STATUS.unborn) continue;
      const { checked, memories } = this.groupOf(node);
      checked.forEach(({ invariant, title }, i) =>
        nodes.code.call(title, () => invariant.given?.(memories[i], nodes.view(node))),
      );
    }
  }

  /** @param starts the `start` event of each node, or 0 */
  checkGivenState(starts: Int32Array): void {
    const { nodes, config, recorder } = this.kernel;
    const { impossibility, violations = impossibility === null ? [] : [impossibility] } = config.givenState!;
    this.isWaiting = false;
    this.lastStarted = starts.findLastIndex((start) => start !== 0);
    for (const { property, message } of violations) {
      recorder.recordViolation(property, message, NONE, this.kernel.events);
      for (const checked of this.all) checked.broken ||= checked.invariant.name === property;
    }
    starts.forEach((start, node) => {
      if (start === 0 || !this.any || recorder.stopping) return;
      if (nodes.isUp(node)) this.afterStep(node, start);
      else this.whileDown(node, start, true);
    });
  }

  private disableFor(group: Group, options: object): void {
    group.lastOptions = options;
    for (const checked of group.checked) {
      const { invariant, title } = checked;
      if (invariant.disabled === undefined) continue;
      checked.disabled ??= this.kernel.nodes.code.call(title, () => invariant.disabled!(options as never)) ?? null;
    }
  }

  private watch(node: Endpoint, group: number): void {
    const known = this.watchers.get(node) ?? [];
    if (!known.includes(group)) this.watchers.set(node, [...known, group]);
  }

  afterStep(node: Endpoint, event: EventId): void {
    if (node > this.lastStarted) this.lastStarted = node;
    // `whileDown` has already checked a node that halted during its step.
    if (!this.kernel.nodes.isUp(node)) return;
    if (this.unseen.size > 0) this.unseen.delete(node);
    this.checkAndNote(node, event, 0);
    if (this.readers.size > 0) this.checkReaders(node, event);
    if (this.watchers.size > 0) this.checkWatchers(node, event);
  }

  afterSync(node: Endpoint, event: EventId): void {
    if (!this.any || this.kernel.recorder.stopping) return;
    if (this.check(node, event, READS.synced)) this.readers.add(node);
    this.checkReaders(node, event);
    this.checkWatchers(node, event);
  }

  /** Checks a node that has gone down, or has changed while it is down, and the running nodes that may depend on it. */
  whileDown(node: Endpoint, event: EventId, syncedChanged: boolean): void {
    const { nodes, recorder } = this.kernel;
    const hasState = nodes.status[node] !== STATUS.unborn && nodes.durables[node] !== undefined;
    if (!this.any || recorder.stopping || !hasState || nodes.byzantine[node] === 1) return;
    const group = this.groupOf(node);
    for (const { invariant, family, notes } of group.checked) {
      const isFirstOfFamily = notes || invariant.note === undefined;
      const mayHaveWritten = nodes.haltedItself[node] === 1 || (syncedChanged && (family.reads & READS.synced) !== 0);
      if (isFirstOfFamily && (mayHaveWritten || family.abandoned < ABANDONED_MAX))
        this.checkDown(group, family, node, event, mayHaveWritten);
    }
    this.checkRunning(group, event);
    this.checkWatchers(node, event);
  }

  /** An upgrade takes no time, so only the invariants that set `whileDown` see the node before its `onStart`. */
  duringUpgrade(node: Endpoint, event: EventId): void {
    if (!this.any || this.kernel.recorder.stopping) return;
    const group = this.groupOf(node);
    for (const { invariant, family, notes } of group.checked) {
      const isFirstOfFamily = notes || invariant.note === undefined;
      if (isFirstOfFamily && invariant.whileDown === true) this.checkDown(group, family, node, event, false);
    }
  }

  private checkDown(group: Group, family: Family, node: Endpoint, event: EventId, mayHaveWritten: boolean): void {
    const { nodes } = this.kernel;
    const members = group.checked.filter((checked) => checked.family === family);
    const active = members.filter(({ broken, disabled }) => !broken && disabled === null);
    const { invariant: owner, title } = members[0]!;
    if (active.length === 0 || owner.whileDown === false || nodes.byzantine[node] === 1) return;
    if (owner.whileDown === true) return void this.check(node, event, 0, family);
    const memory = group.memories[group.checked.indexOf(members[0]!)];
    const call = (view: NodeView<object>): unknown[] => {
      owner.note?.(memory, view, group.world);
      return active.map(({ invariant }) => invariant.afterStep(memory, view, group.world));
    };
    // Only `onStart` can repair or reject damaged data, so damage is not yet a violation.
    const disk = nodes.disks[node]?.disk;
    const isDamaged = disk !== undefined && (disk.isDamaged || disk.isTorn);
    // The memories of programs' invariants may hold whole servers, and programs have no durable state to remember.
    const { canCopyState } = nodeKindOf(nodes.runtimes[node]!.protocol);
    let messages: unknown[] | undefined;
    if (family.abandoned < ABANDONED_MAX) {
      const undo = canCopyState ? takeMemento([[memory]], new Set([nodes]), 'whole') : null;
      messages = nodes.code.call(title, () => tryWhileDown(nodes.view(node), call));
      family.abandoned = messages === undefined ? family.abandoned + 1 : 0;
      if (messages === undefined || isDamaged) undo?.();
    }
    messages?.forEach((message, i) => {
      if (typeof message !== 'string') return;
      if (isDamaged) this.unseen.set(node, `its disk is damaged, and ${active[i]!.title} would fail on it`);
      else this.broke(active[i]!, node, event, message);
    });
    if (messages === undefined && mayHaveWritten && !isDamaged && Object.keys(nodes.durables[node]!).length > 0)
      this.unseen.set(node, `${active[0]!.title} needs a running node`);
  }

  /** For example, "no follower is ahead of me" is checked for the leader, but a follower's step can break it. */
  private checkReaders(changed: Endpoint, event: EventId): void {
    const { nodes, recorder, reportedNotChecked } = this.kernel;
    const [from, to] = this.groupOf(changed).range;
    if (to - from > READERS_MAX && this.readers.size > READERS_MAX) {
      reportedNotChecked.set('invariants of idle nodes', `those of more than ${READERS_MAX} nodes read other nodes`);
      return this.readers.clear();
    }
    for (const node of this.readers) {
      if (node === changed || node < from || node >= to || recorder.stopping) continue;
      if (nodes.isUp(node)) this.checkAndNote(node, event, READS.world);
      else if (!this.checkDownReader(node, event)) this.readers.delete(node);
    }
  }

  /** @returns true if the check has read other nodes again */
  private checkDownReader(node: Endpoint, event: EventId): boolean {
    const { nodes } = this.kernel;
    const group = this.groupOf(node);
    let reads = 0;
    for (const family of new Set(group.checked.map((checked) => checked.family))) {
      nodes.reads = 0;
      if ((family.reads & READS.world) !== 0) this.checkDown(group, family, node, event, false);
      reads |= nodes.reads;
    }
    return (reads & READS.world) !== 0;
  }

  private checkAndNote(node: Endpoint, event: EventId, reads: number): void {
    if (this.check(node, event, reads)) this.readers.add(node);
    else if (this.readers.size > 0) this.readers.delete(node);
  }

  private checkWatchers(node: Endpoint, event: EventId): void {
    for (const group of this.watchers.get(node) ?? []) this.checkRunning(this.groups[group]!, event);
  }

  /** Calls the invariants that read other nodes, for each running node of a group. */
  private checkRunning({ checked, range: [from, to] }: Group, event: EventId): void {
    if (checked.every(({ family }) => (family.reads & READS.world) === 0)) return;
    const { nodes, recorder } = this.kernel;
    for (let node = from; node < to && node <= this.lastStarted && !recorder.stopping; node++)
      if (nodes.isUp(node)) this.check(node, event, READS.world);
  }

  /** Returns a node's group, after disabling the invariants that the node's options rule out. */
  private groupOf(node: Endpoint): Group {
    const { groups, options } = this.kernel.nodes;
    const group = this.groups[groups.of(node)]!;
    if (options[node] !== group.lastOptions) this.disableFor(group, options[node]!);
    return group;
  }

  /**
   * Calls the invariants that have all the `READS` flags in `reads`, optionally only those of one family.
   * @returns true if one of them has related the node to others
   */
  private check(node: Endpoint, event: EventId, reads: number, only?: Family): boolean {
    const { nodes } = this.kernel;
    const { code } = nodes;
    const { checked: all, memories, world } = this.groupOf(node);
    const view = nodes.view(node);
    const before = code.enter(0);
    const isByzantine = nodes.byzantine[node] === 1;
    let allReads = 0;
    for (let i = 0; i < all.length; i++) {
      const checked = all[i]!;
      const { family } = checked;
      if ((family.reads & reads) !== reads || (only !== undefined && family !== only)) continue;
      if (isByzantine && checked.invariant.seesByzantine !== true) continue;
      const isSkipped = checked.broken || checked.disabled !== null;
      if (isSkipped && !checked.notes) continue;
      nodes.reads = 0;
      code.enter(checked.key);
      let message: string | null | undefined;
      try {
        if (checked.notes) checked.invariant.note!(memories[i], view, world);
        if (!isSkipped) message = checked.afterStep.call(checked.invariant, memories[i], view, world);
      } catch (error) {
        // The invariant may assume that the other nodes are up whenever its own node takes a step.
        if (reads !== READS.world) this.threw(checked, node, event, error);
      }
      family.reads |= nodes.reads;
      if (checked.usesNode) allReads |= nodes.reads;
      if (typeof message === 'string') this.broke(checked, node, event, message + this.startUpNote(node));
    }
    code.leave(before);
    return (allReads & READS.world) !== 0;
  }

  /** Warns if the invariant that has just failed may have mistaken a node's initial state for the result of `onStart`. */
  private startUpNote(node: Endpoint): string {
    const { nodes, now } = this.kernel;
    if (now > 0 || (nodes.reads & READS.world) === 0) return '';
    const [, to] = this.groupOf(node).range;
    const waiting = nodes.ids.slice(0, to).filter((_, other) => other > this.lastStarted && nodes.isUp(other));
    const hasOnStart = nodes.runtimes[node]!.protocol.onStart !== undefined;
    return hasOnStart && waiting.length > 0 ? ` (\`world\` includes ${waiting[0]}, whose onStart has not run yet)` : '';
  }

  /**
   * Returns each invariant's accumulated state, by invariant name. If several groups of nodes have an invariant, only
   * the first group's state is returned.
   */
  memories(): ReadonlyMap<string, unknown> {
    return new Map(this.all.map((checked) => [checked.invariant.name, this.statesOf(checked)[0]!.memory]));
  }

  /** Returns an invariant's state in each group that has the invariant. */
  private statesOf(checked: CheckedInvariant): { readonly memory: unknown; readonly world: World<object> }[] {
    return this.groups.flatMap(({ checked: list, memories, world }) =>
      list.includes(checked) ? [{ memory: memories[list.indexOf(checked)], world }] : [],
    );
  }

  save(depth: Depth): () => void {
    const { all, groups, exist, areStale, lastStarted, brokenRules } = this;
    const [watchers, readers, unseen] = [[...this.watchers], [...this.readers], [...this.unseen]];
    const families = all.map(({ family }) => ({ ...family }));
    const states = all.map(({ broken, disabled }) => ({ broken, disabled }));
    const remembers = exist && !areStale && depth === 'whole';
    const restoreMemories = remembers ? takeMemento([groups.map(({ memories }) => memories)], new Set(), depth) : null;
    return () => {
      this.all = all;
      this.groups = groups;
      this.lastStarted = lastStarted;
      this.brokenRules = brokenRules;
      this.watchers = new Map(watchers);
      this.readers = new Set(readers);
      this.unseen = new Map(unseen);
      all.forEach(({ family }, i) => Object.assign(family, families[i]));
      all.forEach((one, i) => Object.assign(one, states[i]));
      for (const group of groups) group.lastOptions = null;
      restoreMemories?.();
      this.areStale = exist && !remembers;
    };
  }

  /** Returns the longest time by which an invariant wants to postpone `atEnd`. */
  overtime(): Micros {
    let longest = 0;
    for (const { checked: all, memories, world } of this.groups)
      for (const [i, checked] of all.entries()) {
        const { invariant, broken, disabled } = checked;
        if (invariant.overtime === undefined || broken || disabled !== null) continue;
        this.callAtEnd(checked, () => void (longest = Math.max(longest, invariant.overtime!(memories[i], world))));
      }
    return longest;
  }

  atEnd(): void {
    for (const group of this.groups)
      group.checked.forEach((checked, i) => this.checkAtEnd(checked, group.memories[i], group));
  }

  /** Returns true if every `afterRecovery` holds. Otherwise, the last call of a run records the violations. */
  afterRecovery(operations: readonly EndedOperation[], isLast: boolean): boolean {
    const results = this.groups.flatMap(({ checked: all, memories, world, part }) =>
      all.map((checked, i) => {
        if (checked.broken || checked.disabled !== null) return true;
        const message = this.callAtEnd(checked, () =>
          checked.invariant.afterRecovery?.(memories[i], world, operations),
        );
        if (message !== null && isLast) this.brokeAtEnd(checked, message, part);
        return message === null;
      }),
    );
    return !results.includes(false);
  }

  /**
   * Returns the invariants that checked nothing during the run, each with the reason. `isFinished` is false if the run
   * ended early.
   */
  notChecked(isFinished: boolean): NotChecked[] {
    if (this.kernel.recorder.violations.length === 0) this.reportLimits();
    const noneHonest = this.kernel.nodes.byzantine.includes(0) ? null : 'no node remained honest';
    return this.all.flatMap((checked): NotChecked[] => {
      if (checked.broken) return [];
      const { name: check, atEnd } = checked.invariant;
      const whyOff = checked.disabled ?? noneHonest;
      const isCutOff = whyOff === null && !isFinished && atEnd !== undefined;
      if (isCutOff) return [{ check, reason: STOPPED_BEFORE_FINAL_CHECK, code: 'cut-off' }];
      const reason = whyOff ?? this.vacuity(checked);
      return reason === null ? [] : [{ check, reason }];
    });
  }

  /** Reports the states that no invariant could check, and the invariants that came with an upgrade. */
  private reportLimits(): void {
    const { nodes, reportedNotChecked } = this.kernel;
    for (const [node, why] of this.unseen)
      reportedNotChecked.set('the disk of a node that stayed down', `${nodes.ids[node]} did not restart: ${why}`);
    if (this.protocol.system !== undefined) return;
    const known = new Set(this.protocol.invariants?.map(({ name }) => name));
    for (const { protocol } of new Set(nodes.runtimes))
      for (const { name } of protocol.invariants ?? [])
        if (!known.has(name)) reportedNotChecked.set(name, "only the invariants of the scenario's first version run");
  }

  /**
   * Returns the reason why an invariant held vacuously, or null if it had something to check in at least one group of
   * nodes.
   */
  private vacuity(checked: CheckedInvariant): string | null {
    if (checked.invariant.vacuous === undefined) return null;
    let reason: string | null = null;
    for (const { memory, world } of this.statesOf(checked)) {
      reason = this.callAtEnd(checked, () => checked.invariant.vacuous!(memory, world));
      if (reason === null) break;
    }
    return reason;
  }

  private checkAtEnd(checked: CheckedInvariant, memory: unknown, { world, part }: Group): void {
    if (checked.broken || checked.disabled !== null) return;
    const message = this.callAtEnd(checked, () => checked.invariant.atEnd?.(memory, world));
    if (message !== null) this.brokeAtEnd(checked, message, part);
  }

  private brokeAtEnd(checked: CheckedInvariant, message: string, part: string | undefined): void {
    checked.broken = true;
    this.kernel.recorder.recordFinalViolation(checked.invariant.name, message, part);
  }

  private callAtEnd(checked: CheckedInvariant, hook: () => string | null | undefined): string | null {
    try {
      const answer = this.kernel.nodes.code.call(checked.title, hook);
      return typeof answer === 'string' ? answer : null;
    } catch (error) {
      this.threw(checked, NONE, this.kernel.events, error);
      return null;
    }
  }

  private threw(checked: CheckedInvariant, node: Endpoint, event: EventId, error: unknown): void {
    const fault = asProtocolFault(error, checked.title);
    if (!(fault instanceof ProtocolFault)) throw fault;
    checked.broken = true;
    this.kernel.recorder.recordThrown(fault, node, event);
  }

  private broke(checked: CheckedInvariant, node: Endpoint, event: EventId, message: string, part?: string): void {
    checked.broken = true;
    const { name, warnsAs: kind } = checked.invariant;
    const { recorder, nodes, now: time } = this.kernel;
    if (kind === undefined) recorder.recordViolation(name, message, node, event, [], part);
    else this.brokenRules = [...this.brokenRules, { kind, message, node: nodes.ids[node]!, time, event }];
  }
}
