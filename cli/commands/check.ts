import { InvalidArgumentError, type Command } from 'commander';
import type { StalenessBound } from '../../checkers/index.js';
import { historyFormats } from '../../checkers/formats/history-formats.js';
import type { Micros } from '../../engine/index.js';
import { parseDuration } from '../../engine/time.js';
import type { CommandContext } from '../../node/context.js';
import { EXIT, type ExitCode } from '../exit.js';
import type { CheckFlags } from '../../node/pool/jobs.js';
import { HISTORY_ENDINGS, memoryOption, stepsOption, timeOption, valueOption } from '../options.js';
import { widthOf } from '../../report/text/layout.js';
import { standardInput } from '../../node/files/text-pieces.js';

const PAIRS = '  values were taken for pairs [key value], as in independent tests; if they are not: --no-independent';

export function addCheck(program: Command, context: CommandContext, done: (code: ExitCode) => void): void {
  program
    .command('check')
    .summary('judge a history, of ours or from elsewhere')
    .description(
      'Judges a history: one of ours, or as Jepsen, Elle, Porcupine, PolySI and AWDIT have them, also as a gzip file.',
    )
    .argument('<history>', 'a file, - for standard input, or the folder of a test of Jepsen or Maelstrom')
    .option(
      '-m, --model <name>',
      'the model of the operations (see `splitbrain list`); transactions and store folders need none',
    )
    .option(
      '-c, --consistency <level>',
      'the level to check, or all (default: linearizable; transactions: strict-serializable)',
    )
    .option('-f, --format <name>', `auto, ${Object.keys(historyFormats).join(', ')}`, 'auto')
    .option('--independent', 'values are pairs of a key and a value (else recognised by the reads)')
    .option('--no-independent', 'values of two elements are just that')
    .option(
      '--staleness <bound>',
      'how far behind bounded-staleness lets reads be: 3 (versions) or 200ms',
      stalenessOption,
    )
    .option('--settle <time>', 'eventual: how long after the last write all must agree', settleOption)
    .option(
      '--initial <value>',
      'the initial value of registers, keys and counters: JSON, or a text (default: empty, or 0 for all keys)',
      valueOption,
    )
    .option(
      '--nil <meaning>',
      'a read that was answered with null: absent (it found nothing; default) or unknown (it tells nothing)',
      nilOption,
    )
    .option('--steps <n>', 'give up after so many steps, e.g. 500M (default: 100M; of each level)', stepsOption)
    .option('--memory <size>', 'give up rather than take more, e.g. 2GB (default: 512MB)', memoryOption)
    .option('--time <time>', 'give up after this long, e.g. 30s', timeOption)
    .option('--explain', 'show also why a verdict is ok: an order in which everything can have happened')
    .option('--every-key', 'linearizable: judge hard keys to the end also when another one is violated')
    .option(
      '--certify',
      'have the verdict confirmed by a second, separate checker: linearizable or not, or that a level of transactions holds',
    )
    .option('--history <file>', `write the history anew: ${HISTORY_ENDINGS}`)
    .option('--html <file>', 'write a page that shows the whole history and the findings')
    .option('--svg <file>', 'write a picture of the findings')
    .option('--json', 'print one JSON value')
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

/** In a thread of its own, so that Ctrl-C is heard. */
async function check(file: string, flags: CheckFlags, context: CommandContext): Promise<ExitCode> {
  const { terminal, pool } = context;
  const job = {
    kind: 'check',
    file,
    ...(file === '-' && { source: await standardInput('escape') }),
    flags,
    colour: terminal.colour,
    columns: widthOf(terminal),
  } as const;
  const checked = await pool.run(job).catch((error: unknown) => {
    if (!context.interrupted()) throw error;
    return null;
  });
  if (checked === null) {
    terminal.err('splitbrain: interrupted before anything was known');
    return EXIT.interrupted;
  }
  const { verdict, text, takenForPairs } = checked;
  terminal.out(text);
  if (takenForPairs && flags.json !== true) terminal.out(terminal.paint('dim', PAIRS));
  if (context.interrupted()) return EXIT.interrupted;
  return verdict === 'ok' ? EXIT.ok : verdict === 'violation' ? EXIT.violation : EXIT.undecided;
}

function stalenessOption(text: string): StalenessBound {
  if (/^\d{1,9}$/.test(text)) return { versions: Number(text) };
  const us = parseDuration(text);
  if (us === undefined || us < 0) {
    throw new InvalidArgumentError(
      `${JSON.stringify(text)} (a number of versions or a time such as 200ms was expected).`,
    );
  }
  return { us };
}

function settleOption(text: string): Micros {
  const us = parseDuration(text);
  if (us === undefined || us < 0)
    throw new InvalidArgumentError(`${JSON.stringify(text)} (a time such as 500ms or 2s was expected).`);
  return us;
}

function nilOption(text: string): 'absent' | 'unknown' {
  if (text === 'absent' || text === 'unknown') return text;
  throw new InvalidArgumentError(`${JSON.stringify(text)} (absent or unknown was expected).`);
}
