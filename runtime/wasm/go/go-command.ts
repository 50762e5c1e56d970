import { dirname, resolve } from 'node:path';
import { CommandError, type Variables } from '../../javascript/commands/command.js';
import { expand, parseLine } from '../../javascript/commands/shell-syntax.js';
import { WORKING_DIRECTORY } from '../../javascript/fs/project-image.js';
import { kindOf } from '../../javascript/loader/source-files.js';
import { compiledSourceAt, type CompiledSource } from '../compiled-source.js';

/** A Go package with its arguments. */
export interface GoCommand {
  readonly source: CompiledSource;
  /** Returns the arguments and the whole environment of a node that has these variables. */
  readonly callWith: (env: Variables) => { readonly args: readonly string[]; readonly env: Variables };
}

/**
 * Reads a line such as `go run ./cmd/kv -id $HOSTNAME` or `DEBUG=1 ./cmd/kv -v`.
 *
 * @param base the folder to which paths are relative
 * @returns undefined if the line runs no Go package
 * @throws CommandError if the line is invalid
 */
export function goCommand(line: string, base: string): GoCommand | undefined {
  const sourceAt = (word = ''): CompiledSource | undefined => {
    const path = resolve(base, word);
    const source = /[./]/.test(word) && kindOf(path) ? compiledSourceAt(path) : undefined;
    return source?.language === 'go' ? source : undefined;
  };
  const commands = parseLine(line).map(({ syntax }) => syntax);
  const syntax = commands.find(({ name }) => name?.value === 'go' || sourceAt(name?.value));
  if (syntax === undefined) return undefined;
  if (commands.length > 1 || syntax.redirects.length > 0)
    throw new CommandError('a Go program must be the only command of its line, without redirections');
  // Variables stay unexpanded here, because the package is built before any node has them.
  const { words } = expand(syntax, (name) => `$${name}`);
  const first = words[0] === 'go' ? 2 : 0;
  if (first > 0 && (words[1] !== 'run' || words[2]?.startsWith('-') !== false))
    throw new CommandError(
      'expected go run, a package and its arguments',
      'put build flags in the variable GOFLAGS of your shell',
    );
  let end = first + 1;
  while (first > 0 && words[first]!.endsWith('.go') && words[end]?.endsWith('.go') === true) end++;
  const isFileList = end > first + 1 || words[first]!.endsWith('*.go');
  const source = sourceAt(isFileList ? `${dirname(words[first]!)}/` : words[first]);
  if (source === undefined)
    throw new CommandError(
      `there is no Go package at ${words[first]}`,
      "give a path from the scenario's folder, such as ./cmd/server",
    );
  return {
    source,
    callWith(env) {
      const known = new Map(Object.entries({ PWD: WORKING_DIRECTORY, ...env }));
      const call = expand(syntax, (name) => known.get(name));
      return { args: call.words.slice(end), env: { ...env, ...call.variables } };
    },
  };
}
