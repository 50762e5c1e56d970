import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { onWire, readable } from '../wire.js';
import { findFile, readNamedFile, scriptError, ServerError, type Location, type Script } from './script.js';
import { parseShell, SHELL_HINT, type Command, type List, type Part, type Word } from './shell-parser.js';

const COMMANDS_MAX = 10_000;
const CALL_DEPTH_MAX = 50;
const ENTRYPOINT_FOLDER = /^\/docker-entrypoint-initdb\.d/;
/** The files whose content cannot matter, since passwords and hosts are not checked. */
const DISCARDED = /^(\/dev\/(null|stderr)|[12])$|pg_hba\.conf$/;

export interface Invocation extends Location {
  readonly args: readonly string[];
  readonly input: Script | undefined;
  readonly env: Readonly<Record<string, string>>;
  readonly read: (name: string) => Script;
}

/** A command that a script can call. It returns its output, or whether it has succeeded. */
export type Tool = (invocation: Invocation) => string | Script | boolean;

/** Interprets a shell script, as with `set -e`. It starts no process and writes no file. */
export class Shell {
  private env: Record<string, string>;
  private readonly functions = new Map<string, List>();
  /** The arguments of each running function, and the values that its local variables hide. */
  private readonly calls: { readonly args: readonly string[]; readonly hidden: Record<string, string> }[] = [];
  private readonly folders: string[];
  /** The variables that the script has read although they were not set. */
  private readonly unset = new Set<string>();
  private readonly output: Script[] = [];
  private leaving: string | undefined;
  private wasSuccessful = true;
  private commandCount = 0;

  constructor(
    private readonly file: string,
    base: string,
    env: Readonly<Record<string, string>>,
    private readonly tools: Readonly<Record<string, Tool>> = {},
  ) {
    this.folders = [dirname(file), base];
    // The entrypoint of the official image once defined the array `psql`.
    this.env = { ...env, 0: onWire(file), 'BASH_SOURCE[0]': onWire(file), 'psql[@]': 'psql' };
  }

  /** Runs a script, and returns its output without the final line break. */
  substitute(script: Script): string {
    return this.outputOf(parseShell(script), script);
  }

  private outputOf(commands: List, at: Location): string {
    const { text } = this.capture(at, () => this.runAll(commands, false));
    this.leaving = undefined;
    return text.replace(/\n+$/, '');
  }

  private capture({ file, line }: Location, action: () => void): Script {
    const start = this.output.length;
    action();
    const pieces = this.output.splice(start);
    return { file, line, ...pieces[0], text: pieces.map(({ text }) => text).join('') };
  }

  /** @param isTested true if the script handles a failure, as in `createdb shop || true` */
  private runAll(commands: List, isTested: boolean, input?: Script): boolean {
    for (const command of commands)
      if (this.leaving === undefined) this.wasSuccessful = this.run(command, isTested, input);
    return commands.length === 0 || this.wasSuccessful;
  }

  private run(command: Command, isTested: boolean, input?: Script): boolean {
    if (++this.commandCount > COMMANDS_MAX || this.calls.length > CALL_DEPTH_MAX)
      throw scriptError(command, 'the script does not end');
    switch (command.kind) {
      case 'simple':
        return this.runSimple(command, isTested, input);
      case '&&':
        return this.run(command.left, isTested) && this.runAll([command.right], isTested);
      case '||':
        return this.run(command.left, true) || this.runAll([command.right], isTested);
      case '|':
        return this.run(
          command.right,
          isTested,
          this.capture(command, () => this.run(command.left, isTested, input)),
        );
      case '!':
        return !this.runAll(command.body, true);
      case '{':
        return this.runAll(command.body, isTested, input);
      case 'if':
        return this.runAll(this.runAll(command.condition, true) ? command.body : command.otherwise, isTested);
      case 'function':
        this.functions.set(command.name, command.body);
        return true;
      case 'for':
        for (const value of command.words.flatMap((word) => this.fields(word, command))) {
          this.env[command.name] = value;
          if (!this.iterate(command.body, isTested)) break;
        }
        return true;
      default:
        while (this.run({ ...command, kind: '{', body: command.condition }, true) === (command.kind === 'while'))
          if (!this.iterate(command.body, isTested)) break;
        return true;
    }
  }

