import type { RunRecord } from '../record/run-record.js';
import { occasionOf, suspectAt, type ProvenFact } from './proven-fact.js';

/**
 * Finds the step that broke an invariant of one node. If an invariant compares several nodes, the last of them to act is
 * no more suspect than the others. If another step is more relevant, this one has only revealed the mistake.
 */
export function brokenInvariants(record: RunRecord): ProvenFact[] {
  const { causes, last, failed, judgedNodes } = record;
  const [step, paths = []] = [...causes][0] ?? [];
  const { property, event: violation } = failed.violations[0]!;
  if (step?.event.id !== last || violation === undefined || judgedNodes === undefined) return [];
  if (judgedNodes.some((node) => node !== step.event.node)) return [];
  const says = `${occasionOf(step.event)}, and its own state then violates "${property}"`;
  return [{ witnesses: [], suspect: suspectAt(record, step.event, says, paths[0] && { writes: paths[0] }) }];
}
