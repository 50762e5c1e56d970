import { append } from '../../../../base/maps.js';
import { partitionPoint } from '../../../../checkers/partition-point.js';
import { isTimestamp } from '../words.js';
import type { Dependencies, Lead, MissedMessage } from './dependencies.js';
import { behaviourFact, type Fact } from './fact.js';
import type { RecordedStep } from './recorded-steps.js';
import type { StepHistory } from './step-history.js';
import { StepInterest } from './step-interest.js';
import type { Symptoms } from './symptoms.js';

/** A step with the facts that it contributed, most relevant first. */
export interface StepFinding {
  readonly step: RecordedStep;
  readonly facts: readonly Fact[];
}

/** A step, or a message that did not arrive. */
export type Finding = StepFinding | { readonly missed: MissedMessage };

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
  const queue = symptoms.leads.toSorted((a, b) => a.weight - b.weight);
  while (queue.length > 0 && found.size < LEADS_MAX) {
    const lead = queue.pop()!;
    const key = 'fact' in lead ? `${lead.fact.step.event.id} ${lead.fact.key}` : String(lead.missed.send.id);
    if (found.has(key) || lead.weight < WEIGHT_MIN) continue;
    found.set(key, lead);
    for (const cause of dependencies.of(lead)) {
      const weight = cause.weight * lead.weight * (isRepetition(cause, lead, history) ? REPETITION : 1);
      const position = partitionPoint(queue, (queued) => queued.weight <= weight);
      queue.splice(position, 0, { ...cause, weight });
    }
  }
  return [...found.values()];
}

function isRepetition(a: Lead, b: Lead, history: StepHistory): boolean {
  if (!('fact' in a && 'fact' in b)) return false;
  const [one, other] = [a.fact.step, b.fact.step];
  return one.node.id === other.node.id && history.behaviourOf(one) === history.behaviourOf(other);
}

/** The fraction of its weight that the second most relevant fact of a step adds to the first. */
const SECOND_FACT = 0.3;
/** The weight of a step that no data leads to, but that is disturbed or keeps repeating. */
const UNTRACED_WEIGHT = 0.05;
const MISSED_FACTOR = 5;
/** Applied once for each selected finding of the same kind, so that one kind does not fill the list. */
const ALREADY_SHOWN = 0.6;
/** The score that a finding needs before any discount. */
const SCORE_MIN = 0.1;

interface Candidate {
  readonly finding: Finding;
  readonly kinds: readonly string[];
  score: number;
}

/**
 * Selects up to `most` findings, best first. A finding is good if it is close to a symptom and is not routine.
 *
 * @param required the steps that come first in any case
 */
export function mostRelevant(
  leads: readonly Lead[],
  symptoms: Symptoms,
  history: StepHistory,
  most: number,
  required: readonly RecordedStep[] = symptoms.visible,
): Finding[] {
  const candidates = candidatesOf(leads, new StepInterest(history, symptoms.isLiveness), history, required);
  const selected: Finding[] = [];
  while (selected.length < most) {
    const best = candidates.sort((a, b) => a.score - b.score).pop();
    if (best === undefined) break;
    selected.push(best.finding);
    for (const other of candidates)
      if (other.kinds.some((kind) => best.kinds.includes(kind))) other.score *= ALREADY_SHOWN;
  }
  return selected;
}

function candidatesOf(
  leads: readonly Lead[],
  interest: StepInterest,
  history: StepHistory,
  required: readonly RecordedStep[],
): Candidate[] {
  const byStep = new Map<RecordedStep, Extract<Lead, { fact: Fact }>[]>();
  const missed = new Map<string, Extract<Lead, { missed: MissedMessage }>[]>();
  const candidates: Candidate[] = [];
  for (const lead of leads) {
    if ('fact' in lead) append(byStep, lead.fact.step, lead);
    else append(missed, missedKey(lead.missed), lead);
  }
  for (const [best] of missed.values())
    candidates.push({ finding: best!, kinds: ['missed'], score: best!.weight * MISSED_FACTOR });
  for (const step of [...required, ...interest.conspicuous()])
    if (!byStep.has(step)) byStep.set(step, [{ fact: behaviourFact(step), weight: UNTRACED_WEIGHT }]);
  for (const [step, own] of byStep) {
    const weight = own[0]!.weight + SECOND_FACT * (own[1]?.weight ?? 0);
    const score = required.includes(step) ? Number.MAX_VALUE : weight * interest.of(own[0]!.fact);
    // The end of a pause releases many late messages at once.
    const kinds = [
      history.behaviourOf(step),
      ...(history.isDisturbed(step) ? [`${step.node.id} ${step.event.time}`] : []),
    ];
    candidates.push({ finding: { step, facts: own.map(({ fact }) => fact) }, kinds, score });
  }
  return candidates.sort((a, b) => b.score - a.score).filter(({ score }) => score >= SCORE_MIN);
}

/** One of the messages on a link that would have changed the same fields is enough. */
function missedKey({ send, effect }: MissedMessage): string {
  const fields = (effect?.paths ?? []).filter((path) => !isTimestamp(path)).map((path) => path[1]);
  return [send.node, send.peer, ...(fields.length > 0 ? new Set(fields) : [send.name])].join();
}
