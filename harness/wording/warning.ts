import type { Micros, StackFrame, Violation } from '../../engine/index.js';

/** The kinds of warning. A run lists its warnings in this order, in which causes usually precede their symptoms. */
export const WARNING_KINDS = [
  'term',
  'vote',
  'lost-commit',
  'assertion',
  'crash',
  'late-violation',
  'hang',
  'stall',
  'chatter',
  'queue',
  'leak',
  'late',
  'error',
  'timeout',
  'side-effect',
  'guess',
] as const;

/** A kind of warning. The page "Warnings" of the reference defines each. */
export type WarningKind = (typeof WARNING_KINDS)[number];

/** The kinds that no correct system has. They are violations in every scenario. */
export const DEFECTS: readonly WarningKind[] = ['term', 'vote', 'assertion', 'crash', 'late-violation'];

/** The kinds that say that clients were not served in time. */
export const SERVICE_WARNINGS: readonly WarningKind[] = ['stall', 'late', 'queue'];

/** Something that went wrong in a run, which no check forbids and no fault excuses. */
export interface Warning {
  readonly kind: WarningKind;
  /** A sentence with the cause and, for programs, the source line. The wording may change between releases. */
  readonly message: string;
  /** Equal for warnings that have the same cause, also in different runs. */
  readonly cause: string;
  /** Set if the scenario must say whether this is acceptable. Until it does, the result is undecided. */
  readonly isQuestion?: true;
  readonly node?: string;
  readonly part?: string;
  /** The time of the first error or failed assertion. */
  readonly time?: Micros;
  /** The code that failed or waits, innermost frame first. */
  readonly stack?: readonly StackFrame[];
  /** For `lost-commit`: all lost commits, each with the time of its acknowledgement and its first write. */
  readonly commits?: readonly { readonly time: Micros; readonly lsn: string; readonly statement: string }[];
}

/** The property that a stuck kind of request, key or replica violates. */
export const STUCK = 'progress/stuck';

/** Returns the property that a forbidden kind of warning violates. */
export function strictProperty(kind: WarningKind): string {
  return `strict/${kind}`;
}

/** Returns the violation for a warning that fails its run. */
export function asViolation({ kind, isQuestion: _, ...fields }: Warning): Violation {
  const ofSuspicion = SERVICE_WARNINGS.includes(kind) ? 'service' : 'symptom';
  return { kind: DEFECTS.includes(kind) ? 'safety' : ofSuspicion, property: strictProperty(kind), ...fields };
}

/** True if a property only forbids an error status or a side effect, and so says nothing about the stored data. */
export function isMinorProperty(property: string | null | undefined): boolean {
  return property === strictProperty('error') || property === strictProperty('side-effect');
}

/** Returns the kind of warning that violates a property, or undefined if none does. */
export function warningKindOf(property: string | undefined): WarningKind | undefined {
  return property === STUCK ? 'stall' : WARNING_KINDS.find((kind) => strictProperty(kind) === property);
}

/** True for the properties that an unserved subject violates: `progress`, `progress/stuck` and `strict/stall`. */
export function isStallProperty(property: string | undefined): boolean {
  return property === 'progress' || warningKindOf(property) === 'stall';
}

/** True if this kind of warning is a violation in a scenario. A guess is not the program's fault. */
export function forbids(
  { strict = false }: { readonly strict?: boolean | readonly WarningKind[] | undefined },
  kind: WarningKind,
): boolean {
  if (DEFECTS.includes(kind)) return true;
  return typeof strict === 'boolean' ? strict && kind !== 'guess' : strict.includes(kind);
}
