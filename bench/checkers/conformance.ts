import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  casRegister,
  certificateFault,
  FormatError,
  kvText,
  linearizable,
  readHistory,
  type Verdict,
} from '../../checkers/index.js';
import { ROOT } from '../root.js';
import type { CpuClock } from '../timing/cpu-clock.js';
import { table } from '../terminal/report.js';
import { spread, type Spread } from '../timing/statistics.js';
import { filledCommand, timeProcess, type ProcessRun } from '../timing/timed-process.js';

const VERDICTS = 'verdicts.csv';

export interface Expectation {
  readonly file: string;
  readonly verdict: 'ok' | 'violation';
}

/**
 * Parses `verdicts.csv`: the header `file,verdict`, then one line per file.
 * @throws FormatError if a line is malformed.
 */
export function expectationsFrom(csv: string): Expectation[] {
  const [heading = '', ...lines] = csv.split(/\r?\n/);
  const refuse = (line: number, value: string, expected: string): FormatError =>
    new FormatError({
      code: 'syntax',
      line,
      column: 1,
      value,
      expected,
      hint: 'For example: log_1.txt,ok',
      file: VERDICTS,
    });
  if (heading !== 'file,verdict') throw refuse(1, heading, 'the heading file,verdict');
  const rows: Expectation[] = [];
  for (const [i, line] of lines.entries()) {
    if (line === '') continue;
    const [file = '', verdict, ...more] = line.split(',');
    if (file === '' || more.length > 0 || (verdict !== 'ok' && verdict !== 'violation'))
      throw refuse(i + 2, line, 'a file name, a comma, and ok or violation');
    rows.push({ file, verdict });
  }
  if (rows.length === 0) throw refuse(2, '', 'at least one file');
  return rows;
}

export interface ConformanceRow extends Expectation {
  readonly operations: number;
  readonly ours: Verdict;
  /** The method that decided the verdict: a monitor's name, `search` or `frontier`. */
  readonly by: string;
  /** True if the independent certificate checker confirmed the verdict. */
  readonly certified: boolean;
  /** CPU time for the verdict alone, with evidence, and with parsing. */
  readonly checkMs: Spread;
  readonly explainedMs: Spread;
  readonly withReadingMs: Spread;
  /** Whole-process timings, including start-up and parsing. The two checkers run alternately. */
  readonly processes?: { readonly ours: Beside; readonly theirs: Beside };
}

interface Beside {
  readonly wallMs: Spread;
  readonly peakMb: number;
  readonly status: ProcessRun['status'];
}

export interface ConformanceSettings {
  readonly folder: string;
  readonly rounds: number;
  readonly clock: CpuClock;
  /** The command line of another checker, with the placeholders `{file}` and, optionally, `{model}`. */
  readonly against: string | undefined;
  readonly timeoutMs: number;
  readonly progress: (line: string) => void;
}

/** Times every file once per round, so that temporary machine load affects all files equally. */
export async function conformance(settings: ConformanceSettings): Promise<ConformanceRow[]> {
  const { folder, rounds, progress } = settings;
  const files = expectationsFrom(readFileSync(join(folder, VERDICTS), 'utf8')).map(
    (expected) => new ConformanceFile(expected, settings),
  );
  for (let round = 1; round <= rounds; round++) {
    for (const file of files) {
      file.time();
      await file.timeProcesses();
    }
    progress(`round ${round}/${rounds}  ${files.length} files`);
  }
  return files.map((file) => file.row());
}

class ConformanceFile {
  private readonly path: string;
  private readonly text: string;
  private readonly checkMs: number[] = [];
  private readonly explainedMs: number[] = [];
  private readonly withReadingMs: number[] = [];
  private readonly runs = { ours: [] as ProcessRun[], theirs: [] as ProcessRun[] };

  constructor(
    private readonly expected: Expectation,
    private readonly settings: ConformanceSettings,
  ) {
    this.path = join(settings.folder, expected.file);
    this.text = readFileSync(this.path, 'utf8');
  }

  time(): void {
    const { clock } = this.settings;
    const begun = clock.nowNs();
    const { history, model } = this.read();
    const read = clock.nowNs();
    linearizable(history, model);
    const done = clock.nowNs();
    linearizable(history, model, { evidence: true });
    this.explainedMs.push((clock.nowNs() - done) / 1e6);
    this.checkMs.push((done - read) / 1e6);
    this.withReadingMs.push((done - begun) / 1e6);
  }

