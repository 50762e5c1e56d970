import { parseArgs, type ParseArgsConfig } from 'node:util';
import { Unsupported } from '../../../../shell/command-error.js';
import type { Command, Invocation } from '../../../../shell/commands/invocation.js';
import type { SourceText } from '../../../../shell/source.js';
import { rewrite } from '../sql/rewrite.js';
import { quotedName } from '../sql/tokens.js';
import type { InitContext } from './init-session.js';
import { formatResult } from './psql-output.js';
import { Psql } from './psql.js';
import { scriptError, ServerError } from './script.js';

/** Each option is its long name, optionally `/` and its letter, and `=` if it takes a value. */
const OPTIONS = {
  common: 'username/U= user= host/h= port/p= no-password/w password/W',
  psql: `dbname/d= command/c= file/f= set/v= variable= single-transaction/1 quiet/q no-psqlrc/X tuples-only/t no-align/A
    echo-all/a echo-queries/e echo-errors/b pset/P=`,
  pg_restore: `dbname/d= format/F= jobs/j= no-owner/O no-privileges/x no-acl clean/c if-exists verbose/v exit-on-error/e
    single-transaction/1`,
  createdb: 'owner/O= template/T= encoding/E= locale/l= lc-collate= lc-ctype= echo/e',
  dropdb: 'if-exists force/f echo/e',
  createuser: `superuser/s no-superuser/S createdb/d no-createdb/D createrole/r no-createrole/R login/l no-login/L
    replication echo/e`,
} as const;

/** Captures the name, the letter and the `=` of `username/U=`. */
const OPTION_DEFINITION = /([\w-]+)(?:\/(\w))?(=)?/g;
/** The options of createuser that become attributes of the role, such as `--no-createdb`. */
const ROLE_ATTRIBUTE = /superuser|create|login|replication/;
const TRANSACTION_COMMANDS = new Set(['begin', 'start', 'commit', 'end', 'rollback']);
/** The options of psql that change what it prints, other than those of `PsqlFormat`. */
const PRINTING_OPTIONS = ['echo-all', 'echo-queries', 'pset', 'echo'];
/** The variables of libpq that each stand for a setting. */
const SETTING_VARIABLES = { PGTZ: 'timezone', PGDATESTYLE: 'datestyle', PGCLIENTENCODING: 'client_encoding' };
/** Captures the name and the value of `-c search_path=app` or `--search-path=app` in `PGOPTIONS`. */
const SETTING_OPTION = /(?:-c\s*|--)([\w.-]+)=([^\s\\]*)(?:\s+|$)/g;
/** The statements of a dump that each option of pg_restore leaves out. */
const RESTORE_SKIPS = {
  'no-owner': '^ALTER .* OWNER TO ',
  'no-privileges': '^(GRANT|REVOKE|ALTER DEFAULT PRIVILEGES) ',
  'no-acl': '^(GRANT|REVOKE|ALTER DEFAULT PRIVILEGES) ',
};
/** The exit statuses of psql. */
const STATUS = { badConnection: 2, failedScript: 3 };

