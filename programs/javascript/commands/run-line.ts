import { resolve } from 'node:path';
import realProcess from 'node:process';
import { CommandError, Unsupported } from '../../shell/command-error.js';
import type { Invocation } from '../../shell/commands/invocation.js';
import type { ShellFiles } from '../../shell/shell-files.js';
import type { Dialect } from '../../shell/dialect.js';
import { BASH, SH, UTILITIES } from '../../shell/dialects.js';
import { Scope } from '../../shell/scope.js';
import { Shell, type Execution as ShellExecution } from '../../shell/shell.js';
import type { Frame } from '../../shell/frame.js';
import { LoadFailure } from '../loader/load-failure.js';
import { kindOf } from '../loader/source-files.js';
import { shownPath } from '../process/call-site.js';
import { quote, sourcePath, withIgnoredFlags, type CommandContext, type Outputs, type Place } from './command.js';
import { findExecutable, findPackageExecutable, SCRIPT_EXTENSION } from './executables.js';
import { NODE_LIKE, nodeCall, type NodeCall } from './node-arguments.js';
import { supervisedCommand } from './nodemon.js';
import { PACKAGE_MANAGERS, packageScripts, type CommandLine } from './package-scripts.js';

const NESTING_MAX = 16;
const ASSIGNMENT = /^([a-z_]\w*)=(.*)$/is;
/** The flags of npx for installing and logging. */
const HARMLESS_NPX_FLAG = /^--?(-?|p|package|y|yes|no|no-install|(prefer-)?offline|q|quiet|s|silent)$/;
const TOOL_FOLDER = /^((\/usr(\/local)?)?\/bin|(.*\/)?node_modules\/\.bin)\//;

/** A command in progress. It yields each call of `node`, is resumed with that call's status, and returns its own. */
export type Execution = ShellExecution<NodeCall>;

/** The effects of a shell, which differ between a process and the check before a run. */
export interface CommandLineShell {
  /** True if no program reads the line's output. */
  readonly onlyLogs?: boolean;
  print(fd: 1 | 2 | null, text: string): void;
  filesAt(place: Place): ShellFiles;
  /**
   * Reports a command that cannot run, and returns its exit status.
   * @param usesUnset true if the line has used a variable that has no value
   */
  fail(error: CommandError, context: CommandContext, usesUnset: boolean): number;
}

type Tool = (args: string[], context: CommandContext, shell: CommandLineShell) => Execution;

/** The commands that every simulated host has, in addition to the shell's utilities. */
const TOOLS = new Map<string, Tool>([
  ...[...NODE_LIKE.keys()].map((name): [string, Tool] => [name, (...given) => runNodeLike(name, ...given)]),
  ...PACKAGE_MANAGERS.map((name): [string, Tool] => [
    name,
    (args, context, shell) => runScripts(packageScripts(name, args, context), shell),
  ]),
  ['npx', npx],
  ['nodemon', (args, context, shell) => runScripts([supervisedCommand(args, context)], shell)],
  ['env', withVariables],
  ['sh', subshell(SH)],
  ['bash', subshell(BASH)],
]);

export function isCommand(name: string, context: CommandContext): boolean {
  return toolOf(name) !== undefined || findExecutable(name, context) !== undefined;
}

function toolOf(path: string): Tool | undefined {
  const name = path.replace(TOOL_FOLDER, '');
  if (!Object.hasOwn(UTILITIES, name)) return TOOLS.get(name);
  return (args, context, shell) => runLine([name, ...args].map(quote).join(' '), context, shell, BASH);
}

export function* runLine(line: string, inherited: CommandContext, host: CommandLineShell, dialect = SH): Execution {
  const contextOf = ({ scope, outputs, isLast, isAwaited }: Frame): CommandContext => ({
    ...inherited,
    cwd: scope.cwd,
    env: scope.environment(),
    outputs: Object.fromEntries(
      Object.entries(outputs).map(([fd, sink]) => [fd, Array.isArray(sink) ? null : sink]),
    ) as Outputs,
    isLast: isLast === true,
    isAwaited: isAwaited === true,
    base: scope.hasMoved ? undefined : inherited.base,
  });
  const shell: Shell<NodeCall> = new Shell({
    dialect,
    onlyLogs: host.onlyLogs === true,
    canBeReplaced: inherited.isLast,
    print: (fd, text) => host.print(fd, text),
    filesAt: ({ cwd }) => host.filesAt({ project: inherited.project, cwd }),
    run: (invocation) => runProgram(invocation, contextOf(invocation.frame), host),
    fail: (error, _, frame) => host.fail(error, contextOf(frame), shell.unset.size > 0),
  });
  const script = { file: '', line: 1, text: line };
  const { outputs, isLast, isAwaited = false } = inherited;
  const scope = new Scope(inherited.cwd, inherited.env);
  return yield* shell.runScript(script, { scope, input: undefined, outputs, isLast, isAwaited });
}

