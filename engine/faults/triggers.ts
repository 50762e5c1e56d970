import type { Kernel } from '../kernel/kernel.js';
import type { Endpoint, EventId, InternedString } from '../kernel/numbers.js';
import type { TriggerMessage } from '../network/connections.js';
import { ANY_MESSAGE } from '../programs/operating-system.js';
import { ANY_SYSTEM_CALL, type SystemCall } from '../programs/system-calls.js';
import { KIND, NONE } from '../trace/log.js';
import type { Fault, Trigger } from './fault.js';
import { matchesFile } from './file-pattern.js';
import { resolveTarget, type TargetContext } from '../selectors/resolve-target.js';

/** The value of `Trigger.mark` that matches every mark. */
export const ANY_MARK = '*';

/** A fault that waits for an event. */
interface Armed {
  readonly fault: Fault;
  /** The fault's index in the plan. */
  readonly number: number;
  /** The trigger's period, copied for speed: reading it from triggers is slow, because they vary in shape. */
  readonly from: number;
  readonly until: number;
  /** The number of events of the awaited kind, at any node and time. */
  came: number;
  /** The number of those events that met the trigger's other conditions. */
  seen: number;
  /** The number of injections that remain. */
  left: number;
}

/** A fault whose event has happened, and that is injected when the current step ends. */
export interface Fired {
  readonly fault: Fault;
  readonly number: number;
  readonly subject: Endpoint;
  readonly peer: Endpoint;
  readonly event: EventId;
  readonly message?: TriggerMessage | undefined;
  /** Set if the fault has interrupted the step. This trigger singles out the same system call in another run. */
  readonly interrupted?: Trigger;
}

/** Matches the events of a run against the triggers of its faults. */
export class Triggers {
  /** The faults that are ready to be injected. The fault driver empties this list. */
  readonly fired: Fired[] = [];
  private readonly armed: Armed[] = [];
  /** For each kind of event, the faults that wait for it, indexed by the event's name. Filled in on first use. */
  private byName: Readonly<Record<'mark' | 'sent' | 'delivered', (Armed[] | undefined)[]>> = {
    mark: [],
    sent: [],
    delivered: [],
  };
  private readonly awaitingCalls: Armed[] = [];
  /** The system calls of the latest instant that had any, counted by node and kind. */
  private readonly latestCalls = { time: -1, counts: new Map<string, number>() };
  /** The time of each node's latest mark of each name, while a fault waits for a system call. */
  private readonly markedAt = new Map<string, number>();
  private isDisarmed = false;

  constructor(
    private readonly kernel: Kernel,
    faults: readonly Fault[],
    private readonly contextOf: (subject: Endpoint, peer: Endpoint) => TargetContext,
  ) {
    faults.forEach((fault, number) => this.arm(fault, number));
  }

  /** Makes a fault wait for its trigger, if it has one. */
  arm(fault: Fault, number: number): void {
    if (fault.when === undefined) return;
    const { recorder, setupEnd } = this.kernel;
    const { from = 0, until = Infinity, systemCall } = fault.when;
    const armed = { fault, number, from: Math.max(from, setupEnd), until, came: 0, seen: 0, left: fault.times ?? 1 };
    if (this.armed.push(armed) === 1)
      recorder.watch((kind, node, peer, name, event) => this.notice(kind, node, peer, name, event));
    if (systemCall !== undefined) this.awaitingCalls.push(armed);
    this.byName = { mark: [], sent: [], delivered: [] };
  }

  /** Returns the state of a fault's trigger, or undefined for a timed fault. */
  of(number: number): Readonly<Pick<Armed, 'came' | 'seen' | 'left'>> | undefined {
    return this.armed.find((armed) => armed.number === number);
  }

  /** Prevents every fault from firing again. */
  disarm(): void {
    this.isDisarmed = true;
  }

