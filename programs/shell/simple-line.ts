import type * as Bash from 'unbash';
import { unsupportedSyntax } from './command-error.js';
import { BUILT_INS } from './commands/built-ins.js';
import type { Dialect } from './dialect.js';
import { BASH } from './dialects.js';
import type { SourceText } from './source.js';
import { parseScript, textOf } from './syntax.js';

/** The dialect of a line that starts a Go program. Every variable is exported, and patterns stay as they are. */
export const SIMPLE_LINE: Dialect = {
  // oxfmt-ignore
  forms: new Set([
    'Command', 'AndOr', 'Redirect', 'Literal', 'Glob', 'SingleQuoted', 'DoubleQuoted', 'AnsiCQuoted',
    'SimpleExpansion', 'ParameterExpansion', '-', ':-',
  ]),
  commands: {
    ...Object.fromEntries([':', 'true', 'false', 'cd', 'exit', 'export'].map((name) => [name, BASH.commands[name]!])),
    set(call) {
      if (call.args.join() !== '-e') throw call.unsupported();
      return BUILT_INS.set(call);
    },
    echo: (call) => call.print(call.args[0] === '-n' ? call.args.slice(1).join(' ') : `${call.args.join(' ')}\n`),
  },
  options: ['allexport', 'noglob'],
  allowsReservedNames: true,
};

/** @throws CommandError if a line is not a list of simple commands */
export function simpleCommands(line: SourceText): Bash.Command[] {
  return parseScript(line).commands.flatMap((statement) => {
    const { command, background } = statement;
    if (background === true) throw unsupportedSyntax(textOf(statement));
    return (command.type === 'AndOr' ? command.commands : [command]).map((one) => {
      if (one.type !== 'Command') throw unsupportedSyntax(textOf(one));
      return one;
    });
  });
}
