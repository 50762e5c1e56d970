import { Command, CommanderError } from 'commander';
import { CheckError } from '../../checkers/check-error.js';
import { UsageError } from '../../base/errors.js';
import { withSourceLocations } from '../input/loading/source-locations.js';
import { activeLoader } from '../workers/code-cache/active-loader.js';
import { removePasswordFromEnvironment, urlMask, withoutPasswords } from '../workers/passwords.js';
import { withoutAppliedSecrets } from '../workers/applied-secrets.js';
import { terminalMask, type Mask } from '../workers/secret-settings.js';
import { RunawayHandler } from '../workers/pool/executor.js';
import { isDebugged } from '../workers/pool/is-debugged.js';
import { WorkerPool } from '../workers/pool/pool.js';
import { terminalOf } from './terminal.js';
import type { Terminal } from '../../analysis/report/text/terminal.js';
import {
  addressSpaceError,
  addressSpaceLimit,
  addressSpaceUsed,
  asAddressSpaceError,
} from '../../base/node/address-space.js';
import { VERSION } from '../../harness/version.js';
import { checkSettings } from './check-settings.js';
import { addCommands } from './commands/index.js';
import type { CommandContext } from './context.js';
import { exitWithThreads } from './exit-with-threads.js';
import { EXIT, type ExitCode } from './exit.js';
import { Interrupts } from './interrupts.js';
import { OptimizerTuning } from './optimizer-tuning.js';
import { acceptedForm } from './option-hint.js';
import { MORE_OPTIONS } from './options.js';
import { printInputError } from './print-input-error.js';
import { loggingKeptFiles } from '../output/kept-files.js';

// Exported for tests that run the built command in-process.
export { terminalOf, WorkerPool };

/** The virtual memory that any command needs. If `ulimit -v` leaves less, V8 aborts without naming the limit. */
const COMMAND_BYTES = 128 * 2 ** 20;

/**
 * Runs the `splitbrain` command.
 *
 * @returns the exit status: 0 success, 1 violation, 2 invalid usage or input, 3 undecided, 70 internal error, 130
 *   interrupted
 */
export async function main(argv: readonly string[]): Promise<number> {
  removePasswordFromEnvironment();
  const terminal = masking(terminalOf(process), argv);
  const observer = new OptimizerTuning();
  const pool = new WorkerPool({ onLog: (text) => terminal.err(text.replace(/\n$/, '')), observer });
  const interrupts = new Interrupts(argv, terminal, pool);
  // A listener cannot run while a debugger has paused this thread, so leave Ctrl-C to end the process.
  const canPause = isDebugged() || argv.some((word) => word.startsWith('--break-at'));
  if (!canPause) interrupts.listen();
  let status: ExitCode;
  try {
    if (addressSpaceUsed() + COMMAND_BYTES > addressSpaceLimit()) throw addressSpaceError('splitbrain');
    status = await execute(argv, { terminal, pool, signal: interrupts.signal });
  } catch (error) {
    // Errors caused by terminating the workers during shutdown are not worth reporting.
    if (interrupts.isExiting) status = interrupts.status;
    else if (interrupts.hasCaused(error)) {
      terminal.err('splitbrain: interrupted before there was a result');
      status = interrupts.status;
    } else status = report(asAddressSpaceError(error, 'splitbrain') ?? error, terminal);
  }
  terminal.settle();
  interrupts.close();
  await pool.close();
  if (status === EXIT.ok || status === EXIT.violation) activeLoader?.save();
  if (await pool.hasStuckThread()) await exitWithThreads(status);
  return status;
}

/** Runs one command. The context can be reused afterwards. The caller should pass any thrown error to `report`. */
export async function execute(argv: readonly string[], context: CommandContext): Promise<ExitCode> {
  let code: ExitCode = EXIT.ok;
  const done = (status: ExitCode): void => {
    code = status;
  };
  const program = await makeProgram(context, done, argv);
  try {
    const log = (text: string): void => context.terminal.err(text);
    await loggingKeptFiles(log, () => program.parseAsync(argv, { from: 'user' }));
  } catch (error) {
    for (const key of ['message', 'hint', 'stack']) {
      const text: unknown = Reflect.get(Object(error) as object, key);
      if (typeof text === 'string') Reflect.set(error as object, key, masked(text, argv));
    }
    throw error;
  }
  return code;
}