/** Returns the client programs of PostgreSQL, for a shell script. Whatever host they name, they reach the node's server. */
export function clientTools(context: InitContext): Record<string, Command> {
  const connected = (
    call: Invocation,
    given: Arguments,
    target: string | undefined,
    action: (psql: Psql) => number | void,
  ): number => {
    const psql = connect(context, call, given, target);
    let status = 0;
    try {
      status = action(psql) ?? 0;
    } catch (error) {
      psql.send(sql(call, 'rollback'));
      throw error;
    } finally {
      psql.close();
      if (call.isOutputRead) call.print(outputOf(psql, call, given));
    }
    return status;
  };
  const statement =
    (tool: keyof typeof OPTIONS, text: (name: string, given: Arguments) => string): Command =>
    (call) => {
      const given = parse(tool, call);
      const query = sql(call, text(quotedName(given.operands[0] ?? ''), given));
      return connected(call, given, tool === 'dropdb' ? 'template1' : undefined, (psql) => void psql.send(query));
    };
  return {
    psql(call) {
      const given = parse('psql', call);
      const target = given.operands[0] ?? call.scope.environment()['PGDATABASE'];
      return connected(call, given, target, (psql) => runPsql(psql, call, given));
    },
    pg_restore(call) {
      const given = parse('pg_restore', call);
      const [file] = given.operands;
      const skips = Object.entries(RESTORE_SKIPS).filter(([name]) => given.has(name));
      return connected(call, given, undefined, (psql) => {
        if (skips.length > 0) psql.skipped = new RegExp(skips.map(([, statements]) => statements).join('|'));
        if (call.frame.handlesFailure === true && !given.has('exit-on-error', 'single-transaction'))
          psql.variables.set('ON_ERROR_STOP', 'off');
        const isAtomic = given.has('single-transaction');
        if (isAtomic) psql.send(sql(call, 'begin'));
        psql.run(file === undefined ? call.readInput() : call.files.read(file));
        if (isAtomic) psql.send(sql(call, 'commit'));
        return Number(psql.printed.some(isFailure));
      });
    },
    createdb: statement('createdb', (name, { option }) => {
      const clauses = ['owner', 'template'].map((key) => (option(key) ? `${key} ${quotedName(option(key)!)}` : ''));
      return `create database ${name} ${clauses.join(' ')}`;
    }),
    dropdb: statement(
      'dropdb',
      (name, { option }) => `drop database ${option('if-exists') === '' ? 'if exists' : ''} ${name}`,
    ),
    createuser: statement('createuser', (name, { options }) => {
      const flags = options.map(([key]) => key).filter((key) => ROLE_ATTRIBUTE.test(key));
      return `create user ${name} ${flags.join(' ').replaceAll('-', '')}`;
    }),
  };
}

function connect(
  context: InitContext,
  call: Invocation,
  { option, operands }: Arguments,
  target: string | undefined,
): Psql {
  const env = call.scope.environment();
  // The scenario's own variables of libpq are meant for its programs.
  const ownValue = (name: string): string | undefined => (env[name] !== context.env[name] ? env[name] : undefined);
  const positional = call.name === 'psql' ? operands[option('dbname') === undefined ? 1 : 0] : undefined;
  const user = option('username') || option('user') || positional || ownValue('PGUSER') || undefined;
  const options = ownValue('PGOPTIONS')?.trim() ?? '';
  if (options.replace(SETTING_OPTION, '') !== '') throw new Unsupported(`PGOPTIONS="${options}"`);
  const settings = [
    ...[...options.matchAll(SETTING_OPTION)].map(([, name, value]) => [name!.replaceAll('-', '_'), value!] as const),
    ...Object.entries(SETTING_VARIABLES).flatMap(([variable, name]) =>
      ownValue(variable) ? [[name, env[variable]!] as const] : [],
    ),
  ];
  try {
    return new Psql({ ...context, env }, call.at, option('dbname') ?? target, user, settings);
  } catch (error) {
    if (error instanceof ServerError && call.name === 'psql') error.status = STATUS.badConnection;
    throw error;
  }
}

/** Returns the exit status, unless a statement fails and stops psql. */
function runPsql(psql: Psql, call: Invocation, { options, has }: Arguments): number {
  const { variables } = psql;
  // An error that the script does not expect ends init. Otherwise psql continues after it, as the real one does.
  const isErrorExpected = call.frame.handlesFailure === true;
  if (isErrorExpected) variables.set('ON_ERROR_STOP', 'off');
  for (const [, assignment] of options.filter(([key]) => key === 'set' || key === 'variable')) {
    const [name, ...value] = assignment.split('=');
    variables.set(name!, value.join('='));
  }
  const sources = options.filter(([key]) => key === 'command' || key === 'file');
  let status = 0;
  if (has('single-transaction')) psql.send(sql(call, 'begin'));
  for (const [key, value] of sources.length > 0 ? sources : [['file', '-'] as const]) {
    const isCommand = key === 'command';
    try {
      if (isCommand && isErrorExpected) status = runCommand(psql, sql(call, value));
      else {
        if (isCommand) psql.run(sql(call, value));
        else psql.run(value === '-' ? call.readInput() : call.files.read(value));
        status = 0;
      }
    } catch (error) {
      if (error instanceof ServerError && !isCommand) error.status = STATUS.failedScript;
      throw error;
    }
  }
  if (has('single-transaction')) psql.send(sql(call, 'commit'));
  return status;
}

