// The one interpreter of shell syntax, for command lines and for the init scripts of PostgreSQL. It starts no process
// and touches no file, except through its host. dialects.ts lists what it supports.

import type * as Bash from 'unbash';
import { CommandError, ExpansionError, Unsupported, unsupportedSyntax } from './command-error.js';
import { holds } from './commands/conditions.js';
import { Invocation, Jump, type CommandHost } from './commands/invocation.js';
import type { Dialect } from './dialect.js';
import { Expander } from './expander.js';
import { drain, type Frame } from './frame.js';
import { matches } from './patterns.js';
import { redirected } from './redirect.js';
import type { Variable } from './scope.js';
import type { Location, SourceText } from './source.js';
import { locationOf, parseScript, textOf } from './syntax.js';

const COMMANDS_MAX = 50_000;
const DEPTH_MAX = 200;
/** In dash, an assignment before one of these commands lasts beyond it. */
const SPECIAL_BUILT_INS = new Set(': break continue export local readonly return set shift unset'.split(' '));

/** Commands in progress. They yield each call that takes time, are resumed with its status, and return their own. */
export type Execution<Call> = Generator<Call, number, number>;

export interface ShellHost<Call> extends CommandHost {
  readonly dialect: Dialect;
  /** True if nothing follows the script, so that `exec` can take over its process. */
  readonly canBeReplaced?: boolean;
  /** Runs a command that the dialect does not have. It must not yield a call whose output goes to a list. */
  run(invocation: Invocation): Execution<Call> | number;
  /** Reports a command that cannot run, and returns its exit status, or throws. */
  fail(error: CommandError, at: Location, frame: Frame): number;
}

/** The frame of a command whose status decides what runs next. */
const CONDITION = { ignoresErrexit: true, handlesFailure: true, isLast: false };

export class Shell<Call> {
  /** The variables that commands have read although they were not set. */
  readonly unset = new Set<string>();
  /** The simple command that has started last. */
  lastCommand: Location | undefined;
  private commandCount = 0;
  /** The status of the last `$(…)`, which becomes that of a command without a name. */
  private substitutionStatus = 0;

  constructor(private readonly host: ShellHost<Call>) {}

  *runScript(script: SourceText, frame: Frame): Execution<Call> {
    for (const option of this.host.dialect.options ?? []) frame.scope.options.add(option);
    let tree;
    try {
      tree = parseScript(script, this.host.dialect.invalid);
    } catch (error) {
      return this.fail(error, script, frame);
    }
    return yield* untilExit(this.runList(tree, frame));
  }

  private *runList({ commands }: Pick<Bash.CompoundList, 'commands'>, frame: Frame): Execution<Call> {
    let status = 0;
    for (const [index, statement] of commands.entries()) {
      const node = statement.background === true ? statement : statement.command;
      status = yield* this.run(node, index === commands.length - 1 ? frame : { ...frame, isLast: false });
    }
    return status;
  }

  private *run(node: Bash.SyntaxNode, outer: Frame): Execution<Call> {
    const frame = { ...outer, depth: (outer.depth ?? 0) + 1 };
    const { scope } = frame;
    if (++this.commandCount > COMMANDS_MAX || frame.depth > DEPTH_MAX)
      throw new Jump('exit', this.host.fail(new CommandError('the script does not end'), locationOf(node), frame));
    try {
      if (!this.host.dialect.forms.has(node.type)) throw unsupportedSyntax(textOf(node));
      scope.status = yield* this.dispatch(node, frame);
    } catch (error) {
      scope.status = this.fail(error, locationOf(node), frame);
    }
    if (scope.status !== 0 && scope.options.has('errexit') && !frame.ignoresErrexit && triggersErrexit(node))
      throw new Jump('exit', scope.status);
    return scope.status;
  }

  private *dispatch(node: Bash.SyntaxNode, frame: Frame): Execution<Call> {
    switch (node.type) {
      case 'Command':
        return yield* this.runSimple(node, frame);
      case 'AndOr':
        return yield* this.runAndOr(node, frame);
      case 'Pipeline':
        return yield* this.runPipeline(node, frame);
      case 'BraceGroup':
        return yield* this.runList(node.body, frame);
      case 'Subshell':
        return yield* untilExit(this.runList(node.body, this.subshell(frame)));
      case 'Redirected':
        return yield* this.run(node.command, this.redirected(node.redirects, frame));
      case 'If':
        for (const { clause, then } of [node, ...node.elif])
          if ((yield* this.runList(clause, { ...frame, ...CONDITION })) === 0) return yield* this.runList(then, frame);
        return yield* this.runList(node.else ?? { commands: [] }, frame);
      case 'For':
      case 'While':
        return yield* this.runLoop(node, { ...frame, isLast: false });
      case 'Case':
        return yield* this.runCase(node, frame);
      case 'TestCommand':
        return Number(!holds(node.expression, this.expander(frame), this.host.filesAt(frame.scope)));
      case 'Function':
        frame.scope.functions.set(node.name.value, node.body);
        return 0;
      default:
        throw unsupportedSyntax(textOf(node));
    }
  }

