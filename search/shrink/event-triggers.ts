import type { Fault, TraceLog } from '../../engine/index.js';

const EVENTS = { deliver: 'delivered', send: 'sent', mark: 'mark' } as const;

/**
 * The faults of a run as they struck, but those upon events as they were asked for: a crash in the middle of a write hits the same moment
 * again, also if fewer operations have made everything else happen sooner.
 *
 * @param struck each fault that struck, in the order of time
 * @returns null where none struck upon an event
 */
export function uponEvents(asked: readonly Fault[], struck: readonly Fault[], trace: TraceLog): Fault[] | null {
  const causes = causesOfFaults(trace);
  if (causes.length !== struck.length || causes.every((cause) => cause === 0)) return null;
  return [...struck.filter((_, i) => causes[i] === 0), ...asked.filter(({ when }) => when !== undefined)];
}

/** The faults as they struck. A fault at a time comes before all else at that instant, so one that came after an event is a microsecond later. */
export function afterEvents(struck: readonly Fault[], trace: TraceLog): Fault[] {
  const causes = causesOfFaults(trace);
  const isLater = (i: number): boolean => causes.length !== struck.length || causes[i] !== 0;
  return struck.map((fault, i) => (isLater(i) ? { ...fault, at: (fault.at ?? 0) + 1 } : fault));
}

/**
 * Faults that strike in the middle of something, and do so when that happens first. Say a node was paused between a read and
 * a write, its fifth: upon its first read, a pause does the same, and the other four were there only to pass the time.
 *
 * @param struck as they struck, each at its time
 */
export function uponFirstEvents(struck: readonly Fault[], trace: TraceLog): Fault[] {
  const happened = Object.entries(EVENTS).map(([kind, trigger]) => ({
    trigger,
    events: [...trace.events([kind as keyof typeof EVENTS])],
  }));
  return struck.flatMap((fault) => {
    if (!('whom' in fault) || typeof fault.whom !== 'string' || fault.at === undefined) return [];
    const { at, whom, ...rest } = fault;
    return happened.flatMap(({ trigger, events }) => {
      const last = events.findLast(({ node, time }) => node === whom && time < at);
      if (last?.name === undefined) return [];
      const when = { [trigger]: last.name, node: whom };
      return [{ ...rest, whom, when, after: at - last.time } as Fault];
    });
  });
}

/** Of each fault that began, the event that it followed; 0 where it came at its time. */
function causesOfFaults(trace: TraceLog): number[] {
  return [...trace.events(['fault'])].filter(({ name }) => name === 'begin').map(({ cause }) => cause);
}
