// The real psql cannot run these scripts: their statements must be rewritten, and `\!` must not reach a real shell.

import { dirname } from 'node:path';
import { SH } from '../../../../shell/dialects.js';
import { lineBreaksIn, type Location, type SourceText } from '../../../../shell/source.js';
import type { QueryResult } from '../real/connection.js';
import { literal } from '../sql/tokens.js';
import { readable, type ErrorFields } from '../wire.js';
import { InitSession, type InitContext } from './init-session.js';
import { upSection } from './migrations.js';
import { PsqlScanner, type PsqlCommand } from './psql-scanner.js';
import { outputOfCommand, ScriptRun } from './run-script.js';
import { readNamedFile, scriptError, ServerError } from './script.js';

const INCLUDE_DEPTH_MAX = 32;
/** A line that pg_dump writes, such as `-- PostgreSQL database dump`. */
const DUMP = /^(-- PostgreSQL database (cluster )?dump|SELECT pg_catalog\.set_config\('search_path', '', false\);)$/m;
const CONDITIONALS = new Set(['if', 'elif', 'else', 'endif']);
/** The commands that send the query, such as `\gset`. A script may put a needless semicolon after them. */
const SENDS_QUERY = /^(;|g|gx|gset|gexec);?$/;
/** The commands that only affect what psql prints or permits, such as `\echo`, `\timing` and `\dt+`. */
const IGNORED =
  /^((un)?restrict|q?echo|warn|timing|pset|[aCfHtTxz]|o|out|p|print|conninfo|errverbose|(d[a-zA-Z]{0,3}|l|list|s[fv])\+?);?$/;
/** The commands that print nothing of their own. */
const SILENT = /^(;|g|gset|gexec|set|unset|getenv|ir?|include(_relative)?|(un)?restrict);?$/;
/** The statements before which psql starts no transaction, even if `AUTOCOMMIT` is off, such as `VACUUM`. */
const OUTSIDE_TRANSACTION =
  /^($|(abort|begin|start|commit|end|rollback|vacuum|(create|drop)\s+(database|tablespace))\b)|\bindex\s+concurrently\b/i;
