// Repros: a failure saved as a single file.
export { makeRepro, readRepro, type Repro, type ReproOrigin } from './repro/repro.js';
export { runRepro } from './repro/run-repro.js';

// Shrinking and explaining failures.
export {
  shrink,
  tryRepro,
  writtenOut,
  type CausalPast,
  type ShrinkOutcome,
  type ShrinkHost,
  type ShrinkOptions,
  type ShrinkState,
  type WrittenOut,
} from './shrink/index.js';
export type { Mistake } from './explain/mistake.js';
export { chainOf, eventInWords, type CausalChain } from './explain/chain.js';
export type { ChainLink, PlacedEvent } from './explain/narrator.js';
export type { SourcePosition, StepSource } from './explain/data-flow/source-position.js';
export type { SteadyFact, SteadyState } from './explain/stall/steady-fact.js';
export type { Suspect } from './explain/suspect.js';
export { mermaidOf } from './explain/mermaid.js';
export { neededParts, type Needed } from './explain/needed.js';
export { sufficientSets, type SufficientSet } from './explain/sufficient.js';
export { turningPoint, type FailingShare, type TurningPoint } from './explain/turning-point.js';
