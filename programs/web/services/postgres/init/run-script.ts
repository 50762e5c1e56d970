import { basename, dirname } from 'node:path';
import { Unsupported } from '../../../../shell/command-error.js';
import { cat } from '../../../../shell/commands/files.js';
import type { Command, Invocation } from '../../../../shell/commands/invocation.js';
import type { Dialect } from '../../../../shell/dialect.js';
import { BASH, SH, UTILITIES } from '../../../../shell/dialects.js';
import { Scope } from '../../../../shell/scope.js';
import { Shell } from '../../../../shell/shell.js';
import type { SourceText } from '../../../../shell/source.js';
import { drain } from '../../../../shell/frame.js';
import { onWire } from '../wire.js';
import type { InitContext } from './init-session.js';
import { ScriptFiles } from './script-files.js';
import { scriptError, ServerError } from './script.js';

const HINT = 'splitbrain interprets the script and starts no real shell; move its SQL to a .sql file';

/** Every file is unpacked when it is read. */
const unpack: Command = (call) => {
  const { flags, operands } = call.parse('cdf');
  const isInPlace = call.name === 'gunzip' && operands.length > 0 && !flags.has('c');
  if (isInPlace) throw call.unsupported();
  return cat(call.with('cat', ['--', ...operands]));
};

/** Virtual time stands still during init, and the server is always up. */
const CONTAINER_COMMANDS: Readonly<Record<string, Command>> = {
  ...UTILITIES,
  gunzip: unpack,
  zcat: unpack,
  sleep: () => 0,
  pg_isready: (call) =>
    call.args.some((arg) => arg.startsWith('-q') || arg.startsWith('--quiet'))
      ? 0
      : call.print('/var/run/postgresql:5432 - accepting connections\n'),
};

type SqlFileContext = Pick<InitContext, 'base' | 'env'>;

/** An init script, or a command of psql's `\!` or backquotes. */
export class ScriptRun {
  private readonly shell: Shell<never>;
  private lastLogged = '';

  constructor(
    private readonly script: SourceText,
    private readonly context: SqlFileContext,
    private readonly tools: Readonly<Record<string, Command>> = {},
    dialect: Dialect = BASH,
  ) {
    const files = new ScriptFiles(script.file, context.base);
    this.shell = new Shell({
      dialect,
      onlyLogs: true,
      filesAt: (scope) => files.at(scope),
      print: (_, text) => (this.lastLogged = text),
      run: (call) => this.runTool(call),
      fail(error, at) {
        throw scriptError(at, error.message, error.hint ?? (error instanceof Unsupported ? HINT : undefined));
      },
    });
  }

  /**
   * Returns the exit status.
   * @param output collects the standard output, which is otherwise taken for a log
   */
  run(output?: SourceText[]): number {
    const { script, context } = this;
    const scope = new Scope(onWire(dirname(script.file)), context.env);
    for (const name of ['0', 'BASH_SOURCE', 'BASH_SOURCE[0]']) scope.update(name, { value: onWire(script.file) });
    // The entrypoint of the official image once defined the array `psql`.
    scope.update('psql[@]', { value: 'psql' });
    return this.shell.runScript(script, { scope, input: [], outputs: { 1: output ?? 1, 2: 2 } }).next().value;
  }

  /** @throws UsageError if the script fails, which would also stop Docker's entrypoint */
  runToSuccess(): void {
    const status = this.run();
    if (status !== 0)
      throw scriptError(
        this.shell.lastCommand ?? this.script,
        `the script exits with status ${status}`,
        this.lastLogged.trim() || undefined,
      );
  }

  private runTool(call: Invocation): number {
    const tools = { ...CONTAINER_COMMANDS, ...this.tools };
    const name = basename(call.name);
    if (!Object.hasOwn(tools, name)) throw call.unsupported();
    try {
      return tools[name]!(call.with(name, call.args));
    } catch (error) {
      if (!(error instanceof ServerError)) throw error;
      if (call.frame.handlesFailure === true) return call.fail(error.problem, error.status);
      const { unset } = this.shell;
      if (unset.size === 0) throw error;
      throw scriptError(error.at, error.problem, `the scenario's env does not set ${[...unset].join(', ')}`);
    }
  }
}

/** Runs a command as psql does, with `sh`, and returns its output without the final line break. */
export function outputOfCommand(command: SourceText, context: SqlFileContext): string {
  const output: SourceText[] = [];
  new ScriptRun(command, context, {}, SH).run(output);
  return drain(output, command).text.replace(/\n$/, '');
}
