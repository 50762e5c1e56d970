import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { assert, UsageError } from '../../../engine/errors.js';
import { US_PER_MS } from '../../../engine/time.js';
import { locationText, shownPath } from '../../javascript/process/call-site.js';
import { EPOCH_MS } from '../../system/process.js';
import { Inspector } from './inspector.js';
import { readSchemaSummary, type SchemaSummary } from './limits/schema-summary.js';
import { acquireCluster, releaseCluster } from './real/cluster-pool.js';
import type { Snapshot } from './real/data-directory.js';
import { RunningCluster } from './real/running-cluster.js';
import { refusalError } from './refusal-error.js';
import { rewrite } from './sql/rewrite.js';
import { readable } from './wire.js';

const PROGRAM = /\.[cm]?[jt]s$/;
/** The files that undo a migration, in the layouts of golang-migrate, Diesel and db-migrate. */
const UNDO = /(^|[/._-])down\.sql$/;
/** Recent versions of pg_dump write these commands of psql, which only restrict psql itself. */
const RESTRICT = /^\\(un)?restrict \w+$/gm;

const summaries = new WeakMap<Snapshot, SchemaSummary>();

export function isProgramFile(file: string): boolean {
  return PROGRAM.test(file);
}

/**
 * Returns the file itself, or the SQL files in a folder and its subfolders, in the order of their paths.
 * @throws UsageError if there are none
 */
export function initFiles(path: string): string[] {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) throw new UsageError('programs', `postgres: init: there is no file ${shownPath(path)}`);
  if (!stats.isDirectory()) return [path];
  const names = readdirSync(path, { recursive: true, encoding: 'utf8' }).filter(
    (name) => name.endsWith('.sql') && !UNDO.test(name),
  );
  if (names.length === 0) throw new UsageError('programs', `postgres: init: ${shownPath(path)} has no .sql files`);
  // Numbers compare by value, so that V2 comes before V10.
  const key = (name: string): string => name.replace(/\d+/g, (digits) => digits.padStart(20, '0'));
  return names.sort((a, b) => (key(a) < key(b) ? -1 : 1)).map((name) => join(path, name));
}

/**
 * Runs SQL files, each in a session of its own, at the virtual time at which runs start.
 * @param step the position of the first file among all steps, which seeds its random functions
 * @throws UsageError with the file and the line, if a statement fails
 */
export function runSqlFiles(before: Snapshot, files: readonly string[], step: number): Snapshot {
  const cluster = acquireCluster(before);
  try {
    const running = new RunningCluster(cluster, () => EPOCH_MS * US_PER_MS);
    try {
      files.forEach((file, i) => runSqlFile(running, file, 1 / (step + i + 1)));
    } finally {
      running.end('stop');
    }
    return cluster.data.snapshot();
  } finally {
    releaseCluster(cluster);
  }
}

/** Reads the summary once for all runs, most of which then need no session of their own for it. */
export function summaryOf(snapshot: Snapshot): SchemaSummary {
  if (summaries.has(snapshot)) return summaries.get(snapshot)!;
  const cluster = acquireCluster(snapshot);
  const running = new RunningCluster(cluster, () => EPOCH_MS * US_PER_MS);
  try {
    const summary = readSchemaSummary(running.openOwn({ role: 'none' }).connection);
    assert(summary !== undefined, 'the catalog cannot be read');
    summaries.set(snapshot, summary);
    return summary;
  } finally {
    running.end('discard');
    releaseCluster(cluster);
  }
}

function runSqlFile(cluster: RunningCluster, file: string, seed: number): void {
  const sql = readFileSync(file, 'latin1')
    .replace(/^\xef\xbb\xbf/, '')
    .replaceAll('\r\n', '\n')
    .replace(RESTRICT, '');
  const session = cluster.openOwn({ client_encoding: 'UTF8' }, seed);
  const inspector = new Inspector(() => session);
  const position = (offset: number): string => locationText(file, sql.slice(0, offset).split('\n').length);
  for (const statement of rewrite(sql).statements) {
    const { start, text } = statement;
    const result = cluster.runAlone(session, inspector.withVirtualConstants(statement, session));
    if ('refusal' in result) throw refusalError(position(start), result.refusal, statement);
    if (result.error === undefined) continue;
    const { M: problem, P: character = '1', H: hint } = result.error;
    throw new UsageError(
      'postgres',
      `${position(start + Number(character) - 1)}: ${readable(problem!)}`,
      adviceFor(text) ?? hint,
    );
  }
  if (session.connection.status !== 'I')
    throw new UsageError('postgres', `${shownPath(file)} ends inside a transaction`, 'add COMMIT');
  session.connection.close();
  cluster.forget(session);
}

function adviceFor(statement: string): string | undefined {
  if (statement.startsWith('\\')) return 'the commands of psql are not supported; list several files in init instead';
  return /^copy\b[^]*\bstdin\b/i.test(statement) ? 'use INSERT statements, which pg_dump can write too' : undefined;
}
