import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import type * as Bash from 'unbash';
import { fieldsOf, joined, piecesOf, type WordPiece } from '../../../javascript/commands/shell-words.js';
import { onWire, readable } from '../wire.js';
import { findFile, readNamedFile, scriptError, ServerError, type Location, type Script } from './script.js';
import { locationOf, parseScript, SHELL_HINT, unsupportedSyntax } from './shell-source.js';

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
export class InitScriptShell {
  private env: Record<string, string>;
  private readonly functions = new Map<string, Bash.SyntaxNode>();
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
    return this.outputOf(parseScript(script));
  }

  private outputOf(script: Bash.Script): string {
    const { text } = this.capture(script, () => this.runAll(script.commands, false));
    this.leaving = undefined;
    return text.replace(/\n+$/, '');
  }

  private capture(node: Bash.SyntaxNode, action: () => void): Script {
    const start = this.output.length;
    action();
    const pieces = this.output.splice(start);
    return { ...(pieces[0] ?? locationOf(node)), text: pieces.map(({ text }) => text).join('') };
  }

  /** @param isTested true if the script handles a failure, as in `createdb shop || true` */
  private runAll(commands: readonly Bash.SyntaxNode[], isTested: boolean, input?: Script): boolean {
    for (const command of commands)
      if (this.leaving === undefined) this.wasSuccessful = this.run(command, isTested, input);
    return commands.length === 0 || this.wasSuccessful;
  }

  private run(node: Bash.SyntaxNode, isTested: boolean, input?: Script): boolean {
    if (node.type === 'Statement' && node.background !== true) return this.run(node.command, isTested, input);
    if (++this.commandCount > COMMANDS_MAX || this.calls.length > CALL_DEPTH_MAX)
      throw scriptError(locationOf(node), 'the script does not end');
    switch (node.type) {
      case 'Command':
        return this.runSimple(node, isTested, input);
      case 'AndOr':
        for (const [index, command] of node.commands.entries())
          if (node.operators[index - 1] !== (this.wasSuccessful ? '||' : '&&'))
            this.runAll([command], isTested || node.operators.includes('||', index));
        return this.wasSuccessful;
      case 'Pipeline':
        return this.runPipeline(node, isTested, input);
      case 'BraceGroup':
        return this.runAll(node.body.commands, isTested, input);
      case 'TestCommand':
        return this.holds(node.expression);
      case 'If': {
        const branch = [node, ...node.elif].find(({ clause }) => this.runAll(clause.commands, true));
        return this.runAll((branch?.then ?? node.else)?.commands ?? [], isTested);
      }
      case 'Function':
        this.functions.set(node.name.value, node.body);
        return true;
      case 'For':
        for (const value of node.wordlist?.flatMap((word) => this.fields(word)) ?? this.args) {
          this.env[node.name.value] = value;
          if (!this.iterate(node.body, isTested)) break;
        }
        return true;
      case 'While':
        while (this.runAll(node.clause.commands, true) === (node.kind === 'while'))
          if (!this.iterate(node.body, isTested)) break;
        return true;
      case 'Statement':
      case 'Redirected':
        throw unsupportedSyntax(node, node.command.end);
      default:
        throw unsupportedSyntax(node);
    }
  }

  private runPipeline({ prefixes, commands }: Bash.Pipeline, isTested: boolean, input?: Script): boolean {
    const negations = prefixes.filter(({ type }) => type === 'Negation').length;
    const isHandled = isTested || negations > 0;
    let piped = input;
    for (const command of commands.slice(0, -1))
      piped = this.capture(command, () => this.run(command, isHandled, piped));
    return commands.slice(-1).every((last) => this.run(last, isHandled, piped)) === (negations % 2 === 0);
  }

  /** Runs the body of a loop, and returns true if the loop continues. */
  private iterate(body: Bash.CompoundList, isTested: boolean): boolean {
    this.runAll(body.commands, isTested);
    const { leaving = 'continue' } = this;
    if (leaving === 'break' || leaving === 'continue') this.leaving = undefined;
    return leaving === 'continue';
  }

  private runSimple(command: Bash.Command, isTested: boolean, piped?: Script): boolean {
    const at = locationOf(command);
    const read = (name: string): Script => readNamedFile(name, this.folders, at);
    const [words, assigned]: [string[], Record<string, string>] = [[], {}];
    for (const word of [...command.prefix, command.name, ...command.args]) {
      if (word?.type === 'Word') words.push(...this.fields(word));
      if (word?.type !== 'Assignment') continue;
      if (word.value.type !== 'Word' || word.append === true || word.index) throw unsupportedSyntax(word);
      assigned[word.name] = this.expand(word.value);
    }
    const hidden = (words[0] === 'local' && this.calls.at(-1)?.hidden) || {};
    for (const name of Object.keys(assigned)) hidden[name] ??= this.env[name] ?? '';
    const env = { ...this.env, ...assigned };
    if (words.length === 0 && command.redirects.length > 0 && Object.keys(assigned).length === 0) words.push(':');
    if (/^(export|local|readonly|declare|)$/.test(words[0] ?? '')) {
      this.env = env;
      return true;
    }
    let [input, isSilent] = [piped, false];
    for (const redirect of command.redirects) {
      const { operator, descriptor } = redirect;
      const fd = descriptor?.type === 'FileDescriptor' ? descriptor.value : undefined;
      if (/^<[&>]/.test(operator) || (operator.startsWith('<') && fd)) throw unsupportedSyntax(redirect);
      const text = redirect.type === 'HereDoc' ? this.document(redirect) : this.expand(redirect.target!);
      if (operator === '<') input = read(text);
      else if (redirect.type !== 'Redirect') input = { ...('body' in redirect ? locationOf(redirect.body) : at), text };
      else if (!DISCARDED.test(text)) throw scriptError(at, `the script cannot write to ${text}`, SHELL_HINT);
      else isSilent ||= fd !== 2;
    }
    const result = this.call(basename(words[0]!), { ...at, args: words.slice(1), input, env, read }, isTested);
    if (typeof result === 'boolean') return result;
    if (!isSilent) this.output.push(typeof result === 'string' ? { ...at, text: result } : result);
    return true;
  }

  private call(name: string, invocation: Invocation, isTested: boolean): ReturnType<Tool> {
    const { args, input } = invocation;
    if (this.functions.has(name)) {
      this.calls.push({ args, hidden: {} });
      const isSuccessful = this.runAll([this.functions.get(name)!], isTested, input);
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
    if (name === 'test' || name === '[') return this.test(name === 'test' ? args : args.slice(0, -1));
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

  /** Evaluates the expression in `[[ … ]]`. */
  private holds(node: Bash.TestExpression): boolean {
    if (node.type === 'TestGroup') return this.holds(node.expression);
    if (node.type === 'TestNot') return this.holds(node.operand) === (node.negations.length % 2 === 0);
    if (node.type === 'TestLogical')
      return node.operands[node.operator === '&&' ? 'every' : 'some']((one) => this.holds(one));
    const result = this.test(
      node.type === 'TestUnary'
        ? [node.operator, this.expand(node.operand)]
        : [this.expand(node.left), node.operator, this.expand(node.right)],
    );
    if (result === undefined) throw unsupportedSyntax(node);
    return result;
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
  private fields(word: Bash.Word): readonly string[] {
    if (/^"?\$(@|\{@\})"?$/.test(word.text)) return this.args;
    const fields = fieldsOf(this.pieces(word), this.env['IFS'] || undefined);
    const isPattern = word.parts?.some((part) => part.type === 'Glob' && part.kind === 'star');
    return isPattern ? fields.flatMap((field) => this.matches(field)) : fields;
  }

  private matches(pattern: string): string[] {
    const folder = this.path(dirname(pattern));
    const name = new RegExp(`^(?!\\.)${basename(pattern).replace(/\W/g, (one) => (one === '*' ? '.*' : `\\${one}`))}$`);
    const found = existsSync(`${folder}/`) ? readdirSync(folder).filter((one) => name.test(onWire(one))) : [];
    return found.length === 0 ? [pattern] : found.sort().map((one) => onWire(resolve(folder, one)));
  }

  private document({ operator, delimiter, body }: Bash.HereDoc): string {
    const literal = ({ text, pos }: Bash.HereDocBody | Bash.LiteralPart): string => {
      const lines = operator === '<<' ? text : text.replace(pos === body.pos ? /(^|\n)\t+/g : /(\n)\t+/g, '$1');
      return delimiter?.quoted ? lines : lines.replace(/\\(?:\n|([$`\\]))/g, '$1');
    };
    return (
      body.parts?.map((part) => (part.type === 'Literal' ? literal(part) : this.expand(part))).join('') ?? literal(body)
    );
  }

  private expand(word: Bash.Word | Bash.WordPart): string {
    return joined(this.pieces(word));
  }

  private pieces(word: Bash.Word | Bash.WordPart): WordPiece[] {
    return piecesOf(word, (part) => [{ text: this.valueOf(part), isSplit: part.type !== 'BraceExpansion' }]);
  }

  private valueOf(part: Bash.WordPart): string {
    if (part.type === 'CommandExpansion' && part.script) return this.outputOf(part.script);
    if (part.type === 'BraceExpansion' && part.parts) return `{${part.parts.map((one) => this.expand(one)).join('')}}`;
    if (part.type === 'BraceExpansion' || /^\$[!-]$/.test(part.text)) return part.text;
    const [, name] = /^\$\{?(\w+(?:\[[@0]\])?|[@*#?])(?:\}?$|:?[-=+?]|\/\/)/.exec(part.text) ?? [];
    if (name === undefined) throw unsupportedSyntax(part);
    const value = this.variable(name);
    const operation = part.type === 'ParameterExpansion' ? part.operation : undefined;
    if (operation?.type === 'Replace')
      return (value ?? '').replaceAll(this.expand(operation.pattern), this.expand(operation.replacement));
    if (operation?.type === 'Default') return this.withDefault(name, value, operation);
    if (value === undefined) this.unset.add(name);
    return value ?? '';
  }

  private withDefault(name: string, value: string | undefined, operation: Bash.ParameterDefaultOperation): string {
    const { operator } = operation;
    const operand = (): string => this.expand(operation.operand);
    const isSet = operator.startsWith(':') ? Boolean(value) : value !== undefined;
    if (operator.endsWith('+')) return isSet ? operand() : '';
    if (isSet) return value!;
    if (operator.endsWith('?'))
      throw scriptError(locationOf(operation), `the variable ${name} is not set`, "add it to the scenario's env");
    return operator.endsWith('=') ? (this.env[name] = operand()) : operand();
  }

  private get args(): readonly string[] {
    return this.calls.at(-1)?.args ?? [];
  }

  private variable(name: string): string | undefined {
    const { args } = this;
    if (/^[1-9]$/.test(name)) return args[Number(name) - 1];
    if (name === '@' || name === '*') return args.join(' ');
    if (name === '#' || name === '?') return String(name === '#' ? args.length : Number(!this.wasSuccessful));
    return Object.hasOwn(this.env, name) ? this.env[name] : undefined;
  }
}
