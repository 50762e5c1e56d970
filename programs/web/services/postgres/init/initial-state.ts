import { Buffer } from 'node:buffer';
import { assert } from '../../../../../base/errors.js';
import { US_PER_MS } from '../../../../../engine/time.js';
import { EPOCH_MS } from '../../../../system/host.js';
import { mainDatabase } from '../database-names.js';
import { readSchemaSummary, type SchemaSummary } from '../limits/schema-summary.js';
import { Observers } from '../observers.js';
import { DATABASE, SUPERUSER } from '../real/catalog.js';
import { acquireCluster, emptySnapshot, releaseCluster } from '../real/cluster-pool.js';
import type { Snapshot } from '../real/data-directory.js';
import { REPLICATION_CATALOG, REPLICATION_CONFIGURATION } from '../real/replication-catalog.js';
import { RunningCluster, type ClusterOptions } from '../real/running-cluster.js';
import { flushedLsn } from '../real/wal-files.js';
import { quotedName } from '../sql/tokens.js';
import { clientTools } from './client-tools.js';
import type { InitContext } from './init-session.js';
import { needsTransaction, upSection } from './migrations.js';
import { Psql } from './psql.js';
import { ScriptRun } from './run-script.js';
import { readScript } from './script.js';
import { restoreSettings, settingDifferences, type RecordedSettings } from './recorded-settings.js';

/** The step between the seeds of a file's sessions. It is irrational, so no seed of another file comes up. */
const SEED_STEP = Math.SQRT1_2;

/** The official image always has these, so a script with `set -u` may rely on them. */
const IMAGE_VARIABLES = { PGDATA: '/var/lib/postgresql/data', POSTGRES_PASSWORD: 'password' };

export interface InitialState {
  /** The files at the start of a run, and after the disk is wiped. */
  readonly initial: Snapshot;
  readonly schema: SchemaSummary;
  readonly databaseCount: number;
  /** The name of the main database. */
  readonly main: string;
  readonly hasMainSchema: boolean;
  /** Describes each setting that differs from that of a recording. */
  readonly settingDifferences: readonly string[];
}

export type InitOptions = Omit<InitContext, 'cluster' | 'nextSeed'>;

/** Scripts, and for the dump of a recording, the settings that follow it. */
interface FileStep {
  readonly files: readonly string[];
  readonly settings?: RecordedSettings | undefined;
}

const states = new WeakMap<Snapshot, InitialState>();
let replicating: Snapshot | undefined;

/** Returns the state before the first step, with the database and the user that Docker's entrypoint would create. */
export function firstSnapshot({ user, declared = user }: InitOptions, replicates: boolean): Snapshot {
  const empty = replicates ? (replicating ??= withReplication(emptySnapshot())) : emptySnapshot();
  if (user === SUPERUSER && declared === DATABASE) return empty;
  return changed(empty, (cluster) => {
    if (user !== SUPERUSER) cluster.monitor.rows(`create user ${quotedName(user)} superuser createdb createrole`);
    cluster.monitor.rows(`alter database ${DATABASE} owner to ${quotedName(user)}`);
    cluster.renameDatabase(DATABASE, declared);
  });
}

/**
 * Runs SQL files and shell scripts, each in sessions of its own, at the virtual time at which runs start.
 * @param step the position of the first file among all steps, which seeds its random functions
 * @throws UsageError with the file and the line, if a statement fails
 */
export function runFiles(
  before: Snapshot,
  { files, settings }: FileStep,
  step: number,
  options: InitOptions,
): Snapshot {
  return changed(before, (cluster) => {
    files.forEach((file, i) => {
      let sessions = 0;
      const nextSeed = (): number => 1 / (step + i + 1 + SEED_STEP * sessions++);
      const { declared, user } = options;
      const env = {
        ...IMAGE_VARIABLES,
        POSTGRES_DB: mainDatabase(cluster.databases(), declared),
        POSTGRES_USER: user,
        // The scenario's PGDATABASE is meant for its programs.
        ...Object.fromEntries(Object.entries(options.env).filter(([name]) => name !== 'PGDATABASE')),
        ...(declared !== undefined && { POSTGRES_DB: declared }),
        ...(user !== SUPERUSER && { POSTGRES_USER: user }),
      };
      runFile(file, { ...options, cluster, env, nextSeed });
    });
    if (settings !== undefined) restoreSettings(cluster, options.declared, settings);
  });
}

/** Describes a snapshot once for all runs, most of which then need no session of their own for it. */
export function stateOf(initial: Snapshot, declared: string | undefined, recorded?: RecordedSettings): InitialState {
  if (states.has(initial)) return states.get(initial)!;
  const cluster = acquireCluster(initial);
  const running = new RunningCluster(cluster, () => EPOCH_MS * US_PER_MS);
  try {
    const observers = new Observers(running);
    const { databases } = observers;
    const schema = readSchemaSummary(observers.all().map(({ connection }) => connection));
    assert(schema !== undefined, 'the catalog cannot be read');
    const main = mainDatabase(databases, declared);
    const state = {
      initial,
      schema,
      databaseCount: databases.length,
      main,
      hasMainSchema: observers.hasObjects(main),
      settingDifferences: recorded === undefined ? [] : settingDifferences(running, main, recorded),
    };
    states.set(initial, state);
    return state;
  } finally {
    running.end('discard');
    releaseCluster(cluster);
  }
}

/** Returns files from which standbys can start. Their last server must have had the settings of a primary. */
export function baseBackup(before: Snapshot, maxConnections: number): { initial: Snapshot; lsn: number } {
  let lsn = 0;
  const options = { hasGate: true, maxConnections, synchronousCommit: 'on' };
  const initial = changed(before, ({ monitor }) => (lsn = flushedLsn(monitor)), options);
  return { initial, lsn };
}

function withReplication(before: Snapshot): Snapshot {
  const file = '/postgresql.conf';
  const configuration = Buffer.concat([before.get(file)!, Buffer.from(REPLICATION_CONFIGURATION)]);
  return changed(new Map(before).set(file, configuration), (cluster) =>
    cluster.openOwn({ database: DATABASE }).connection.rows(REPLICATION_CATALOG),
  );
}

function runFile(file: string, context: InitContext): void {
  const script = readScript(file);
  if (file.endsWith('.sh')) return new ScriptRun(script, context, clientTools(context)).runToSuccess();
  const psql = new Psql(context, script);
  const isAtomic = needsTransaction(upSection(script.text));
  if (isAtomic) psql.send({ ...script, text: 'begin' });
  psql.run(script);
  if (isAtomic) psql.send({ ...script, text: 'commit' });
  psql.close();
}

function changed(before: Snapshot, change: (cluster: RunningCluster) => void, options?: ClusterOptions): Snapshot {
  const cluster = acquireCluster(before);
  try {
    const running = new RunningCluster(cluster, () => EPOCH_MS * US_PER_MS, options);
    try {
      change(running);
    } finally {
      running.end('stop');
    }
    return cluster.data.snapshot();
  } finally {
    releaseCluster(cluster);
  }
}
