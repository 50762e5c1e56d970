import { parseArgs, type ParseArgsConfig } from 'node:util';
import { quotedName } from '../sql/tokens.js';
import type { InitContext } from './init-session.js';
import { Psql } from './psql.js';
import { scriptError, type Script } from './script.js';
import type { Invocation, Tool } from './shell.js';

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

/** Returns the client programs of PostgreSQL, for a shell script. Whatever host they name, they reach the node's server. */
export function clientTools(context: InitContext): Record<string, Tool> {
  const connected = (
    call: Invocation,
    { option }: Arguments,
    target: string | undefined,
    action: (psql: Psql) => void,
  ): string => {
    const user = option('username') || option('user') || undefined;
    const psql = new Psql({ ...context, env: call.env }, call, option('dbname') ?? target, user);
    try {
      action(psql);
    } catch (error) {
      psql.send(sql(call, 'rollback'));
      throw error;
    } finally {
      psql.close();
    }
    return psql.output;
  };
  const statement =
    (tool: keyof typeof OPTIONS, text: (name: string, given: Arguments) => string): Tool =>
    (call) => {
      const given = parse(tool, call);
      const query = sql(call, text(quotedName(given.operands[0] ?? ''), given));
      return connected(call, given, tool === 'dropdb' ? 'template1' : undefined, (psql) => psql.send(query));
    };
  return {
    psql(call) {
      const given = parse('psql', call);
      return connected(call, given, given.operands[0] ?? call.env['PGDATABASE'], (psql) => runPsql(psql, call, given));
    },
    pg_restore(call) {
      const given = parse('pg_restore', call);
      return connected(call, given, undefined, (psql) => psql.run(call.input ?? call.read(given.operands[0] ?? '')));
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
      const flags = options.map(([key]) => key).filter((key) => /superuser|create|login|replication/.test(key));
      return `create user ${name} ${flags.join(' ').replaceAll('-', '')}`;
    }),
  };
}

function runPsql(psql: Psql, call: Invocation, { options, option }: Arguments): void {
  const scripts: Script[] = [];
  const input = call.input ?? sql(call, '');
  for (const [key, value] of options) {
    if (key === 'command') scripts.push(sql(call, value));
    else if (key === 'file') scripts.push(value === '-' ? input : call.read(value));
    else if (key === 'set' || key === 'variable')
      psql.variables.set(value.split('=')[0]!, value.replace(/^[^=]*=?/, ''));
  }
  const isAtomic = option('single-transaction') !== undefined;
  if (isAtomic) psql.send(sql(call, 'begin'));
  for (const script of scripts.length > 0 ? scripts : [input]) psql.run(script);
  if (isAtomic) psql.send(sql(call, 'commit'));
}

function sql({ file, line }: Invocation, text: string): Script {
  return { file, line, text };
}

interface Arguments {
  readonly operands: readonly string[];
  /** The long names and the values, in order. A flag has an empty value. */
  readonly options: readonly (readonly [string, string])[];
  readonly option: (name: string) => string | undefined;
}

function parse(tool: keyof typeof OPTIONS, call: Invocation): Arguments {
  const known: NonNullable<ParseArgsConfig['options']> = {};
  for (const [, name, short, value] of `${OPTIONS.common} ${OPTIONS[tool]}`.matchAll(/([\w-]+)(?:\/(\w))?(=)?/g))
    known[name!] = { type: value ? 'string' : 'boolean', ...(short && { short }) };
  const { tokens, positionals } = parseArgs({ args: [...call.args], options: known, strict: false, tokens: true });
  const options = tokens.flatMap((token) => {
    if (token.kind !== 'option') return [];
    if (!Object.hasOwn(known, token.name))
      throw scriptError(call, `the option ${token.rawName} of ${tool} is not supported`);
    return [[token.name, token.value ?? ''] as const];
  });
  return { operands: positionals, options, option: (name) => options.findLast(([key]) => key === name)?.[1] };
}
