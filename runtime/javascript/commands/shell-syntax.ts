import type * as Bash from 'unbash';
import { library } from '../loader/libraries.js';
import { outsideProcess } from '../process/simulated-process.js';
import { CommandError, type Outputs } from './command.js';
import { fieldsOf, joined, piecesOf, type WordPiece } from './shell-words.js';

type Lookup = (name: string) => string | undefined;

/** A command of a list, with the operator before it. */
export interface ListedCommand {
  readonly operator: '&&' | '||' | ';';
  readonly syntax: Bash.Command;
}

/** @throws CommandError if the line is not a list of simple commands */
export function parseLine(line: string): ListedCommand[] {
  const { parse } = outsideProcess(() => library('unbash'));
  const { commands, errors: [error] = [] } = parse(line);
  if (error !== undefined) throw new CommandError(`syntax error at column ${error.pos + 1}: ${error.message}`);
  return commands.flatMap(({ command, background }) => {
    if (background === true) throw unsupported(`${line.slice(command.pos, command.end)} &`);
    const list = command.type === 'AndOr' ? command : { commands: [command], operators: [] };
    return list.commands.map((syntax, index) => {
      if (syntax.type !== 'Command') throw unsupported(line.slice(syntax.pos, syntax.end));
      return { operator: list.operators[index - 1] ?? (';' as const), syntax };
    });
  });
}

/** Expands the variables of a command, and removes its quotes. */
export function expand({ name, args, prefix }: Bash.Command, lookup: Lookup) {
  const assigned = new Map<string, string>();
  for (const one of prefix.filter((part) => part.type === 'Assignment')) {
    const value = valueOf(one, (variable) => assigned.get(variable) ?? lookup(variable));
    assigned.set(one.name, value);
  }
  const words = [...(name ? [name] : []), ...args].flatMap((word) =>
    word.type === 'Word' ? fieldsOf(piecesOfWord(word, lookup)) : `${word.name}=${valueOf(word, lookup)}`,
  );
  return { words, variables: Object.fromEntries(assigned) };
}

export function redirect({ redirects }: Bash.Command, inherited: Outputs): Outputs {
  const outputs = { ...inherited };
  for (const one of redirects) {
    const fd = one.descriptor === undefined ? 1 : 'value' in one.descriptor && one.descriptor.value;
    const text = one.operator + (('target' in one && one.target?.value) || '');
    const target = /^>>?\/dev\/null$/.test(text) ? null : { '>&1': outputs[1], '>&2': outputs[2] }[text];
    if ((fd !== 1 && fd !== 2) || target === undefined) throw unsupported(text);
    outputs[fd] = target;
  }
  return outputs;
}

export function quote(word: string): string {
  return `'${word.replaceAll("'", `'\\''`)}'`;
}

function valueOf({ value, append, index, text }: Bash.Assignment, lookup: Lookup): string {
  if (value.type !== 'Word' || append === true || index !== undefined) throw unsupported(text);
  return joined(piecesOfWord(value, lookup));
}

function piecesOfWord(word: Bash.Word, lookup: Lookup): WordPiece[] {
  if (/^~(\/|$)/.test(word.text)) throw unsupported('~');
  return piecesOf(word, (part) => piecesOfVariable(part, lookup));
}

function piecesOfVariable(part: Bash.WordPart, lookup: Lookup): WordPiece[] {
  const [, name] = /^\$\{?([a-z_]\w*)(\}?$|:?-)/i.exec(part.text) ?? [];
  if (name === undefined) throw unsupported(part.text);
  const value = lookup(name);
  const fallback = part.type === 'ParameterExpansion' ? part.operation : undefined;
  if (fallback?.type !== 'Default' || (fallback.operator === '-' ? value !== undefined : value))
    return [{ text: value ?? '', isSplit: true }];
  const { operand } = fallback;
  return operand.parts ? piecesOfWord(operand, lookup) : [{ text: operand.value, isSplit: true }];
}

function unsupported(text: string): CommandError {
  return new CommandError(
    `the shell syntax "${text}" is not supported`,
    'a command line can have quotes, variables, &&, || and ;',
  );
}
