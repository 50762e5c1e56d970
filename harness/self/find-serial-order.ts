import { compareOutcomes, type RowDifference } from '../../checkers/outcomes/compare-outcomes.js';
import { FieldRules } from '../../checkers/outcomes/field-rules.js';
import { flatRows, type ObservedOutcome, type OutcomeTable } from '../../checkers/outcomes/outcome.js';
import { serialOrders } from '../../checkers/outcomes/serial-orders.js';
import type { Observation } from '../../engine/control/aftermath.js';
import type { Micros } from '../../engine/index.js';
import type { StoredState } from '../../engine/programs/stored-state.js';
import { ms, seconds } from '../../engine/time.js';
import { replyTable, type CheckedRequest } from './requests.js';
import type { SerialPlan, SerialRunner } from './serial-runs.js';

/** The usual pause between requests that are not meant to overlap. */
export const GAP: Micros = ms(300);
const ORDERS_MAX = 60;
const REQUESTS_MAX = 200;

/** An outcome that is to be explained by a serial order. */
export interface OrderQuestion extends Pick<SerialPlan, 'settle' | 'restarted'> {
  readonly requests: readonly CheckedRequest[];
  readonly state: StoredState;
  readonly ignore: readonly string[] | undefined;
  readonly isCompared: (table: OutcomeTable) => boolean;
  readonly runner: SerialRunner;
  /** True to spend further runs on ruling out a false alarm. */
  readonly isThorough: boolean;
}

export interface OrderMismatch {
  readonly order: readonly CheckedRequest[];
  readonly difference: RowDifference;
  readonly isStateEqual: boolean;
}

export interface OrderAnswer {
  /** Empty if an order has the same outcome. */
  readonly mismatches: readonly OrderMismatch[];
  readonly rules: FieldRules;
  /** The serial runs that were made. */
  readonly observations: readonly Observation[];
  readonly comparedCells: number;
}

interface Candidate {
  readonly order: readonly CheckedRequest[];
  readonly plan: SerialPlan;
  readonly outcomes: ObservedOutcome[];
}

/**
 * Looks for a serial order with the same outcome, as Line-Up does (Burckhardt et al., PLDI 2010).
 * @returns a string if the question cannot be decided
 */
export function findSerialOrder(question: OrderQuestion): OrderAnswer | string {
  const { requests, state, isCompared, runner } = question;
  const orders = requests.length > REQUESTS_MAX ? null : serialOrders(requests, ORDERS_MAX);
  if (orders === null)
    return `the run has more than ${REQUESTS_MAX} requests, or more than ${ORDERS_MAX} serial orders`;
  const outcomeOf = (order: readonly CheckedRequest[], seen: Observation): ObservedOutcome => [
    ...order.flatMap((one, i) => (one.isReplyCompared ? replyTable(seen.replies[i]!, requests.indexOf(one)) : [])),
    ...seen.state.tables.filter(isCompared),
  ];
  const observed = ({ order }: Candidate): ObservedOutcome =>
    outcomeOf(order, { replies: order.map(({ reply }) => reply), state });
  const candidates = orders.map((order): Candidate => ({ order, plan: planOf(order, question.settle), outcomes: [] }));
  const turns = turnsOf(candidates, question);
  const observations: Observation[] = [];
  let rules = new FieldRules([]);
  for (const { candidate, variant } of turns) {
    const seen = runner(candidate.plan, variant);
    if (typeof seen === 'string') return `a serial run failed: ${seen}`;
    observations.push(seen);
    candidate.outcomes.push(outcomeOf(candidate.order, seen));
    const tried = [...new Set(turns.map((turn) => turn.candidate))];
    rules = new FieldRules(
      tried.map(({ outcomes }) => outcomes),
      question.ignore,
    );
    const match = tried.find((one) =>
      one.outcomes.some((outcome) => compareOutcomes(observed(one), outcome, rules) === null),
    );
    if (match !== undefined)
      return { mismatches: [], rules, observations, comparedCells: countCells(observed(match), rules) };
  }
  const isRepeatable = ({ outcomes: [first, second] }: Candidate): boolean =>
    compareOutcomes(first!, second!, rules) === null;
  if (!candidates.every(isRepeatable)) return 'two runs of one serial order have different outcomes';
  const stored = (outcome: ObservedOutcome): ObservedOutcome => outcome.filter(({ kind }) => kind !== 'reply');
  const mismatches = candidates.map((one) => ({
    order: one.order,
    difference: compareOutcomes(observed(one), one.outcomes[0]!, rules)!,
    isStateEqual: compareOutcomes(stored(observed(one)), stored(one.outcomes[0]!), rules) === null,
  }));
  return { mismatches, rules, observations, comparedCells: Infinity };
}

/** Lists the serial runs to make, with those first that most often end the search. */
function turnsOf(
  candidates: readonly Candidate[],
  { isThorough, restarted }: OrderQuestion,
): { candidate: Candidate; variant: number }[] {
  const usual = candidates.flatMap((candidate) => [0, 1].map((variant) => ({ candidate, variant })));
  if (!isThorough) return usual;
  // Work that follows a reply may finish before the next request, and a start may write something.
  const relaxed = candidates.map(({ order, plan }) => {
    const steps = plan.steps.map((step) => ({ ...step, pause: step.pause || GAP }));
    return { candidate: { order, plan: { ...plan, steps, restarted }, outcomes: [] }, variant: 2 };
  });
  return [...usual, ...relaxed];
}

/** Times are rounded, so that similar runs share their serial runs. */
function planOf(order: readonly CheckedRequest[], settle: Micros): SerialPlan {
  const wholeSeconds = (time: Micros): Micros => time - (time % seconds(1));
  const steps = order.map(({ reply, group, pause }, i) => {
    const { at: _, ...operation } = reply.operation;
    const isFirstOfGroup = order.findIndex((other) => other.group === group) === i;
    return { operation, pause: isFirstOfGroup && pause >= GAP / 3 ? wholeSeconds(pause) || GAP : 0 };
  });
  return { steps, settle: wholeSeconds(settle) || settle, restarted: [] };
}

/** A status alone says too little about what a request did. */
function countCells(outcome: ObservedOutcome, rules: FieldRules): number {
  const cells = flatRows(outcome).flatMap((row) =>
    row.cells.filter(({ path }) => row.table.kind !== 'reply' || path !== 'status'),
  );
  return cells.filter((cell) => rules.isCompared(cell) && cell.text !== '' && cell.text !== 'null').length;
}
