import type { Command } from 'commander';
import type { FollowReport } from '../../report/json/follow-report.js';
import { coverageLines } from '../../report/text/coverage-lines.js';
import { counted } from '../../report/text/layout.js';
import { legibleReport } from '../../report/text/legible-report.js';
import type { Terminal } from '../../report/text/terminal.js';
import { someOf } from '../../runner/tasks/study/measured.js';
import type { CommandContext } from '../context.js';
import { EXIT, type ExitCode } from '../exit.js';

interface FollowFlags {
  readonly map: string;
  readonly bug?: string;
  readonly json?: boolean;
}

export function addFollow(program: Command, { terminal, pool }: CommandContext, done: (code: ExitCode) => void): void {
  program
    .command('follow')
    .summary('check a protocol against a TLA+ or Quint trace')
    .description(
      'Drives a protocol through the steps of a TLA+ or Quint trace, and reports the first step at which it diverges from the model.',
    )
    .argument(
      '<trace>',
      'an ITF trace from Apalache or Quint, TLC output (with or without -tool) or its trace module, or a list with one action per line',
    )
    .requiredOption('--map <file>', "YAML file that maps the model's actions and variables to the protocol")
    .option('--bug <name>', 'enable a planted bug')
    .option('--json', 'print the result as JSON')
    .addHelpText(
      'after',
      `
Example:
  splitbrain follow examples/models/raft-election.itf.json --map examples/models/raft-election.yaml`,
    )
    .action(async (trace: string, { map: mapping, bug, json = false }: FollowFlags) => {
      const report = await pool.submit({ kind: 'follow', trace, mapping, ...(bug !== undefined && { bug }) });
      terminal.out(json ? JSON.stringify(report, null, 2) : screen(report, terminal));
      done(EXIT[report.verdict]);
    });
}

function screen(report: FollowReport, terminal: Terminal): string {
  const { trace, steps, departure, undecided, checked, notChecked, inferred = [] } = legibleReport(report);
  const { paint } = terminal;
  const name = paint('bold', trace);
  if (departure === null) {
    const result = checked.length > 0 ? 'matching the model' : 'all executed; the trace has no variables to compare';
    const heading =
      undecided === null
        ? `${paint('green', '✓')} ${name}   ${counted(steps, 'step')}, ${result}`
        : `${paint('magenta', '?')} ${name}   ${paint('magenta', `undecided: ${undecided}`)}`;
    return [
      heading,
      ...inferredLines(inferred),
      ...(checked.length + notChecked.length === 0 ? [] : coverageLines(checked, notChecked, terminal)),
    ].join('\n');
  }
  const { step, action, did, differences } = departure;
  return [
    `${paint('red', '✗')} ${name}   diverges from the model at step ${step} of ${steps}: ${action}`,
    ...inferredLines(inferred),
    ...under('did', did),
    ...under('but', differences),
  ].join('\n');
}

function inferredLines(inferred: NonNullable<FollowReport['inferred']>): string[] {
  const lines = inferred.map(({ step, action, alternatives }) => {
    const others = alternatives.length === 0 ? '' : `; ambiguous, as it could also be ${someOf(alternatives)}`;
    return `step ${step}: ${action}${others}`;
  });
  return under('inferred', lines);
}

function under(title: string, lines: readonly string[]): string[] {
  return lines.map((line, i) => `  ${(i === 0 ? title : '').padEnd(9)}${line}`);
}