/** Runs the text of `-c`, whose statements form one transaction, and returns 1 if it fails. */
function runCommand(psql: Psql, command: SourceText): number {
  const { statements } = rewrite(command.text);
  const controlsTransactions = statements.some(({ command: word }) => TRANSACTION_COMMANDS.has(word));
  const isImplicit = statements.length > 1 && !controlsTransactions && !psql.isInTransaction;
  const start = psql.printed.length;
  if (isImplicit) psql.send({ ...command, text: 'begin' });
  psql.run(command);
  if (isImplicit) psql.send({ ...command, text: 'commit' });
  const hasFailed = psql.printed.slice(start).some(isFailure);
  if (hasFailed && controlsTransactions) throw new Unsupported('an error in psql -c with BEGIN or COMMIT');
  return Number(hasFailed);
}

function isFailure(printed: Psql['printed'][number]): boolean {
  return typeof printed !== 'string' && printed.error !== undefined;
}

function outputOf({ printed, variables }: Psql, call: Invocation, { has }: Arguments): string {
  const results = printed.filter((one) => typeof one !== 'string');
  const command = printed.find((one) => typeof one === 'string');
  const option = PRINTING_OPTIONS.find((name) => has(name)) ?? ['ECHO', 'QUIET'].find((name) => variables.has(name));
  if (command !== undefined || option !== undefined)
    throw new Unsupported(`reading the output of ${call.name} with ${option ?? `\\${command}`}`);
  const failed = results.find(({ error }) => error !== undefined);
  if (failed !== undefined) call.fail(failed.error!['M']!);
  const format = { isUnaligned: has('no-align'), hasOnlyRows: has('tuples-only'), isQuiet: has('quiet') };
  const shown = call.name === 'psql' ? results.filter(({ error }) => error === undefined) : [];
  return shown.map((result) => formatResult(result, format)).join('');
}

function sql({ at }: Invocation, text: string): SourceText {
  return { ...at, text };
}

interface Arguments {
  readonly operands: readonly string[];
  /** The long names and the values, in order. A flag has an empty value. */
  readonly options: readonly (readonly [string, string])[];
  readonly option: (name: string) => string | undefined;
  /** True if one of these options is given. */
  readonly has: (...names: string[]) => boolean;
}

function parse(tool: keyof typeof OPTIONS, call: Invocation): Arguments {
  const known: NonNullable<ParseArgsConfig['options']> = {};
  for (const [, name, short, value] of `${OPTIONS.common} ${OPTIONS[tool]}`.matchAll(OPTION_DEFINITION))
    known[name!] = { type: value ? 'string' : 'boolean', ...(short && { short }) };
  const { tokens, positionals } = parseArgs({ args: [...call.args], options: known, strict: false, tokens: true });
  const options = tokens.flatMap((token) => {
    if (token.kind !== 'option') return [];
    if (!Object.hasOwn(known, token.name))
      throw scriptError(call.at, `the option ${token.rawName} of ${tool} is not supported`);
    return [[token.name, token.value ?? ''] as const];
  });
  return {
    operands: positionals,
    options,
    option: (name) => options.findLast(([key]) => key === name)?.[1],
    has: (...names) => options.some(([key]) => names.includes(key)),
  };
}