  private *runAndOr({ commands, operators }: Bash.AndOr, frame: Frame): Execution<Call> {
    let status = 0;
    for (const [index, command] of commands.entries()) {
      if (operators[index - 1] === (status === 0 ? '||' : '&&')) continue;
      const before = {
        ...CONDITION,
        handlesFailure: frame.handlesFailure === true || operators.includes('||', index),
        isAwaited: frame.isAwaited === true || operators[index] === '&&',
      };
      status = yield* this.run(command, index < operators.length ? { ...frame, ...before } : frame);
    }
    return status;
  }

  /** The commands of a pipeline run one after another. */
  private *runPipeline(node: Bash.Pipeline, outer: Frame): Execution<Call> {
    const { prefixes, commands, operators } = node;
    if (operators.includes('|&') || prefixes.length > 1 || prefixes[0]?.type === 'Time' || commands.length === 0)
      throw unsupportedSyntax(textOf(node));
    const isNegated = prefixes.length > 0;
    // After `!`, bash suspends `set -e` only if it is already set.
    const ignoresErrexit = outer.ignoresErrexit || this.host.dialect.isDash || outer.scope.options.has('errexit');
    const frame = isNegated ? { ...outer, ...CONDITION, ignoresErrexit } : outer;
    let [input, status] = [frame.input, 0];
    for (const [index, command] of commands.entries()) {
      const pipe: SourceText[] = [];
      const outputs = index < operators.length ? { ...frame.outputs, 1: pipe } : frame.outputs;
      const own =
        operators.length === 0
          ? yield* this.run(command, frame)
          : yield* untilExit(this.run(command, { ...this.subshell(frame), input, outputs, isLast: false }));
      if (own !== 0 || !frame.scope.options.has('pipefail')) status = own;
      input = pipe;
    }
    return isNegated ? Number(status === 0) : status;
  }

  private *runLoop(node: Bash.For | Bash.While, frame: Frame): Execution<Call> {
    const { scope } = frame;
    const expander = this.expander(frame);
    const values = node.type === 'For' ? (node.wordlist?.flatMap((word) => expander.fields(word)) ?? scope.args) : [];
    let status = 0;
    scope.loops++;
    try {
      for (let round = 0; node.type === 'While' || round < values.length; round++)
        try {
          if (node.type === 'For') scope.assign(node.name.text, values[round]!);
          else if (((yield* this.runList(node.clause, { ...frame, ...CONDITION })) === 0) === (node.kind === 'until'))
            break;
          status = yield* this.runList(node.body, frame);
        } catch (error) {
          if (!(error instanceof Jump) || error.kind === 'exit' || error.kind === 'return') throw error;
          status = scope.status = 0;
          if (error.kind === 'break') break;
        }
    } finally {
      scope.loops--;
    }
    return status;
  }

  private *runCase({ word, items }: Bash.Case, frame: Frame): Execution<Call> {
    const expander = this.expander(frame);
    const subject = expander.text(word);
    const item = items.find(({ pattern }) => pattern.some((one) => matches(expander.pattern(one), subject)));
    if (item?.terminator !== undefined && item.terminator !== ';;') throw unsupportedSyntax(item.terminator);
    return yield* this.runList(item?.body ?? { commands: [] }, frame);
  }

  private *runSimple(command: Bash.Command, outer: Frame): Execution<Call> {
    const { scope } = outer;
    const expander = this.expander(outer);
    this.substitutionStatus = 0;
    const [name, ...args] = [...(command.name ? [command.name] : []), ...command.args].flatMap((word) =>
      word.type === 'Word' ? expander.fields(word) : `${word.name}=${expander.assigned(word)}`,
    );
    const forks = name !== undefined && !scope.functions.has(name) && this.host.dialect.forks?.(name) === true;
    const expanding = forks && command.redirects.length > 0 ? { ...outer, scope: scope.copy() } : outer;
    const frame = { ...this.redirected(command.redirects, expanding), scope };
    // Assignments before the name of a command last only for that command.
    const saved = new Map<string, Variable | undefined>();
    try {
      for (const assignment of command.prefix.filter((part) => part.type === 'Assignment')) {
        if (this.host.dialect.isDash === true && SPECIAL_BUILT_INS.has(name ?? ''))
          throw new Unsupported(`an assignment before "${name}"`);
        const value = expander.assigned(assignment);
        if (name !== undefined && !saved.has(assignment.name))
          saved.set(assignment.name, scope.variables.get(assignment.name));
        scope.assign(assignment.name, value);
        if (name !== undefined) scope.update(assignment.name, { isExported: true });
      }
      if (name === undefined) return this.substitutionStatus;
      this.lastCommand = locationOf(command);
      return yield* this.call(new Invocation(name, args, this.lastCommand, frame, this.host));
    } catch (error) {
      return this.fail(error, locationOf(command), frame);
    } finally {
      scope.restore(saved);
    }
  }

