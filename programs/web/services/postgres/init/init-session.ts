import { locationText, shownPath } from '../../../../javascript/process/call-site.js';
import { UsageError } from '../../../../../base/errors.js';
import type { Location, SourceText } from '../../../../shell/source.js';
import { mainDatabase } from '../database-names.js';
import { Inspector } from '../inspector.js';
import { DATABASE, SUPERUSER } from '../real/catalog.js';
import type { QueryResult } from '../real/connection.js';
import { RealSession } from '../real/real-session.js';
import type { RunningCluster } from '../real/running-cluster.js';
import { refusalError } from '../refusal-error.js';
import { isTemplate, TEMPLATE } from '../sql/create-database.js';
import { rewrite, type Statement } from '../sql/rewrite.js';
import { literal, tokensOf } from '../sql/tokens.js';
import { errorFields, type ErrorFields } from '../wire.js';
import { ServerError } from './script.js';

const SKIPPED: QueryResult = { columns: [], rows: [], error: undefined };
/** The statements that may be tried again, and therefore need a savepoint within a transaction. */
const RETRIED = /^(grant|revoke)\b|^(alter|comment\s+on)\s+database\b|^alter\b[^]*\bowner\s+to\b/i;
/** Captures the kind, the name and the state in the server's message `role "app" does not exist`. */
const MISSING_OR_DUPLICATE = /^(role|database) "(.*)" (does not exist|already exists)$/;
/** The statements that only choose an owner, such as `ALTER TABLE items OWNER TO app`. */
const SETS_OWNER = /^alter\b[^]*\bowner\s+to\b|^SET SESSION AUTHORIZATION '/i;
const SETS_PRIVILEGES = /^(GRANT|REVOKE|ALTER DEFAULT) /;

