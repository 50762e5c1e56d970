import type { NotChecked } from '../../../engine/index.js';
import { evidenceOf, gapFinding, merge, type Evidence } from '../../../harness/search-entry.js';

/** An invariant that has passed, but may be unable to fail. This is evidence and not proof, so it fails no result. */
export interface DoubtedInvariant {
  readonly invariant: string;
  /** False if it objected to none of the altered states. */
  readonly wasSeenToFail: boolean;
  /** Its message about a state that was not altered. Earlier altered states may have misled it. */
  readonly violation?: string | undefined;
  /** The fields that it read and that no node had, such as `volatile.term`. */
  readonly missingFields: readonly string[];
  /** The values that it looks for and that no node had, although a similar one occurred. Absent if there are none. */
  readonly misspellings?: readonly Misspelling[] | undefined;
  /** The maps and sets that it consults but never fills, such as `memory.leaders`. Absent if there are none. */
  readonly unfilledMemory?: readonly string[] | undefined;
  /** The other fields that it read, each with its first few simple values. */
  readonly reads: readonly { readonly field: string; readonly values: readonly string[] }[];
}

export interface Misspelling {
  readonly field: string;
  /** The spelling in the invariant. */
  readonly value: string;
  /** The spelling in the nodes' state. */
  readonly actual: string;
}

/** The fields of a report that list its checks. A campaign adds a number of runs to each name. */
interface ListedChecks {
  readonly checked: readonly (string | { readonly check: string })[];
  readonly notChecked: readonly NotChecked[];
}

const FIELDS_SHOWN_MAX = 4;

/** Adds doubts to a report. An invariant that was never seen to fail moves from `checked` to `notChecked`. */
export function withDoubts<Report extends ListedChecks>(
  report: Report,
  doubts: readonly DoubtedInvariant[],
): Report & { readonly doubtedInvariants?: readonly DoubtedInvariant[] } {
  const names = report.checked.map((entry) => (typeof entry === 'string' ? entry : entry.check));
  // An invariant that had no input is already listed, but a mismatch may be the cause.
  const doubted = doubts.filter(
    (doubt) => names.includes(doubt.invariant) || doubt.violation !== undefined || mismatchesOf(doubt).length > 0,
  );
  if (doubted.length === 0) return report;
  const entries = doubted.map(asNotChecked);
  const isDoubted = (name: string | undefined): boolean => entries.some(({ check }) => check === name);
  return {
    ...report,
    checked: report.checked.filter((_, i) => !isDoubted(names[i])),
    notChecked: [...entries, ...report.notChecked.filter(({ check }) => !isDoubted(check))],
    doubtedInvariants: doubted,
  };
}

/** An invariant that was never seen to fail no longer counts as a check, and a violation in an extra run is a gap. */
export function evidenceWithDoubts(evidence: Evidence, doubts: readonly DoubtedInvariant[]): Evidence {
  const doubted = new Set(doubts.map((doubt) => asNotChecked(doubt).check));
  const checks = evidence.checks.filter(({ check, runs }) => runs === 0 || !doubted.has(check));
  const hasViolation = doubts.some(({ violation }) => violation !== undefined);
  return merge({ ...evidence, checks }, evidenceOf(hasViolation && gapFinding('violation-in-extra-run')));
}

/** Describes where an invariant and the nodes' state do not fit together. */
function mismatchesOf({ missingFields, misspellings = [] }: DoubtedInvariant): string[] {
  return [
    ...(missingFields.length > 0 ? [`it reads ${missingFields.join(' and ')}, which no node had`] : []),
    ...misspellings.map(
      ({ field, value, actual }) => `it compares ${field} with "${value}", but nodes had "${actual}"`,
    ),
  ];
}

export function asNotChecked(doubt: DoubtedInvariant): NotChecked {
  const { invariant, wasSeenToFail, unfilledMemory = [], reads, violation } = doubt;
  if (violation !== undefined) {
    const advice = 'fuzz with more seeds, and look for state outside the nodes with `splitbrain verify`';
    return { check: invariant, reason: `violated in an extra run (${violation}); ${advice}` };
  }
  const findings = [
    ...mismatchesOf(doubt),
    ...unfilledMemory.map((name) => `it consults ${name}, but never filled it`),
  ];
  if (wasSeenToFail) return { check: `part of ${invariant}`, reason: findings.join('; ') };
  const fields = reads.map(({ field, values }) => (values.length === 0 ? field : `${field} (${values.join(', ')})`));
  const shown = fields.length > FIELDS_SHOWN_MAX ? [...fields.slice(0, FIELDS_SHOWN_MAX), '…'] : fields;
  const clauses = [
    'never seen to fail, even on altered states',
    ...findings,
    ...(shown.length > 0 ? [`it read ${shown.join(', ')}`] : []),
  ];
  return { check: invariant, reason: clauses.join('; ') };
}