  private *call(invocation: Invocation): Execution<Call> {
    const { name, args, frame } = invocation;
    const body = frame.scope.functions.get(name);
    if (body !== undefined) return yield* this.runFunction(body, args, frame);
    if (name === 'exec' && args.length > 0 && !args[0]!.startsWith('-')) {
      const replacing = { ...frame, isLast: frame.isSubshell !== true && this.host.canBeReplaced === true };
      throw new Jump('exit', yield* this.runCommand(invocation.with(args[0]!, args.slice(1), replacing)));
    }
    return yield* this.runCommand(invocation);
  }

  private *runCommand(invocation: Invocation): Execution<Call> {
    const { commands } = this.host.dialect;
    const { name } = invocation;
    const result = Object.hasOwn(commands, name) ? commands[name]!(invocation) : this.host.run(invocation);
    return typeof result === 'number' ? result : yield* result;
  }

  private *runFunction(body: Bash.SyntaxNode, args: readonly string[], frame: Frame): Execution<Call> {
    const { scope } = frame;
    const caller = { args: scope.args, hidden: scope.hidden, loops: scope.loops };
    Object.assign(scope, { args, hidden: new Map(), loops: 0 });
    try {
      return yield* this.run(body, { ...frame, isLast: false });
    } catch (error) {
      if (error instanceof Jump && error.kind === 'return') return error.status;
      throw error;
    } finally {
      scope.restore(scope.hidden!);
      Object.assign(scope, caller);
    }
  }

  private fail(error: unknown, at: Location, frame: Frame): number {
    if (!(error instanceof CommandError)) throw error;
    const status = this.host.fail(error, error.at ?? at, frame);
    if (error instanceof ExpansionError) throw new Jump('exit', status);
    return status;
  }

  private subshell(frame: Frame): Frame {
    const scope = Object.assign(frame.scope.copy(), { loops: 0 });
    return { ...frame, scope, isSubshell: true };
  }

  private redirected(redirects: readonly Bash.Redirection[], frame: Frame): Frame {
    const context = {
      expander: this.expander(frame),
      files: this.host.filesAt(frame.scope),
      dialect: this.host.dialect,
    };
    return { ...frame, ...redirected(frame, redirects, context) };
  }

  private expander(frame: Frame): Expander {
    return new Expander(frame.scope, {
      dialect: this.host.dialect,
      files: this.host.filesAt(frame.scope),
      noteUnset: (name) => this.unset.add(name),
      substitute: (script) => this.substitute(script, frame),
    });
  }

  private substitute(script: Bash.Script, outer: Frame): string {
    const output: SourceText[] = [];
    const frame = {
      ...this.subshell(outer),
      outputs: { ...outer.outputs, 1: output },
      // In dash, `set -e` applies within `$(…)` even if that is part of a condition.
      ignoresErrexit: outer.ignoresErrexit === true && this.host.dialect.isDash !== true,
      handlesFailure: false,
      isLast: false,
    };
    if (this.host.dialect.isDash !== true) frame.scope.options.delete('errexit');
    const result = untilExit(this.runList(script, frame)).next();
    // In bash, `$(<file)` is the content of the file.
    if (result.done !== true || /^\s*</.test(textOf(script))) throw unsupportedSyntax(textOf(script));
    this.substitutionStatus = result.value;
    if (this.host.dialect.isDash !== true) outer.scope.status = result.value;
    return drain(output, locationOf(script)).text.replace(/\n+$/, '');
  }
}

function* untilExit<Call>(execution: Execution<Call>): Execution<Call> {
  try {
    return yield* execution;
  } catch (error) {
    if (error instanceof Jump) return error.status;
    throw error;
  }
}

/** A compound command that fails has already had its chance to end the shell, unless it is a subshell. */
function triggersErrexit(node: Bash.SyntaxNode): boolean {
  if (node.type === 'Pipeline') return node.prefixes.length === 0;
  return ['Command', 'Subshell', 'TestCommand'].includes(node.type);
}