/** The errors that psql reports and passes over when it restores a dump, and that leave its schema and rows complete. */
const HARMLESS_IN_DUMP: readonly (readonly [statement: RegExp, code: RegExp])[] = [
  // The object exists already.
  [/^CREATE (ROLE|DATABASE|SCHEMA) /, /^(42710|42P04|42P06)$/],
  // With --clean, a dump first drops everything.
  [/^DROP |^ALTER TABLE .* DROP /, /^(42P01|42704|42883|3F000)$/],
  // The settings and statistics of newer versions.
  [/^SET \w+ = /, /^42704$/],
  [/^SELECT \* FROM pg_catalog\.pg_restore_\w+_stats\(/, /^42883$/],
];
/** The statements of a dump that would remove what the service needs, such as `DROP ROLE postgres`. */
const SKIPPED_IN_DUMP =
  /^(DROP (DATABASE|ROLE) |UPDATE pg_catalog\.pg_database |(ALTER|REVOKE .* ON) DATABASE template1\b)/;
/** The privileges of versions 16 and 17, as in `GRANT SELECT,MAINTAIN …` and `GRANT a TO b WITH INHERIT TRUE`. */
const NEWER_GRANT = /\bMAINTAIN,|,MAINTAIN\b|(, | WITH )(INHERIT|SET) (TRUE|FALSE)/g;

/** The cluster and the options with which scripts run. */
export interface InitContext {
  readonly cluster: RunningCluster;
  /** The option `database`. */
  readonly declared: string | undefined;
  readonly user: string;
  /** The folder of the scenario. */
  readonly base: string;
  readonly env: Readonly<Record<string, string>>;
  /** Returns the seed of the random functions in the next session. */
  readonly nextSeed: () => number;
}

/** A connection of a script. */
export class InitSession {
  readonly database: string;
  private readonly real: RealSession;

  /** @param name defaults to the main database */
  constructor(
    private readonly context: InitContext,
    name: string | undefined,
    readonly user: string,
    at: Location,
  ) {
    const { cluster, declared, nextSeed } = context;
    this.database = name ?? mainDatabase(cluster.databases(), declared);
    if (isTemplate(this.database)) cluster.provideTemplate();
    else if (!cluster.databases().includes(this.database)) this.provideDatabase(this.database);
    const database = isTemplate(this.database) ? TEMPLATE : this.database;
    const real = cluster.open(
      { database, user: cluster.role(user) ? user : SUPERUSER, client_encoding: 'UTF8' },
      0,
      nextSeed(),
    );
    if (!(real instanceof RealSession)) throw new ServerError(at, errorFields(real.greeting.at(-1)!.body)['M']!);
    this.real = real;
  }

  /**
   * Runs the statements of a query up to the first error, and returns the last result.
   * @throws UsageError if one cannot be simulated
   */
  run(query: SourceText, isDump = false, copyData?: () => string): QueryResult {
    const { cluster } = this.context;
    const { real } = this;
    let last = SKIPPED;
    for (const given of rewrite(query.text).statements) {
      if (isDump && SKIPPED_IN_DUMP.test(given.text)) continue;
      if (given.createsDatabase) cluster.provideTemplate();
      const hasSavepoint = real.connection.status === 'T' && (isDump || RETRIED.test(given.text)) && !given.effect;
      if (hasSavepoint) real.connection.rows('savepoint splitbrain');
      const statement = new Inspector(() => real).withVirtualConstants(permitted(given), real);
      const result = cluster.runAlone(real, statement, copyData);
      if ('refusal' in result) throw refusalError(locationText(query.file, query.line), result.refusal, given);
      if (hasSavepoint) real.connection.rows(`${result.error ? 'rollback to splitbrain; ' : ''}release splitbrain`);
      const text =
        result.error && real.connection.status !== 'E' ? this.remedy(given.text, result.error, isDump) : undefined;
      last = text === undefined ? result : this.run({ ...query, text }, isDump);
      if (last.error !== undefined) break;
    }
    return last;
  }

  get isInTransaction(): boolean {
    return this.real.connection.status !== 'I';
  }

  /** @throws UsageError if a transaction is open */
  close(file: string): void {
    if (this.isInTransaction)
      throw new UsageError('postgres', `${shownPath(file)} ends inside a transaction`, 'add COMMIT');
    this.context.cluster.close(this.real);
  }

  /** Returns the SQL to run in place of a statement that has failed, or undefined if the error stands. */
  private remedy(sql: string, { C: code = '', M: problem = '' }: ErrorFields, isDump: boolean): string | undefined {
    const { cluster } = this.context;
    const [, kind, name = '', state] = MISSING_OR_DUPLICATE.exec(problem) ?? [];
    if (state === 'does not exist' && !/^drop\b/i.test(sql)) {
      if (kind === 'database') return this.provideDatabase(name) ? sql : undefined;
      if (SETS_OWNER.test(sql)) return '';
      if (!isDump) return undefined;
      cluster.createPlaceholderRole(this.real, name);
      return sql;
    }
    if (state === 'already exists' && kind === 'role' && /^create\s/i.test(sql) && cluster.role(name) === undefined) {
      // The role is a placeholder, so it gets the attributes that the statement would have given it.
      const [, noun, role] = tokensOf(sql);
      const alter = `alter role ${sql.slice(role!.start, role!.end)}`;
      return `${alter} connection limit -1 ${noun!.value === 'user' ? 'login' : ''}; ${alter}${sql.slice(role!.end)}`;
    }
    if (!isDump) return undefined;
    if (SETS_PRIVILEGES.test(sql) && sql.search(NEWER_GRANT) >= 0) return sql.replace(NEWER_GRANT, '');
    return HARMLESS_IN_DUMP.some(([statement, codes]) => statement.test(sql) && codes.test(code)) ? '' : undefined;
  }

  /** A script can rely on `postgres`, and on the main database, whose name the scenario may have left open. */
  private provideDatabase(name: string): boolean {
    const { cluster, declared } = this.context;
    const databases = cluster.databases();
    if (databases.includes(name)) return false;
    if (name === DATABASE) cluster.createDatabase(name);
    else if (declared === undefined && databases[0] === DATABASE) cluster.renameDatabase(DATABASE, name);
    else return false;
    return true;
  }
}

/**
 * A script has the server to itself, so it can drop a database, and never waits for a lock. A routine that it defines is
 * refused only when called.
 */
function permitted(statement: Statement): Statement {
  const { refusal, rewritten } = statement;
  if (refusal === undefined) return statement;
  if (statement.command === 'drop' || (statement.command === 'do' && refusal.isTimeout === true))
    return { ...statement, refusal: undefined };
  const tokens = tokensOf(rewritten);
  const after = (word: string) => tokens.filter((_, i) => tokens[i - 1]?.value === word);
  const body = after('as').find(({ kind }) => kind === 'string');
  const language = after('language').find(({ value }) => value === 'sql' || value === 'plpgsql')?.value;
  if (statement.command !== 'create' || body === undefined || language === undefined) return statement;
  const call = `pg_catalog.splitbrain_refuse(${literal(refusal.what)});`;
  const stub = literal(language === 'sql' ? `select ${call} ${body.value}` : `begin perform ${call} end`);
  return {
    ...statement,
    refusal: undefined,
    rewritten: rewritten.slice(0, body.start) + stub + rewritten.slice(body.end),
  };
}
