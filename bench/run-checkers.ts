import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { FormatError, writeEtcdLog, writeJepsen, writeJsonl, writePorcupineKv } from '../checkers/index.js';
import type { HistoryEvent } from '../engine/history.js';
import { print, progress, settingsOrUsage } from './terminal/command-line.js';
import { conformance, conformanceTable, conforms } from './checkers/conformance.js';
import { ROOT } from './root.js';
import { cpuClock } from './timing/cpu-clock.js';
import { besideHardKeys, objectHistory, withLateFault } from './histories/object-history.js';
import { spreadText, table } from './terminal/report.js';
import { scaling, scalingReport } from './checkers/scaling.js';
import { spread, type Spread } from './timing/statistics.js';
import { filledCommand, timeProcess, type ProcessRun } from './timing/timed-process.js';

const USAGE = `usage: npm run bench -- checkers [options]
  --conformance DIR   check the files listed in DIR/verdicts.csv (file,verdict); exit with 1 if a verdict differs
  --scaling           measure how each monitor's time grows with the history length
  --operations N      the longest history of --scaling (1000000; all monitors but the register's end at 300000)
  --against COMMAND   another checker, with {file} and optionally {model}; timed alternately with ours
  --format NAME       how histories are written for it: jsonl, jepsen, etcd-log or porcupine-kv (jsonl)
  --rounds N          rounds, each checker once in each (5; --conformance and --scaling: 7)
  --timeout-s N       kill a checker after this many seconds (120)
  --out FOLDER        folder for the generated histories (node_modules/.cache/bench/histories)
  --json              one JSON value on stdout, progress on stderr`;

const SEED = 'bench';

interface Case {
  readonly name: string;
  /** The model's name, as given to `splitbrain check --model`. */
  readonly model: string;
  readonly history: readonly HistoryEvent[];
}

/** Generates the histories from a fixed seed, so that results are comparable between machines. */
function cases(): Case[] {
  const register = { object: 'register', clients: 10, keys: 0, seed: SEED } as const;
  const searched = objectHistory({ ...register, operations: 10_000, values: 5 });
  const crowd = { clients: 50, keys: 10, values: 0, seed: SEED } as const;
  return [
    { name: 'register-10k', model: 'register', history: searched },
    { name: 'register-10k-late-violation', model: 'register', history: withLateFault(searched, 77) },
    {
      name: 'register-unique-100k',
      model: 'register',
      history: objectHistory({ ...register, operations: 100_000, values: 0 }),
    },
    {
      name: 'texts-50-clients',
      model: 'kv-text',
      history: objectHistory({ object: 'text', operations: 3_000, ...crowd }),
    },
    { name: 'violation-beside-hard-keys', model: 'kv-text', history: besideHardKeys(SEED) },
    {
      name: 'appends-50-clients-violation',
      model: 'kv-text',
      history: withLateFault(objectHistory({ object: 'append', operations: 3_000, ...crowd }), 'x 0 0 y'),
    },
  ];
}

const WRITERS: Readonly<Record<string, (history: readonly HistoryEvent[]) => string>> = {
  jsonl: (history) => writeJsonl(history),
  jepsen: (history) => writeJepsen(history),
  'etcd-log': (history) => writeEtcdLog(history),
  'porcupine-kv': (history) => writePorcupineKv(history),
};

interface Row {
  readonly case: string;
  readonly checker: 'ours' | 'theirs';
  readonly wallMs: Spread;
  readonly peakMb: number;
  readonly status: ProcessRun['status'];
}

interface Settings {
  readonly conformance: string | undefined;
  readonly scaling: boolean;
  readonly operations: number;
  readonly against: string | undefined;
  readonly format: string;
  readonly rounds: number;
  readonly timeoutMs: number;
  readonly out: string;
  readonly json: boolean;
}

/** Writes the history to a file and returns its path, or undefined if the format cannot represent the history. */
function written({ name, history }: Case, format: string, folder: string): string | undefined {
  let text: string;
  try {
    text = WRITERS[format]!(history);
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    process.stderr.write(`${name} cannot be written as ${format}: ${error.message}\n`);
    return undefined;
  }
  const file = join(folder, `${name}.${format}`);
  writeFileSync(file, text);
  return file;
}

