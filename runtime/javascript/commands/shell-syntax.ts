import { createRequire } from 'node:module';
import type * as Bash from 'unbash';
import { outsideProcess } from '../process/simulated-process.js';
import { CommandError, type Outputs } from './command.js';

type Lookup = (name: string) => string | undefined;

/** A part of a word. The value of a variable outside quotes is split at white space. */
interface Piece {
  readonly text: string;
  readonly isSplit: boolean;
}

/** A command of a list, with the operator before it. */
export interface ListedCommand {
  readonly operator: '&&' | '||' | ';';
  readonly syntax: Bash.Command;
}

/** @throws CommandError if the line is not a list of simple commands */
export function parseLine(line: string): ListedCommand[] {
  const { parse } = outsideProcess(() => createRequire(import.meta.url)('unbash') as typeof Bash);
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

function joined(pieces: readonly Piece[]): string {
  return pieces.map(({ text }) => text).join('');
}

function piecesOfWord({ parts, value }: Bash.Word, lookup: Lookup): Piece[] {
  return parts?.flatMap((part) => piecesOf(part, lookup)) ?? [{ text: value, isSplit: false }];
}

function piecesOf(part: Bash.WordPart, lookup: Lookup): Piece[] {
  // A pattern is passed on unchanged, as if no file matched it.
  if ('value' in part) return [{ text: part.value, isSplit: false }];
  if (part.type === 'DoubleQuoted')
    return [{ text: joined(part.parts.flatMap((one) => piecesOf(one, lookup))), isSplit: false }];
  const [, name] = /^\$\{?([a-z_]\w*)(\}?$|:?-)/i.exec(part.text) ?? [];
  if (name === undefined) throw unsupported(part.text);
  const value = lookup(name);
  const fallback = part.type === 'ParameterExpansion' ? part.operation : undefined;
  if (fallback?.type !== 'Default' || (fallback.operator === '-' ? value !== undefined : value))
    return [{ text: value ?? '', isSplit: true }];
  const { operand } = fallback;
  return operand.parts ? piecesOfWord(operand, lookup) : [{ text: operand.value, isSplit: true }];
}

function fieldsOf(pieces: readonly Piece[]): string[] {
  const fields: (string | null)[] = [null];
  for (const { text, isSplit } of pieces) {
    const [first = '', ...rest] = isSplit ? text.split(/[ \t\n]+/) : [text];
    if (first !== '' || !isSplit) fields.push((fields.pop() ?? '') + first);
    fields.push(...rest.map((field) => field || null));
  }
  return fields.filter((field) => field !== null);
}

function unsupported(text: string): CommandError {
  return new CommandError(
    `the shell syntax "${text}" is not supported`,
    'a command line can have quotes, variables, &&, || and ;',
  );
}