/** The commands of a pipeline run one after another, which a server and the reader of its log could not. */
function* runProgram({ name, args, frame }: Invocation, context: CommandContext, shell: CommandLineShell): Execution {
  const isPiped = frame.input !== undefined || Object.values(frame.outputs).some((sink) => Array.isArray(sink));
  if (isPiped && isCommand(name, context)) throw new Unsupported(`${name} in a pipeline, in $(…) or with <`);
  try {
    return yield* runWords([name, ...args], context, shell);
  } catch (error) {
    if (!(error instanceof LoadFailure)) throw error;
    const file = error.details.position?.file;
    return shell.fail(new CommandError(`${file ? `${shownPath(file)}: ` : ''}${error.message}`), context, false);
  }
}

function* runWords(
  [name = '', ...args]: readonly string[],
  context: CommandContext,
  shell: CommandLineShell,
): Execution {
  const tool = toolOf(name);
  if (tool !== undefined) return yield* tool(args, context, shell);
  const file = findExecutable(name, context);
  if (file !== undefined) return yield { ...nodeCall('node', [file, ...args], context), isPlainNode: false };
  const hint = 'a simulated host has only node, package scripts and the JavaScript executables of installed packages';
  if (!name.includes('/') && !SCRIPT_EXTENSION.test(name)) throw new CommandError(`${name}: command not found`, hint);
  const path = context.base === undefined ? sourcePath(context, name) : resolve(context.base, name);
  if (kindOf(path) === undefined) throw new CommandError(`there is no file ${shownPath(path)}`);
  throw new CommandError(`${shownPath(path)} is not a JavaScript or TypeScript file`, hint);
}

function* runNodeLike(tool: string, args: string[], context: CommandContext, shell: CommandLineShell): Execution {
  if (args[0] === '--run') return yield* runWords(['npm', 'run', '--ignore-scripts', ...args.slice(1)], context, shell);
  if (args[0] === '-v' || args[0] === '--version')
    return yield* runWords(['echo', realProcess.version], context, shell);
  return yield nodeCall(tool, args, context);
}

function* runScripts(scripts: readonly CommandLine[], shell: CommandLineShell): Execution {
  for (const [index, { line, context }] of scripts.entries()) {
    if (context.scripts.length > NESTING_MAX) throw new CommandError('the script calls itself without end');
    const isLast = context.isLast && index === scripts.length - 1;
    const isAwaited =
      context.isAwaited || context.scripts.at(-1) === `pre${scripts[index + 1]?.context.scripts.at(-1)}`;
    const status = yield* runLine(line, { ...context, isLast, isAwaited, base: undefined }, shell);
    if (status !== 0) return status;
  }
  return 0;
}

function npx(args: string[], caller: CommandContext, shell: CommandLineShell): Execution {
  const flags: string[] = [];
  while (args[0]?.startsWith('-') === true)
    flags.push(args.splice(0, /^(-p|--package)$/.test(args[0]) ? 2 : 1)[0]!.split('=')[0]!);
  const context = withIgnoredFlags(
    caller,
    'npx',
    flags.filter((flag) => !HARMLESS_NPX_FLAG.test(flag)),
  );
  const name = (args.shift() ?? '').replace(/(?<=.)@[^/]*$/, '');
  const command = isCommand(name, context) ? name : findPackageExecutable(name, context);
  if (command !== undefined) return runWords([command, ...args], context, shell);
  throw new CommandError(`no installed package has the executable "${name}"`, 'install it first');
}

function withVariables(args: string[], context: CommandContext, shell: CommandLineShell): Execution {
  const start = args.findIndex((word) => !ASSIGNMENT.test(word));
  if (start < 0) throw new CommandError('env needs a command to run');
  return runWords(args.slice(start), { ...context, env: { ...context.env, ...assigned(args.slice(0, start)) } }, shell);
}

function subshell(dialect: Dialect): Tool {
  return ([flag, line, ...rest], context, shell) => {
    if (flag !== '-c' || line === undefined)
      throw new CommandError('shell scripts are not supported', "write the script's commands, joined by &&");
    if (rest.length > 1 && /\$\{?[\d@*#]/.test(line)) throw new Unsupported('passing arguments to sh -c');
    return runLine(line, context, shell, dialect);
  };
}

function assigned(words: readonly string[]): Record<string, string> {
  const matches = words.map((word) => ASSIGNMENT.exec(word)).filter((match) => match !== null);
  return Object.fromEntries(matches.map(([, name, value]) => [name!, value!]));
}
