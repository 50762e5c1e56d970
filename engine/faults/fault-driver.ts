import type { Endpoint, EventId } from '../kernel/numbers.js';
import { familyOf, type Fault } from './fault.js';
import { describeFault, describeLinkRule } from './fault-sentence.js';
import type { FaultNote } from '../trace/record.js';
import { CALL } from '../kernel/events.js';
import type { Kernel } from '../kernel/kernel.js';
import type { Lifecycle } from '../nodes/lifecycle.js';
import type { ScopedRule } from '../network/links.js';
import type { MessageSender } from '../network/message-sender.js';
import type { NodeTimers } from '../nodes/node-timers.js';
import { NodeFaults, type End } from './node-faults.js';
import { MissingRoles, type IdleFault } from './idle-fault.js';
import { makePartition, type Partition } from '../network/partition.js';
import type { World } from '../protocol/node.js';
import type { Plain } from '../protocol/shape.js';
import type { Runtime } from '../protocol/runtime.js';
import type { Micros } from '../time.js';
import { NONE } from '../trace/log.js';
import { namesOf, struckFault } from './injected-fault.js';
import { Survival } from './survival.js';
import { Triggers } from './triggers.js';
import { ascending, resolveWhom, type WhomContext } from './resolve-target.js';

/** A fault that has been injected. */
interface Injection {
  readonly event: EventId;
  readonly sentence: string;
  readonly nodes: readonly number[];
  /** The fault's selector fields, resolved to names at the time of injection. */
  readonly meant: object;
  readonly end: End;
}

export interface FaultDriverOptions {
  readonly faults: readonly Fault[];
  readonly zones: Readonly<Record<string, readonly string[]>>;
  readonly versions: Readonly<Record<string, Runtime>>;
  readonly survivable: boolean;
}

/** Executes a fault plan: injects each fault at its time or trigger event, and ends it when its duration has passed. */
export class FaultDriver {
  private readonly triggers: Triggers;
  private readonly partitions: Partition[] = [];
  private readonly survival: Survival;
  private readonly nodeFaults: NodeFaults;
  private strikes = 0;
  /** The plan indices of faults whose time or trigger occurred. */
  private readonly tried = new Set<number>();
  /** The plan indices of faults that matched at least one node or link. */
  private readonly struck = new Set<number>();
  /**
   * The number of times each fault was injected, by its index in the plan. Injections that were skipped to keep a
   * majority of nodes available are not counted.
   */
  readonly injectionCounts: number[];
  /** Every injection so far, as a fault with a fixed time and named targets. */
  readonly struckFaults: Fault[] = [];
  private readonly missing = new MissingRoles();
  /** The time at which the last fault began or ended. */
  quietSince: Micros = 0;

  constructor(
    private readonly kernel: Kernel,
    private readonly lifecycle: Lifecycle,
    private readonly sender: MessageSender,
    timers: NodeTimers,
    world: World<object>,
    private readonly options: FaultDriverOptions,
  ) {
    this.survival = new Survival(kernel, world);
    this.nodeFaults = new NodeFaults(kernel, lifecycle, timers, this.survival, options.versions);
    this.injectionCounts = options.faults.map(() => 0);
    this.triggers = new Triggers(kernel, options.faults, (node, peer) => this.context('trigger', node, peer));
    options.faults.forEach((fault, number) => this.plan(fault, number));
  }

  /** Returns the faults that were never injected. */
  idle(): IdleFault[] {
    return this.options.faults.flatMap((fault, number) => {
      const waited = this.triggers.of(number);
      if (this.struck.has(number) || (waited === undefined && (fault.at ?? 0) + (fault.after ?? 0) > this.kernel.now))
        return [];
      const stage = this.tried.has(number) ? 'nobody' : waited?.left === (fault.times ?? 1) ? 'waiting' : 'ahead';
      return [{ fault, number, came: waited?.came ?? null, stage, ...this.missing.summary() }];
    });
  }

  /** Injects the faults triggered by the step that just ended. */
  flush(): void {
    if (this.triggers.fired.length > 0) this.injectTriggered();
  }

  private injectTriggered(): void {
    const { fired } = this.triggers;
    while (fired.length > 0) {
      for (const { fault, number, subject, peer, event } of fired.splice(0)) {
        const after = fault.after ?? 0;
        if (after === 0) this.inject(fault, number, event, subject, peer);
        else this.begins(this.kernel.now + after, event, () => this.inject(fault, number, event, subject, peer));
      }
    }
  }

