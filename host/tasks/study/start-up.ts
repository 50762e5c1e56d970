import { isServed } from '../../../engine/operations/is-served.js';
import type { History, HistoryEvent, Micros } from '../../../engine/index.js';
import { isOverloaded } from '../../../harness/timeline/overload.js';
import { requestsOf } from '../../../harness/run/requests.js';
import { Timeline } from '../../../harness/timeline/timeline.js';
import { drainedAt } from './backlog.js';

/** The end of the start-up is decided once this many events have followed the latest group's first served request. */
const EVIDENCE_EVENTS = 10_000;
const HELD_MAX = 200_000;
/** Under overload, the first requests may wait for most of a run. The start-up may take this fraction of it. */
const OVERLOADED_WAIT_FRACTION = 0.25;

export interface ClientEvent {
  readonly event: HistoryEvent;
  readonly client: number;
  readonly group: number;
  /** The site of the leader at the time of the event, if latencies are given by it. */
  readonly leaderSite: string | undefined;
}

export interface StartUpRules {
  /** The time after the first served request in which rival candidates may still depose the leader. */
  readonly settlingTime: Micros;
  /** The time from which the run is known to be steady. */
  readonly steadyFrom: Micros;
  /** The time until which the arrival rate is constant. */
  readonly firstLoadChangeAt: Micros;
  readonly outageAfter: Micros | undefined;
  /** False if the clients send only a few given requests. There is then no start-up unless they begin with an outage. */
  readonly isRecurring: boolean;
}

export interface MeasuredEvents {
  /** Called before the first event, if there was a start-up. */
  beginAt(time: Micros): void;
  note(event: ClientEvent): void;
}

/**
 * Keeps a run's start-up, such as its first election, from every meter. The start-up ends when the requests that waited for
 * the service have their answers and their backlog has drained, and at the latest when the faults first change. Only later
 * events show that time, so the first ones are held back.
 */
export class StartUp {
  private beginsWithFault = false;
  private firstChangeAt: Micros = Infinity;
  /** Null once the events have been released. */
  private held: ClientEvent[] | null = [];
  private releasesAfter = HELD_MAX;
  private readonly servedGroups = new Set<number>();

  constructor(
    private readonly rules: StartUpRules,
    private readonly meters: MeasuredEvents,
  ) {}

  /** Call this when a fault begins or ends. */
  noteFault(time: Micros): void {
    if (time === 0) this.beginsWithFault = true;
    else this.firstChangeAt = Math.min(this.firstChangeAt, time);
  }

  note(noted: ClientEvent): void {
    if (this.held === null) return this.meters.note(noted);
    const count = this.held.push(noted);
    if (isServed(noted.event) && !this.servedGroups.has(noted.group)) {
      this.servedGroups.add(noted.group);
      this.releasesAfter = Math.min(HELD_MAX, count + EVIDENCE_EVENTS);
    }
    if (count < this.releasesAfter) return;
    const mayYetDrain = count < HELD_MAX && this.groupEnds().some(({ drained }) => drained === Infinity);
    if (mayYetDrain) this.releasesAfter = Math.min(HELD_MAX, 2 * count);
    else this.release();
  }

  /** Passes on the requests that end after the start-up. Call this when the run has ended. */
  release(): void {
    // A backlog that never drains is the system's state under this load, so it is measured.
    const ends = this.groupEnds().map(({ answered, drained }) => (drained === Infinity ? answered : drained));
    const held = this.held ?? [];
    this.held = null;
    const end = Math.min(Math.max(...ends), this.firstChangeAt, this.rules.steadyFrom);
    const starts = held.flatMap(({ event }) => (event.type === 'invoke' ? event.time : []));
    const hasStartUp = starts.some((time) => time < end) && starts.some((time) => time >= end);
    if (hasStartUp) this.meters.beginAt(end);
    const isInterrupted = ends.some((time) => time > end);
    for (const noted of hasStartUp ? eventsAfter(held, end, isInterrupted) : held) this.meters.note(noted);
  }

  /** Returns the ends of both stages of the start-up, for each group that has one. */
  private groupEnds(): { readonly answered: Micros; readonly drained: Micros }[] {
    const { firstLoadChangeAt, isRecurring } = this.rules;
    const constantUntil = Math.min(this.firstChangeAt, firstLoadChangeAt);
    return [...Map.groupBy(this.held ?? [], ({ group }) => group).values()].flatMap((events) => {
      const history = events.map(({ event }) => event);
      const answered = this.answeredAt(history);
      if (answered === undefined) return [];
      return { answered, drained: isRecurring ? drainedAt(history, answered, constantUntil) : answered };
    });
  }

  /** Returns the time at which the requests that waited for one group have their answers, if it has a start-up. */
  private answeredAt(history: History): Micros | undefined {
    const { settlingTime, outageAfter, isRecurring } = this.rules;
    const firstServedAt = history.find(isServed)?.time;
    if (firstServedAt === undefined) return undefined;
    const requests = requestsOf(history, history.at(-1)!.time);
    const { outages } = new Timeline(requests, { outageAfter });
    const elections = outages.filter(
      ({ from, to, hasEnded }) =>
        hasEnded && from < firstServedAt + settlingTime && to <= Math.max(firstServedAt, this.firstChangeAt),
    );
    const hasWaitedForRepair = this.beginsWithFault && firstServedAt > this.firstChangeAt;
    if (hasWaitedForRepair || (!isRecurring && elections.length === 0)) return undefined;
    const settledAt = elections.at(-1)?.to ?? firstServedAt;
    const answered = requests.filter(({ from, outcome }) => from < settledAt && outcome !== 'info');
    const answeredAt = answered.reduce((latest, { to }) => Math.max(latest, to), settledAt);
    const isLate = answeredAt - settledAt > OVERLOADED_WAIT_FRACTION * (history.at(-1)!.time - settledAt);
    return isLate && isOverloaded(requests) ? settledAt : answeredAt;
  }
}

/**
 * Returns the events of the requests that end after the start-up. A pending request keeps its true latency if it is an
 * ordinary one. If it goes unserved, or a fault has interrupted the start-up, only the rest of its wait counts.
 */
function eventsAfter(events: readonly ClientEvent[], end: Micros, isInterrupted: boolean): ClientEvent[] {
  const pending = new Map<HistoryEvent['process'], ClientEvent>();
  for (const noted of events.filter(({ event }) => event.time <= end)) {
    if (noted.event.type === 'invoke') pending.set(noted.event.process, noted);
    else pending.delete(noted.event.process);
  }
  const later = events.filter(({ event }) => event.time > end);
  const byProcess = Map.groupBy(later, ({ event }) => event.process);
  const invocations = Array.from(pending, ([process, noted]) => {
    const completion = byProcess.get(process)?.[0]?.event;
    const isOrdinary = !isInterrupted && completion !== undefined && isServed(completion);
    return isOrdinary ? noted : { ...noted, event: { ...noted.event, time: end } };
  });
  return [...invocations.sort((a, b) => a.event.time - b.event.time), ...later];
}
