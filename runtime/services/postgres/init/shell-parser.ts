// The part of the shell's grammar that entrypoint scripts use.

import { matchAt } from '../sql/tokens.js';
import { lineBreaksIn, scriptError, type Location, type Script } from './script.js';

export type Part = { readonly isQuoted: boolean } & (
  | { readonly text: string }
  /** For example `${name:-operand}`. */
  | { readonly name: string; readonly operator: string; readonly operand: Word }
  | { readonly commands: List }
);
export type Word = readonly Part[];

/** For a here-document, the word and the line are those of its body. */
export interface Redirection {
  readonly operator: string;
  word: Word;
  line: number;
}

export type Command = Location &
  (
    | { readonly kind: 'simple'; readonly words: readonly Word[]; readonly redirections: readonly Redirection[] }
    | { readonly kind: '&&' | '||' | '|'; readonly left: Command; readonly right: Command }
    | { readonly kind: 'if'; readonly condition: List; readonly body: List; readonly otherwise: List }
    | { readonly kind: 'while' | 'until'; readonly condition: List; readonly body: List }
    | { readonly kind: 'for'; readonly name: string; readonly words: readonly Word[]; readonly body: List }
    | { readonly kind: 'function'; readonly name: string; readonly body: List }
    | { readonly kind: '{' | '!'; readonly body: List }
  );
export type List = readonly Command[];

export const SHELL_HINT = 'splitbrain interprets the script and starts no real shell; move its SQL to a .sql file';

