import type { NotChecked } from '../../../engine/index.js';
import type { UntriedAssumption } from '../../../harness/reach/assumptions-reach.js';
import type { GapSubject } from '../../../harness/reach/gaps.js';
import { mainGaps, type ReportedGaps } from '../main-gaps.js';
import type { Terminal } from './terminal.js';
import { counted, label, prose, wrapped } from './layout.js';

/** The length of the names that a short report lists under "checked". */
const CHECKED_CHARACTERS_MAX = 90;
/** The number of gaps in a short report. Checks that were skipped for the same reason count as one. */
const GAPS_MAX = 2;

/**
 * Formats the "checked" and "not checked" lines for a run or a fuzzing campaign. Checks that were skipped for the same
 * reason share a line.
 */
export function coverageLines(
  checked: readonly string[],
  notChecked: readonly NotChecked[],
  terminal: Terminal,
): string[] {
  return [...checkedLines(checked, terminal), ...uncheckedLines(notChecked, terminal)];
}

export function checkedLines(checked: readonly string[], terminal: Terminal): string[] {
  return checked.length === 0 ? [label('checked', 'nothing', terminal)] : wrapped('checked', checked, terminal);
}

export function uncheckedLines(notChecked: readonly NotChecked[], terminal: Terminal): string[] {
  return [...Map.groupBy(notChecked, ({ reason }) => reason)].flatMap(([reason, checks], i) =>
    prose(i === 0 ? 'not checked' : '', `${checks.map(({ check }) => check).join(', ')}: ${reason}`, terminal),
  );
}

/**
 * Formats the "checked" line of a short report. The system's main guarantee leads, or else its first check.
 *
 * @param checked the names of the checks, each of which may be followed by details
 * @param kept the end of a long list that stays. A scenario's own checks come last, after the protocol's invariants.
 */
export function mainCheckedLines(
  checked: readonly string[],
  { reach }: ReportedGaps,
  terminal: Terminal,
  kept: 'first' | 'last' = 'last',
): string[] {
  const guarantees = checked.filter((entry) => reach?.possible.guarantees?.some((name) => entry.startsWith(name)));
  // The check of the clients' history is listed after the invariants, but says the most.
  const leading = guarantees.length > 0 ? guarantees.toReversed() : checked.slice(0, 1);
  const others = checked.filter((entry) => !leading.includes(entry));
  const withOthers = (count: number): string[] => [
    ...leading,
    ...(kept === 'first' ? others.slice(0, count) : others.slice(others.length - count)),
  ];
  let count = others.length;
  while (count > 0 && withOthers(count).join(', ').length > CHECKED_CHARACTERS_MAX) count--;
  const omitted = others.length - count;
  return checkedLines(
    omitted > 1 ? [...withOthers(count), `and ${omitted} more`] : withOthers(others.length),
    terminal,
  );
}

/** Formats the "not checked" lines of a short report: the main gaps, and the number of the others. */
export function mainUncheckedLines(report: ReportedGaps, subject: GapSubject, terminal: Terminal): string[] {
  const gaps = mainGaps(report, subject);
  const reasons = [...new Set(gaps.shown.map(({ reason }) => reason))].slice(0, GAPS_MAX);
  const shown = gaps.shown.filter(({ reason }) => reasons.includes(reason));
  const others = gaps.others + gaps.shown.length - shown.length;
  const lines = uncheckedLines(shown, terminal);
  if (others === 0) return lines;
  const isOnly = shown.length === 0;
  const rest = `${isOnly ? counted(others, 'minor gap') : `and ${others} more`}; --full lists all`;
  return [...lines, label(isOnly ? 'not checked' : '', terminal.paint('dim', rest), terminal)];
}

/** Formats the line of a passing campaign that names the faults which it has never tried, each with its key. */
export function assumesLines(
  { assumes = [] }: { readonly assumes?: readonly UntriedAssumption[] | undefined },
  terminal: Terminal,
): string[] {
  const items = assumes.map(({ assumes: statement, setting }) => `${statement} (${setting})`);
  return items.length === 0 ? [] : prose('assumes', items.join(', '), terminal);
}

export function warningAdvice({ reach }: ReportedGaps, terminal: Terminal): string[] {
  const strict = reach?.isBuiltIn === true ? '--set strict=true' : 'strict: true';
  return prose(
    'next',
    `\`npx splitbrain explain\` explains the first warning; \`${strict}\` makes most warnings fail`,
    terminal,
  );
}

/** Formats the marks that a search has reached, if there are any. */
export function reachedLines(marks: readonly string[], terminal: Terminal): string[] {
  const items = marks.map((mark, i) => (i === 0 ? `coverage points (marks): ${mark}` : mark));
  return wrapped('reached', items, terminal);
}
