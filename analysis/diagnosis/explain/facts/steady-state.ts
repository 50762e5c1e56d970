import { outcomeOf } from '../../shrink/outcome.js';
import type { RunRecord, Witness } from '../record/run-record.js';
import { blockingConditions } from '../stall/blocking-conditions.js';
import { blockingFieldFacts, blockingFields } from '../stall/blocking-fields.js';
import { drainingQueue } from '../stall/draining-queue.js';
import { keptValues } from '../stall/kept-values.js';
import { loops } from '../stall/loops.js';
import { missingTimers } from '../stall/missing-timers.js';
import type { SteadyFact } from '../stall/steady-fact.js';
import { SteadyPeriod } from '../stall/steady-period.js';
import { stuckRequest } from '../stall/stuck-request.js';
import type { ProvenFact } from './proven-fact.js';

/** Returns undefined unless the failure is that something never happens. */
export function steadyPeriodOf(record: RunRecord): SteadyPeriod | undefined {
  const { failed, documents, stalls } = record;
  // Replicas that have diverged are idle, and rightly ignore each other's heartbeats.
  const hasDiverged = documents !== undefined || failed.violations[0]!.evidence !== undefined;
  if (stalls === undefined || hasDiverged || !outcomeOf(failed).isLiveness) return undefined;
  return new SteadyPeriod(record, stalls.steps());
}

/** Finds what repeats in a stall, what blocks, and since when. */
export function steadyFacts(period: SteadyPeriod): ProvenFact[] {
  const request = stuckRequest(period);
  const trail = request?.trail ?? [];
  if (request?.neglectedPeer !== undefined) period.subject = { node: request.neglectedPeer };
  const { execute } = period.record.stalls!;
  const observed = [...(request ? [request.fact] : []), ...loops(period), ...missingTimers(period)];
  const symptoms = observed.map((steady) => ({ witnesses: [], steady }));
  const queue = drainingQueue(period);
  if (queue !== undefined) return [...symptoms, queue];
  const fields = execute === undefined ? [] : blockingFields(period, trail, execute);
  const blocks =
    execute === undefined
      ? blockingConditions(period, trail)
      : fields.flatMap((field) => blockingFieldFacts(field, period, execute));
  const paths = fields.map(({ path }) => path);
  const hasWrite = blocks.some(({ steady }) => steady?.aspect === 'since');
  return [...symptoms, ...blocks, ...keptValues(period, paths, !hasWrite)];
}

/** Returns one round of the steps that a fact is about: the sender of a message, its receiver, and that of the answer. */
export function repeatedSteps({ aspect, event }: SteadyFact, period: SteadyPeriod): Witness[] {
  // The lines of a library are long, and have no counts.
  if (period.record.log !== undefined || (aspect !== 'repeats' && aspect !== 'because')) return [];
  const example = period.steps.find((step) => step.event.id === event || step.sends.some(({ id }) => id === event));
  const send = example?.sends.find(({ id }) => id === event);
  const receiver = send && period.receiverOf(send);
  const answer = receiver?.sends.find(({ peer }) => peer === send?.node);
  const steps = [example, receiver, answer && period.receiverOf(answer)];
  return steps.flatMap((step) => (step === undefined ? [] : { event: step.event, isRepeated: true }));
}