const BLANK = /(?:[ \t]|\\\n)*(?:#.*)?/y;
const OPENER = /(?:if|for|while|until|\{|!)(?=\s)/y;
const CLOSER = /(?:then|elif|else|fi|do|done|\})(?![^\s;&|)])|\)|$/y;
const FUNCTION = /function\s+[\w-]+(?:\s*\(\))?\s*(?=\{)|[\w-]+\s*\(\)\s*(?=\{)/y;
const WORD_END = /[ \t\n;&|<>()]|$/y;

/** @throws UsageError for a syntax error, or for syntax that is not supported */
export function parseShell(script: Script): List {
  return new ShellParser(script).listUntil(/$/y);
}

class ShellParser {
  private offset = 0;
  /** The here-documents whose bodies start on the next line. */
  private readonly pending: Redirection[] = [];

  constructor(private readonly script: Script) {}

  listUntil(end: RegExp): List {
    const commands = this.list();
    this.expect(end);
    return commands;
  }

  private get at(): Location {
    const { file, line, text } = this.script;
    return { file, line: line + lineBreaksIn(text.slice(0, this.offset)) };
  }

  private list(): List {
    const commands: Command[] = [];
    for (this.skipSeparators(); !this.sees(CLOSER); this.skipSeparators())
      commands.push(this.chain(/&&|\|\|/y, () => this.pipeline()));
    return commands;
  }

  private pipeline(): Command {
    return this.chain(/\|(?!\|)/y, () => this.command());
  }

  private chain(operator: RegExp, operand: () => Command): Command {
    let left = operand();
    for (let kind; (kind = this.token(operator)) !== undefined;) {
      this.skipSeparators();
      left = { ...this.at, kind: kind as '&&' | '||' | '|', left, right: operand() };
    }
    return left;
  }

  private command(): Command {
    const { at } = this;
    const name = this.token(FUNCTION)?.replace(/^function\s|[\s()]/g, '');
    if (name !== undefined) return { ...at, kind: 'function', name, body: [this.command()] };
    const kind = this.token(OPENER);
    if (kind === 'if') return this.conditional();
    if (kind === '!') return { ...at, kind, body: [this.pipeline()] };
    if (kind === '{') return { ...at, kind, body: this.listUntil(/\}/y) };
    if (kind === 'while' || kind === 'until')
      return { ...at, kind, condition: this.listUntil(/do\b/y), body: this.listUntil(/done/y) };
    if (kind !== 'for') return this.simple();
    const variable = this.expect(/\w+(?=\s+in\b)/y);
    const words = this.simple().words.slice(1);
    this.listUntil(/do\b/y);
    return { ...at, kind, name: variable, words, body: this.listUntil(/done/y) };
  }

  private conditional(): Command {
    const [at, condition, body] = [this.at, this.listUntil(/then/y), this.list()];
    const next = this.expect(/elif|else|fi/y);
    const otherwise = next === 'fi' ? [] : next === 'else' ? this.listUntil(/fi/y) : [this.conditional()];
    return { ...at, kind: 'if', condition, body, otherwise };
  }

  private simple(): Command & { kind: 'simple' } {
    const { at } = this;
    const [words, redirections]: [Word[], Redirection[]] = [[], []];
    for (;;) {
      const operator = this.token(/<<[<-]?|<|[\d&]?>[>&]?/y);
      this.match(BLANK);
      if (this.sees(WORD_END)) {
        if (operator !== undefined || words.length === 0 || this.sees(/\(/y)) throw this.unexpected();
        return { ...at, kind: 'simple', words, redirections };
      }
      const word = this.word(WORD_END, false);
      if (operator === undefined) words.push(word);
      else redirections.push({ operator, word, line: at.line });
      if (operator === '<<' || operator === '<<-') this.pending.push(redirections.at(-1)!);
    }
  }

  /** @param escape matches a backslash that quotes the next character */
  private word(end: RegExp, isQuoted: boolean, escape = isQuoted ? /\\[$`"\\\n]/y : /\\[^]/y): Word {
    const parts: Part[] = [];
    for (let text; !this.sees(end);) {
      if ((text = this.match(escape))) parts.push({ text: text[1]!.replace('\n', ''), isQuoted: true });
      else if (this.sees(/`|\$[\w({@*#?$]/y)) parts.push(this.expansion(isQuoted));
      else if (!isQuoted && this.sees(/'/y)) parts.push({ text: this.expect(/'[^']*'/y).slice(1, -1), isQuoted: true });
      else if (!isQuoted && this.match(/"/y)) {
        parts.push(...(this.sees(/"/y) ? [{ text: '', isQuoted: true }] : this.word(/"/y, true)));
        this.offset++;
      } else if ((text = this.match(/\w+=?|[^]/y))) parts.push({ text, isQuoted });
      else throw this.unexpected();
    }
    return parts;
  }

  private expansion(isQuoted: boolean): Part {
    if (this.match(/\$\(/y)) return { commands: this.listUntil(/\)/y), isQuoted };
    if (this.sees(/`/y))
      return { commands: parseShell({ ...this.at, text: this.expect(/`[^`]*`/y).slice(1, -1) }), isQuoted };
    if (!this.match(/\$\{/y))
      return { name: this.expect(/\$(?:[\d@*#?]|\w+)/y).slice(1), operator: '', operand: [], isQuoted };
    const [name, operator] = [this.expect(/\w+(?:\[[@0]\])?|[@*]/y), this.expect(/:?[-=+?]|\/\/|(?=\})/y)];
    const operand = this.word(/\}/y, false);
    this.offset++;
    return { name, operator, operand, isQuoted };
  }

  private skipSeparators(): void {
    for (let separator; (separator = this.token(/[;\n]/y)) !== undefined;)
      if (separator === '\n') for (const document of this.pending.splice(0)) this.readBody(document);
  }

  private readBody(document: Redirection): void {
    const { at } = this;
    const delimiter = document.word.map((part) => ('text' in part ? part.text : '')).join('');
    let text = '';
    for (let line; (line = this.match(/[^\n]*\n?/y));) {
      if (document.operator === '<<-') line = line.replace(/^\t+/, '');
      if (line.replace('\n', '') === delimiter) break;
      text += line;
    }
    document.line = at.line;
    document.word = document.word.some(({ isQuoted }) => isQuoted)
      ? [{ text, isQuoted: true }]
      : new ShellParser({ ...at, text }).word(/$/y, true, /\\[$`\\\n]/y);
  }

  private sees(pattern: RegExp): boolean {
    return matchAt(pattern, this.script.text, this.offset) !== undefined;
  }

  private match(pattern: RegExp): string | undefined {
    const found = matchAt(pattern, this.script.text, this.offset);
    this.offset += found?.length ?? 0;
    return found;
  }

  private token(pattern: RegExp): string | undefined {
    this.match(BLANK);
    return this.match(pattern);
  }

  private expect(pattern: RegExp): string {
    this.match(/[ \t]*/y);
    const found = this.match(pattern);
    if (found === undefined) throw this.unexpected();
    return found;
  }

  private unexpected(): Error {
    const { at } = this;
    const rest = this.match(/.{1,30}/y);
    return scriptError(
      at,
      `invalid or unsupported shell syntax at ${rest ? `"${rest}"` : 'the end of the line'}`,
      SHELL_HINT,
    );
  }
}
