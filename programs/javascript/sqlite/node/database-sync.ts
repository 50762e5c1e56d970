import { types } from 'node:util';
import { nodeError } from '../../globals/node-error.js';
import type { SimulatedProcess } from '../../process/simulated-process.js';
import { OPEN } from '../c-api.js';
import { Connection, EXTENSION_ADVICE, type ConnectionOptions } from '../connection.js';
import { Statement } from '../statement.js';
import { defineAggregate, defineFunction, type Signature } from '../user-functions.js';
import {
  checked,
  formatOf,
  invalidState,
  optionReader,
  toDatabasePath,
  toError,
  wrongType,
  type OptionReader,
} from './arguments.js';
import { STATEMENT_DEFAULTS, statementSettings, StatementSync, type StatementSettings } from './statement-sync.js';

const SKIP_ADVICE = 'skip this call in simulations';

/** Returns the connection of a database, which must be open. */
export let connectionOf: (database: Database) => Connection;

/** The `DatabaseSync` class of `node:sqlite`. Each process has a subclass that passes the process. */
export class Database {
  readonly #process: SimulatedProcess;
  readonly #path: string;
  readonly #options: ConnectionOptions;
  readonly #settings: StatementSettings;
  readonly #allowsExtensions: boolean;
  #connection: Connection | null = null;

  static {
    connectionOf = (database) => database.#opened();
  }

