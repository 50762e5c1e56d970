import { z } from 'zod';
import { splitStatements, tokensOf } from './sql/tokens.js';

/** A SQL query that must return no rows. */
export interface SqlInvariant {
  /** The name under which a violation is reported. */
  readonly name: string;
  /** One read-only statement. It sees committed data, and a violation shows its first rows. */
  readonly query: string;
  /** With `commit`, the default, the query runs after each commit. With `end`, it runs once, when the run finishes. */
  readonly when?: 'commit' | 'end';
  /** The database in which the query runs. Default: each one that has its tables. */
  readonly database?: string;
}

/** The argument of `postgres`. */
export interface PostgresOptions {
  /**
   * The steps that create the state in which each run starts. Each is a SQL file, a dump, a Docker entrypoint script, a
   * folder of those, or a command such as `knex migrate:latest`. Paths are relative to `base`. Default: an empty database.
   */
  readonly init?: string | readonly string[];
  /** The name of the main database, like Docker's `POSTGRES_DB`. Default: `user`, or else the name that programs use. */
  readonly database?: string;
  /** The superuser who owns the main database and runs `init`, like Docker's `POSTGRES_USER`. Default: `postgres`. */
  readonly user?: string;
  /** The queries that must return no rows. */
  readonly invariants?: readonly SqlInvariant[];
  /** The number of connections that programs can have open, from 5 to 1000. Default: 100. */
  readonly maxConnections?: number;
  /** The port to listen on. Default 5432. */
  readonly port?: number;
}

const path = z.string('expected a path').min(1);
const identifier = z.string('expected a name of 1 to 63 characters').min(1).max(63);

const invariant = z.strictObject(
  {
    name: z.string('expected a name').min(1).describe('The name under which a violation is reported'),
    query: z
      .string('expected one SQL statement')
      .refine((sql) => splitStatements(tokensOf(sql)).length === 1)
      .describe('A query that must return no rows'),
    when: z
      .enum(['commit', 'end'], 'expected commit or end')
      .optional()
      .describe('Whether the query runs after each commit, or at the end of the run. Default: commit'),
    database: identifier.optional().describe('The database of the query. Default: each one that has its tables'),
  },
  'expected an object with a name and a query',
);

export const optionsSchema = z
  .strictObject({
    init: z
      .union([path, z.array(path)], 'expected a path or a list of paths')
      .optional()
      .describe('The SQL files, entrypoint scripts, folders or commands that create the initial state, in order'),
    database: identifier.optional().describe('The name of the main database, like POSTGRES_DB'),
    user: identifier.optional().describe('The superuser who owns the main database and runs init, like POSTGRES_USER'),
    invariants: z.array(invariant, 'expected a list').optional().describe('SQL queries that must return no rows'),
    maxConnections: z
      .int('expected an integer from 5 to 1000')
      .min(5)
      .max(1000)
      .optional()
      .describe('The number of connections that programs can have open. Default: 100'),
    port: z
      .int('expected an integer from 1 to 65535')
      .min(1)
      .max(65_535)
      .optional()
      .describe('The port to listen on. Default: 5432'),
  })
  .describe('The options of a real PostgreSQL server that runs in lockstep with the simulation');
