import type { Command } from 'commander';
import type { FollowReport } from '../../../analysis/report/json/follow-report.js';
import { coverageLines } from '../../../analysis/report/text/coverage-lines.js';
import { counted } from '../../../analysis/report/text/layout.js';
import { legibleReport } from '../../../analysis/report/text/legible-report.js';
import type { Terminal } from '../../../analysis/report/text/terminal.js';
import { someOf } from '../../tasks/study/measured.js';
import type { CommandContext } from '../context.js';
import { EXIT, type ExitCode } from '../exit.js';

interface FollowFlags {
  readonly map: string;
  readonly bug?: string;
  readonly json?: boolean;
}

const NOT_REPRODUCED = [
  'the counterexample is not reproduced, as is expected of a fix that changes this step',
  'to confirm a fix, follow the traces of the corrected model too',
];

export function addFollow(program: Command, { terminal, pool }: CommandContext, done: (code: ExitCode) => void): void {
  program
    .command('follow')
    .summary('check a protocol against a TLA+ or Quint trace')
    .description(
      'Drives a protocol through the steps of a TLA+ or Quint trace, and reports whether it reproduces the counterexample, conforms to the trace, or diverges from it at a step.',
    )
    .argument(
      '<trace>',
      'an ITF trace from Apalache or Quint, TLC output (with or without -tool), its simulation file or its trace module, or a list with one action per line',
    )
    .requiredOption(
      '--map <mapping>',
      "YAML file that maps the model's actions and variables to the protocol, or the name of a built-in mapping",
    )
    .option('--bug <name>', 'enable a planted bug')
    .option('--json', 'print the result as JSON')
    .addHelpText(
      'after',
      `
Built-in mappings:
  raft        Ongaro's raft.tla
  paxos       Lamport's Paxos.tla
  two-phase   Lamport's TwoPhase.tla, and Quint's two_phase_commit.qnt
  zookeeper   ZooKeeper's mixed-grained specifications, mixed_v1.tla and MSPEC_2.tla

Examples:
  splitbrain follow tlc.out --map raft
  splitbrain follow examples/models/raft-election.itf.json --map examples/models/raft-election.yaml`,
    )
    .action(async (trace: string, { map: mapping, bug, json = false }: FollowFlags) => {
      const report = await pool.submit({ kind: 'follow', trace, mapping, ...(bug !== undefined && { bug }) });
      terminal.out(json ? JSON.stringify(report, null, 2) : screen(report, terminal));
      done(EXIT[report.verdict]);
    });
}

function screen(written: FollowReport, terminal: Terminal): string {
  const report = legibleReport(written);
  const { departure, checked, notChecked, inferred = [] } = report;
  const opening = [heading(report, terminal), ...assumedFaults(report), ...inferredLines(inferred)];
  const coverage = checked.length + notChecked.length === 0 ? [] : coverageLines(checked, notChecked, terminal);
  if (departure === null) return [...opening, ...coverage].join('\n');
  const { did, differences, because = [], aftermath = [] } = departure;
  const isReproduced = report.answer === 'reproduced';
  return [
    ...opening,
    ...under('did', did),
    ...under('then', aftermath),
    ...under(isReproduced ? 'found' : 'but', differences),
    ...under('because', because),
    ...(isReproduced ? coverage : under('note', report.isCounterexample ? NOT_REPRODUCED : [])),
  ].join('\n');
}

function heading(report: FollowReport, { paint }: Terminal): string {
  const { trace, answer, steps, departure, undecided, checked } = report;
  const name = paint('bold', trace);
  if (departure !== null) {
    const result = answer === 'reproduced' ? 'the counterexample is reproduced' : 'diverges from the model';
    return `${paint('red', '✗')} ${name}   ${result} at step ${departure.step} of ${steps}: ${departure.action}`;
  }
  if (undecided !== null) return `${paint('magenta', '?')} ${name}   ${paint('magenta', `undecided: ${undecided}`)}`;
  const result =
    checked.length > 0
      ? `the protocol conforms: ${counted(steps, 'step')}, matching the model`
      : `${counted(steps, 'step')}, all executed; the trace has no variables to compare`;
  return `${paint('green', '✓')} ${name}   ${result}`;
}

function assumedFaults({ inferred = [] }: FollowReport): string[] {
  const steps = inferred.filter(({ fault }) => fault === true).map(({ step }) => step);
  if (steps.length === 0) return [];
  const where = `${steps.length === 1 ? 'step' : 'steps'} ${steps.join(', ')}`;
  return under('assumes', [`${counted(steps.length, 'fault')} that the trace does not name, inferred at ${where}`]);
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
