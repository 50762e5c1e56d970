import { resolve } from 'node:path';
import realProcess from 'node:process';
import { LoadFailure } from '../loader/load-failure.js';
import { kindOf } from '../loader/source-files.js';
import { shownPath } from '../process/call-site.js';
import { CommandError, simulatedPath, sourcePath, type CommandContext } from './command.js';
import { findExecutable, findPackageExecutable, SCRIPT_EXTENSION } from './executables.js';
import { NODE_LIKE, nodeCall, type NodeCall } from './node-arguments.js';
import { supervisedCommand } from './nodemon.js';
import { PACKAGE_MANAGERS, packageScripts, type Script } from './package-scripts.js';
import { expand, parseLine, redirect } from './shell-syntax.js';

const NESTING_MAX = 16;
const ASSIGNMENT = /^([a-z_]\w*)=(.*)$/is;
const TOOL_FOLDER = /^((\/usr(\/local)?)?\/bin|(.*\/)?node_modules\/\.bin)\//;

/** A command in progress. It yields each call of `node`, is resumed with that call's status, and returns its own. */
export type Execution = Generator<NodeCall, number, number>;

/** The effects of a shell, which differ between a process and the check before a run. */
export interface CommandLineShell {
  print(fd: 1 | 2 | null, text: string): void;
  /**
   * Reports a command that cannot run, and returns its exit status.
   * @param usesUnset true if the line has used a variable that has no value
   */
  fail(error: CommandError, context: CommandContext, usesUnset: boolean): number;
}

type Tool = (args: string[], context: CommandContext, shell: CommandLineShell) => Execution | number;

/** The commands that every simulated host has. */
const TOOLS = new Map<string, Tool>([
  ...[...NODE_LIKE.keys()].map((name): [string, Tool] => [name, (...given) => runNodeLike(name, ...given)]),
  ...PACKAGE_MANAGERS.map((name): [string, Tool] => [
    name,
    (args, context, shell) => runScripts(packageScripts(name, args, context), shell),
  ]),
  ['npx', npx],
  ['nodemon', (args, context, shell) => runScripts([supervisedCommand(args, context)], shell)],
  ['env', withVariables],
  ['sh', subshell],
  ['bash', subshell],
  ['echo', echo],
  ['true', () => 0],
  [':', () => 0],
  ['false', () => 1],
]);

export function isCommand(name: string, context: CommandContext): boolean {
  return TOOLS.has(name.replace(TOOL_FOLDER, '')) || findExecutable(name, context) !== undefined;
}

export function* runLine(line: string, inherited: CommandContext, shell: CommandLineShell): Execution {
  let [state, status, usesUnset, exitsOnError] = [inherited, 0, false, false];
  const lookup = (name: string): string | undefined => {
    if (name === 'PWD') return state.cwd;
    if (Object.hasOwn(state.env, name)) return state.env[name];
    usesUnset = true;
    return undefined;
  };
  const fail = (error: unknown, context: CommandContext): number => {
    if (error instanceof CommandError) return shell.fail(error, context, usesUnset);
    if (!(error instanceof LoadFailure)) throw error;
    const file = error.details.position?.file;
    return shell.fail(new CommandError(`${file ? `${shownPath(file)}: ` : ''}${error.message}`), context, false);
  };
  let commands;
  try {
    commands = parseLine(line);
  } catch (error) {
    return fail(error, state);
  }
  for (const [index, { operator, syntax }] of commands.entries()) {
    if (operator === (status === 0 ? '||' : '&&')) continue;
    const context = { ...state, isLast: state.isLast && index === commands.length - 1 };
    context.isAwaited ||= commands[index + 1]?.operator === '&&';
    try {
      context.outputs = redirect(syntax, state.outputs);
      const { words, variables } = expand(syntax, lookup);
      const [name, ...args] = words;
      context.env = { ...state.env, ...variables };
      if (name === 'exit') return Number(args[0] ?? status) & 255;
      if (name === 'exec') return yield* runWords(args, { ...context, isLast: state.isLast }, shell);
      status = 0;
      if (name === undefined || name === 'export') state = { ...state, env: { ...context.env, ...assigned(args) } };
      else if (name === 'set' && args.join() === '-e') exitsOnError = true;
      else if (name === 'cd') state = changeDirectory(state, args[0]);
      else status = yield* runWords(words, context, shell);
    } catch (error) {
      status = fail(error, context);
    }
    if (exitsOnError && status !== 0 && commands[index + 1]?.operator === ';') break;
  }
  return status;
}

function* runWords(
  [name = '', ...args]: readonly string[],
  context: CommandContext,
  shell: CommandLineShell,
): Execution {
  const result = TOOLS.get(name.replace(TOOL_FOLDER, ''))?.(args, context, shell);
  if (result !== undefined) return typeof result === 'number' ? result : yield* result;
  const file = findExecutable(name, context);
  if (file !== undefined) return yield nodeCall('node', [file, ...args], context);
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

function* runScripts(scripts: readonly Script[], shell: CommandLineShell): Execution {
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

function echo(args: string[], { outputs }: CommandContext, shell: CommandLineShell): number {
  shell.print(outputs[1], args[0] === '-n' ? args.slice(1).join(' ') : `${args.join(' ')}\n`);
  return 0;
}

function npx(args: string[], context: CommandContext, shell: CommandLineShell): Execution {
  while (args[0]?.startsWith('-') === true) args.splice(0, /^(-p|--package)$/.test(args[0]) ? 2 : 1);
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

function subshell([flag, line]: string[], context: CommandContext, shell: CommandLineShell): Execution {
  if (flag === '-c' && line !== undefined) return runLine(line, context, shell);
  throw new CommandError('shell scripts are not supported', "write the script's commands, joined by &&");
}

function assigned(words: readonly string[]): Record<string, string> {
  const matches = words.map((word) => ASSIGNMENT.exec(word)).filter((match) => match !== null);
  return Object.fromEntries(matches.map(([, name, value]) => [name!, value!]));
}

function changeDirectory(context: CommandContext, path?: string): CommandContext {
  const folder = sourcePath(context, path);
  if (kindOf(folder) !== 'folder') throw new CommandError(`cd: there is no folder ${shownPath(folder)}`, undefined, 2);
  return { ...context, cwd: simulatedPath(context, folder), base: undefined };
}
