import type { Micros } from '../../../engine/index.js';
import { formatSeconds } from '../../../engine/time.js';
import { occasionOf } from '../facts/proven-fact.js';
import type { Step } from '../record/run-record.js';
import { steadyFact, type SteadyFact } from './steady-fact.js';
import type { SteadyPeriod } from './steady-period.js';

const NODES_MAX = 2;

/** Names the running nodes that have had a timer, and have none throughout the period. */
export function missingTimers(period: SteadyPeriod): SteadyFact[] {
  const facts = period.running.flatMap((node) => {
    const last = lossOfLastTimer(period.historyOf(node));
    if (last === undefined || last.event.time >= period.from) return [];
    const { event } = last;
    const says = `${node} has had no timer since ${formatSeconds(event.time)}, when ${occasionOf(event)}`;
    return steadyFact('no timer', event, says, period.record.lineOf(event.id));
  });
  return facts.slice(0, NODES_MAX);
}

/** Returns the step in which a node's last timer fired, was cancelled, or was not set again after a restart. */
function lossOfLastTimer(steps: readonly Step[]): Step | undefined {
  const pending = new Map<string, { readonly name: string; readonly due: Micros }>();
  let loss: Step | undefined;
  for (const step of steps) {
    const { kind, name, timers = [] } = step.event;
    const hadTimer = pending.size > 0;
    if (kind === 'start') pending.clear();
    if (kind === 'timer') {
      // The event does not have the timer's key, but timers fire in the order in which they are due.
      const [fired] = [...pending].filter(([, timer]) => timer.name === name).sort(([, a], [, b]) => a.due - b.due);
      if (fired !== undefined) pending.delete(fired[0]);
    }
    for (const timer of timers) {
      const id = `${timer.name} ${timer.key}`;
      if (timer.due === null) pending.delete(id);
      else pending.set(id, { name: timer.name, due: timer.due });
    }
    if (hadTimer) loss = step;
  }
  return pending.size === 0 ? loss : undefined;
}
