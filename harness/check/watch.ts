import { HistoryView } from '../../checkers/history/history-view.js';
import type { HistoryEvent, Micros, ObservedEvent, Observer, Simulation, Violation } from '../../engine/index.js';
import type { OnlineChecker } from '../history/history-check.js';
import { historyCheckOf } from '../history/history-checks.js';
import { OnlineProperties } from './properties/online-properties.js';
import { groupsFor } from './properties/property-signature.js';
import { EarlyEnd } from '../liveness/early-end.js';
import { nodesOf } from '../schema/nodes-of.js';
import type { Scenario } from '../schema/scenario.js';
import { CountedEvents } from './properties/counted-events.js';

/** The results of the checks made during a run. */
export interface OnlineFindings {
  /** The checks performed during the run: all invariants, and every other check that can run online. */
  readonly judged: readonly string[];
  /** The checks that can be performed only after the run has finished. */
  readonly afterwards: readonly string[];
  /** The first violation, and the trace event that caused it and stopped the run. Null if there was no violation. */
  readonly refuted: { readonly property: string; readonly event: number; readonly time: Micros } | null;
  /**
   * True if the online checker gave up on some key because it had too many candidate states. That key was then checked
   * only after the run.
   */
  readonly gaveUp: boolean;
}

/**
 * Observes a run and collects the events needed to check properties. In online mode, it also stops the run as soon as
 * the history violates the consistency level or a property fails. It can also end a run once the system has recovered
 * from its faults.
 */
export class Watch {
  private readonly counted = new CountedEvents();
  readonly events: readonly ObservedEvent[] = this.counted.events;
  private readonly keeps: boolean;
  private readonly check: { readonly level: string; readonly online: OnlineChecker; readonly view: HistoryView } | null;
  private properties: OnlineProperties | null;
  private readonly leftOut: ReadonlySet<string>;
  private refuted: OnlineFindings['refuted'] = null;
  private gaveUp = false;
  private workloadEnd: Micros;
  private readonly earlyEnd: EarlyEnd | null;

  constructor(
    private readonly scenario: Scenario,
    private readonly online: boolean,
    endOnRecoveryFrom?: Micros,
    /** True if final reads follow. The engine then ends the run, and properties apply only to the time before. */
    private readonly hasFinalReads = false,
    usualRefusals?: readonly string[],
  ) {
    this.workloadEnd = scenario.until;
    this.earlyEnd = endOnRecoveryFrom === undefined ? null : new EarlyEnd(scenario, endOnRecoveryFrom, usualRefusals);
    const { properties } = scenario;
    const check = historyCheckOf(scenario);
    const checker = online ? check?.watch?.() : undefined;
    this.keeps = properties !== undefined;
    this.check =
      checker === undefined ? null : { level: check!.name, online: checker, view: new HistoryView(check!.signature) };
    this.properties = online && properties !== undefined ? this.newProperties() : null;
    this.leftOut = new Set(check?.leaveOut ?? []);
  }

  /** The callback to pass to the simulation, or undefined if no check needs to observe events. */
  get observer(): Observer | undefined {
    return this.keeps || this.check !== null || this.earlyEnd !== null ? (event) => this.see(event) : undefined;
  }

  /** True if `observer` ignores all events but the clients' operations. */
  get readsOnlyOperations(): boolean {
    return !this.keeps;
  }

  /**
   * Lets the early end see the replicas and the faults of the run.
   *
   * @internal
   */
  follow({ system }: Simulation): void {
    if (this.earlyEnd !== null) this.earlyEnd.system = system;
  }

  /** True if the run was ended early because the system had recovered from its faults. */
  get hasRecovered(): boolean {
    return this.earlyEnd?.isReached === true;
  }

  /**
   * Returns the results of the online checks, or null if the run was not in online mode.
   *
   * @param asked the names of the scenario's checks
   */
  findings([broken]: readonly Violation[], asked: readonly string[]): OnlineFindings | null {
    if (!this.online) return null;
    const { protocol } = this.scenario;
    const found = new Set([...(this.check === null ? [] : [this.check.level]), ...(this.properties?.names ?? [])]);
    return {
      judged: [...(protocol.invariants ?? []).map(({ name }) => name), ...found],
      afterwards: asked.filter((name) => !found.has(name)),
      refuted:
        broken === undefined
          ? this.refuted
          : { property: broken.property, event: broken.event ?? 0, time: broken.time ?? (0 as Micros) },
      gaveUp: this.gaveUp,
    };
  }

  private see(event: ObservedEvent): 'stop' | undefined {
    const isOfWorkload = event.time <= this.workloadEnd;
    const broken = this.keeps && isOfWorkload ? this.seeProperties(event) : undefined;
    const property = broken ?? (this.refutesHistory(event) ? this.check?.level : undefined);
    if (property === undefined) return isOfWorkload && HISTORY.has(event.kind) ? this.seeRecovery(event) : undefined;
    this.refuted ??= { property, event: event.id, time: event.time };
    return 'stop';
  }

  /** Returns the name of a property that the event violates. */
  private seeProperties(event: ObservedEvent): string | undefined {
    const { events } = this;
    const seenBefore = events.length;
    const changed = this.counted.add(event);
    if (this.properties === null) return undefined;
    // A checker cannot forget an event, so new ones start over if a crash has undone marks.
    const startsOver = changed < seenBefore;
    if (startsOver) this.properties = this.newProperties();
    let broken: string | undefined;
    for (let i = startsOver ? 0 : changed; i < events.length; i++) broken ??= this.properties.see(events[i]!);
    return broken;
  }

  private newProperties(): OnlineProperties {
    const { scenario } = this;
    return new OnlineProperties(scenario.properties!, nodesOf(scenario), (property) => groupsFor(property, scenario));
  }

  private seeRecovery({ body, time }: ObservedEvent): 'stop' | undefined {
    this.earlyEnd?.see(body as unknown as HistoryEvent);
    if (!this.hasRecovered) return undefined;
    this.workloadEnd = time;
    return this.hasFinalReads ? undefined : 'stop';
  }

  private refutesHistory(event: ObservedEvent): boolean {
    if (this.check === null || !HISTORY.has(event.kind)) return false;
    const seen = event.body as unknown as HistoryEvent;
    if (this.leftOut.has(seen.f)) return false;
    const answer = this.check.online.feed(this.check.view.see(seen));
    if (answer === 'gave-up') this.gaveUp = true;
    return answer === 'violation';
  }
}

const HISTORY: ReadonlySet<ObservedEvent['kind']> = new Set(['invoke', 'ok', 'fail', 'info']);
