import type { Fault, TraceLog } from '../../../engine/index.js';

const EVENTS = { deliver: 'delivered', send: 'sent', mark: 'mark' } as const;

/**
 * Returns the injected faults, but keeps each event-triggered fault in its original form instead of converting it to a
 * fault at a fixed time. This way, a crash that is triggered by a disk write still interrupts that write, even if all
 * event times have shifted because operations were removed.
 *
 * @param injected the injected faults, in time order
 * @returns null if no fault was triggered by an event
 */
export function withOriginalTriggers(
  asked: readonly Fault[],
  injected: readonly Fault[],
  trace: TraceLog,
): Fault[] | null {
  const causes = triggerEvents(trace);
  if (causes.length !== injected.length || causes.every((cause) => cause === 0)) return null;
  return [...injected.filter((_, i) => causes[i] === 0), ...asked.filter(({ when }) => when !== undefined)];
}

/**
 * Returns the injected faults, with each event-triggered fault delayed by one microsecond. A fault scheduled for a
 * fixed time runs before all other events with the same timestamp, so without the delay, the fault would come before
 * the event that originally triggered it.
 */
export function delayedAfterTriggers(injected: readonly Fault[], trace: TraceLog): Fault[] {
  const causes = triggerEvents(trace);
  const isLater = (i: number): boolean => causes.length !== injected.length || causes[i] !== 0;
  return injected.map((fault, i) =>
    isLater(i) && fault.when === undefined ? { ...fault, at: (fault.at ?? 0) + 1 } : fault,
  );
}

/**
 * Converts faults at fixed times into event-triggered faults. Each new fault fires the first time that its node sees an
 * event like the one that preceded the original fault. For example, suppose that a node was paused between its fifth
 * read and the following write. Pausing the node after its first read has the same effect, and makes the other four
 * reads unnecessary.
 *
 * @param injected the injected faults, each with its time
 */
export function triggeredByFirstEvents(injected: readonly Fault[], trace: TraceLog): Fault[] {
  const happened = Object.entries(EVENTS).map(([kind, trigger]) => ({
    trigger,
    events: [...trace.events([kind as keyof typeof EVENTS])],
  }));
  return injected.flatMap((fault) => {
    const target = 'target' in fault && fault.target;
    if (typeof target !== 'string' || fault.at === undefined) return [];
    const { at, ...rest } = fault;
    return happened.flatMap(({ trigger, events }) => {
      const last = events.findLast(({ node, time }) => node === target && time < at);
      if (last?.name === undefined) return [];
      const when = { [trigger]: last.name, node: target };
      return [{ ...rest, target, when, after: at - last.time } as Fault];
    });
  });
}

/** Returns the id of the event that triggered each injected fault, or 0 for a timed fault. */
function triggerEvents(trace: TraceLog): number[] {
  return [...trace.events(['fault'])].filter(({ name }) => name === 'begin').map(({ cause }) => cause);
}
