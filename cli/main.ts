import { Command, CommanderError } from 'commander';
import { CheckError } from '../checkers/check-error.js';
import { UsageError } from '../engine/errors.js';
import { VERSION } from '../scenarios/version.js';
import { commandsFor } from './commands/index.js';
import type { CommandContext } from '../node/context.js';
import { EXIT, type ExitCode } from './exit.js';
import { exitWithThreads } from './exit-with-threads.js';
import { StrayHandler, Pool } from '../node/pool/pool.js';
import { withSourcePlaces } from '../node/loading/source-locations.js';
import { terminalOf } from '../node/terminal.js';
import type { Terminal } from '../report/text/terminal.js';

export { Pool, terminalOf };

/** Ctrl-C twice within this time ends at once. */
const SECOND_INTERRUPT_MS = 3_000;
/** Ctrl-C, `kill`, and a terminal that is closed. */
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/**
 * The `splitbrain` command.
 *
 * @returns the exit status: 0 all that was expected holds, 1 a violation, 2 wrong use or invalid input, 3 undecided, 70 a bug
 * of ours, 130 interrupted.
 */
export async function main(argv: readonly string[]): Promise<number> {
  const terminal = terminalOf(process);
  const pool = new Pool((text) => terminal.err(text.replace(/\n$/, '')));
  let interruptedAt = 0;
  let ended = false;
  const end = (): void => {
    terminal.settle();
    ended = true;
    // Behind what the command itself tidies up once its threads are gone.
    const status = argv[0] === 'open' ? EXIT.ok : EXIT.interrupted;
    const exit = (): void => void (pool.ending > 0 ? exitWithThreads(status) : process.exit(status));
    void pool.close().then(() => setImmediate(exit));
  };
  const onInterrupt = (signal: NodeJS.Signals): void => {
    const now = performance.now();
    const again = interruptedAt > 0 && now - interruptedAt < SECOND_INTERRUPT_MS;
    interruptedAt = now;
    pool.stop();
    // A campaign and the check of a history end in good order, and say what they found; anything else, and a second Ctrl-C, ends at once.
    const inOrder =
      argv[0] === 'check'
        ? pool.busy > 0
        : ['fuzz', 'shrink', 'zoo', 'mutate', 'grade'].includes(argv[0]!) && signal === 'SIGINT';
    if (again || signal === 'SIGHUP' || !inOrder) end();
  };
  for (const signal of SIGNALS) process.on(signal, onInterrupt);
  let status: ExitCode;
  try {
    status = await execute(argv, { terminal, pool, interrupted: () => interruptedAt > 0 });
  } catch (error) {
    // On the way out already: whatever the end of the workers made of it is no news.
    if (ended) status = argv[0] === 'open' ? EXIT.ok : EXIT.interrupted;
    else status = report(error, terminal);
  }
  terminal.settle();
  for (const signal of SIGNALS) process.off(signal, onInterrupt);
  await pool.close();
  if (pool.ending > 0) await exitWithThreads(status);
  return status;
}

/** One command in a context that may outlive it. What it throws is for `report`. */
export async function execute(argv: readonly string[], context: CommandContext): Promise<ExitCode> {
  let code: ExitCode = EXIT.ok;
  const done = (status: ExitCode): void => {
    code = status;
  };
  const program = await makeProgram(context, done, argv[0]);
  await program.parseAsync(argv, { from: 'user' });
  return code;
}

/** Builds the parser of the command line. @param verb the first word; if it names a command, only that one is loaded */
export async function makeProgram(
  context: CommandContext,
  done: (code: ExitCode) => void,
  verb = '',
): Promise<Command> {
  const { terminal } = context;
  const program = new Command('splitbrain')
    .description(
      'Runs a whole distributed system inside one process, deterministically, breaks it on purpose, and says what went wrong.',
    )
    .version(VERSION, '-V, --version')
    .configureHelp({ showGlobalOptions: false, helpWidth: Math.min(terminal.columns, 110) })
    .showSuggestionAfterError()
    .exitOverride()
    .configureOutput({
      writeOut: (text) => terminal.out(text.trimEnd()),
      writeErr: (text) => terminal.err(text.trimEnd()),
      outputError: (text, write) => write(`splitbrain: ${inOurWords(text)}`),
    })
    .addHelpText(
      'after',
      '\nFor a first look:\n  splitbrain run raft/leader-crash --seed 42\n  splitbrain run raft/bug-stale-read\n  splitbrain fuzz raft/leader-crash --bug counts-votes-not-voters',
    );
  for (const add of await commandsFor(verb)) add(program, context, done);
  for (const command of program.commands) command.exitOverride().copyInheritedSettings(program);
  return program;
}

/** commander names an option with all its forms, and tells the value twice. */
function inOurWords(text: string): string {
  return text
    .replace(/^error: /, '')
    .replace(/^option '[^']*(--[\w-]+)[^']*' argument '[^]*?' is invalid\. ([^]*?)\.?(?=\n*$)/, '$1: $2');
}

/** One clear message, and a stack only for a bug of ours. */
export function report(error: unknown, terminal: Terminal): ExitCode {
  if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT.ok : EXIT.usage;
  if (error instanceof StrayHandler) {
    terminal.err(`${terminal.paint('red', '✗')} violation: ${error.message}`);
    return EXIT.violation;
  }
  if (error instanceof UsageError || error instanceof CheckError) {
    const { message, hint } = error;
    terminal.err(`splitbrain: ${message}`);
    if (hint !== undefined) terminal.err(`  ${hint}`);
    return EXIT.usage;
  }
  const stack = withSourcePlaces((error as Error).stack ?? String(error));
  terminal.err(`splitbrain: a bug of ours, please report it:\n${stack}`);
  return EXIT.internal;
}
