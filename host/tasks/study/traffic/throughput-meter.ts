import { defaultWindow } from '../../../../engine/operations/latencies.js';
import { kindOf } from '../../../../engine/faults/fault.js';
import type { Fault, FaultNote, Micros, ObservedEvent } from '../../../../engine/index.js';
import { periodClustersOf } from '../../../../harness/timeline/periods.js';
import type { SteadySample, TimeScale } from '../../../../harness/timeline/time-scale.js';
import type {
  MarkedFault,
  ThroughputSeries,
} from '../../../../analysis/report/html/study-figures/throughput-figure.js';

/** A figure needs this many times more windows than a table, to show an election. */
const DETAIL = 5;

interface Injection {
  readonly fault: Fault;
  readonly from: Micros;
  to?: Micros;
  /** The targets for which no later fault has undone this one. */
  nodes: readonly string[];
}

/** Counts the successful requests of a run in windows of true time, and notes its faults. */
export class ThroughputMeter {
  private readonly window: Micros;
  private readonly successes: number[];
  private readonly inSamples = new Map<SteadySample, number>();
  private readonly injections = new Map<number, Injection>();

  /** @param until the true time at which the load is planned to end */
  constructor(
    private readonly scale: TimeScale,
    private readonly until: Micros,
  ) {
    this.window = defaultWindow(until / DETAIL);
    this.successes = Array.from({ length: Math.ceil(until / this.window) }, () => 0);
  }

  see({ kind, name, time, body }: ObservedEvent): void {
    if (kind !== 'ok' && kind !== 'fault') return;
    const trueTime = this.scale.trueTime(time);
    if (trueTime >= this.until) return;
    if (kind === 'fault') return this.noteFault(name, body as unknown as FaultNote, trueTime);
    const sample = this.scale.sampleAround(time);
    if (sample === undefined) this.successes[Math.floor(trueTime / this.window)]!++;
    else this.inSamples.set(sample, (this.inSamples.get(sample) ?? 0) + 1);
  }

  /** @param runEnd the true time at which the run ended. An incomplete last window is left out. */
  result(runEnd: Micros): ThroughputSeries {
    const end = Math.min(runEnd, this.until);
    const { window } = this;
    const successes = this.successes.slice(0, Math.floor(end / window));
    // A sample's rate holds throughout the time for which it stands.
    for (const [sample, count] of this.inSamples) {
      const { from, to } = this.scale.truePeriod(sample);
      for (let i = Math.floor(from / window); i < successes.length && i * window < to; i++) {
        const overlap = Math.min(to, (i + 1) * window) - Math.max(from, i * window);
        successes[i]! += (count * overlap) / (sample.to - sample.from);
      }
    }
    return {
      window,
      successes: successes.map((count) => Number(count.toPrecision(5))),
      faults: this.faults(end),
      isSampled: this.scale.samples.length > 0,
    };
  }

  private noteFault(phase: ObservedEvent['name'], { fault: id, action, nodes }: FaultNote, time: Micros): void {
    const begun = this.injections.get(id);
    if (phase === 'end' && begun !== undefined) begun.to ??= time;
    if (phase !== 'begin' || action === undefined) return;
    const fault = action as Fault;
    if (!this.undo(fault, nodes, time)) this.injections.set(id, { fault, from: time, nodes });
  }

  /** Ends the faults that this one undoes, as `restart` undoes `crash`. Returns false if there is none. */
  private undo(fault: Fault, targets: readonly string[], time: Micros): boolean {
    const kind = kindOf(fault);
    if (kind.undoes === undefined) return false;
    const isTarget = (node: string): boolean => targets.length === 0 || targets.includes(node);
    const undone = [...this.injections.values()].filter(
      (earlier) => earlier.to === undefined && earlier.nodes.some(isTarget) && kind.undoes?.(fault, earlier.fault),
    );
    for (const earlier of undone) {
      earlier.nodes = earlier.nodes.filter((node) => !isTarget(node));
      if (earlier.nodes.length === 0) earlier.to = time;
    }
    return undone.length > 0;
  }

  /** Joins the faults of one kind that overlap. */
  private faults(end: Micros): MarkedFault[] {
    const all = Array.from(this.injections.values(), ({ fault, from, to }) => {
      const lasts = kindOf(fault).lasts?.(fault) === true;
      return { kind: fault.do, from, to: to ?? (lasts ? end : from) };
    });
    return [...Map.groupBy(all, ({ kind }) => kind)]
      .flatMap(([kind, own]) => periodClustersOf(own).map(({ from, to }) => ({ kind, from, to })))
      .sort((a, b) => a.from - b.from);
  }
}
