import type { Machine } from '../../../engine/programs/operating-system.js';

/**
 * For each message or timer, this many points of a function may preempt. Further ones do so at growing intervals, so a
 * loop over n points is preempted about 2 ln n times.
 */
const DENSE_POINTS = 16;
/** About this many of the user's functions may preempt, and as many of its libraries, but never less than a tenth. */
const SAMPLE = { functions: 50, fractionMin: 0.1 };
/** The choice that selects them. It has the prefix of preemptions, so the shrinker resets both together. */
const SAMPLE_CHOICE = 'preempt:functions';

/** A call at which a goroutine may be preempted. */
export interface PreemptionPoint {
  /** The name of the choices of the calling function. */
  readonly choice: string;
  readonly isOwnCode: boolean;
  /** True for a call that a goroutine usually makes without holding a lock, such as `Lock` itself. */
  readonly isOutsideLocks: boolean;
  readonly line: number;
}

interface FunctionVisits {
  readonly hash: number;
  /** The points that have been passed in this period, and the next that may preempt. */
  count: number;
  next: number;
  period: number;
}

/**
 * Selects the points of one process at which a choice is drawn.
 *
 * In a large server, preemptions at every point would be most of a run's events, and would add up to unrealistic
 * latencies. A race needs only one or two functions to be preempted, so each process gets a random sample of them.
 */
export class PreemptionPoints {
  private readonly byChoice = new Map<string, FunctionVisits>();
  /** The number of functions that have reached a point. */
  private readonly functions = { own: 0, library: 0 };
  private period = 0;
  private sample: number | undefined;

  constructor(private readonly machine: Machine) {}

  /** Called for each message or timer. */
  beginPeriod(): void {
    this.period++;
  }

  /** Counts a visit of the point, and returns true if it may preempt. */
  visit(point: PreemptionPoint): boolean {
    const group = point.isOwnCode ? 'own' : 'library';
    let visits = this.byChoice.get(point.choice);
    if (visits === undefined) {
      this.byChoice.set(point.choice, (visits = { hash: hashOf(point.choice), count: 0, next: 0, period: 0 }));
      this.functions[group]++;
    }
    if (!this.isInSample(visits, this.functions[group])) return false;
    if (visits.period !== this.period) {
      visits.count = visits.next = 0;
      visits.period = this.period;
    }
    if (visits.count++ < visits.next) return false;
    visits.next = visits.count + Math.floor(visits.count / DENSE_POINTS);
    return true;
  }

  /** The default choice, 0, selects no function, so a shrunk run of a large server draws almost nothing. */
  private isInSample({ hash }: FunctionVisits, functions: number): boolean {
    if (functions <= SAMPLE.functions) return true;
    const product = hash * (this.sample ??= this.machine.draw(SAMPLE_CHOICE));
    return product - Math.floor(product) > 1 - Math.max(SAMPLE.fractionMin, SAMPLE.functions / functions);
  }
}

/** The upper 20 bits of FNV-1a. A choice has 32 bits, so its product with a longer hash would lose the fraction. */
function hashOf(name: string): number {
  let hash = 0x81_1c_9d_c5;
  for (let i = 0; i < name.length; i++) hash = Math.imul(hash ^ name.charCodeAt(i), 0x1_00_01_93);
  return (hash >>> 12) + 1;
}
