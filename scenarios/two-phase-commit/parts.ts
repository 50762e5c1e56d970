import type { ScenarioInput } from '../../harness/schema/schema.js';

/** A single transaction, coordinated by n1, in which all nodes vote Yes. */
export const oneTransaction = [
  { at: '10ms', client: 'c1', request: 'begin', args: { no: [] }, target: 'n1' },
] as const satisfies ScenarioInput['script'];

/** The coordinator crashes when only one participant has received its decision. */
export const coordinatorCrash = [
  { do: 'crash', target: 'n1', when: { delivered: 'Commit' }, for: '2s' },
] as const satisfies ScenarioInput['faults'];

/** n3 is partitioned just before it would receive the decision. */
export const cutOffWhenDecided = [
  { do: 'partition', shape: { isolate: 'n3' }, when: { sent: 'Commit' }, for: '1s' },
] as const satisfies ScenarioInput['faults'];
