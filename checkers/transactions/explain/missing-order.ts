import type { BudgetMeter } from '../../budget.js';
import { PROCESS, REALTIME, WW, EdgeList } from '../../graph/edges.js';
import type { CycleStep } from '../anomaly.js';
import { nameOf } from '../anomalies/cycles.js';
import { Analysis } from '../analysis.js';
import { meetAtKey } from '../order/key-time.js';
import { guaranteeOf, isolationLattice, LEVELS, type Guarantee, type IsolationLevel } from '../levels.js';
import { LinkDescriber } from './link-describer.js';
import { inTime, OrderProof, type Case, type Link } from './order-proof.js';
import { phenomenonOf } from '../phenomena.js';
import type { RegisterOptions } from '../anomalies/rw-register.js';
import { aliasOf, isLongFork, describeCycle } from './describe-cycle.js';
import { addProcessEdges, addRealTimeEdges } from '../session-order.js';
import { partOf, minimisePart } from './minimise.js';

/** Step limits for checking one sub-history, and for explaining one level. */
const PART_STEPS_MAX = 200_000;
const LEVEL_STEPS_MAX = 20_000_000;
/**
 * The maximum number of transactions for which a case-by-case proof is attempted. A proof that involved more
 * transactions would be unreadable.
 */
const PROVEN_MAX = 24;

/**
 * Adds evidence for the levels that are violated because no valid commit order exists, but for which no named anomaly
 * was found.
 */
export function explainMissingOrders(analysis: Analysis, options: RegisterOptions, meter: BudgetMeter): void {
  const { withoutOrder, findings } = analysis;
  const weakest = new Set(isolationLattice.weakestOf(withoutOrder.map(([level]) => level)));
  for (const [level, judged] of withoutOrder) {
    if (!weakest.has(level) || !analysis.verdicts.isUnexplained(level)) continue;
    const { cycle, shownBy = [] } = judged;
    if (cycle === undefined) {
      const share = meter.part({ steps: Math.min(LEVEL_STEPS_MAX, meter.left) });
      new MissingOrder(analysis, options, share).explain(level, shownBy);
      share.release();
      continue;
    }
    const alias = level === 'causal' ? { alias: 'causality violation' } : {};
    findings.add('cyclic-commits', cycle.transactions, () => cycle.says, {
      cycle: cycle.cycle,
      refutes: [level],
      ...alias,
    });
  }
}

class MissingOrder {
  constructor(
    private readonly whole: Analysis,
    private readonly options: RegisterOptions,
    private readonly meter: BudgetMeter,
  ) {}

  explain(level: IsolationLevel, shownBy: readonly number[]): void {
    const kept = this.small(level, shownBy);
    const part = this.analyse(kept);
    part.checkLevels('all');
    const broken = LEVELS.filter((one) => part.verdicts.isBroken(one));
    const refutes = isolationLattice.weakestOf(broken.includes(level) ? broken : [level]);
    // Write the proof for the weakest violated level, because it then applies to the stronger levels too. Skip the
    // level with linearizable keys, because its constraints are just a subset of the real-time order.
    const implied = refutes.filter((one) => isolationLattice.isImplied(one, level));
    const easiest = implied.find((one) => guaranteeOf(one).keeps !== 'real time of keys') ?? level;
    const cases = kept.length > PROVEN_MAX ? undefined : this.prove(part, guaranteeOf(easiest));
    this.report(new LinkDescriber(this.whole.table, part, kept), kept, refutes, cases);
  }

  private analyse(kept: readonly number[]): Analysis {
    const { transactions, kind } = this.whole;
    const share = this.meter.part({ steps: PART_STEPS_MAX });
    return new Analysis(partOf(transactions, kept, kind), kind, this.options, share);
  }