  private plan(fault: Fault, number: number): void {
    if (fault.when !== undefined) return;
    const times = fault.times ?? 1;
    const first = (fault.at ?? 0) + (fault.after ?? 0);
    for (let i = 0; i < times; i++) {
      this.begins(first + i * (fault.every ?? 0), 0, () => this.inject(fault, number, 0, NONE, NONE));
    }
  }

  private begins(at: Micros, cause: EventId, injection: () => void): void {
    this.kernel.call(at, cause, CALL.faultBegins, NONE, injection);
  }

  /**
   * Injects a fault immediately, even if no majority of nodes remains available.
   * @param scope the scope for the fault's random choices, such as how to split the nodes
   * @returns null on success, or the reason why nothing was injected
   */
  injectManually(fault: Fault, scope: string): string | null {
    const injection = ++this.strikes;
    const began = this.begin(fault, injection, 0, this.context(scope, NONE, NONE), false);
    if (typeof began === 'string') return `${fault.do}: the selector matches no node`;
    this.endLater(fault, injection, began);
    return null;
  }

  /** Records a manual action that is not a fault, such as delivering a message. */
  recordManualAction(sentence: string, endpoints: readonly number[]): void {
    this.note('begin', ++this.strikes, { do: 'link', rule: {} }, sentence, endpoints, 0);
  }

  private inject(fault: Fault, number: number, cause: EventId, subject: Endpoint, peer: Endpoint): void {
    const injection = ++this.strikes;
    this.tried.add(number);
    const context = this.context(`${number + 1}`, subject, peer);
    const began = this.begin(fault, injection, cause, context, this.options.survivable);
    if (began !== 'nobody') this.struck.add(number);
    if (began === 'nobody' || began === 'spared') return;
    this.injectionCounts[number]!++;
    // A triggered fault is injected after its trigger and any earlier events at the same instant. Record its time as 1
    // µs later, so that it still comes after those events when it is replayed at a fixed time.
    const at = this.kernel.now + (cause === 0 ? 0 : 1);
    this.struckFaults.push(struckFault(fault, at, began.meant));
    this.endLater(fault, injection, began);
  }

  private endLater(fault: Fault, injection: number, began: Injection): void {
    if (fault.for === undefined) return;
    this.kernel.call(this.kernel.now + fault.for, began.event, CALL.faultEnds, NONE, () => {
      const event = this.note('end', injection, fault, began.sentence, began.nodes, began.event);
      began.end?.(event);
    });
  }

  /** @param keepsMajority true if a majority must stay available */
  private begin(
    fault: Fault,
    injection: number,
    cause: EventId,
    context: WhomContext,
    keepsMajority: boolean,
  ): Injection | 'nobody' | 'spared' {
    if (fault.do === 'partition') return this.beginPartition(fault, injection, cause, context, keepsMajority);
    if (fault.do === 'heal') return this.heal(fault, injection, cause);
    if (fault.do === 'link') return this.beginLink(fault, injection, cause, context);
    const asked = resolveWhom(fault.whom, context).filter((index) => index < this.kernel.nodes.count);
    const nodes = keepsMajority ? this.survival.allowed(fault, asked) : asked;
    if (nodes.length < asked.length) {
      this.note(
        'skipped',
        injection,
        fault,
        `${describeFault(fault, this.names(asked))} is left out: no majority would be left`,
        asked,
        cause,
      );
    }
    if (asked.length === 0) {
      this.note('skipped', injection, fault, `${fault.do}: nobody there to strike`, [], cause);
      return 'nobody';
    }
    if (nodes.length === 0) return 'spared';
    const sentence = describeFault(fault, this.names(nodes));
    const event = this.note('begin', injection, fault, sentence, nodes, cause);
    const ends = nodes.map((node) => this.nodeFaults.begin(node, fault, event));
    const meant = { whom: namesOf(this.names(nodes)) };
    return { event, sentence, nodes, meant, end: (at) => ends.forEach((end) => end?.(at)) };
  }

  private beginPartition(
    fault: Extract<Fault, { do: 'partition' }>,
    injection: number,
    cause: EventId,
    context: WhomContext,
    keepsMajority: boolean,
  ): Injection | 'nobody' | 'spared' {
    const { kernel } = this;
    const partition = makePartition(fault.shape, fault.name ?? 'partition', context, (i) => kernel.endpointName(i));
    const sentence = `partition ${partition.sentence}`;
    if (keepsMajority && !this.survival.allowsCut(partition)) {
      this.note('skipped', injection, fault, `${sentence} is left out: no majority would be left`, [], cause);
      return 'spared';
    }
    if (partition.groups.length < 2 || partition.groups.some((group) => group.length === 0)) {
      this.note('skipped', injection, fault, 'partition: nobody there to part from anybody', [], cause);
      return 'nobody';
    }
    const { groups, shape } = partition;
    const event = this.note('begin', injection, fault, sentence, groups.flat(), cause, {
      groups: groups.map((group) => this.names(group)),
      ...(fault.name === undefined ? {} : { name: fault.name }),
    });
    this.partitions.push(partition);
    kernel.network.links.addCut(partition);
    this.lifecycle.connectionsChanged(event);
    return { event, sentence, nodes: groups.flat(), meant: { shape }, end: (at) => this.endPartition(partition, at) };
  }