/** Captures `items (id) from`, the quoted or bare source, and the options of `items (id) from 'items.csv' csv`. */
const COPY_FROM = /^([^(]+?(?:\([^)]*\))?\s*\bfrom)\s+(?:'([^']*)'|([^\s;]+))(.*)$/i;
/** Matches `COPY items FROM '/data/items.csv'`. */
const COPY_FROM_SERVER_FILE = /^copy\s[^']*\bfrom\s+'/i;
const COPY_TO_STDOUT = /^copy\b[^]*\bto\s+stdout\b/i;
/** Captures the row in the context of an error, `COPY items, line 3`. */
const FAILED_COPY_ROW = /^COPY .*?, line (\d+)/;
const MISSING_OBJECT = /^(role|database) ".*" does not exist$/;
const FINAL_SEMICOLONS = /;+$/;
/** Captures the user and the database of `postgres://app:secret@db/shop?sslmode=disable`. */
const CONNECTION_URL = /^postgres(?:ql)?:\/\/(?:([^:@/]*)[^@/]*@)?[^/]*\/?([^?]*)/;
const OPTIONS_PARAMETER = /(^|[?&\s])options=/;

/** An open `\if`: its current branch runs, a later one may, or none will. */
interface Conditional extends Location {
  state: 'active' | 'waiting' | 'done';
}

/** One run of psql. Unlike the real one, it stops at an error unless `ON_ERROR_STOP` is turned off. */
export class Psql {
  readonly variables = new Map<string, string>();
  /** The results that psql would print, and the names of the commands that would print something else. */
  readonly printed: (QueryResult | string)[] = [];
  /** The statements to leave out. */
  skipped: RegExp | undefined;
  private session!: InitSession;
  private previous: SourceText | undefined;
  private isDump = false;

  /** @param target the name of a database, a URL or a connection string */
  constructor(
    private readonly context: InitContext,
    private readonly start: Location,
    target?: string,
    user = context.user,
    private readonly settings: readonly (readonly [name: string, value: string])[] = [],
  ) {
    this.connect(target, user, start);
  }

  run(script: SourceText, depth = 0): void {
    const { context, variables, isDump: wasDump } = this;
    this.isDump = DUMP.test(script.text);
    const open: Conditional[] = [];
    const isActive = (): boolean => open.every(({ state }) => state === 'active');
    const scanner = new PsqlScanner(this.isDump ? script : { ...script, text: upSection(script.text) }, {
      variables,
      isActive,
      substitute: (command) => outputOfCommand(command, context),
    });
    let command;
    while ((command = scanner.next()) !== undefined) {
      if (CONDITIONALS.has(command.name)) branch(open, command, isActive());
      else if (isActive() && (command.name === 'q' || command.name === 'quit')) break;
      else if (isActive()) this.perform(command, scanner, depth);
    }
    if (command === undefined && open.length > 0) throw scriptError(open.at(-1)!, '\\if has no \\endif');
    this.printed.push(this.send(scanner.takeQuery()));
    this.isDump = wasDump;
  }

  send(query: SourceText, copyData?: () => string): QueryResult {
    const { session, variables } = this;
    const isOn = (name: string, fallback: string): boolean => isTrue(variables.get(name) || fallback, query);
    const startsTransaction = !isOn('AUTOCOMMIT', 'on') && !OUTSIDE_TRANSACTION.test(query.text);
    if (startsTransaction && !session.isInTransaction) session.run({ ...query, text: 'begin' });
    const result = session.run(this.skipped?.test(query.text) ? { ...query, text: '' } : query, this.isDump, copyData);
    const { error } = result;
    if (error !== undefined && isOn('ON_ERROR_STOP', 'on')) throw queryError(query, error);
    const wouldRollBack = /^(on|true|1)$/i.test(variables.get('ON_ERROR_ROLLBACK') ?? '');
    if (error !== undefined && session.isInTransaction && wouldRollBack)
      throw scriptError(query, `ON_ERROR_ROLLBACK is not supported, and a statement has failed: ${error['M']}`);
    this.variables.set('ERROR', String(error !== undefined)).set('SQLSTATE', error?.['C'] ?? '00000');
    return result;
  }

  get isInTransaction(): boolean {
    return this.session.isInTransaction;
  }

  close(): void {
    this.session.close(this.start.file);
  }

  private perform(command: PsqlCommand, scanner: PsqlScanner, depth: number): void {
    const { variables, context } = this;
    const { name, args } = command;
    const [first = '', ...rest] = args;
    const value = rest.join('');
    if (!SILENT.test(name) || (name === 'g' && first !== '')) this.printed.push(name);
    if (SENDS_QUERY.test(name)) return this.sendBuffer(command, scanner);
    switch (name) {
      case 'set':
        return void variables.set(first, value);
      case 'unset':
        return void (first === 'ON_ERROR_STOP' ? variables.set(first, 'off') : variables.delete(first));
      case 'getenv':
        if (Object.hasOwn(context.env, value)) variables.set(first, context.env[value]!);
        return;
      case 'encoding':
        return void this.send({ ...command, text: first && `set client_encoding = ${literal(first)}` });
      case 'r':
      case 'reset':
        return void scanner.takeQuery();
      case 'c':
      case 'connect':
        return this.reconnect(command);
      case 'i':
      case 'include':
        return this.include(first, this.foldersOf(command), command, depth);
      case 'ir':
      case 'include_relative':
        return this.include(first, [dirname(command.file)], command, depth);
      case 'copy':
        return this.copy(first, command, scanner);
      case '!':
        return void new ScriptRun({ ...command, text: first }, context, {}, SH).run();
      default:
        if (!IGNORED.test(name)) throw scriptError(command, `the command \\${name} of psql is not supported`);
    }
  }

  /** Returns the folders in which a relative path is looked up. */
  private foldersOf({ file }: Location): string[] {
    return [this.context.base, dirname(file), dirname(this.start.file)];
  }

  private reconnect(command: PsqlCommand): void {
    const { session } = this;
    const [target, user] = command.args.filter((one) => !one.startsWith('-reuse-previous')).map(connectArgument);
    session.close(command.file);
    this.connect(target ?? session.database, user ?? session.user, command);
  }

  private include(path: string, folders: readonly string[], at: Location, depth: number): void {
    if (depth === INCLUDE_DEPTH_MAX) throw scriptError(at, `${path} is included more than ${depth} levels deep`);
    this.run(readNamedFile(path.replace(FINAL_SEMICOLONS, ''), folders, at), depth + 1);
  }

  private copy(line: string, at: Location, scanner: PsqlScanner): void {
    const [, head, quoted, source = quoted, options] = COPY_FROM.exec(line) ?? [];
    if (source === undefined || source.toLowerCase() === 'program')
      throw scriptError(at, `expected \\copy TABLE from a file or stdin, got \\copy ${line}`);
    const isInline = source.toLowerCase() === 'stdin';
    const data = isInline ? scanner.takeCopyData() : readNamedFile(source, this.foldersOf(at), at).text;
    this.send({ ...at, text: `copy ${head} stdin ${options}` }, () => data);
  }

  private sendBuffer(command: PsqlCommand, scanner: PsqlScanner): void {
    const { name, args } = command;
    const buffer = scanner.takeQuery();
    // After `select …;`, a command such as `\gexec` sends that query again.
    const query = (this.previous = buffer.text === '' && name !== ';' ? (this.previous ?? buffer) : buffer);
    // The server's files are those that a container would have mounted, so they are read as `\copy` reads them.
    if (COPY_FROM_SERVER_FILE.test(query.text))
      return this.perform({ ...query, name: 'copy', args: [query.text.slice(5).replaceAll('\n', ' ')] }, scanner, 0);
    if (COPY_TO_STDOUT.test(query.text)) this.printed.push('copy');
    const result = this.send(query, () => scanner.takeCopyData());
    const { rows, columns } = result;
    const [executesRows, setsVariables] = [name.startsWith('gexec'), name.startsWith('gset')];
    if (!executesRows && !setsVariables) this.printed.push(result);
    if (executesRows) for (const text of rows.flat()) this.printed.push(this.send({ ...query, text: text ?? '' }));
    if (!setsVariables) return;
    if (rows.length !== 1) throw scriptError(command, `\\gset expected one row, got ${rows.length}`);
    rows[0]!.forEach((value, i) => {
      const variable = (args[0] ?? '') + columns[i]!;
      if (value === null) this.variables.delete(variable);
      else this.variables.set(variable, value);
    });
  }

  /** A host or a port in the target is ignored. */
  private connect(target: string | undefined, user: string, at: Location): void {
    const url = CONNECTION_URL.exec(target ?? '');
    // Finds `my shop` in `dbname='my shop' user=app`, and removes quotes and backslashes.
    const field = (key: string): string | undefined =>
      new RegExp(`\\b${key}=('(?:\\\\.|[^'\\\\])*'|\\S+)`).exec(target ?? '')?.[1]!.replace(/\\(.)|'/g, '$1');
    if (OPTIONS_PARAMETER.test(target ?? ''))
      throw scriptError(at, 'the parameter options of a connection is not supported', 'use PGOPTIONS, or SET');
    const database = url?.[2] ?? (target?.includes('=') ? field('dbname') : target);
    this.session = new InitSession(this.context, database || undefined, url?.[1] ?? field('user') ?? user, at);
    for (const [name, value] of this.settings) {
      const query = { ...at, text: `select set_config(${literal(name)}, ${literal(value)}, false)` };
      const { error } = this.session.run(query);
      if (error !== undefined) throw queryError(query, error);
    }
    this.variables.set('DBNAME', this.session.database).set('USER', this.session.user);
  }
}

/** Removes the quotes of `"My ""old"" shop"`. A dash keeps the current value. */
function connectArgument(written: string): string | undefined {
  if (written === '-') return undefined;
  return written.replace(FINAL_SEMICOLONS, '').replace(/"("?)/g, '$1') || undefined;
}

function branch(open: Conditional[], command: PsqlCommand, isActive: boolean): void {
  const { name, args } = command;
  if (name === 'if') open.push({ ...command, state: isActive ? 'waiting' : 'done' });
  const last = open.at(-1);
  if (last === undefined) throw scriptError(command, `\\${name} has no \\if`);
  if (name === 'endif') open.pop();
  else if (last.state !== 'waiting') last.state = 'done';
  else if (name === 'else' || isTrue(args.join(' '), command)) last.state = 'active';
}

function isTrue(value: string, at: Location): boolean {
  if (['t', 'true', 'y', 'yes', 'on', '1'].includes(value.toLowerCase())) return true;
  if (['f', 'false', 'n', 'no', 'off', '0'].includes(value.toLowerCase())) return false;
  throw scriptError(at, `expected a Boolean such as on or off, got "${value}"`);
}

function queryError(
  { file, line, text }: SourceText,
  { M: problem = '', P: position = '1', W: context = '', H, D }: ErrorFields,
): ServerError {
  const row = /\bstdin$/i.test(text) ? FAILED_COPY_ROW.exec(context)?.[1] : undefined;
  const lines = row ? lineBreaksIn(text) + Number(row) : lineBreaksIn(readable(text).slice(0, Number(position) - 1));
  const missing = MISSING_OBJECT.exec(problem)?.[1];
  const advice = missing && `create it in an earlier step, or name it in the option ${missing.replace('role', 'user')}`;
  return new ServerError({ file, line: line + lines }, problem, advice ?? H ?? D ?? (context || undefined));
}
