import { append, groupBy } from '../../../checkers/maps.js';
import type { Dependencies, Lead, MissedMessage } from './dependencies.js';
import type { Fact } from './fact.js';
import type { RecordedStep } from './recorded-steps.js';
import type { StepHistory } from './step-history.js';
import type { Symptoms } from './symptoms.js';

/** A step with the facts that it contributed, most relevant first, or a message that did not arrive. */
export type Finding =
  | { readonly step: RecordedStep; readonly facts: readonly Fact[] }
  | { readonly missed: MissedMessage };

const LEADS_MAX = 250;
const WEIGHT_MIN = 0.02;
/** The discount for a cause that is an earlier step with the same behaviour at the same node, as in a counter. */
const REPETITION = 0.45;

/**
 * Follows dependencies backwards from the symptoms, most relevant first. The weight of a cause is the product of the
 * weights along its best path to a symptom.
 */
export function searchBackwards(symptoms: Symptoms, dependencies: Dependencies, history: StepHistory): Lead[] {
  const found = new Map<string, Lead>();
  const queue = [...symptoms.leads];
  while (queue.length > 0 && found.size < LEADS_MAX) {
    const lead = queue.sort((a, b) => a.weight - b.weight).pop()!;
    const key = 'fact' in lead ? `${lead.fact.step.event.id} ${lead.fact.key}` : String(lead.missed.send.id);
    if (found.has(key) || lead.weight < WEIGHT_MIN) continue;
    found.set(key, lead);
    for (const cause of dependencies.of(lead))
      queue.push({
        ...cause,
        weight: cause.weight * lead.weight * (isRepetition(cause, lead, history) ? REPETITION : 1),
      });
  }
  return [...found.values()];
}

function isRepetition(a: Lead, b: Lead, history: StepHistory): boolean {
  if (!('fact' in a && 'fact' in b)) return false;
  const [one, other] = [a.fact.step, b.fact.step];
  return one.node.id === other.node.id && behaviourOf(one, history) === behaviourOf(other, history);
}

/** The factors by which a finding's weight is multiplied to give its score. */
const FACTOR = {
  /** A restart, or the delivery of a late or duplicated message. Bugs tend to be in the handling of such events. */
  disturbed: 3,
  missed: 1.5,
  /** A step that erased a traced durable value. */
  erasing: 2,
  marked: 1.3,
  /** A step that changed no state. */
  passive: 0.75,
  /** A node's first start, which only sets up its initial state. */
  initial: 0.15,
  /** The bonus for behaviour that occurs once in the run. It shrinks as the behaviour becomes routine. */
  rare: 1.5,
  /** The share that the second most relevant fact of a step adds to the first. */
  secondFact: 0.3,
  /** Applied once for each selected finding of the same kind, so that one kind does not fill the list. */
  alreadyShown: 0.45,
} as const;
const SCORE_MIN = 0.1;

interface Candidate {
  readonly finding: Finding;
  readonly kind: string;
  score: number;
}

/** Selects up to `most` findings, best first. A finding is good if it is close to a symptom and is not routine. */
export function mostRelevant(
  leads: readonly Lead[],
  symptoms: Symptoms,
  history: StepHistory,
  most: number,
): Finding[] {
  const candidates = candidatesOf(leads, symptoms, history);
  const selected: Finding[] = [];
  while (selected.length < most) {
    const best = candidates.sort((a, b) => a.score - b.score).pop();
    if (best === undefined || best.score < SCORE_MIN) break;
    selected.push(best.finding);
    for (const other of candidates) if (other.kind === best.kind) other.score *= FACTOR.alreadyShown;
  }
  return selected;
}

function candidatesOf(leads: readonly Lead[], { visible }: Symptoms, history: StepHistory): Candidate[] {
  const byBehaviour = groupBy(history.steps, (step) => behaviourOf(step, history));
  const byStep = new Map<RecordedStep, Extract<Lead, { fact: Fact }>[]>();
  const candidates: Candidate[] = [];
  for (const lead of leads) {
    if ('fact' in lead) append(byStep, lead.fact.step, lead);
    else candidates.push({ finding: lead, kind: 'missed', score: lead.weight * FACTOR.missed });
  }
  for (const [step, own] of byStep) {
    const kind = behaviourOf(step, history);
    const weight = own[0]!.weight + FACTOR.secondFact * (own[1]?.weight ?? 0);
    const rarity = 1 + FACTOR.rare / Math.sqrt(byBehaviour.get(kind)!.length);
    const erased = own[0]!.fact.paths?.some((path) => path[0] === 'durable' && history.erases(step, path));
    const score = visible.includes(step)
      ? Number.MAX_VALUE
      : weight * rarity * interestOf(step, history) * (erased === true ? FACTOR.erasing : 1);
    candidates.push({ finding: { step, facts: own.map(({ fact }) => fact) }, kind, score });
  }
  return candidates;
}

/** Summarizes a step by its handler, the fields that it changed or erased, and the types of its messages and marks. */
function behaviourOf(step: RecordedStep, history: StepHistory): string {
  const outputs = [...history.caused(step.event.id, 'send'), ...history.caused(step.event.id, 'mark')];
  const fields = history.changedBy(step).map((path) => `${history.erases(step, path) ? '-' : ''}${path[1]}`);
  return [step.title, ...new Set([...fields, ...outputs.map(({ name }) => name)])].join();
}

function interestOf(step: RecordedStep, history: StepHistory): number {
  const { event } = step;
  const isFirst = event.kind === 'start' && event.why === 'first';
  const isRestart = event.kind === 'start' && !isFirst;
  const isDisturbed =
    isRestart || history.isDuplicate(step) || history.isLate(event.name ?? '', history.latencyOf(event));
  return (
    (isDisturbed ? FACTOR.disturbed : 1) *
    (isFirst ? FACTOR.initial : 1) *
    (history.changedBy(step).length === 0 ? FACTOR.passive : 1) *
    (history.caused(event.id, 'mark').length > 0 ? FACTOR.marked : 1)
  );
}