async function measure(one: Case, settings: Settings): Promise<Row[]> {
  const { against, format, rounds, timeoutMs, out } = settings;
  const ours = join(out, `${one.name}.jsonl`);
  writeFileSync(ours, writeJsonl(one.history));
  const commands = new Map<Row['checker'], readonly string[]>([
    ['ours', [process.execPath, join(ROOT, 'bin', 'splitbrain.js'), 'check', ours, '--model', one.model]],
  ]);
  const theirs = against === undefined ? undefined : written(one, format, out);
  if (against !== undefined && theirs !== undefined) commands.set('theirs', filledCommand(against, theirs, one.model));
  const runs = new Map<Row['checker'], ProcessRun[]>([...commands.keys()].map((checker) => [checker, []]));
  for (let round = 1; round <= rounds; round++) {
    for (const [checker, command] of commands) {
      const run = await timeProcess(command, timeoutMs);
      runs.get(checker)!.push(run);
      process.stderr.write(`round ${round}/${rounds}  ${one.name}  ${checker}  ${run.wallMs.toFixed(0)} ms\n`);
    }
  }
  return [...runs].map(([checker, all]) => ({
    case: one.name,
    checker,
    wallMs: spread(all.map(({ wallMs }) => wallMs)),
    peakMb: Math.max(...all.map(({ peakMb }) => peakMb)),
    status: all.at(-1)!.status,
  }));
}

function settingsFrom(argv: readonly string[]): Settings | 'help' {
  const { values } = parseArgs({
    args: [...argv],
    options: {
      conformance: { type: 'string' },
      scaling: { type: 'boolean', default: false },
      operations: { type: 'string', default: '1000000' },
      against: { type: 'string' },
      format: { type: 'string', default: 'jsonl' },
      rounds: { type: 'string' },
      'timeout-s': { type: 'string', default: '120' },
      out: { type: 'string', default: join(ROOT, 'node_modules', '.cache', 'bench', 'histories') },
      json: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  });
  if (values.help) return 'help';
  const instead = values.conformance !== undefined || values.scaling;
  if (values.conformance !== undefined && values.scaling)
    throw new Error('--conformance and --scaling cannot be used together');
  const [rounds, timeoutS] = [Number(values.rounds ?? (instead ? 7 : 5)), Number(values['timeout-s'])];
  const operations = Number(values.operations);
  if (!Number.isInteger(operations) || operations < 1_000)
    throw new Error(`--operations expects an integer of at least 1000, got '${values.operations}'`);
  if (!Number.isInteger(rounds) || rounds < 1)
    throw new Error(`--rounds expects an integer of at least 1, got '${values.rounds}'`);
  if (!(timeoutS > 0)) throw new Error(`--timeout-s expects a number above 0, got '${values['timeout-s']}'`);
  if (!Object.hasOwn(WRITERS, values.format))
    throw new Error(`unknown format '${values.format}': expected one of ${Object.keys(WRITERS).join(', ')}`);
  const { conformance, scaling, against, format, out, json } = values;
  return { conformance, scaling, operations, against, format, rounds, timeoutMs: timeoutS * 1_000, out, json };
}

async function main(settings: Settings): Promise<void> {
  if (settings.conformance !== undefined) return mainConformance(settings.conformance, settings);
  if (settings.scaling) return mainScaling(settings);
  mkdirSync(settings.out, { recursive: true });
  const rows: Row[] = [];
  for (const one of cases()) rows.push(...(await measure(one, settings)));
  if (settings.json) return print(JSON.stringify({ rounds: settings.rounds, folder: settings.out, rows }));
  const cells = rows.map((row) => [
    `${row.case}  ${row.checker}`,
    spreadText(row.wallMs, 0),
    row.peakMb.toFixed(0),
    String(row.status),
  ]);
  process.stdout.write(
    `\nWhole processes, including start-up and parsing. The histories are in ${settings.out}\n${table([['', 'wall ms', 'peak MB', 'exit'], ...cells])}\n`,
  );
}

async function mainConformance(folder: string, { rounds, against, timeoutMs, json }: Settings): Promise<void> {
  const rows = await conformance({ folder, rounds, against, timeoutMs, clock: cpuClock(), progress });
  process.stdout.write(`${json ? JSON.stringify({ rounds, folder, rows }) : conformanceTable(rows)}\n`);
  if (!conforms(rows)) process.exitCode = 1;
}

function mainScaling({ rounds, operations, json }: Settings): void {
  const curves = scaling({ rounds, operationsMax: operations, clock: cpuClock(), progress });
  process.stdout.write(`${json ? JSON.stringify({ rounds, curves }) : scalingReport(curves)}\n`);
}

const settings = settingsOrUsage(USAGE, () => settingsFrom(process.argv.slice(2)));
if (settings === 'help') process.stdout.write(`${USAGE}\n`);
else {
  try {
    await main(settings);
  } catch (error) {
    // Report malformed input and missing files or commands without a stack trace.
    if (!(error instanceof FormatError || (error instanceof Error && 'syscall' in error))) throw error;
    process.stderr.write(`${error.message}\n`);
    process.exitCode = 2;
  }
}