  /**
   * Handles a system call that a node is about to make.
   * @param file the name of the file that the call changes, if it changes one
   * @param killed returns the nodes that a fault would kill at once
   * @returns true if a fault kills the node instead. That fault is the first in `fired`.
   */
  noticeCall(
    node: Endpoint,
    call: SystemCall,
    file: string | undefined,
    event: EventId,
    killed: (fault: Fault) => readonly string[],
  ): boolean {
    if (this.awaitingCalls.length === 0) return false;
    const name = this.kernel.endpointName(node);
    const nth = this.countCall(`${name} ${call}`);
    for (const armed of this.awaitingCalls) {
      const { fault, number } = armed;
      if (!this.awaitsCall(armed, node, call, file) || !this.fires(armed, node, NONE)) continue;
      const target = killed(fault);
      // A random selector must not be resolved again: it might now select the node, whose step has not been interrupted.
      const resolved = target.length === 0 ? fault : ({ ...fault, target } as Fault);
      const fired = { fault: resolved, number, subject: node, peer: NONE, event };
      if (target.includes(name)) {
        const interrupted = { systemCall: call, node: name, ...(nth > 1 && { nth }), from: this.kernel.now };
        this.fired.unshift({ ...fired, interrupted });
        return true;
      }
      this.fired.push(fired);
    }
    return false;
  }

  private awaitsCall({ fault, from }: Armed, node: Endpoint, call: SystemCall, name: string | undefined): boolean {
    const { systemCall, file, afterMark } = fault.when!;
    if (systemCall !== call && systemCall !== ANY_SYSTEM_CALL) return false;
    if (file !== undefined && (name === undefined || !matchesFile(file, name))) return false;
    return afterMark === undefined || (this.markedAt.get(`${node} ${afterMark}`) ?? -1) >= from;
  }

  private countCall(key: string): number {
    const { latestCalls, kernel } = this;
    if (latestCalls.time !== kernel.now) latestCalls.counts.clear();
    latestCalls.time = kernel.now;
    const count = (latestCalls.counts.get(key) ?? 0) + 1;
    latestCalls.counts.set(key, count);
    return count;
  }

  private notice(kind: number, node: Endpoint, peer: Endpoint, name: InternedString, event: EventId): void {
    let waiting: Armed[];
    if (kind === KIND.send) waiting = this.byName.sent[name] ??= this.waitingFor('sent', name);
    else if (kind === KIND.deliver) waiting = this.byName.delivered[name] ??= this.waitingFor('delivered', name);
    else if (kind === KIND.mark) waiting = this.byName.mark[name] ??= this.waitingFor('mark', name);
    else return;
    if (kind === KIND.mark && this.awaitingCalls.length > 0)
      this.markedAt.set(`${node} ${this.kernel.types.text(name)}`, this.kernel.now);
    for (const armed of waiting) {
      if (!this.fires(armed, node, peer)) continue;
      const [from, to] = kind === KIND.send ? [node, peer] : [peer, node];
      const message = kind === KIND.mark ? undefined : { from, to, body: this.kernel.os?.latestMessage };
      this.fired.push({ fault: armed.fault, number: armed.number, subject: node, peer, event, message });
    }
  }

  /** Counts an event of the awaited kind, and returns true if it triggers the fault. */
  private fires(armed: Armed, node: Endpoint, peer: Endpoint): boolean {
    if (armed.left === 0 || this.isDisarmed) return false;
    armed.came++;
    const { now } = this.kernel;
    if (now < armed.from || now > armed.until) return false;
    const when = armed.fault.when!;
    if (!this.isAbout(when, node, peer) || ++armed.seen < (when.nth ?? 1)) return false;
    armed.left--;
    return true;
  }

  private waitingFor(kind: 'mark' | 'sent' | 'delivered', name: InternedString): Armed[] {
    const { types } = this.kernel;
    const names = [types.text(name), types.text(types.base(name)), kind === 'mark' ? ANY_MARK : ANY_MESSAGE];
    return this.armed.filter(({ fault }) => names.includes(fault.when![kind]!));
  }

  private isAbout(when: Trigger, node: Endpoint, peer: Endpoint): boolean {
    const context = this.contextOf(node, peer);
    if (when.node !== undefined && !resolveTarget(when.node, context).includes(node)) return false;
    return when.peer === undefined || resolveTarget(when.peer, context).includes(peer);
  }
}
