import { countEach, groupBy } from '../../../collections/maps.js';
import { UsageError, type Plain } from '../../../engine/index.js';
import { valueAt } from '../../../engine/trace/changes.js';
import { PURPOSE } from '../../../harness/run/purpose.js';
import { nodesOf } from '../../../harness/schema/scenario.js';
import type { Path } from '../data-flow/state-reads.js';
import { handlerKey, type RunRecord, type Step } from '../record/run-record.js';
import { messageKind, stepKind } from './behaviour.js';
import { changesField, fieldsIn, isBlank } from './state-fields.js';

/** Something happens often if it has more than this fraction of the count that it is compared with. */
const OFTEN = 0.1;

/**
 * The same run without its faults. It shows which steps and values are normal, such as a follower that redirects every
 * request. It only ranks the facts about a stall, and no sentence rests on it.
 */
export class HealthyRun {
  /** Empty if the system is also stuck without faults. */
  readonly steps: readonly Step[];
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
    this.sent = new Set(this.steps.flatMap(({ sends }) => sends.map(messageKind)));
    this.sentLate = countEach(late.flatMap(({ sends }) => sends.map(messageKind)));
    this.kinds = countEach(late.map(stepKind));
    this.triggers = countEach(late.map(handlerKey));
    for (const own of groupBy(late, ({ event }) => event.node).values()) this.addLastingValues(own);
  }

  /** @param kind a `messageKind` */
  sends(kind: string): boolean {
    return this.sent.has(kind);
  }

  /** True if a kind of message is a part of the everyday work, and not of the start or of a rare repair. */
  sendsOften(kind: string): boolean {
    return (this.sentLate.get(kind) ?? 0) > OFTEN * Math.max(0, ...this.sentLate.values());
  }

  /** Returns the fraction of its handler's calls in which a step is like this one, once the system has started up. */
  fractionLike(step: Step): number {
    return (this.kinds.get(stepKind(step)) ?? 0) / (this.triggers.get(handlerKey(step)) ?? 1);
  }

  /** True if some node has such a value all the time, or a flag unset for most of it. A busy lock does not count. */
  keeps(path: Path, value: Plain): boolean {
    return this.lasting.has(this.fieldKey(path, value));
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
      if (typeof first === 'boolean' && isMostlyFalse(path, steps)) this.lasting.add(this.fieldKey(path, false));
      const isAlike = (value: Plain): boolean => value === first || this.valueKind(value) === this.valueKind(first);
      if (states.every((state) => isAlike(valueAt(state, path)))) this.lasting.add(this.fieldKey(path, first));
    }
  }

  private fieldKey(path: Path, value: Plain): string {
    return [...path.map((part) => (this.isWord(part) ? part : '*')), this.valueKind(value)].join();
  }

  private valueKind(value: Plain): string {
    if (isBlank(value)) return '';
    return this.isWord(value) ? value : '*';
  }

  /** True for a string such as `leader`, but not for a name or an id that differs from run to run. */
  private isWord(value: Plain): value is string {
    return typeof value === 'string' && !/\d/.test(value) && !this.nodes.includes(value);
  }
}

function isMostlyFalse(path: Path, steps: readonly Step[]): boolean {
  const durations = steps
    .slice(1)
    .map(({ event, state }, i) => (valueAt(state.before, path) === false ? event.time - steps[i]!.event.time : 0));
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