  constructor(process: SimulatedProcess, path: unknown, options: unknown) {
    this.#process = process;
    this.#path = toDatabasePath(path, 'path');
    const option = optionReader(options);
    const allowsQuotedStrings = option('enableDoubleQuotedStringLiterals', 'a boolean') ?? false;
    this.#options = {
      flags: OPEN.uri | (option('readOnly', 'a boolean') === true ? OPEN.readOnly : OPEN.readWrite | OPEN.create),
      busyTimeoutMs: option('timeout', 'an integer') ?? 0,
      switches: {
        foreignKeys: option('enableForeignKeyConstraints', 'a boolean') ?? true,
        defensive: option('defensive', 'a boolean') ?? true,
        quotedStringsInDml: allowsQuotedStrings,
        quotedStringsInDdl: allowsQuotedStrings,
      },
      toError,
    };
    this.#settings = statementSettings(option, STATEMENT_DEFAULTS);
    this.#allowsExtensions = option('allowExtension', 'a boolean') ?? false;
    if (option('limits', 'an object') !== undefined) this.#refuse('limits', SKIP_ADVICE);
    Object.defineProperty(this, Symbol.for('sqlite-type'), { value: 'node:sqlite', enumerable: true });
    if (option('open', 'a boolean') !== false) this.#connection = new Connection(process, this.#path, this.#options);
  }

  get isOpen(): boolean {
    return this.#connection !== null;
  }

  get isTransaction(): boolean {
    return this.#opened().isInTransaction;
  }

  get limits(): never {
    return this.#refuse('limits', SKIP_ADVICE);
  }

  open(): void {
    if (this.#connection !== null) throw invalidState('database is already open');
    this.#connection = new Connection(this.#process, this.#path, this.#options);
  }

  close(): void {
    this.#idle('closed').close();
    this.#connection = null;
  }

  [Symbol.dispose](): void {
    if (this.#connection !== null) this.close();
  }

  prepare(sql: unknown, options?: unknown): StatementSync {
    this.#opened();
    const text = checked(sql, 'sql', 'a string');
    const settings = statementSettings(optionReader(options), this.#settings);
    const [compiled] = this.#opened().prepare(text);
    if (compiled === null) throw nodeError(TypeError, 'ERR_INVALID_ARG_VALUE', 'The SQL query contains no statements.');
    return new StatementSync(compiled, settings);
  }

  exec(sql: unknown): void {
    this.#opened().execute(checked(sql, 'sql', 'a string'));
  }

  location(schema: unknown = 'main'): string | null {
    return this.#opened().fileOf(checked(schema, 'dbName', 'a string')) || null;
  }

  function(name: unknown, ...rest: unknown[]): void {
    this.#opened();
    const text = checked(name, 'name', 'a string');
    const option = optionReader(rest.length > 1 ? rest[0] : undefined);
    const body = checked(rest.length > 1 ? rest[1] : rest[0], 'function', 'a function');
    const signature = signatureOf(text, body.length, option);
    defineFunction(this.#opened(), signature, body);
  }

  aggregate(name: unknown, options: unknown): void {
    this.#opened();
    const option = optionReader(options);
    const { start, step: given, result } = checked(options, 'options', 'an object');
    if (start === undefined) throw wrongType('options.start', 'a function or a primitive value');
    const step = checked(given, 'options.step', 'a function');
    const inverse = option('inverse', 'a function');
    const signature = signatureOf(String(name), Math.max(step.length, inverse?.length ?? 0, 1) - 1, option);
    const finish = typeof result === 'function' ? option('result', 'a function') : undefined;
    defineAggregate(this.#opened(), signature, { start, step, inverse, result: finish });
  }

  serialize(schema: unknown = 'main'): Uint8Array {
    const connection = this.#opened();
    const content = connection.serialize(checked(schema, 'dbName', 'a string'));
    if (content === null) throw connection.lastError();
    return new Uint8Array(content);
  }

  deserialize(buffer: unknown, options?: unknown): void {
    this.#opened();
    const content = checked(buffer, 'buffer', 'a Uint8Array');
    if (content.length === 0)
      throw nodeError(TypeError, 'ERR_INVALID_ARG_VALUE', 'The "buffer" argument must not be empty.');
    const schema = optionReader(options)('dbName', 'a string') ?? 'main';
    const connection = this.#idle('deserialized');
    for (const dependent of connection.dependents) if (dependent instanceof Statement) dependent.finalize();
    connection.deserialize(schema, content, false);
  }

  enableDefensive(isActive: unknown): void {
    this.#opened().set('defensive', checked(isActive, 'active', 'a boolean'));
  }

  enableLoadExtension(isAllowed: unknown): void {
    if (checked(isAllowed, 'allow', 'a boolean') && !this.#allowsExtensions)
      throw invalidState('Cannot enable extension loading because it was disabled at database creation.');
  }

  loadExtension(): never {
    return this.#refuse('loadExtension', EXTENSION_ADVICE);
  }

  createTagStore(): never {
    return this.#refuse('createTagStore', 'use prepare');
  }

  createSession(): never {
    return this.#refuse('createSession', SKIP_ADVICE);
  }

  applyChangeset(): never {
    return this.#refuse('applyChangeset', SKIP_ADVICE);
  }

  createModule(): never {
    return this.#refuse('createModule', SKIP_ADVICE);
  }

  setAuthorizer(): never {
    return this.#refuse('setAuthorizer', SKIP_ADVICE);
  }

  #opened(): Connection {
    if (this.#connection === null) throw invalidState('database is not open');
    return this.#connection;
  }

  #idle(action: 'closed' | 'deserialized'): Connection {
    const connection = this.#opened();
    if ([...connection.dependents].some((one) => one instanceof Statement && one.isStepping))
      throw invalidState(`database cannot be ${action} while in a callback`);
    return connection;
  }

  #refuse(member: string, advice: string): never {
    throw this.#process.refuse(`DatabaseSync.${member} of node:sqlite`, advice);
  }
}

function signatureOf(name: string, arity: number, option: OptionReader): Signature {
  return {
    name,
    format: formatOf(option('useBigIntArguments', 'a boolean') ?? false),
    arity: option('varargs', 'a boolean') === true ? -1 : arity,
    isDeterministic: option('deterministic', 'a boolean') ?? false,
    isDirectOnly: option('directOnly', 'a boolean') ?? false,
    reject(result) {
      if (typeof result === 'bigint') return 'BigInt value is too large for SQLite';
      if (types.isPromise(result)) return 'Asynchronous user-defined functions are not supported';
      return 'Returned JavaScript value cannot be converted to a SQLite value';
    },
  };
}
