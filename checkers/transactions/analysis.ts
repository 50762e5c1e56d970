import { BudgetMeter, type Exhausted } from '../budget.js';
import { EdgeList, PROCESS, REALTIME, RW, WR, type Graph } from '../graph/edges.js';
import type { Cycle } from '../graph/cycle-search.js';
import { Accesses } from './accesses.js';
import { Findings } from './anomaly.js';
import { findCycles } from './anomalies/cycles.js';
import type { Dependencies } from './dependencies.js';
import { IsolationVerdicts } from './isolation-verdicts.js';
import { LevelChecker, type LevelOutcome } from './order/level-checker.js';
import { meetAtKey } from './order/key-time.js';
import { forbiddenAt, LEVELS, type IsolationLevel } from './levels.js';
import { analyseLists } from './anomalies/list-append.js';
import { findLostAppends, reportLostAppend, type LostAppend } from './anomalies/lost-appends.js';
import { phenomenonOf } from './phenomena.js';
import { analyseRegisters, type RegisterOptions } from './anomalies/rw-register.js';
import { aliasOf, isLongFork, describeCycle, stepsOf } from './explain/describe-cycle.js';
import { withoutIntermediateAppends } from './explain/shorten-cycle.js';
import { addProcessEdges, addRealTimeEdges } from './session-order.js';
import { Table, type Read } from './table.js';
import type { Transaction, TransactionKind } from './transaction.js';

/**
 * The order in which levels are checked. Three strong levels come first, because they usually hold and then imply the
 * weaker levels. The rest follow from weakest to strongest, because violating a level also violates every stronger
 * level.
 */
const CHECK_ORDER: ReadonlySet<IsolationLevel> = new Set([
  'strict-serializable',
  'strong-snapshot-isolation',
  'causal',
  ...LEVELS,
]);

/**
 * Analyses transactions in two phases: it looks for named anomalies, then searches for a commit order that proves each
 * level.
 */
export class Analysis {
  readonly table: Table;
  readonly findings: Findings;
  readonly verdicts: IsolationVerdicts;
  readonly dependencies: Dependencies;
  /**
   * The levels that are violated because no valid commit order exists, even though no named anomaly was found for them.
   */
  readonly withoutOrder: (readonly [IsolationLevel, LevelOutcome & { verdict: 'violation' }])[] = [];
  readonly accesses: Accesses;
  private readonly edges: EdgeList;
  private readonly judge: LevelChecker | undefined;

  constructor(
    readonly transactions: readonly Transaction[],
    readonly kind: TransactionKind,
    options: RegisterOptions,
    private readonly meter: BudgetMeter,
    private readonly shouldStop?: () => boolean,
  ) {
    this.table = new Table(transactions);
    this.findings = new Findings(this.table);
    this.verdicts = new IsolationVerdicts(this.findings.refuted);
    // The history is always read in full. Only the structures built from it are limited by the budget.
    meter.spend(transactions.reduce((sum, { operations }) => sum + operations.length, 0));
    this.edges = new EdgeList(meter.memory);
    this.dependencies =
      kind === 'list-append'
        ? analyseLists(this.table, this.edges, this.findings)
        : analyseRegisters(this.table, this.edges, this.findings, options);
    this.accesses = new Accesses(this.table, this.dependencies.sourceOf);
    addProcessEdges(this.table, this.edges);
    addRealTimeEdges(this.table, this.edges);
    const graph = this.edges.graph(transactions.length);
    const half = meter.part({ steps: Math.ceil(meter.left / 2) });
    const ranOut = this.addCycles(graph, half);
    // If the cycle search ran out of steps, charge all the steps that it was given. Otherwise, a larger total budget
    // could end up leaving fewer steps for the later phases.
    if (ranOut === 'steps') half.spend(half.left);
    half.release();
    const { table, dependencies, accesses } = this;
    this.judge = this.isWhole ? new LevelChecker({ kind, table, dependencies, accesses, graph }) : undefined;
  }

  /** True if all edges fit in the memory budget. */
  get isWhole(): boolean {
    return !this.edges.truncated;
  }

  get edgeCount(): number {
    return this.edges.size;
  }

  /** Reports the cycles and the lost appends. Returns the resource that ended a search early. */
  private addCycles(graph: Graph, meter: BudgetMeter): Exhausted | undefined {
    const { table, findings } = this;
    const losses = this.kind === 'list-append' ? findLostAppends(table) : [];
    const unreported = new Set(losses);
    const { ranOut } = findCycles(graph, findings.refuted, meter, ({ name, cycle }) => {
      // A lost append takes the place of the cycle that it causes.
      const isCause = ({ lost }: LostAppend): boolean => cycle.nodes.includes(lost.by) && cycle.keys.includes(lost.key);
      const loss = name === 'G0-realtime' ? losses.find(isCause) : undefined;
      if (loss === undefined) this.addCycle(name, cycle);
      else if (unreported.delete(loss)) reportLostAppend(table, loss, findings);
    });
    for (const loss of unreported) reportLostAppend(table, loss, findings);
    return ranOut;
  }

