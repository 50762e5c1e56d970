import type { TraceEvent } from '../../../../engine/index.js';
import type { Focus } from '../data-flow/source-position.js';
import type { RunRecord, Witness } from '../record/run-record.js';
import type { SteadyFact } from '../stall/steady-fact.js';
import type { Suspect } from '../suspect.js';

/** A statement about a failing run that a reader can check against its trace. */
export interface ProvenFact {
  /** These events become key steps. */
  readonly witnesses: readonly Witness[];
  /** The line that the fact is about, with the fact as a sentence. */
  readonly suspect?: Suspect | undefined;
  /** The fact as a part of a stall's steady state. */
  readonly steady?: SteadyFact;
}

/** Finds the facts of one kind, with the most telling first. */
export type FactFinder = (record: RunRecord) => readonly ProvenFact[];

/** Returns undefined if the step has no known line. */
export function suspectAt(record: RunRecord, { id }: TraceEvent, says: string, focus?: Focus): Suspect | undefined {
  const position = record.lineOf(id, focus);
  return position && { ...position, says, event: id };
}

/** Returns a fact whose steps every story has anyway. */
export function factOfLine(suspect: Suspect): ProvenFact {
  return { witnesses: [], suspect };
}
