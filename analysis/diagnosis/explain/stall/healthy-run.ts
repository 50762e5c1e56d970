import { countEach } from '../../../../base/maps.js';
import { UsageError, type Micros, type Plain } from '../../../../engine/index.js';
import { valueAt } from '../../../../engine/trace/changes.js';
import { PURPOSE } from '../../../../harness/run/purpose.js';
import { nodesOf } from '../../../../harness/schema/nodes-of.js';
import type { Path } from '../data-flow/state-reads.js';
import { handlerKey, type RunRecord, type Step } from '../record/run-record.js';
import { isReply, messageKind, stepKind } from './behaviour.js';
import { changesField, fieldsIn, isBlank, sizeOf } from './state-fields.js';

/** Something happens often if it has more than this fraction of the count that it is compared with. */
const OFTEN = 0.1;
/** Stands for a key or a value that differs from run to run. */
const ANY = '*';

/**
 * The same run without its faults. It shows which steps and values are normal, such as a follower that redirects every
 * request. It only selects and ranks the facts about a stall, and no sentence rests on it.
 */
export class HealthyRun {
  /** Empty if the system is also stuck without faults. */
  readonly steps: readonly Step[];
  /** The second half of the steps, in which the system has started up. */
  private readonly late: readonly Step[];
  private readonly nodes: readonly string[];
  private readonly sent: ReadonlySet<string>;
  private readonly sentLate: ReadonlyMap<string, number>;
  private readonly kinds: ReadonlyMap<string, number>;
  private readonly triggers: ReadonlyMap<string, number>;
  private readonly lasting = new Set<string>();

  constructor(record: RunRecord) {
    this.nodes = nodesOf(record.failed.scenario);
    this.steps = stepsWithoutFaults(record);
    const late = this.steps.filter(({ event }) => event.time >= this.steps.at(-1)!.event.time / 2);
    this.late = late;
    this.sent = new Set(this.steps.flatMap(({ sends }) => sends.map(messageKind)));
    this.sentLate = countEach(late.flatMap(({ sends }) => sends.map(messageKind)));
    this.kinds = countEach(late.map(stepKind));
    this.triggers = countEach(late.map(handlerKey));
    for (const own of Map.groupBy(late, ({ event }) => event.node).values()) this.addLastingValues(own);
  }

  /** @param kind a `messageKind` */
  sends(kind: string): boolean {
    return this.sent.has(kind);
  }

  /** True if a kind of message is a part of the everyday work, and not of the start or of a rare repair. */
  sendsOften(kind: string): boolean {
    return (this.sentLate.get(kind) ?? 0) > OFTEN * Math.max(0, ...this.sentLate.values());
  }

  /** True if the everyday work includes sending a kind of message to several nodes at once, as to a quorum. */
  broadcasts(kind: string): boolean {
    const receiversOf = ({ sends }: Step): Set<unknown> =>
      new Set(sends.filter((send) => !isReply(send) && messageKind(send) === kind).map(({ peer }) => peer));
    return this.sendsOften(kind) && this.late.some((step) => receiversOf(step).size > 1);
  }

  /** Returns the fraction of its handler's calls in which a step is like this one, once the system has started up. */
  fractionLike(step: Step): number {
    return (this.kinds.get(stepKind(step)) ?? 0) / (this.triggers.get(handlerKey(step)) ?? 1);
  }

  /** True if some node has such a value all the time, or the field blank for most of it. A busy lock does not count. */
  keeps(path: Path, value: Plain): boolean {
    return this.lasting.has(this.fieldKey(path, value));
  }

  /** Like `keeps`, but not for a value that is only of the same kind, or for a number, which may be behind its peers. */
  keepsExactly(path: Path, value: Plain): boolean {
    return typeof value !== 'number' && this.valueKind(value) !== ANY && this.keeps(path, value);
  }

  /** True if a collection has at least this size at some node, at the time `from` or later. */
  reaches(path: Path, size: number, from: Micros): boolean {
    return this.steps.some(({ event, state }) => event.time >= from && sizeOf(valueAt(state.after, path)) >= size);
  }

  /** Returns the steps that change a field, at any node. */
  writersOf(path: Path): Step[] {
    return this.steps.filter((step) => step.event.kind !== 'start' && changesField(step, path));
  }

  /** True for a field such as a queue or a count of pending messages, which keeps becoming empty again. */
  oftenClears(path: Path): boolean {
    const writers = this.writersOf(path);
    return writers.filter(({ state }) => isBlank(valueAt(state.after, path))).length > OFTEN * writers.length;
  }

  private addLastingValues(steps: readonly Step[]): void {
    const states = [...new Set(steps.map(({ state }) => state.after))];
    for (const path of fieldsIn(states[0])) {
      const first = valueAt(states[0], path);
      if (isMostlyBlank(path, steps)) this.lasting.add(this.fieldKey(path, undefined));
      const isAlike = (value: Plain): boolean => value === first || this.valueKind(value) === this.valueKind(first);
      if (states.every((state) => isAlike(valueAt(state, path)))) this.lasting.add(this.fieldKey(path, first));
    }
  }

  private fieldKey(path: Path, value: Plain): string {
    return [...path.map((part) => (this.isWord(part) ? part : ANY)), this.valueKind(value)].join();
  }

  private valueKind(value: Plain): string {
    if (isBlank(value)) return '';
    return this.isWord(value) ? value : ANY;
  }

  /** True for a string such as `leader`, but not for a name or an id that differs from run to run. */
  private isWord(value: Plain): value is string {
    return typeof value === 'string' && !/\d/.test(value) && !this.nodes.includes(value);
  }
}

function isMostlyBlank(path: Path, steps: readonly Step[]): boolean {
  const durations = steps
    .slice(1)
    .map(({ event, state }, i) => (isBlank(valueAt(state.before, path)) ? event.time - steps[i]!.event.time : 0));
  return 2 * durations.reduce((sum, duration) => sum + duration, 0) >= steps.at(-1)!.event.time - steps[0]!.event.time;
}

function stepsWithoutFaults({ scenario, repro, options, failed, stalls }: RunRecord): readonly Step[] {
  const { overrides: _, others: __, faults: ___, ...seeded } = repro;
  const faults = [...(scenario.faults ?? []), ...(repro.faults ?? [])].filter((fault) => fault.do === 'start');
  const network = { ...repro.network, loss: 0, duplicate: 0 };
  try {
    const { run, steps } = stalls!.rerun(
      { ...scenario, faults },
      { ...seeded, network, interventions: [] },
      { ...options, ...PURPOSE.recurrence },
    );
    return run.violations[0]?.property === failed.violations[0]!.property ? [] : steps;
  } catch (error) {
    // For example, a scripted request may be addressed to the victim of a fault.
    if (error instanceof UsageError) return [];
    throw error;
  }
}
