import type { Intervention } from './intervention.js';
import type { Micros } from '../time.js';

/** A saved point in a run that can be restored. */
export interface Snapshot {
  /** The number of events so far, and the time of the last one. */
  readonly events: number;
  readonly time: Micros;
  /** The interventions applied up to this point. */
  readonly interventions: readonly Intervention[];
  readonly restore: () => void;
  /** The event count at which this snapshot was due. */
  readonly due: number;
}

/** A target position in a run: after a number of events, or after all events up to a time. */
export interface Target {
  readonly events: number;
  readonly time: Micros;
}

export function afterEvents(events: number): Target {
  return { events, time: Infinity };
}

export function afterTime(time: Micros): Target {
  return { events: Infinity, time };
}

/**
 * Evenly spaced snapshots of a run. When there are too many, every other snapshot is dropped and the spacing doubles,
 * so the number of snapshots stays bounded regardless of the length of the run.
 */
export class Snapshots {
  private all: Snapshot[] = [];

  constructor(
    private spacing: number,
    private readonly most: number,
  ) {}

  /** Returns the event count at which the next snapshot is due. */
  dueAfter(events: number): number {
    return (Math.floor(events / this.spacing) + 1) * this.spacing;
  }

  /** True if a snapshot of this point already exists from an earlier pass through the run. */
  has(events: number, interventions: readonly Intervention[]): boolean {
    return this.all.some((one) => one.events === events && sameList(one.interventions, interventions));
  }

  keep(snapshot: Snapshot): void {
    this.all.push(snapshot);
    while (this.all.length > this.most) {
      this.spacing *= 2;
      this.all = this.all.filter(({ due }) => due % this.spacing === 0);
    }
  }

  /** Returns the latest snapshot before `aim` on the branch with these interventions. */
  before(aim: Target, interventions: readonly Intervention[]): Snapshot | undefined {
    let best: Snapshot | undefined;
    for (const one of this.all) {
      if (one.events > aim.events || one.time > aim.time || !isOnBranch(one, interventions)) continue;
      if (best === undefined || one.events >= best.events) best = one;
    }
    return best;
  }
}

/**
 * True if the snapshot is on the branch defined by `planned`. This requires that the interventions applied before the
 * snapshot are a prefix of `planned`, and that the rest of `planned` comes after the snapshot.
 */
function isOnBranch({ events, time, interventions: made }: Snapshot, planned: readonly Intervention[]): boolean {
  if (!made.every((one, i) => planned[i] === one)) return false;
  const next = planned[made.length];
  if (next === undefined) return true;
  return next.afterEvent === undefined ? time <= next.afterTime : events <= next.afterEvent;
}

function sameList(a: readonly Intervention[], b: readonly Intervention[]): boolean {
  return a.length === b.length && a.every((one, i) => one === b[i]);
}
