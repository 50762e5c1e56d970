import type { RunRecord } from '../record/run-record.js';
import { occasionOf, suspectAt, type ProvenFact } from './proven-fact.js';

/** If several steps are more relevant than the one that broke the invariant, that step has only revealed the mistake. */
const STEPS_MAX = 2;

/**
 * Finds the step that broke an invariant of one node. If an invariant compares several nodes, the last of them to act is
 * no more suspect than the others.
 */
export function brokenInvariants(record: RunRecord): ProvenFact[] {
  const { causes, last, failed, judgedNodes } = record;
  const [step, paths = []] = [...causes].slice(0, STEPS_MAX).find(([{ event }]) => event.id === last) ?? [];
  const { property, event: violation } = failed.violations[0]!;
  if (step === undefined || violation === undefined || judgedNodes === undefined) return [];
  if (judgedNodes.some((node) => node !== step.event.node)) return [];
  const says = `${occasionOf(step.event)}, and its own state then violates "${property}"`;
  return [{ witnesses: [], suspect: suspectAt(record, step.event, says, paths[0] && { writes: paths[0] }) }];
}
