import type { HistoryEvent, Micros, TraceEvent } from '../../../../engine/index.js';
import { keyTextsOf } from '../../../../harness/liveness/key-texts.js';
import type { Stall } from '../../../../harness/liveness/stalls.js';
import { nodesOf } from '../../../../harness/schema/nodes-of.js';
import { outcomeOf } from '../../shrink/outcome.js';
import type { Path } from '../data-flow/state-reads.js';
import type { RunRecord, Step } from '../record/run-record.js';
import { carries, isIdle, isRequest, stepKind } from './behaviour.js';
import { HealthyRun } from './healthy-run.js';
import { changesField } from './state-fields.js';

/** The number of messages that are followed from one step. */
const FOLLOWED_MAX = 40;

/** The last period of a stall. Its first third is left out, because the system may still be settling then. */
export class SteadyPeriod {
  /** Without any field, the whole service or a property is stuck. A request may lead to another subject, its peer. */
  subject: Omit<Stall, 'message'>;
  /** The start of the stall: that of the recovery period, or the last time that the subject was served. */
  readonly onset: Micros;
  readonly from: Micros;
  readonly to: Micros;
  /** The nodes' steps within the period. */
  readonly steps: readonly Step[];
  /** The nodes that are up at its end, and the others. */
  readonly running: readonly string[];
  readonly stopped: readonly unknown[];
  readonly healthy: HealthyRun;
  private readonly byNode: ReadonlyMap<string | null, readonly Step[]>;
  private readonly changes: ReadonlyMap<string | null, readonly Step[]>;
  /** The types of message on each link that have some effect within the period. */
  private readonly heeded: ReadonlySet<string>;
  private readonly receivers: ReadonlyMap<number | undefined, readonly Step[]>;
  private readonly drops: ReadonlyMap<number, readonly TraceEvent[]>;

  constructor(
    readonly record: RunRecord,
    all: readonly Step[],
  ) {
    const { failed, trace } = record;
    const { recoveryStart, at, isStuck = false } = outcomeOf(failed);
    const nodes: readonly string[] = nodesOf(failed.scenario);
    this.subject = failed.stalls.find(({ message }) => failed.violations[0]!.message.startsWith(message)) ?? {};
    this.to = Math.min(isStuck ? failed.scenario.until : at, failed.result.virtualTime);
    const served = failed.result.history.findLast(
      (event) => event.type === 'ok' && event.time <= this.to && this.isOfSubject(event),
    );
    this.onset = Math.max(recoveryStart, this.subject.request === undefined ? 0 : (served?.time ?? 0));
    this.from = Math.round(this.onset + (this.to - this.onset) / 3);
    const known = all.filter(({ event }) => event.time <= this.to && nodes.includes(event.node!));
    this.steps = known.filter(({ event }) => event.time >= this.from);
    this.byNode = Map.groupBy(known, ({ event }) => event.node);
    const changing = record.steps.filter(({ event }) => event.time <= this.to && event.changes !== undefined);
    this.changes = Map.groupBy(changing, ({ event }) => event.node);
    this.heeded = new Set(this.steps.filter((step) => !isIdle(step)).map(linkKey));
    this.receivers = Map.groupBy(known, ({ received }) => received?.id);
    this.drops = Map.groupBy(trace.events(['drop']), ({ cause }) => cause);
    const lives = [...trace.events(['start', 'crash', 'halt'])].filter(({ time }) => time < this.to);
    this.running = nodes.filter((name) => lives.findLast(({ node }) => node === name)?.kind === 'start');
    this.stopped = nodes.filter((name) => !this.running.includes(name));
    this.healthy = new HealthyRun(record);
  }

  /** True if an operation asks for the subject. No operation asks for a replica. */
  isOfSubject(operation: HistoryEvent): boolean {
    const { node, request = operation.f, key } = this.subject;
    return node === undefined && request === operation.f && (key === undefined || keyTextsOf(operation).includes(key));
  }

  /** True if a message is from or to the stuck replica, or carries the stuck key. */
  namesSubject(send: TraceEvent): boolean {
    const { node, key } = this.subject;
    if (node !== undefined) return send.node === node || send.peer === node;
    return key !== undefined && carries(send, key);
  }

  /** True if a healthy run takes such steps too. It may ignore a duplicate at times, but not every message on a link. */
  isRoutine(step: Step): boolean {
    const fraction = this.healthy.fractionLike(step);
    const isAlwaysIgnored = step.received !== undefined && isIdle(step) && !this.heeded.has(linkKey(step));
    return fraction > (isAlwaysIgnored ? 0.5 : 0);
  }

  /** Returns the keys for which the stuck kind of request is still served. */
  servedKeys(): string[] {
    const served = this.record.failed.result.history.filter(
      ({ type, f, time }) => type === 'ok' && f === this.subject.request && time >= this.onset,
    );
    return [...new Set(served.flatMap(keyTextsOf))];
  }

  /** Returns a node's steps from the start of the run to the end of the period. */
  historyOf(node: string | null): readonly Step[] {
    return this.byNode.get(node) ?? [];
  }

  receiverOf(send: TraceEvent): Step | undefined {
    return this.receivers.get(send.id)?.[0];
  }

  dropOf(send: TraceEvent): TraceEvent | undefined {
    return this.receivers.has(send.id) ? undefined : this.drops.get(send.id)?.[0];
  }

  /** Returns the messages of a step, those of their receivers and so on, with the nearest first. */
  consequencesOf(step: Step): TraceEvent[] {
    const sends = [...step.sends];
    for (const send of sends) if (sends.length < FOLLOWED_MAX) sends.push(...(this.receiverOf(send)?.sends ?? []));
    return sends;
  }

  /** Returns a node's starts and changes of state, including those that a library makes after a file call. */
  changesAt(node: string | null): readonly Step[] {
    return this.changes.get(node) ?? [];
  }

  /** Returns the step that last changed a field, unless that happened within the period. */
  settledBy(node: string | null, path: Path): Step | undefined {
    const changes = this.changesAt(node);
    const writer = changes.findLast((step) => changesField(step, path)) ?? changes[0];
    return writer !== undefined && writer.event.time < this.from ? writer : undefined;
  }

  /**
   * True for an event that adds nothing to the steady state: a step that repeats in it, or healthy traffic beside it.
   *
   * @param blockedAt the time of the write that blocks, which may be long before the faults end
   */
  isBackground(id: number, blockedAt: Micros): boolean {
    const { time, node, kind } = this.record.trace.event(id);
    if (kind === 'start' || kind === 'crash' || kind === 'halt') return time > this.to;
    if (time <= Math.min(this.onset, blockedAt)) return false;
    const step = this.historyOf(node).find(({ event }) => event.id === id);
    if (step === undefined) return time > this.onset || !this.drops.has(id);
    if (time > this.onset && this.isRoutine(step)) return true;
    return this.steps.some((other) => other.event.node === node && stepKind(other) === stepKind(step));
  }

  /** Groups the steps in which one node does the same for the same sender. All clients count as one sender. */
  alikeSteps(): (readonly Step[])[] {
    const keyOf = (step: Step): string => {
      const { event, received = event } = step;
      return [event.node, isRequest(event) ? '' : event.peer, this.namesSubject(received), stepKind(step)].join();
    };
    return [...Map.groupBy(this.steps, keyOf).values()];
  }
}

function linkKey({ event: { node, peer, name } }: Step): string {
  return `${peer} ${node} ${name}`;
}