  /** Runs the body of a loop, and returns true if the loop continues. */
  private iterate(body: List, isTested: boolean): boolean {
    this.runAll(body, isTested);
    const { leaving = 'continue' } = this;
    if (leaving === 'break' || leaving === 'continue') this.leaving = undefined;
    return leaving === 'continue';
  }

  private runSimple(command: Command & { kind: 'simple' }, isTested: boolean, piped?: Script): boolean {
    const { file, line } = command;
    const read = (name: string): Script => readNamedFile(name, this.folders, command);
    const [words, assigned]: [string[], Record<string, string>] = [[], {}];
    const isDeclaration = (): boolean => /^(export|local|readonly|declare|)$/.test(words[0] ?? '');
    for (const word of command.words) {
      const name = 'text' in word[0]! && isDeclaration() ? /^(\w+)=$/.exec(word[0].text)?.[1] : undefined;
      if (name === undefined) words.push(...this.fields(word, command));
      else assigned[name] = this.expand(word.slice(1), command);
    }
    const hidden = (words[0] === 'local' && this.calls.at(-1)?.hidden) || {};
    for (const name of Object.keys(assigned)) hidden[name] ??= this.env[name] ?? '';
    const env = { ...this.env, ...assigned };
    if (isDeclaration()) {
      this.env = env;
      return true;
    }
    let [input, isSilent] = [piped, false];
    for (const redirection of command.redirections) {
      const { operator } = redirection;
      const text = this.expand(redirection.word, command);
      if (operator.startsWith('<')) input = operator === '<' ? read(text) : { file, line: redirection.line, text };
      else if (!DISCARDED.test(text)) throw scriptError(command, `the script cannot write to ${text}`, SHELL_HINT);
      else isSilent ||= !operator.startsWith('2');
    }
    const result = this.call(basename(words[0]!), { file, line, args: words.slice(1), input, env, read }, isTested);
    if (typeof result === 'boolean') return result;
    if (!isSilent) this.output.push(typeof result === 'string' ? { file, line, text: result } : result);
    return true;
  }

  private call(name: string, invocation: Invocation, isTested: boolean): ReturnType<Tool> {
    const { args, input } = invocation;
    if (this.functions.has(name)) {
      this.calls.push({ args, hidden: {} });
      const isSuccessful = this.runAll(this.functions.get(name)!, isTested, input);
      Object.assign(this.env, this.calls.pop()!.hidden);
      if (this.leaving === 'return') this.leaving = undefined;
      return isSuccessful;
    }
    if (/^(exit|return|break|continue)$/.test(name)) {
      const [status = '0'] = args;
      if (name === 'exit' && status !== '0')
        throw scriptError(invocation, `the script exits with status ${status}`, this.output.at(-1)?.text.trim());
      this.leaving = name;
      return status === '0';
    }
    if (!Object.hasOwn(this.tools, name)) {
      const result = this.builtIn(name, invocation);
      if (result !== undefined) return result;
      throw scriptError(invocation, `the command "${[name, ...args].join(' ')}" is not supported`, SHELL_HINT);
    }
    try {
      return this.tools[name]!(invocation);
    } catch (error) {
      if (!(error instanceof ServerError)) throw error;
      if (isTested) return false;
      if (this.unset.size === 0) throw error;
      throw scriptError(error.at, error.problem, `the scenario's env does not set ${[...this.unset].join(', ')}`);
    }
  }