  async timeProcesses(): Promise<void> {
    const { against, timeoutMs } = this.settings;
    if (against === undefined) return;
    const { name } = this.read().model;
    const ours = [process.execPath, join(ROOT, 'bin', 'splitbrain.js'), 'check', this.path, '--model', name];
    this.runs.ours.push(await timeProcess(ours, timeoutMs));
    this.runs.theirs.push(await timeProcess(filledCommand(against, this.path, name), timeoutMs));
  }

  row(): ConformanceRow {
    const { history, model } = this.read();
    const result = linearizable(history, model, { evidence: true });
    const decisive = result.keys.find(({ verdict }) => verdict === result.verdict);
    const { ours, theirs } = this.runs;
    return {
      ...this.expected,
      operations: result.operations,
      ours: result.verdict,
      by: decisive?.by ?? '',
      certified: certificateFault(history, model, result) === undefined,
      checkMs: spread(this.checkMs),
      explainedMs: spread(this.explainedMs),
      withReadingMs: spread(this.withReadingMs),
      ...(theirs.length > 0 && { processes: { ours: beside(ours), theirs: beside(theirs) } }),
    };
  }

  /** etcd logs are checked as a compare-and-set register, and other files as a key-value store of strings. */
  private read() {
    const { format, history } = readHistory(this.text, { file: this.path });
    return { history, model: format === 'etcd-log' ? casRegister : kvText };
  }
}

function beside(runs: readonly ProcessRun[]): Beside {
  return {
    wallMs: spread(runs.map(({ wallMs }) => wallMs)),
    peakMb: Math.max(...runs.map(({ peakMb }) => peakMb)),
    status: runs.at(-1)!.status,
  };
}

/** True if every verdict is the expected one and is certified. */
export function conforms(rows: readonly ConformanceRow[]): boolean {
  return rows.every(({ verdict, ours, certified }) => verdict === ours && certified);
}

const sum = (rows: readonly ConformanceRow[], of: (row: ConformanceRow) => number): number =>
  rows.reduce((total, row) => total + of(row), 0);

const besideCells = ({ wallMs, peakMb, status }: Beside): string[] => [
  wallMs.median.toFixed(0),
  peakMb.toFixed(0),
  String(status),
];

/** Formats one row per file and a total. */
export function conformanceTable(rows: readonly ConformanceRow[]): string {
  const compared = rows.some(({ processes }) => processes !== undefined);
  const heading = [
    'file',
    'operations',
    'expected',
    'ours',
    'certified',
    'by',
    'check CPU ms',
    'with evidence',
    'with reading',
  ];
  const more = ['ours: wall ms', 'peak MB', 'exit', 'theirs: wall ms', 'peak MB', 'exit'];
  const lines = rows.map((row) => [
    row.file,
    String(row.operations),
    row.verdict,
    row.ours === row.verdict ? row.ours : `${row.ours} ✗`,
    row.certified ? 'yes' : 'no ✗',
    row.by,
    row.checkMs.median.toFixed(2),
    row.explainedMs.median.toFixed(2),
    row.withReadingMs.median.toFixed(2),
    ...(row.processes === undefined ? [] : [...besideCells(row.processes.ours), ...besideCells(row.processes.theirs)]),
  ]);
  const equal = rows.filter(({ verdict, ours }) => verdict === ours).length;
  const total = [
    `${rows.length} files, sum of medians`,
    String(sum(rows, ({ operations }) => operations)),
    '',
    `${equal} equal`,
    String(rows.filter(({ certified }) => certified).length),
    '',
    sum(rows, ({ checkMs }) => checkMs.median).toFixed(1),
    sum(rows, ({ explainedMs }) => explainedMs.median).toFixed(1),
    sum(rows, ({ withReadingMs }) => withReadingMs.median).toFixed(1),
    ...(compared
      ? (['ours', 'theirs'] as const).flatMap((who) => [
          sum(rows, ({ processes }) => processes?.[who].wallMs.median ?? 0).toFixed(0),
          '',
          '',
        ])
      : []),
  ];
  return table([compared ? [...heading, ...more] : heading, ...lines, total]);
}