/** Masks the secrets of arguments and files in all output, except for the file that `export` prints, which must stay usable. */
function masking(terminal: Terminal, argv: readonly string[]): Terminal {
  const maskUrls = urlMask(argv);
  const maskSettings = settingsMask(argv);
  const mask = (text: string): string => withoutAppliedSecrets(maskUrls(maskSettings(text)));
  return {
    ...terminal,
    out: (text) => terminal.out(argv[0] === 'export' ? text : mask(text)),
    err: (text) => terminal.err(mask(text)),
    progress: (text, isLogged) => terminal.progress(mask(text), isLogged),
  };
}

/** Reads the arguments of the form `key=value` before the parser runs, whose errors may quote them. */
function settingsMask(argv: readonly string[]): Mask {
  const settings: Record<string, string> = {};
  const varied: Record<string, string[]> = {};
  for (const [i, word] of argv.entries()) {
    const [, flag = argv[i - 1], key, text = ''] = /^(?:(--set|--vary)=)?([^=]+)=(.*)$/s.exec(word) ?? [];
    if (key === undefined) continue;
    if (flag === '--vary' && !/^[[{]/.test(text)) varied[key] = text.split(',').map((value) => value.trim());
    else settings[key] = text;
  }
  return terminalMask(settings, varied);
}

/** Masks the passwords that an error may quote from the arguments or from splitbrain's environment variables. */
function masked(text: string, argv: readonly string[]): string {
  const variables = Object.entries(process.env).filter(([name]) => name.startsWith('SPLITBRAIN_'));
  return withoutPasswords(text, [...argv, ...variables.map(([, value = '']) => value)]);
}

/**
 * Builds the command-line parser.
 *
 * @param argv the arguments; if the first names a command, only that command is loaded
 */
export async function makeProgram(
  context: CommandContext,
  done: (code: ExitCode) => void,
  argv: readonly string[] = [],
): Promise<Command> {
  const { terminal } = context;
  const program: Command = new Command('splitbrain')
    .description(
      'Deterministic simulation testing for distributed systems: runs a whole cluster in one process, injects faults, and explains any failure.',
    )
    .version(VERSION, '-V, --version')
    .configureHelp({ showGlobalOptions: false, helpWidth: Math.min(terminal.columns, 110) })
    .showSuggestionAfterError()
    .hook('preAction', (_, command) => checkSettings(command))
    .exitOverride()
    .configureOutput({
      writeOut: (text) => terminal.out(text.trimEnd()),
      writeErr: (text) => terminal.err(text.trimEnd()),
      outputError: (text, write) =>
        write(`splitbrain: ${masked(withAcceptedForm(shortenError(text), argv, program), argv)}`),
    })
    .addHelpText(
      'after',
      '\nGetting started:\n  splitbrain list\n  splitbrain run raft\n  splitbrain fuzz raft/leader-crash --bug counts-votes-not-voters\n  splitbrain explain',
    );
  await addCommands(argv[0] ?? '', program, context, done);
  for (const command of program.commands) {
    command.exitOverride().copyInheritedSettings(program);
    // Otherwise `--help` would be alone in a group called "Options".
    if (command.optionsGroup() !== '') command.optionsGroup(MORE_OPTIONS).helpOption('-h, --help');
  }
  return program;
}

/** Shortens commander's error messages, which list every form of an option and repeat its value. */
function shortenError(text: string): string {
  return text
    .replace(/^error: /, '')
    .replace(/^option '[^']*(--[\w-]+)[^']*' argument '[^]*?' is invalid\. ([^]*?)\.?(?=\n*$)/, '$1: $2');
}

/** Replaces commander's guess for an unknown option, if the right form is known. */
function withAcceptedForm(text: string, argv: readonly string[], program: Command): string {
  const [message, word] = /^unknown option '(.*)'/.exec(text) ?? [];
  const command = program.commands.find((known) => known.name() === argv[0]);
  const form = word === undefined ? undefined : acceptedForm(word, argv, command);
  return form === undefined ? text : `${message}\n  use ${form}`;
}

/** Prints an error and returns the exit status. Only internal errors get a stack trace. */
export function report(error: unknown, terminal: Terminal): ExitCode {
  if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT.ok : EXIT.usage;
  if (error instanceof RunawayHandler) {
    terminal.err(`${terminal.paint('red', '✗')} violation: ${error.message}`);
    return EXIT.violation;
  }
  if (error instanceof UsageError || error instanceof CheckError) {
    printInputError(error, terminal);
    return error.code === 'undecided' ? EXIT.undecided : EXIT.usage;
  }
  const stack = withSourceLocations((error as Error).stack ?? String(error));
  terminal.err(`splitbrain: internal error, please report it:\n${stack}`);
  return EXIT.internal;
}
