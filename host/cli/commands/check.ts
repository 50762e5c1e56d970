import { InvalidArgumentError, type Command } from 'commander';
import { historyFormats } from '../../../checkers/formats/history-formats.js';
import type { StalenessBound } from '../../../checkers/index.js';
import { parseDuration } from '../../../engine/time.js';
import { standardInput } from '../../input/files/text-stream.js';
import type { CheckFlags } from '../../workers/pool/jobs.js';
import { widthOf } from '../../../analysis/report/text/layout.js';
import type { CommandContext } from '../context.js';
import { EXIT, type ExitCode } from '../exit.js';
import {
  COMMON_OPTIONS,
  HISTORY_FORMATS_HELP,
  instantOption,
  memoryOption,
  MORE_OPTIONS,
  stepsOption,
  timeOption,
  valueOption,
} from '../options.js';

const PAIRS = '  values were read as [key value] pairs, as in independent tests; use --no-independent if they are not';

export function addCheck(program: Command, context: CommandContext, done: (code: ExitCode) => void): void {
  program
    .command('check')
    .summary('check a history for consistency')
    .description(
      'Checks a history against a consistency model. Reads histories from splitbrain, Jepsen, Elle, Porcupine, PolySI and AWDIT, optionally gzipped.',
    )
    .argument('<history>', 'a file, a Jepsen or Maelstrom test folder, or - for standard input')
    .optionsGroup(COMMON_OPTIONS)
    .option(
      '-m, --model <name>',
      'data model (see `splitbrain list`), or a file that exports one; not needed for transactions, Jepsen test folders or the history of a run',
    )
    .option(
      '-c, --consistency <level>',
      'level to check, or "all" (default: linearizable; for transactions, strict-serializable)',
    )
    .option('--time <time>', 'time limit, e.g. 30s', timeOption)
    .option('--explain', 'if the result is ok, print a valid order of the operations')
    .option('--html <file>', 'write an HTML report with the whole history and its violations')
    .option('--json', 'print the result as JSON')
    .optionsGroup(MORE_OPTIONS)
    .option('-f, --format <name>', `auto, ${Object.keys(historyFormats).join(', ')}`, 'auto')
    .option('--independent', 'treat values as [key value] pairs (default: detected from the reads)')
    .option('--no-independent', 'treat two-element values as plain values')
    .option(
      '--staleness <bound>',
      'for bounded-staleness: how far reads may lag, e.g. 3 (versions) or 200ms',
      stalenessOption,
    )
    .option('--settle <time>', 'for eventual: how soon after the last write all reads must agree', instantOption)
    .option(
      '--initial <value>',
      'initial value of registers, keys and counters, as JSON or a string (default: empty, or 0 for all keys)',
      valueOption,
    )
    .option(
      '--nil <meaning>',
      'meaning of a read that returns null: absent (no value; the default) or unknown (no information)',
      nilOption,
    )
    .option('--steps <n>', 'search step limit per level, e.g. 500M (default: 100M)', stepsOption)
    .option('--memory <size>', 'memory limit, e.g. 2GB (default: 512MB)', memoryOption)
    .option('--every-key', 'for linearizable: finish checking expensive keys even if another key has a violation')
    .option(
      '--certify',
      'confirm the result with an independent checker (any linearizability result, or a passing isolation level)',
    )
    .option('--history <file>', `convert the history: ${HISTORY_FORMATS_HELP}`)
    .option('--svg <file>', 'write a diagram of the violations')
    .addHelpText(
      'after',
      `
Examples:
  splitbrain run raft/leader-crash --history h.jsonl && splitbrain check h.jsonl --model kv
  splitbrain check h.jsonl --model kv --consistency all
  splitbrain check elle.edn --consistency snapshot-isolation
  cat h.jsonl | splitbrain check - --model kv --json`,
    )
    .action(async (file: string, flags: CheckFlags) => done(await check(file, flags, context)));
}

/** Runs the check in a worker thread, so that the main thread can handle Ctrl-C. */
async function check(file: string, flags: CheckFlags, context: CommandContext): Promise<ExitCode> {
  const { terminal, pool, signal } = context;
  const job = {
    kind: 'check',
    file,
    ...(file === '-' && { source: await standardInput() }),
    flags,
    colour: terminal.colour,
    columns: widthOf(terminal),
  } as const;
  const checked = await pool.submit(job, { signal }).catch((error: unknown) => {
    if (!signal.aborted) throw error;
    return null;
  });
  if (checked === null) {
    terminal.err('splitbrain: interrupted before the check had a result');
    return EXIT.interrupted;
  }
  const { verdict, text, takenForPairs } = checked;
  terminal.out(text);
  if (takenForPairs && flags.json !== true) terminal.out(terminal.paint('dim', PAIRS));
  if (signal.aborted) return EXIT.interrupted;
  return EXIT[verdict];
}

function stalenessOption(text: string): StalenessBound {
  if (/^\d{1,9}$/.test(text)) return { versions: Number(text) };
  const us = parseDuration(text);
  if (us === undefined || us < 0) {
    throw new InvalidArgumentError(
      `expected a number of versions or a duration such as 200ms, got ${JSON.stringify(text)}`,
    );
  }
  return { us };
}

function nilOption(text: string): 'absent' | 'unknown' {
  if (text === 'absent' || text === 'unknown') return text;
  throw new InvalidArgumentError(`expected absent or unknown, got ${JSON.stringify(text)}`);
}
