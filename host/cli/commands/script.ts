import type { Command } from 'commander';
import { legible } from '../../../checkers/report/legible.js';
import { UsageError } from '../../../base/errors.js';
import { readText } from '../../input/files/files.js';
import { UPDATE, writeOutput } from '../../output/write-output.js';
import type { ScriptReport } from '../../../analysis/report/json/script-report.js';
import { uncheckedLines } from '../../../analysis/report/text/coverage-lines.js';
import { counted, prose } from '../../../analysis/report/text/layout.js';
import { legibleReport } from '../../../analysis/report/text/legible-report.js';
import type { Terminal } from '../../../analysis/report/text/terminal.js';
import { ACTIONS, MESSAGES } from '../../../harness/script/actions.js';
import type { CommandContext } from '../context.js';
import { EXIT, type ExitCode } from '../exit.js';
import { shellWord } from '../../../analysis/report/shell-words.js';
import { merge } from '../../../harness/verdict/evidence.js';
import { ONE_RUN, outcomeOf } from '../../../harness/verdict/outcome.js';
import { evidenceOfSeed } from '../../../harness/verdict/run-evidence.js';

interface ScriptFlags {
  readonly update?: boolean;
  readonly trace?: string;
  readonly html?: string;
  readonly json?: boolean;
}

export function addScript(program: Command, context: CommandContext, done: (code: ExitCode) => void): void {
  program
    .command('script')
    .summary('drive a cluster step by step from a script')
    .description(
      'Runs a script with one action per line, compares the output of each action with the expected output written below it, ' +
        'and reports the first difference.',
    )
    .argument('<files...>', 'scripts')
    .option('-u, --update', 'replace the expected output in the scripts with the actual output')
    .option('--trace <file>', 'write a trace for `replay` and `open`')
    .option('--html <file>', 'write the visualizer for this run as a single HTML file')
    .option('--json', 'print the result as JSON')
    .addHelpText('after', () => `\n${actions()}\n${EXAMPLE}`)
    .action(async (files: readonly string[], flags: ScriptFlags) => {
      done(await runScripts(files, flags, context));
    });
}

async function runScripts(
  files: readonly string[],
  { update = false, json = false, trace, html }: ScriptFlags,
  { terminal, pool }: CommandContext,
): Promise<ExitCode> {
  if (files.length > 1 && (trace ?? html) !== undefined)
    throw new UsageError('option', `--trace and --html apply to a single script, but ${files.length} were given`);
  const scripts: ScriptReport[] = [];
  for (const file of files) {
    const report = await pool.submit({
      kind: 'script',
      file,
      traceFile: trace || undefined,
      htmlFile: html || undefined,
    });
    const isNew = update && report.text !== readText(file);
    if (isNew) writeOutput(file, [report.text], UPDATE);
    if (!json) terminal.out(update ? updateScreen(report, isNew, terminal) : screen(report, terminal));
    scripts.push(report);
  }
  if (json) terminal.out(JSON.stringify({ scripts }, null, 2));
  if (update) return EXIT.ok;
  return EXIT[outcomeOf(scripts.map(evidenceOfSeed).reduce(merge), ONE_RUN).verdict];
}

const EXAMPLE = `
Example:
  protocol: raft
  nodes: 3

  tick n1 until candidate
  deliver n1>n2
  settle
  show role commitIndex`;

const COLUMN = 10;

function actions(): string {
  const lines = Object.entries(ACTIONS).flatMap(([name, { form, says }]) => {
    const whole = `  ${name.padEnd(COLUMN)}${form}`;
    return [whole.trimEnd(), `  ${' '.repeat(COLUMN)}  ${says}`];
  });
  const messages = `MESSAGE is one of: ${MESSAGES}`;
  return [
    'Actions:',
    ...lines,
    messages,
    'Prefix an action with `quietly` to print only role changes and replies.',
  ].join('\n');
}

function updateScreen(report: ScriptReport, isNew: boolean, terminal: Terminal): string {
  const heading = `${terminal.paint('green', '✓')} ${legible(report.file)}   ${isNew ? 'updated' : 'unchanged'}`;
  return [heading, ...violationLines(report, terminal)].join('\n');
}

/** A script that expects a violation passes, so the tick alone would suggest that the protocol is correct. */
function violationLines({ violations = [] }: ScriptReport, terminal: Terminal): string[] {
  return violations.flatMap(({ property, message }) =>
    prose('records', legible(`BROKEN ${property}: ${message}`), terminal),
  );
}

function screen(report: ScriptReport, terminal: Terminal): string {
  const { file, difference, undecided, notChecked, actions: count } = report;
  const name = terminal.paint('bold', legible(file));
  if (difference === null) {
    const passed = `${terminal.paint('green', '✓')} ${name}   ${counted(count, 'action')}, all output as expected`;
    const heading =
      undecided === null
        ? passed
        : `${terminal.paint('magenta', '?')} ${name}   ${terminal.paint('magenta', `undecided: ${legible(undecided)}`)}`;
    const unchecked = uncheckedLines(legibleReport(notChecked), terminal);
    return [heading, ...violationLines(report, terminal), ...unchecked].join('\n');
  }
  const { line, action, written, came } = difference;
  const before = commonPrefixLength(written, came);
  const after = commonPrefixLength(written.slice(before).reverse(), came.slice(before).reverse());
  const changed = (lines: readonly string[], sign: string, colour: 'red' | 'green'): string[] =>
    lines.slice(before, lines.length - after).map((text) => terminal.paint(colour, `${sign} ${legible(text)}`));
  const same = (lines: readonly string[]): string[] => lines.map((text) => `  ${legible(text)}`);
  const lines = [
    ...same(came.slice(0, before)),
    ...changed(written, '-', 'red'),
    ...changed(came, '+', 'green'),
    ...same(came.slice(came.length - after)),
  ];
  return [
    `${terminal.paint('red', '✗')} ${name}:${line}   ${legible(action)}`,
    ...lines.map((text) => `  ${text}`),
    `  (- expected, + actual; to accept the change, run: splitbrain script --update ${shellWord(file)})`,
  ].join('\n');
}

function commonPrefixLength(some: readonly string[], others: readonly string[]): number {
  const at = some.findIndex((text, i) => text !== others[i]);
  return at < 0 ? some.length : at;
}