  /**
   * Returns a minimal subset of `shownBy` that still violates the level. If `shownBy` alone does not reproduce the
   * violation, it is first extended with the transactions whose writes its members read. If the extended set does not
   * reproduce the violation either, it is returned without being minimized.
   */
  private small(level: IsolationLevel, shownBy: readonly number[]): readonly number[] {
    const isBroken = (kept: readonly number[]): boolean => {
      if (this.meter.out !== undefined) return false;
      const part = this.analyse(kept);
      part.checkLevels(level);
      return part.verdicts.isBroken(level);
    };
    const { table, dependencies } = this.whole;
    const sources = shownBy.flatMap((t) => (table.readsOf[t] ?? []).map((read) => dependencies.sourceOf(read)));
    const wider = [...new Set([...shownBy, ...sources.filter((t) => t >= 0)])].sort((a, b) => a - b);
    const start = [shownBy, wider].find(isBroken);
    return start === undefined ? wider : minimisePart(start, isBroken);
  }

  private prove(part: Analysis, { sees, keeps }: Guarantee): readonly Case[] | undefined {
    const { table, dependencies, accesses } = part;
    const edges = new EdgeList();
    if (keeps === 'sessions') addProcessEdges(table, edges);
    if (keeps === 'real time') addRealTimeEdges(table, edges);
    dependencies.addVersions(edges);
    const given: Link[] = [];
    const { start, to, kind, key, nodes } = edges.graph(table.transactions.length);
    for (let from = 0; from < nodes; from++) {
      for (let at = start[from] as number; at < (start[from + 1] as number); at++) {
        const isTime = kind[at] === PROCESS || kind[at] === REALTIME;
        if (isTime) given.push(inTime(from, to[at] as number, kind[at] as typeof PROCESS));
        else given.push({ from, to: to[at] as number, kind: WW, key: key[at] as number, why: [] });
      }
    }
    if (keeps === 'real time of keys') given.push(...timeAtKeys(part));
    return new OrderProof(accesses, given, sees, table.keys.length, this.meter).cases();
  }

  private report(
    words: LinkDescriber,
    kept: readonly number[],
    refutes: readonly IsolationLevel[],
    cases: readonly Case[] | undefined,
  ): void {
    const { findings } = this.whole;
    const [only, ...others] = cases ?? [];
    if (only !== undefined && others.length === 0) {
      const { cycle: links } = only;
      const cycle = links.map((link) => words.stepOf(link));
      const name = nameOf({ kinds: links.map(({ kind }) => kind) }, reasonsOf(links));
      const involved = words.involvedIn(links);
      if (findings.refuteMore(name, describeCycle(cycle), refutes)) return;
      const more = { cycle, refutes, alias: aliasOf(name, cycle), phenomena: phenomenonOf(name) };
      findings.add(name, involved, () => describeCycle(cycle), more);
      if (isLongFork(name, cycle)) findings.add('long-fork', involved, () => describeCycle(cycle), { cycle, refutes });
      return;
    }
    const shown = cases?.map(({ assumed, cycle }) => ({
      assumed: assumed.map((link) => words.assumed(link)).join(' and '),
      cycle: cycle.map((link): CycleStep => words.stepOf(link)),
    }));
    const says =
      shown?.map((one) => `if ${one.assumed}: ${describeCycle(one.cycle)}`).join('. ') ??
      `no order of these ${kept.length} transactions explains their reads`;
    findings.add('cyclic-commits', kept, () => says, { refutes, ...(shown !== undefined && { cases: shown }) });
  }
}

function timeAtKeys({ table, accesses }: Analysis): Link[] {
  const all = [...table.transactions.keys()].filter((t) => table.tookEffect(t));
  return all.flatMap((a) =>
    all
      .filter((b) => table.transaction(a).return < table.transaction(b).call && meetAtKey(accesses, a, b))
      .map((b) => inTime(a, b, REALTIME)),
  );
}

/** Returns the edge kinds of all links that the given links were derived from, directly or indirectly. */
function reasonsOf(links: readonly Link[]): number[] {
  return links.flatMap(({ why }) => (why === 'assumed' ? [] : [...why.map(({ kind }) => kind), ...reasonsOf(why)]));
}