  private addCycle(name: Parameters<typeof forbiddenAt>[0], cycle: Cycle): void {
    const { table, findings } = this;
    const shown = this.kind === 'list-append' ? withoutIntermediateAppends(cycle, table) : cycle;
    const steps = stepsOf(table, this.dependencies.explain, shown);
    // The cycle might really be caused by a dirty read (such as G1a), which read uncommitted allows. This is possible
    // with registers, which do not reveal the order of their writes, and when a transaction in the cycle has an unknown
    // outcome and may have aborted.
    const mayBeDirty = this.kind === 'rw-register' || cycle.nodes.some((t) => table.fates[t] === 'seen');
    const forbidden = [...forbiddenAt(name)];
    if (missesCausalPast(cycle)) forbidden.push('causal');
    if (this.isTimeOfKeys(cycle)) forbidden.push('serializable-with-linearizable-keys');
    const refutes = forbidden.map((level) => (mayBeDirty ? orDirtyRead(level) : level));
    const phenomena = [...phenomenonOf(name), ...(isPhantom(table, cycle) ? (['P3'] as const) : [])];
    const more = { cycle: steps, alias: aliasOf(name, steps), refutes, phenomena };
    findings.add(name, shown.nodes, () => describeCycle(steps), more);
    if (isLongFork(name, steps)) findings.add('long-fork', shown.nodes, () => describeCycle(steps), { cycle: steps });
  }

  /** True if every session or real-time edge of the cycle joins two transactions that access a common key. */
  private isTimeOfKeys({ nodes, kinds }: Cycle): boolean {
    const next = (i: number): number => nodes[(i + 1) % nodes.length] as number;
    const isTime = (i: number): boolean => ((kinds[i] as number) & (PROCESS | REALTIME)) !== 0;
    return nodes.every((t, i) => !isTime(i) || meetAtKey(this.accesses, t, next(i)));
  }

  /** Checks the requested level, or all levels, skipping those whose verdict is already implied. */
  checkLevels(asked: IsolationLevel | 'all'): void {
    const { meter, verdicts } = this;
    for (const level of asked === 'all' ? CHECK_ORDER : [asked]) {
      if (!verdicts.isOpen(level)) continue;
      // Use only part of the remaining budget, so that one hard search does not starve the later ones.
      const steps = asked === 'all' ? Math.ceil(meter.left / 2) : meter.left;
      const share = new BudgetMeter({ steps, memoryBytes: meter.memory.freeBytes }, this.shouldStop);
      const judged = this.judge?.judge(level, share) ?? { verdict: 'undecided', unjudged: 'memory' };
      verdicts.note(level, judged);
      if (judged.verdict === 'violation') this.withoutOrder.push([level, judged]);
      // Never charge more steps than this level was given, but charge all of them if the search ran out. Otherwise, a
      // larger total budget could end up leaving fewer steps for the next level.
      const ranOut = judged.verdict === 'undecided' && judged.unjudged === 'steps';
      meter.spend(ranOut ? steps : Math.min(steps, share.spent.steps));
      meter.memory.take(share.spent.memoryBytes);
      meter.memory.give(share.spent.memoryBytes);
    }
  }

  release(): void {
    this.edges.release();
  }
}

/**
 * Maps a read uncommitted level to the corresponding read committed level. This is used for an anomaly that might
 * really be a dirty read: read uncommitted allows dirty reads, so the anomaly does not prove that it is violated.
 */
function orDirtyRead(level: IsolationLevel): IsolationLevel {
  return level.replace('read-uncommitted', 'read-committed') as IsolationLevel;
}

/**
 * True if the cycle shows that a transaction missed a write in its causal past. Such a cycle has exactly one rw edge,
 * and all its other edges are wr or session edges.
 */
function missesCausalPast({ kinds }: Cycle): boolean {
  return kinds.filter((kind) => kind === RW).length === 1 && kinds.every((kind) => (kind & (RW | WR | PROCESS)) !== 0);
}

/**
 * True if a transaction in the cycle read null for a key that the next transaction wrote. This counts as a phantom,
 * because the write changed the result of the predicate "the item exists".
 */
function isPhantom(table: Table, { nodes, kinds, keys }: Cycle): boolean {
  return nodes.some(
    (t, i) =>
      kinds[i] === RW &&
      (table.readsOf[t] as Read[]).some(
        (read) => read.key === keys[i] && read.external && table.recorded(read) === null,
      ),
  );
}
