import { getOrInsert } from '../../../base/maps.js';
import type { Period } from '../../../harness/load/service-sample.js';

/** A period in which each change of a node's state was noticed up to `seconds` after it happened. */
export interface Resolution extends Period {
  readonly seconds: number;
}

interface Step {
  readonly from: number;
  least: number;
  most: number;
}

/** Consecutive changes share the longest of their distances if it is at most this many times the shortest. */
const RATIO_MAX = 1.25;

/** Collects the distances between the samples within which each node changed its state. A regular log needs one entry per node. */
export class Resolutions {
  /** The longest distance, or 0 if all times are exact. */
  longestSeconds = 0;
  private readonly byNode = new Map<number, Step[]>();

  /** Notes a change that happened within `seconds` before `time`. Each node's changes must arrive in order. */
  add(node: number, time: number, seconds: number): void {
    this.longestSeconds = Math.max(this.longestSeconds, seconds);
    const steps = getOrInsert(this.byNode, node, () => []);
    const last = steps.at(-1);
    const least = Math.min(last?.least ?? seconds, seconds);
    const most = Math.max(last?.most ?? seconds, seconds);
    if (last === undefined || (time > last.from && most > RATIO_MAX * least))
      steps.push({ from: time, least: seconds, most: seconds });
    else Object.assign(last, { least, most });
  }

  /** Divides the log into periods, for each node that has a change. */
  periodsIn(log: Period, names: readonly string[]): Map<string, Resolution[]> {
    const periodsOf = (steps: readonly Step[]): Resolution[] =>
      steps.map(({ from, most }, index) => ({
        from: index === 0 ? log.from : from,
        to: steps[index + 1]?.from ?? log.to,
        seconds: most,
      }));
    return new Map(Array.from(this.byNode, ([node, steps]) => [names[node]!, periodsOf(steps)]));
  }
}
