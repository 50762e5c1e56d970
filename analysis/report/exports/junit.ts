import { legible } from '../../../checkers/report/legible.js';
import { formatFrame } from '../../../base/stack-frames.js';
import { withEntities } from '../entities.js';
import type { FuzzReport } from '../json/campaign-reports.js';
import { fileLines } from '../reproduce.js';
import { counted } from '../text/layout.js';
import { campaignWarnings } from '../text/fuzz-screen.js';

/** The element that says why a test case did not pass. */
interface JunitProblem {
  readonly element: 'failure' | 'error' | 'skipped';
  readonly type?: string;
  readonly message: string;
  readonly lines: readonly string[];
}

/**
 * Formats a campaign as JUnit XML. The campaign is one test case, whose name does not depend on the result, so that a
 * CI server can follow it from build to build.
 *
 * @param name the name of the test case
 */
export function junitReport(report: FuzzReport, name: string): string {
  const outcome = outcomeOf(report);
  const time = report.seconds.toFixed(3);
  const countOf = (element: JunitProblem['element']): number => (outcome?.element === element ? 1 : 0);
  const totals = { tests: 1, failures: countOf('failure'), errors: countOf('error') };
  const summary = [
    `${counted(report.runs, 'run')}, ${report.failed} failed, ${report.undecided} undecided`,
    ...campaignWarnings(report).map(
      ({ kind, message, runs, first }) => `${kind} in ${counted(runs, 'run')}, first seed ${first}: ${message}`,
    ),
    ...(report.outsideState ? [report.outsideState.message] : []),
    ...report.checked.map(({ check, runs }) => `checked: ${check}, in ${counted(runs, 'run')}`),
    ...notCheckedLines(report),
  ];
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites${attributes({ ...totals, time })}>`,
    `  <testsuite${attributes({ name: 'splitbrain fuzz', ...totals, skipped: countOf('skipped'), time })}>`,
    `    <testcase${attributes({ classname: 'splitbrain.fuzz', name, time })}>`,
    ...(outcome === null ? [] : [`      ${outcomeElement(outcome)}`]),
    `      <system-out>${text(summary)}</system-out>`,
    '    </testcase>',
    '  </testsuite>',
    '</testsuites>',
    '',
  ].join('\n');
}

function outcomeOf(report: FuzzReport): JunitProblem | null {
  const [first] = report.failures;
  if (first !== undefined) {
    const lines = report.causes.flatMap((cause) => ['', ...causeLines(cause, report)]).slice(1);
    return { element: 'failure', type: first.property ?? 'violation', message: first.message ?? '', lines };
  }
  if (report.interrupted)
    return { element: 'skipped', message: `interrupted after ${counted(report.runs, 'run')}`, lines: [] };
  if (report.verdict === 'ok') return null;
  const lines = [
    ...(report.whyUndecided === undefined ? [] : [report.whyUndecided]),
    ...(report.warnings ?? []).flatMap(({ isQuestion, message }) => (isQuestion ? message : [])),
    ...report.undecidedFor.map(
      ({ reason, runs, first: seed }) => `${reason} (${counted(runs, 'run')}, first seed ${seed})`,
    ),
    ...notCheckedLines(report),
  ];
  return { element: 'error', type: 'undecided', message: lines[0] ?? 'undecided', lines };
}

function causeLines({ property, message, runs, repro }: FuzzReport['causes'][number], report: FuzzReport): string[] {
  const { seed, stack = [], reproduce, small } = report.failures.find((failure) => failure.repro === repro)!;
  return [
    `${property ?? 'violation'} in ${counted(runs, 'run')}, first seed ${seed}: ${message ?? ''}`,
    ...stack.map((frame) => `    ${formatFrame(frame)}`),
    `reproduce: ${reproduce}`,
    ...(small === undefined ? [] : [`minimized: ${fileLines(small.repro).reproduce}`]),
  ];
}

function notCheckedLines({ notChecked }: FuzzReport): string[] {
  return notChecked.map(({ check, reason }) => `not checked: ${check}: ${reason}`);
}

function outcomeElement({ element, lines, ...given }: JunitProblem): string {
  return `<${element}${attributes(given)}>${text(lines)}</${element}>`;
}

function attributes(values: Readonly<Record<string, string | number>>): string {
  return Object.entries(values)
    .map(([name, value]) => ` ${name}="${escaped(String(value))}"`)
    .join('');
}

function text(lines: readonly string[]): string {
  return lines.map(escaped).join('\n');
}

/** XML 1.0 cannot represent control characters, lone surrogates, U+FFFE or U+FFFF, even as character references. */
function escaped(value: string): string {
  return withEntities(legible(value)).replace(/[\ufffe\uffff]/g, '\ufffd');
}
