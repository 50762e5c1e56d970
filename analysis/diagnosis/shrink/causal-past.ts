import { getOrInsert } from '../../../base/maps.js';
import type { Fault, Micros, ScriptedOperation, TraceEvent } from '../../../engine/index.js';
import { US_PER_MS } from '../../../engine/time.js';
import type { RunPlan, ScenarioRun } from '../../../harness/index.js';
import { checkRunHistory, timeOfViolation } from '../../../harness/history/run-history.js';
import { historyCheckOf } from '../../../harness/history/history-checks.js';
import type { Warning } from '../../../harness/wording/warning.js';
import { evidenceOf } from '../explain/data-flow/operations.js';

/** Without a counterexample, a fault is near if it has ended at most this long before the failure. */
const AFTERMATH: Micros = 500 * US_PER_MS;
const NEAR_FAULTS_MAX = 4;

/** The part of a run that has probably led to its failure. */
export interface CausalPast {
  /** The time of the violation, which a check after the run may have noticed much later. */
  readonly failure: Micros;
  /** Plans with only the likely causes, smallest first. Each has at most half of the faults and operations. */
  readonly cuts: readonly RunPlan[];
}

interface Span {
  readonly from: Micros;
  to: Micros;
}

interface TracedOperation extends Span {
  readonly entry: ScriptedOperation;
  readonly invoke: TraceEvent;
}

/**
 * Cuts the explicit plan of a safety violation down to the likely causes, without running it again.
 *
 * In a replicated system nearly every earlier event happens before the failure in Lamport's sense, so that relation
 * would remove little. The first cut therefore keeps only the operations in the checker's counterexample, and the
 * faults near them. The second adds the operations that overlap the counterexample or the start of a near fault, and
 * the third all other faults. All are guesses, which a run must confirm.
 *
 * @param run the failing run, with its trace
 */
export function causalPast(plan: RunPlan, run: ScenarioRun): CausalPast {
  const { faults = [], script = [] } = plan;
  const { evidence, failure = run.violations[0]!.time ?? run.result.virtualTime } = counterexampleOf(run);
  const operations = tracedOperations(script, run).filter(({ from }) => from <= failure);
  const lost = (run.violations[0] as Pick<Warning, 'commits'>).commits?.[0]?.time ?? Infinity;
  const blamed = operations.filter(
    ({ invoke, from, to }) =>
      evidence.has((invoke.body as { readonly index: number }).index) || (from <= lost && lost < to),
  );
  const begun = faults.filter((fault) => spanOf(fault).from <= failure);
  const period = { from: blamed[0]?.from ?? failure - AFTERMATH, to: failure };
  const near = begun.filter((fault) => overlap(spanOf(fault), period)).slice(-NEAR_FAULTS_MAX);

  const instants = [...near.map((fault) => spanOf(fault).from), failure];
  const spans = [...blamed, ...instants.map((time) => ({ from: time, to: time }))];
  const following = instants.flatMap((time) => firstOfEachRequest(operations.filter(({ from }) => from > time)));
  const concurrent = operations.filter((one) => following.includes(one) || spans.some((span) => overlap(one, span)));

  const cut = (some: readonly Fault[], kept: readonly TracedOperation[]): RunPlan[] =>
    2 * (some.length + kept.length) > faults.length + script.length
      ? []
      : [{ ...plan, faults: some, script: kept.map(({ entry }) => entry) }];
  const narrow = [...(blamed.length > 0 ? cut(near, blamed) : []), ...cut(near, concurrent)];
  return { failure, cuts: [...narrow, ...(near.length < begun.length ? cut(begun, concurrent) : [])] };
}

/** Returns the invocations that a history check blames, and the end of the last. The run has no such evidence yet. */
function counterexampleOf(run: ScenarioRun): { evidence: ReadonlySet<number>; failure?: Micros | undefined } {
  const { scenario, result, violations } = run;
  const check = violations[0]!.evidence === undefined ? undefined : historyCheckOf(scenario);
  const judgement = check === undefined ? null : checkRunHistory(check, result.history, result, true);
  const breach = judgement?.breaches[0];
  if (breach === undefined) return { evidence: new Set() };
  const evidence = new Set(evidenceOf({ ...run, judgement, violations: [{ ...violations[0]!, ...breach }] }));
  return { evidence, failure: timeOfViolation(breach, result.history) };
}

function tracedOperations(script: readonly ScriptedOperation[], { result }: ScenarioRun): TracedOperation[] {
  const entries = new Map(script.map((entry) => [`${entry.client} ${entry.at}`, entry]));
  const open = new Map<string | null, TracedOperation>();
  const operations: TracedOperation[] = [];
  for (const event of result.trace!.events(['invoke', 'ok', 'fail', 'info'])) {
    const { kind, node, time } = event;
    const [entry, previous] = [entries.get(`${node} ${time}`), open.get(node)];
    if (previous?.to === Infinity) previous.to = time;
    if (kind !== 'invoke' || entry === undefined) continue;
    operations.push({ entry, invoke: event, from: time, to: Infinity });
    open.set(node, operations.at(-1)!);
  }
  return operations;
}

function firstOfEachRequest(operations: readonly TracedOperation[]): TracedOperation[] {
  const firsts = new Map<string, TracedOperation>();
  for (const one of operations) getOrInsert(firsts, one.entry.request, () => one);
  return [...firsts.values()];
}

function spanOf({ when, at = when?.from ?? 0, for: lasts = Infinity }: Fault): Span {
  return { from: at, to: at + lasts };
}

function overlap(a: Span, b: Span): boolean {
  return a.from <= b.to && b.from <= a.to;
}