  /** Returns undefined for an unknown command, or an unknown form of one. */
  private builtIn(name: string, { args, input, read }: Invocation): ReturnType<Tool> | undefined {
    const flags = args.filter((one) => /^-\w/.test(one)).join('');
    const operands = args.filter((one) => !/^-\w/.test(one));
    const [first = '', second = ''] = operands.map((one) => one.replaceAll('\\n', '\n'));
    const text = input?.text ?? '';
    if (/^(set|:|true|sleep|pg_isready|false)$/.test(name)) return name !== 'false';
    if (/^(test|\[\[?)$/.test(name)) return this.test(name === 'test' ? args : args.slice(0, -1));
    if (name === 'echo') return `${operands.join(' ').replaceAll('\\n', flags.includes('e') ? '\n' : '\\n')}\n`;
    if (name === 'printf') return first.replace(/%[sd]/g, () => operands.splice(1, 1)[0] ?? '');
    if (name === 'dirname') return dirname(first);
    if (name === 'basename') return basename(first, second);
    if (name === 'pwd') return onWire(this.folders[0]!);
    if (name === 'cd') return this.folders.unshift(this.path(first)) > 0;
    if (name === 'tr' && flags === '' && first.length === 1) return text.replaceAll(first, second);
    if (/^(z?cat|gunzip)$/.test(name))
      return operands.length > 1 ? operands.map((one) => read(one).text).join('') : first ? read(first) : (input ?? '');
    if (name !== 'grep' || !/^[-qw]*$/.test(flags) || !/^[\w -]+$/.test(first) || second !== '') return undefined;
    const lines = text.match(new RegExp(flags.includes('w') ? `.*\\b${first}\\b.*` : `.*${first}.*`, 'g'));
    return lines !== null && (flags.includes('q') || `${lines.join('\n')}\n`);
  }

  private test(args: readonly string[]): boolean | undefined {
    const [first = '', second = '', third = ''] = args;
    if (first === '!') {
      const result = this.test(args.slice(1));
      return result === undefined ? undefined : !result;
    }
    if (args.length > 3) return undefined;
    if (/^(==?|-eq|!=|-ne)$/.test(second)) return (first === third) !== /[!n]/.test(second);
    if (/^-[nz]$/.test(first)) return (second === '') === (first === '-z');
    if (/^-[defrs]$/.test(first))
      return findFile(second, this.folders) !== undefined || (second !== '' && existsSync(this.path(second)));
    return args.length < 2 ? first !== '' : undefined;
  }

  private path(name: string): string {
    return resolve(
      this.folders[0]!,
      readable(name).replace(ENTRYPOINT_FOLDER, () => dirname(this.file)),
    );
  }

  /** Expands a word into arguments: it splits unquoted values, and matches `*` in the name of a file. */
  private fields(word: Word, at: Location): string[] {
    const fields: (string | undefined)[] = [undefined];
    for (const part of word) {
      if ('name' in part && part.name === '@' && word.length === 1) return [...(this.calls.at(-1)?.args ?? [])];
      const separators = this.env['IFS'] || ' \t\n';
      if (part.isQuoted || 'text' in part) fields.push((fields.pop() ?? '') + this.valueOf(part, at));
      else
        for (const one of this.valueOf(part, at))
          fields.push(separators.includes(one) ? undefined : (fields.pop() ?? '') + one);
    }
    const isPattern = word.some((part) => 'text' in part && part.text === '*' && !part.isQuoted);
    return fields.flatMap((field) => (field === undefined ? [] : isPattern ? this.matches(field) : field));
  }

  private matches(pattern: string): string[] {
    const folder = this.path(dirname(pattern));
    const name = new RegExp(`^(?!\\.)${basename(pattern).replace(/\W/g, (one) => (one === '*' ? '.*' : `\\${one}`))}$`);
    const found = existsSync(`${folder}/`) ? readdirSync(folder).filter((one) => name.test(onWire(one))) : [];
    return found.length === 0 ? [pattern] : found.sort().map((one) => onWire(resolve(folder, one)));
  }

  private expand(word: Word, at: Location): string {
    return word.map((part) => this.valueOf(part, at)).join('');
  }

  private valueOf(part: Part, at: Location): string {
    if ('text' in part) return part.text;
    if ('commands' in part) return this.outputOf(part.commands, at);
    const { name, operator } = part;
    const value = this.variable(name);
    const operand = (): string => this.expand(part.operand, at);
    const isSet = operator.startsWith(':') ? Boolean(value) : value !== undefined;
    if (operator === '//') {
      const [from, to = ''] = operand().split('/');
      return (value ?? '').replaceAll(from!, to);
    }
    if (operator.endsWith('+')) return isSet ? operand() : '';
    if (isSet) return value!;
    if (operator.endsWith('?'))
      throw scriptError(at, `the variable ${name} is not set`, "add it to the scenario's env");
    if (operator === '') this.unset.add(name);
    return operator.endsWith('=') ? (this.env[name] = operand()) : operand();
  }

  private variable(name: string): string | undefined {
    const args = this.calls.at(-1)?.args ?? [];
    if (/^[1-9]$/.test(name)) return args[Number(name) - 1];
    if (name === '@' || name === '*') return args.join(' ');
    if (name === '#' || name === '?') return String(name === '#' ? args.length : Number(!this.wasSuccessful));
    return Object.hasOwn(this.env, name) ? this.env[name] : undefined;
  }
}
