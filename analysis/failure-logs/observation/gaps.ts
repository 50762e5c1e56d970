import { counted } from '../../../checkers/values.js';
import type { Period } from '../../../harness/load/service-sample.js';
import { periodsWithout, unitedPeriods } from '../../../harness/timeline/periods.js';
import type { OutageColumns } from '../outages.js';
import type { OutagePhase } from '../phases.js';
import type { InputLog } from '../table/input-log.js';

/** A period in which a node was unobserved. */
interface Gap extends Period {
  /** The fraction of its service that was down just before the gap, and just after it. */
  readonly shareBefore: number;
  readonly shareAfter: number;
}

/** The unobserved periods of each node, and the outages that border on them. */
export class Gaps {
  /** The number of gaps that have an outage on both sides. */
  spanned = 0;
  private readonly byNode = new Map<number, readonly Gap[]>();
  /** The times at which each node's gaps begin or end. */
  private readonly edges = new Map<number, ReadonlySet<number>>();

  /** @param silences the periods without observations of each node. The parts that an outage explains are no gaps */
  constructor(silences: ReadonlyMap<number, readonly Period[]>, outages: OutageColumns) {
    const down = new Map<number, OutagePhase[]>(Array.from(silences.keys(), (node) => [node, []]));
    for (let index = 0; index < outages.length && silences.size > 0; index++) {
      const phase = { from: outages.from[index]!, to: outages.to[index]!, share: outages.shareAt(index) };
      down.get(outages.node[index]!)?.push(phase);
    }
    for (const [node, periods] of silences) {
      const own = gapsBetween(periods, down.get(node)!);
      if (own.length === 0) continue;
      this.byNode.set(node, own);
      this.edges.set(node, new Set(own.flatMap(({ from, to }) => [from, to])));
    }
  }

  /**
   * Continues each outage through a gap after which its node is still down. A monitor that rests every night would otherwise
   * turn one outage of a month into thirty, each with a repair that nobody saw.
   */
  continueOutages(outages: OutageColumns): void {
    for (const [node, gaps] of this.byNode) {
      for (const { from, to, shareBefore, shareAfter } of gaps) {
        const share = Math.min(shareBefore, shareAfter);
        if (share === 0) continue;
        outages.add(node, from, to, 0, { share });
        this.spanned++;
      }
    }
  }

  /** True if a gap of the node begins or ends at this time. */
  hasEdge(node: number, time: number): boolean {
    return this.edges.get(node)?.has(time) === true;
  }

  periodsByName(names: readonly string[]): Map<string, Period[]> {
    const periodsOf = (gaps: readonly Gap[]): Period[] => gaps.map(({ from, to }) => ({ from, to }));
    return new Map(Array.from(this.byNode, ([node, gaps]) => [names[node]!, periodsOf(gaps)]));
  }

  note(log: InputLog): void {
    if (this.byNode.size === 0) return;
    log.note(
      `${counted(this.byNode.size, 'node')}: unobserved for part of the time, which is neither up nor down; to assume a state, pass --missing up or --missing lost`,
    );
    if (this.spanned > 0)
      log.note(`${counted(this.spanned, 'gap')}: the node was down before and after, which counts as one outage`);
  }
}

function gapsBetween(silences: readonly Period[], outages: readonly OutagePhase[]): Gap[] {
  const starting = new Map<number, number>();
  const ending = new Map<number, number>();
  for (const { from, to, share } of outages) {
    starting.set(from, Math.max(share, starting.get(from) ?? 0));
    ending.set(to, Math.max(share, ending.get(to) ?? 0));
  }
  return periodsWithout(silences, unitedPeriods(outages)).map((gap) => ({
    ...gap,
    shareBefore: ending.get(gap.from) ?? 0,
    shareAfter: starting.get(gap.to) ?? 0,
  }));
}
