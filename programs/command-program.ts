import { dirname, join, sep } from 'node:path';
import { UsageError } from '../base/errors.js';
import { sourcePath, type CommandContext, type Variables } from './javascript/commands/command.js';
import { packageAt } from './javascript/commands/executables.js';
import { hostFiles, PreviewFiles } from './javascript/commands/line-files.js';
import type { NodeCall } from './javascript/commands/node-arguments.js';
import { contextOf, projectOf, runCommand } from './javascript/commands/run-command.js';
import { runLine, type CommandLineShell } from './javascript/commands/run-line.js';
import { WORKING_DIRECTORY } from './javascript/fs/project-image.js';
import { outputOf } from './javascript/globals/standard-streams.js';
import { kindOf, packageFolders } from './javascript/loader/source-files.js';
import { shownPath } from './javascript/process/call-site.js';
import { CommandError } from './shell/command-error.js';
import type { DryRun, StartableProgram } from './startable-program.js';
import { goCommand, type GoCommand } from './wasm/go/go-command.js';

/** True unless a program is only a path, which may contain spaces if it exists. */
export function isCommandLine(program: string, path: string): boolean {
  return kindOf(path) === undefined && /[\s$;&|'"]|^[^./\\]+$/.test(program);
}

/** An error in a command line. `problem` omits the line, for a caller that shows its location instead. */
class CommandLineError extends UsageError {
  readonly problem: string;

  constructor(line: string, { message, hint }: CommandError, scripts: readonly string[] = []) {
    const problem = scripts.length === 0 ? message : `in the script "${scripts.at(-1)}": ${message}`;
    super('programs', `cannot run the program ${line}: ${problem}`, hint);
    this.problem = hint === undefined ? problem : `${problem}; ${hint}`;
  }
}

/**
 * Returns the program for a command line.
 *
 * @param scenario the absolute path of the file in which the line is written
 * @throws CommandLineError if a command cannot run. One that depends on a variable is checked when it starts.
 */
export function commandProgram(line: string, scenario: string): StartableProgram {
  const base = dirname(scenario);
  const manifests = packageFolders(base).map((folder) => join(folder, '..', 'package.json'));
  const isFile = (path: string): boolean => kindOf(path) === 'file';
  // Arguments must not change the project of a program that is a file.
  const known = [sourcePath({ project: base, cwd: base }, line.split(/\s/)[0]), ...manifests, scenario].find(isFile);
  const dryRunWith = (env: Variables): DryRun => dryRun(line, { project: known ? projectOf(known) : base, base, env });
  const { calls } = dryRunWith({});
  const projectFile = known ?? calls[0]?.file ?? scenario;
  return {
    name: line,
    command: { projectFile: shownPath(projectFile), dryRunWith },
    inputs: [...new Set([projectFile, ...calls.flatMap(inputsOf)])].filter(isFile),
    start(process) {
      const shell: CommandLineShell = {
        onlyLogs: true,
        print: (fd, text) => void (fd && outputOf(process, fd).write(text)),
        filesAt: (place) => hostFiles(process, place),
        fail(error, { scripts }) {
          throw process.abort(new CommandLineError(line, error, scripts));
        },
      };
      process.title = line;
      runCommand(
        process,
        runLine(line, { ...contextOf(process), ...(!known && { project: base, cwd: WORKING_DIRECTORY }), base }, shell),
      );
    },
  };
}

/** @throws CommandLineError if the line is invalid */
export function goCommandIn(line: string, base: string): GoCommand | undefined {
  try {
    return goCommand(line, base);
  } catch (error) {
    throw error instanceof CommandError ? new CommandLineError(line, error) : error;
  }
}

/** Returns null if a command line can run, and otherwise the reason. */
export function whyNoCommand(line: string, scenario: string): string | null {
  try {
    if (goCommandIn(line, dirname(scenario)) === undefined) commandProgram(line, scenario);
    return null;
  } catch (error) {
    if (error instanceof CommandLineError) return error.problem;
    throw error;
  }
}

function dryRun(line: string, start: Pick<CommandContext, 'project' | 'base' | 'env'>): DryRun {
  let isComplete = true;
  const files = new PreviewFiles();
  const execution = runLine(
    line,
    { ...start, cwd: WORKING_DIRECTORY, outputs: { 1: 1, 2: 2 }, isLast: true, scripts: [] },
    {
      onlyLogs: true,
      print() {},
      filesAt: (place) => files.at(place),
      fail(error, { scripts }, usesUnset) {
        if (!usesUnset && !files.hasRead) throw new CommandLineError(line, error, scripts);
        isComplete = false;
        return 0;
      },
    },
  );
  const calls: NodeCall[] = [];
  for (let next = execution.next(0); next.done !== true; next = execution.next(0)) calls.push(next.value);
  const hasConditions = /\b(if|case|test)\s|\[\s/.test(line);
  if (calls.length === 0 && isComplete && !hasConditions)
    throw new CommandLineError(line, new CommandError('it starts no program'));
  return { calls, usesFiles: files.hasRead || files.created.size > 0 };
}

/** Includes the arguments that name code, because a wrapper such as `cross-env node main` will run it. */
function inputsOf({ file, args, require: requires, import: imports, envFiles, context }: NodeCall): string[] {
  const named = [...requires, ...imports, ...args].map((word) => sourcePath(context, word));
  const code = named.flatMap((path) => (/\.[cm]?[jt]s$/.test(path) ? path : [`${path}.js`, `${path}.ts`]));
  const manifest = join(packageAt(sourcePath(context))?.folder ?? context.project, 'package.json');
  return [file, manifest, ...envFiles, ...code].filter((path) => !path.includes(`${sep}node_modules${sep}`));
}
