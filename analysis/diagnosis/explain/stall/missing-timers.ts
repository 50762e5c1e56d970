import { formatSeconds } from '../../../../base/format-time.js';
import type { Micros, TraceEvent } from '../../../../engine/index.js';
import { occasionOf } from '../../event-in-words.js';
import type { Step } from '../record/run-record.js';
import { likewise, steadyFact, type SteadyFact } from './steady-fact.js';
import type { SteadyPeriod } from './steady-period.js';

const TIMERS_MAX = 2;
/** A node needs no timer if more than this fraction of its healthy steps begin without one. */
const RESTING_MIN = 0.25;

interface PendingTimer {
  readonly name: string;
  readonly due: Micros;
}

/** Names the running nodes that no longer have any timer, or that have lost in a crash a timer that nobody sets now. */
export function missingTimers(period: SteadyPeriod): SteadyFact[] {
  const timers = period.running.map((node) => new NodeTimers(period.historyOf(node)));
  const inUse = new Set([
    ...timers.flatMap((own) => own.pendingNames),
    ...period.steps.flatMap(({ event }) => [event, ...(event.timers ?? [])].map(({ name }) => name)),
  ]);
  const losses = timers.flatMap(({ pendingNames, lastUse, lostInCrash }) => {
    const hasNone = pendingNames.length === 0 && lastUse !== undefined && lastUse.time < period.from;
    if (hasNone && !restsWhenHealthy(lastUse.node, period)) return { timer: 'timer', loss: lastUse };
    const lost = [...lostInCrash].find(([name]) => !inUse.has(name));
    return lost === undefined ? [] : { timer: `timer ${lost[0]}`, loss: lost[1] };
  });
  const byTimer = [...Map.groupBy(losses, ({ timer }) => timer)].slice(0, TIMERS_MAX);
  return byTimer.map(([timer, alike]) =>
    timerFact(
      timer,
      alike.map(({ loss }) => loss),
      period,
    ),
  );
}

/** True if a node often has no timer in a healthy run too, like one that sets a timer only to flush a buffer. */
function restsWhenHealthy(node: string | null, { healthy }: SteadyPeriod): boolean {
  const steps = healthy.steps.filter(({ event }) => event.node === node);
  return new NodeTimers(steps).rests > RESTING_MIN * steps.length;
}

function timerFact(timer: string, losses: readonly TraceEvent[], { record }: SteadyPeriod): SteadyFact {
  const loss = losses[0]!;
  const says = `${loss.node} has had no ${timer} since ${formatSeconds(loss.time)}, when ${occasionOf(loss)}${likewise(loss, losses)}`;
  return steadyFact('no timer', loss, says, record.lineOf(loss.id));
}

/** Follows the timers of one node through its steps. */
class NodeTimers {
  /** The last step before which a timer was pending. */
  lastUse: TraceEvent | undefined;
  /** The number of steps that found no timer pending, although the node has had one. */
  rests = 0;
  /** The timers that have not been set since a crash ended them, each with the restart. */
  readonly lostInCrash = new Map<string, TraceEvent>();
  private readonly pending = new Map<string, PendingTimer>();
  private role: string | undefined;

  constructor(steps: readonly Step[]) {
    for (const { event } of steps) this.follow(event);
  }

  get pendingNames(): string[] {
    return Array.from(this.pending.values(), ({ name }) => name);
  }

  private follow(event: TraceEvent): void {
    const { pending, lostInCrash } = this;
    if (pending.size > 0) this.lastUse = event;
    else if (this.lastUse !== undefined) this.rests += 1;
    if (event.kind === 'start') {
      for (const name of this.pendingNames) lostInCrash.set(name, event);
      pending.clear();
    }
    // A former leader needs no timer for heartbeats.
    if (event.role !== undefined && event.role.name !== this.role) lostInCrash.clear();
    this.role = event.role?.name ?? this.role;
    if (event.kind === 'timer') {
      // The event does not have the timer's key, but timers fire in the order in which they are due.
      const [fired] = [...pending].filter(([, { name }]) => name === event.name).sort(([, a], [, b]) => a.due - b.due);
      if (fired !== undefined) pending.delete(fired[0]);
    }
    for (const { name, key, due } of event.timers ?? []) {
      lostInCrash.delete(name);
      if (due === null) pending.delete(`${name} ${key}`);
      else pending.set(`${name} ${key}`, { name, due });
    }
  }
}
