import { types } from 'node:util';
import { nodeError } from '../../globals/node-error.js';
import { running } from '../../process/simulated-process.js';
import { RESULT } from '../c-api.js';
import { Statement } from '../statement.js';
import { isSqlValue } from '../values.js';
import { checked, formatOf, invalidState, type OptionReader } from './arguments.js';

const STATISTICS_ADVICE = 'skip profiling in simulations';

/** The settings that a statement inherits from its database, with their defaults. */
export const STATEMENT_DEFAULTS = {
  readBigInts: false,
  returnArrays: false,
  allowBareNamedParameters: true,
  allowUnknownNamedParameters: false,
};
export type StatementSettings = typeof STATEMENT_DEFAULTS;

export function statementSettings(option: OptionReader, inherited: StatementSettings): StatementSettings {
  const entries = Object.entries(inherited).map(([name, value]) => [name, option(name, 'a boolean') ?? value]);
  return Object.fromEntries(entries) as StatementSettings;
}

/** The `StatementSync` class of `node:sqlite`. */
export class StatementSync {
  readonly #compiled: Statement;
  readonly #settings: StatementSettings;
  /** The number of times that the statement has been started. An iterator is valid only until the next time. */
  #runCount = 0;

  constructor(compiled: Statement, settings: StatementSettings) {
    if (!(compiled instanceof Statement)) throw nodeError(Error, 'ERR_ILLEGAL_CONSTRUCTOR', 'Illegal constructor');
    [this.#compiled, this.#settings] = [compiled, settings];
  }

  get sourceSQL(): string {
    return this.#live().sql;
  }

  get expandedSQL(): string {
    return this.#live().expandedSql;
  }

  run(...args: unknown[]): object {
    return this.#execute(args, (compiled) => {
      const { c, handle } = compiled.connection;
      if (compiled.step()) compiled.finish();
      const integer = this.#settings.readBigInts ? BigInt : Number;
      return { changes: integer(c.changes64(handle)), lastInsertRowid: integer(c.last_insert_rowid(handle)) };
    });
  }

  get(...args: unknown[]): unknown {
    return this.#execute(args, (compiled) => {
      if (!compiled.step()) return undefined;
      const row = this.#row(compiled);
      // The commit of `INSERT … RETURNING` can fail after the first row.
      compiled.finish();
      return row;
    });
  }

  all(...args: unknown[]): unknown[] {
    return this.#execute(args, (compiled) => {
      const rows = [];
      while (compiled.step()) rows.push(this.#row(compiled));
      return rows;
    });
  }

  iterate(...args: unknown[]): Iterator<unknown> {
    this.#begin(args);
    const run = this.#runCount;
    let isDone = false;
    const result = (value: unknown): object => ({ __proto__: null, done: isDone, value });
    const methods = {
      __proto__: Iterator.prototype,
      next: () => {
        const compiled = this.#idle();
        if (isDone) return result(null);
        if (run !== this.#runCount) throw invalidState('iterator was invalidated');
        isDone = !compiled.step();
        return result(isDone ? null : this.#row(compiled));
      },
      return: () => {
        const compiled = this.#idle();
        if (run === this.#runCount) compiled.reset();
        isDone = true;
        return result(null);
      },
    };
    return Object.create(methods) as Iterator<unknown>;
  }

  columns(): object[] {
    return this.#live()
      .columns()
      .map(({ column, database, name, table, type }) => ({ __proto__: null, column, database, name, table, type }));
  }

  setAllowBareNamedParameters(value: unknown): void {
    this.#set('allowBareNamedParameters', value);
  }

  setAllowUnknownNamedParameters(value: unknown): void {
    this.#set('allowUnknownNamedParameters', value, 'enabled');
  }

  setReadBigInts(value: unknown): void {
    this.#set('readBigInts', value);
  }

  setReturnArrays(value: unknown): void {
    this.#set('returnArrays', value);
  }

  close(): void {
    this.#idle().finalize();
  }

  [Symbol.dispose](): void {
    if (!this.#compiled.isFinalized) this.close();
  }

  #set(setting: keyof StatementSettings, value: unknown, argumentName: string = setting): void {
    this.#live();
    this.#settings[setting] = checked(value, argumentName, 'a boolean');
  }

  stat(): never {
    throw running.process!.refuse('StatementSync.stat of node:sqlite', STATISTICS_ADVICE);
  }

  resetStats(): never {
    throw running.process!.refuse('StatementSync.resetStats of node:sqlite', STATISTICS_ADVICE);
  }

  #live(): Statement {
    if (this.#compiled.isFinalized) throw invalidState('statement has been finalized');
    return this.#compiled;
  }

  #idle(): Statement {
    if (this.#live().isStepping) throw invalidState('statement is already being executed');
    return this.#live();
  }

  #execute<T>(args: readonly unknown[], body: (compiled: Statement) => T): T {
    const compiled = this.#begin(args);
    try {
      return body(compiled);
    } finally {
      compiled.reset();
    }
  }

  /** Binds an optional object of named parameters, and then the values for the others. */
  #begin(args: readonly unknown[]): Statement {
    const hasNames = Object(args[0]) === args[0] && !ArrayBuffer.isView(args[0]) && !types.isAnyArrayBuffer(args[0]);
    // Getters run first, because one could close the statement.
    const named = hasNames ? Object.entries(args[0] as object) : [];
    const compiled = this.#idle();
    const { parameters } = compiled;
    this.#runCount++;
    compiled.reset();
    compiled.clearBindings();
    const indexes = hasNames ? indexesByName(parameters, this.#settings.allowBareNamedParameters) : undefined;
    for (const [name, value] of named) {
      const index = indexes!.get(name);
      if (index !== undefined) bind(compiled, index, value);
      else if (!this.#settings.allowUnknownNamedParameters) throw invalidState(`Unknown named parameter '${name}'`);
    }
    let next = 0;
    for (const value of args.slice(Number(hasNames))) {
      while (parameters[next]?.startsWith('?') === false) next++;
      bind(compiled, next++, value);
    }
    return compiled;
  }

  #row(compiled: Statement): unknown {
    const format = formatOf(this.#settings.readBigInts);
    if (this.#settings.returnArrays) return compiled.values(format);
    return compiled.assignRow(Object.create(null) as Record<string, unknown>, format);
  }
}

function indexesByName(parameters: readonly (string | null)[], allowsBareNames: boolean): Map<string, number> {
  const indexes = new Map<string, number>();
  for (const [index, name] of parameters.entries()) {
    if (name === null) continue;
    indexes.set(name, index);
    if (!allowsBareNames) continue;
    const bare = name.slice(1);
    const other = parameters[indexes.get(bare) ?? -1];
    if (other !== undefined)
      throw invalidState(
        `Cannot create bare named parameter '${bare}' because of conflicting names '${other}' and '${name}'.`,
      );
    indexes.set(bare, index);
  }
  return indexes;
}

/** Converts the values that `node:sqlite` accepts besides those of SQLite itself. */
function toSqlValue(given: unknown): unknown {
  if (typeof given === 'boolean') return BigInt(given);
  if (types.isAnyArrayBuffer(given)) return new Uint8Array(given);
  return given ?? null;
}

function bind(compiled: Statement, index: number, given: unknown): void {
  const value = toSqlValue(given);
  if (!isSqlValue(value)) {
    if (typeof value === 'bigint')
      throw nodeError(TypeError, 'ERR_INVALID_ARG_VALUE', 'BigInt value is too large to bind.');
    throw nodeError(
      TypeError,
      'ERR_INVALID_ARG_TYPE',
      `Provided value cannot be bound to SQLite parameter ${index + 1}.`,
    );
  }
  if (compiled.bind(index, value) !== RESULT.ok) throw compiled.connection.lastError();
}
