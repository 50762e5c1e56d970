import { dirname, resolve } from 'node:path';
import type * as Bash from 'unbash';
import type { Variables } from '../../javascript/commands/command.js';
import { PreviewFiles } from '../../javascript/commands/line-files.js';
import { WORKING_DIRECTORY } from '../../javascript/fs/project-image.js';
import { kindOf } from '../../javascript/loader/source-files.js';
import { CommandError } from '../../shell/command-error.js';
import { SIMPLE_LINE, simpleCommands } from '../../shell/simple-line.js';
import { Scope } from '../../shell/scope.js';
import { Shell } from '../../shell/shell.js';
import { compiledSourceAt, type CompiledSource } from '../compiled-source.js';
import { findPackage } from './go-project.js';
import { listedFiles } from './listed-files.js';
import { testArguments } from './test/test-arguments.js';

/** Without `go run`, an import path must start with a domain, and must not look like a script. */
const WITH_DOMAIN = /^[a-z\d-]+(\.[a-z\d-]+)+\/(?!.*\.([cm]?[jt]sx?|sh|wasm)$)/;

const GO_CALL = /\bgo\s+(run|test)\b/;
/** The beginning of `cd ../server && go run .`. */
const CHANGE_OF_FOLDER = /^\s*cd +(?:'([^']*)'|"([^"$]*)"|([^\s'"$;&|]+)) *&& *(?=\S)/;

/** A Go package with its arguments. */
export interface GoCommand {
  readonly source: CompiledSource;
  /** The absolute path of the folder in which the program starts, if the line names one. */
  readonly folder?: string;
  /** The arguments that a real shell would replace with the names of matching files. */
  readonly patterns?: readonly string[];
  /** Returns the arguments and the whole environment of a node that has these variables. */
  readonly callWith: (env: Variables) => { readonly args: readonly string[]; readonly env: Variables };
}

/**
 * Reads a line such as `go run ./cmd/kv -id $HOSTNAME`, `DEBUG=1 ./cmd/kv -v`, `cd kv && go run .` or
 * `go test ./kv -run Put`.
 *
 * @param base the folder to which paths are relative
 * @returns undefined if the line runs no Go package
 * @throws CommandError if the line is invalid
 */
export function goCommand(line: string, base: string): GoCommand | undefined {
  const [prefix, ...spellings] = CHANGE_OF_FOLDER.exec(line) ?? [];
  if (prefix === undefined) return commandIn(line, base);
  const written = spellings.join('');
  const folder = resolve(base, written);
  const rest = line.slice(prefix.length);
  if (kindOf(folder) !== 'folder' && GO_CALL.test(rest))
    throw new CommandError(`there is no folder ${written}`, "give a path from the scenario's folder");
  const command = commandIn(rest, folder);
  return command && { ...command, folder };
}

function commandIn(line: string, base: string): GoCommand | undefined {
  const commands = commandsOf(line);
  const syntax = commands.find(({ name }) => name?.value === 'go' || sourceAt(name?.value ?? '', base));
  if (syntax === undefined) return undefined;
  if (commands.length > 1 || syntax.redirects.length > 0)
    throw new CommandError('a Go program must be the only command of its line, apart from a cd, without redirections');
  // Variables stay unexpanded here, because the package is built before any node has them.
  const { words } = expand(line, Object.fromEntries(line.match(/\w+/g)?.map((name) => [name, `$${name}`]) ?? []));
  if (words[0] === 'go' && words[1] === 'test') return testCommand(line, words, base);
  const first = words[0] === 'go' ? 2 : 0;
  if (first > 0 && (words[1] !== 'run' || words[2]?.startsWith('-') !== false))
    throw new CommandError(
      'expected go run or go test, a package and its arguments',
      'put build flags in the variable GOFLAGS of your shell',
    );
  let end = first + 1;
  while (first > 0 && words[first]!.endsWith('.go') && words[end]?.endsWith('.go') === true) end++;
  const isFileList = end > first + 1 || words[first]!.endsWith('*.go');
  const target = isFileList ? `${dirname(words[first]!)}/` : words[first]!;
  const source = packageAt(target, base, words[first]);
  const isPattern = (word: Bash.Word): boolean => word.parts?.some(({ type }) => type === 'Glob') === true;
  return {
    source: isFileList ? listedFiles(source, words.slice(first, end)) : source,
    patterns: syntax.args.slice(end - 1).flatMap((word) => (word.type === 'Word' && isPattern(word) ? word.text : [])),
    callWith(env) {
      const call = expand(line, env);
      return { args: call.words.slice(end), env: call.env };
    },
  };
}

/** @param words the words of the line, with their variables unexpanded */
function testCommand(line: string, words: readonly string[], base: string): GoCommand {
  const { target } = testArguments(words.slice(2), (word) => word.startsWith('$'));
  return {
    source: { ...packageAt(target, base), isTest: true },
    callWith(env) {
      const call = expand(line, env);
      const expanded = testArguments(call.words.slice(2));
      if (expanded.target === target) return { args: expanded.args, env: call.env };
      throw new CommandError(`the package ${expanded.target} comes from a variable`, 'write it in the command');
    },
  };
}

function sourceAt(word: string, base: string): CompiledSource | undefined {
  const path = resolve(base, word);
  const source = /[./]/.test(word) && kindOf(path) ? compiledSourceAt(path) : importedProgram(word, base);
  return source?.language === 'go' ? source : undefined;
}

function packageAt(target: string, base: string, written = target): CompiledSource {
  const source = sourceAt(target, base) ?? findPackage(target, base);
  if (source !== undefined) return source;
  throw new CommandError(
    `there is no Go package at ${written}`,
    "give a path from the scenario's folder, such as ./cmd/server, or an import path that `go list` finds there, without @version",
  );
}

/** Recognizes a program such as `go.etcd.io/etcd`, unless a file has that name. */
export function importedProgram(word: string, base: string): CompiledSource | undefined {
  const isCandidate = WITH_DOMAIN.test(word) && kindOf(resolve(base, word.split('/')[0]!)) === undefined;
  return isCandidate ? findPackage(word, base) : undefined;
}

/** Only a line for Go must be a list of simple commands. */
function commandsOf(line: string): ReturnType<typeof simpleCommands> {
  try {
    return simpleCommands({ file: '', line: 1, text: line });
  } catch (error) {
    if (error instanceof CommandError && !GO_CALL.test(line)) return [];
    throw error;
  }
}

/** Returns the words and the environment of the only command in a line. */
function expand(line: string, env: Variables): { words: string[]; env: Variables } {
  let call = { words: [] as string[], env };
  const shell = new Shell({
    dialect: SIMPLE_LINE,
    filesAt: ({ cwd }) => new PreviewFiles().at({ project: cwd, cwd }),
    print() {},
    run({ name, args, scope }) {
      call = { words: [name, ...args], env: scope.environment() };
      return 0;
    },
    fail(error) {
      throw error;
    },
  });
  const frame = { scope: new Scope(WORKING_DIRECTORY, env), input: undefined, outputs: { 1: null, 2: null } };
  shell.runScript({ file: '', line: 1, text: line }, frame).next();
  return call;
}