  private endPartition(partition: Partition, event: EventId): void {
    const at = this.partitions.indexOf(partition);
    if (at < 0) return;
    this.partitions.splice(at, 1);
    this.kernel.network.links.removeCut(partition);
    this.lifecycle.connectionsChanged(event);
  }

  private heal(fault: Extract<Fault, { do: 'heal' }>, injection: number, cause: EventId): Injection {
    const sentence = fault.name === undefined ? 'all partitions heal' : `partition ${fault.name} heals`;
    const event = this.note('begin', injection, fault, sentence, [], cause);
    for (const partition of [...this.partitions]) {
      if (fault.name === undefined || partition.name === fault.name) this.endPartition(partition, event);
    }
    return { event, sentence, nodes: [], meant: {}, end: null };
  }

  private beginLink(
    fault: Extract<Fault, { do: 'link' }>,
    injection: number,
    cause: EventId,
    context: WhomContext,
  ): Injection | 'nobody' {
    const { kernel } = this;
    const from = fault.from === undefined ? undefined : new Set(resolveWhom(fault.from, context));
    const to = fault.to === undefined ? undefined : new Set(resolveWhom(fault.to, context));
    if (from?.size === 0 || to?.size === 0) {
      this.note('skipped', injection, fault, 'link: nobody there at one of its ends', [], cause);
      return 'nobody';
    }
    const types = fault.types === undefined ? {} : { types: new Set(fault.types) };
    const rules: ScopedRule[] = [{ ...scope(from, to), ...types, rule: fault.rule }];
    if (fault.bothWays === true) rules.push({ ...scope(to, from), ...types, rule: fault.rule });
    const nodes = [...new Set([...(from ?? []), ...(to ?? [])])];
    const name = (set: ReadonlySet<number> | undefined): string =>
      set === undefined ? 'all' : `{${[...set].map((i) => kernel.endpointName(i)).join(' ')}}`;
    const arrow = fault.bothWays === true ? '↔' : '→';
    const which = fault.types === undefined ? '' : ` (${fault.types.join(', ')})`;
    const sentence = `links ${name(from)} ${arrow} ${name(to)}${which}: ${describeLinkRule(fault.rule)}`;
    const event = this.note('begin', injection, fault, sentence, nodes, cause);
    for (const rule of rules) kernel.network.links.addRule(rule);
    // A new rule can also release held messages.
    this.sender.releaseHeld();
    const meant = {
      ...(from === undefined ? {} : { from: namesOf(this.names([...from])) }),
      ...(to === undefined ? {} : { to: namesOf(this.names([...to])) }),
    };
    return {
      event,
      sentence,
      nodes,
      meant,
      end: () => {
        for (const rule of rules) kernel.network.links.removeRule(rule);
        this.sender.releaseHeld();
      },
    };
  }

  private note(
    phase: 'begin' | 'end' | 'skipped',
    injection: number,
    fault: Fault,
    sentence: string,
    nodes: readonly number[],
    cause: EventId,
    partition: Pick<FaultNote, 'groups' | 'name'> = {},
  ): number {
    const { kernel } = this;
    if (phase !== 'skipped') this.quietSince = kernel.now;
    const note: Plain = {
      fault: injection,
      family: familyOf(fault),
      nodes: this.names(ascending(nodes)),
      ...partition,
    };
    return kernel.recorder.recordFault(phase, cause, sentence, note);
  }

  private names(indices: readonly number[]): string[] {
    return indices.map((index) => this.kernel.endpointName(index));
  }

  private context(scopeName: string, subject: Endpoint, peer: Endpoint): WhomContext {
    return {
      nodes: this.kernel.nodes,
      clients: this.kernel.clientNames,
      zones: this.options.zones,
      choices: this.kernel.choices,
      subject,
      peer,
      scope: scopeName,
      nobody: this.missing.note,
    };
  }
}

function scope(from: ReadonlySet<number> | undefined, to: ReadonlySet<number> | undefined): Partial<ScopedRule> {
  return { ...(from === undefined ? {} : { from }), ...(to === undefined ? {} : { to }) };
}
