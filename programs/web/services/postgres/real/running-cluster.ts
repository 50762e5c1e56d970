import { readdirSync, unlinkSync } from 'node:fs';
import { join } from 'node:path';
import type { Micros } from '../../../../../engine/time.js';
import { outsideProcess } from '../../../../javascript/process/simulated-process.js';
import { isTemplate, TEMPLATE } from '../sql/create-database.js';
import { refusalOfObject, type Refusal } from '../sql/refusals.js';
import type { Statement } from '../sql/rewrite.js';
import { literal, quotedName } from '../sql/tokens.js';
import { catalogChanges, MONITOR_DATABASE, SUPERUSER } from './catalog.js';
import type { RealCluster } from './cluster.js';
import { acknowledgeCommits, awaitGate, GATE_SETTINGS, NO_GATE } from './commit-gate.js';
import type { QueryResult, RealConnection } from './connection.js';
import { NOTICE } from './notices.js';
import { RealSession } from './real-session.js';
import { IS_REPLICATED, REPLICATION_CATALOG } from './replication-catalog.js';
import { StateFile } from './state-file.js';
import { waitUntil } from './wait.js';

/** A standby replays only when the simulation wakes it, and leaves its conflicts to the simulation. */
const REPLICATION_SETTINGS = {
  wal_keep_size: '10GB',
  max_standby_archive_delay: -1,
  wal_retrieve_retry_interval: '1s',
};
/** A program can lock a shared catalog, and nothing else would end the monitor's wait for it. */
const MONITOR_SETTINGS = { ...NO_GATE, lock_timeout: '10s', default_transaction_read_only: 'off' };
const ON_PRIMARY = 'where not pg_is_in_recovery()';

export interface ClusterOptions {
  /** True if the commits of programs stop at the gate. */
  readonly hasGate?: boolean;
  /** The real server's limit, which includes splitbrain's own connections. */
  readonly maxConnections?: number | undefined;
  /** The default of `synchronous_commit`, for a server that replicates. */
  readonly synchronousCommit?: string | undefined;
}

/** A cluster from its start until it stops or crashes. */
export class RunningCluster {
  /** The connection that asks about locks. */
  readonly monitor: RealConnection;
  hasEnded = false;
  private readonly clock: StateFile;
  private readonly files: StateFile[] = [];
  private readonly sessions = new Set<RealSession>();
  private readonly startedAt: Micros;
  /** The last result of `clock_timestamp()`, and the time on the node's clock at that call. */
  private lastReading = { value: -Infinity, at: -Infinity };

  /** @param nodeWall returns the node's virtual time, in microseconds since 1970 */
  constructor(
    readonly cluster: RealCluster,
    private readonly nodeWall: () => Micros,
    readonly options: ClusterOptions = {},
  ) {
    const { hasGate = false, maxConnections, synchronousCommit } = options;
    cluster.start({
      ...(hasGate && GATE_SETTINGS),
      ...(synchronousCommit && { ...REPLICATION_SETTINGS, 'splitbrain.synchronous_commit': synchronousCommit }),
      ...(maxConnections !== undefined && { max_connections: maxConnections }),
    });
    this.startedAt = nodeWall();
    this.monitor = cluster.connect({ user: SUPERUSER, database: MONITOR_DATABASE, ...MONITOR_SETTINGS });
    this.monitor.block();
    if (hasGate) awaitGate(this.monitor);
    this.clock = this.stateFile('clock');
    this.updateClock();
  }

  get hasOpenTransaction(): boolean {
    const sql = `select from pg_stat_get_activity(null) where xact_start is not null and pid <> ${this.monitor.pid}`;
    return this.monitor.rows(sql).length > 0;
  }

  /** Creates a file that lasts until the server ends. */
  stateFile(name: string): StateFile {
    const file = new StateFile(join(this.cluster.data.path, 'splitbrain', name));
    this.files.push(file);
    return file;
  }

  /** Flushes the write-ahead log with a commit, unless the server is a standby. */
  flushLog(): void {
    this.monitor.rows(`select pg_logical_emit_message(true, '', '') ${ON_PRIMARY}`);
  }

  /** Makes all sessions read the configuration files before their next statement. */
  reloadConfiguration(): void {
    const [before] = this.monitor.rows('select pg_conf_load_time(), pg_reload_conf()')[0]!;
    waitUntil('reload its configuration', () => this.monitor.rows('select pg_conf_load_time()')[0]![0] !== before);
    // The postmaster may not have signalled all of them yet.
    for (const session of this.sessions) session.signal('HUP');
  }

  /** Returns the server's virtual time, in microseconds since 1970. */
  wall(): Micros {
    return this.nodeWall() + this.lead();
  }

  /** Each call of `clock_timestamp()` takes a microsecond, so the server's clock can be ahead of the node's for a moment. */
  lead(): Micros {
    const [now, { value, at }] = [this.nodeWall(), this.lastReading];
    return now < at ? 0 : Math.max(0, value + 1 - now);
  }

  noteClockReading(value: Micros): void {
    this.lastReading = { value, at: this.nodeWall() };
  }

  /** Lets all backends through that are at the commit gate. */
  acknowledgeCommits(): void {
    acknowledgeCommits(this.cluster, this.monitor, 'so far');
  }

  /** Makes `clock_timestamp()` return the current virtual time. */
  updateClock(): void {
    this.clock.write(this.wall(), this.startedAt, this.monitor.pid);
  }

  /** Returns the names of the databases that accept sessions, oldest first and without the templates. */
  databases(): string[] {
    const rows = this.monitor.rows('select datname from pg_database where datallowconn order by oid');
    return rows.map(([name]) => name!).filter((name) => !isTemplate(name));
  }

  /** Creates the template if it does not exist. Most clusters need none, and its files would slow down each reset. */
  provideTemplate(): void {
    if (this.monitor.rows(`select from pg_database where datname = '${TEMPLATE}'`).length > 0) return;
    this.monitor.rows(`create database ${TEMPLATE} is_template true`);
    const connection = this.cluster.connect({ user: SUPERUSER, database: TEMPLATE, ...NO_GATE });
    connection.rows(catalogChanges(this.cluster.binaries.version, false));
    if (this.monitor.rows(IS_REPLICATED).length > 0) connection.rows(REPLICATION_CATALOG);
    connection.close();
  }

  createDatabase(name: string): void {
    this.provideTemplate();
    this.monitor.rows(`create database ${quotedName(name)} template ${TEMPLATE}`);
  }

  /** Unlike `ALTER DATABASE`, this works while the database has sessions. */
  renameDatabase(from: string, to: string): void {
    this.monitor.rows(`update pg_database set datname = ${literal(to)} where datname = ${literal(from)}`);
  }

  /** Returns undefined if there is no such role, or if it only stands in for one that a dump has named. */
  role(name: string): { readonly hasPassword: boolean } | undefined {
    if (name === SUPERUSER) return { hasPassword: false };
    const [row] = this.monitor.rows(`select rolpassword is not null from pg_authid
      where rolname = ${literal(name)} and (rolcanlogin or rolconnlimit <> 0)`);
    return row && { hasPassword: row[0] === 't' };
  }

  /** Creates a role that privileges and policies can name, and that `role` does not report. */
  createPlaceholderRole(session: RealSession, name: string): void {
    session.connection.rows(`create role ${quotedName(name)} nologin connection limit 0`);
  }

  /** Opens a session, or returns the connection if the server has refused it. */
  open(parameters: Readonly<Record<string, string>>, number: number, seed: number): RealSession | RealConnection {
    const connection = this.cluster.connect(parameters);
    if (connection.hasEnded) return connection;
    const session = new RealSession(this.cluster, connection, number, seed, this.wall());
    this.sessions.add(session);
    return session;
  }

  /** Opens a session for `runAlone`. */
  openOwn(parameters: Readonly<Record<string, string>>, seed = 0): RealSession {
    const session = this.open({ user: SUPERUSER, ...NO_GATE, ...parameters }, 0, seed);
    if (session instanceof RealSession) return session;
    throw this.cluster.failure('PostgreSQL refused a connection');
  }

  /** Runs a statement while all other sessions stand still. It takes no virtual time, even if it calls `pg_sleep`. */
  runAlone(
    session: RealSession,
    statement: Statement,
    copyData?: () => string,
  ): QueryResult | { readonly refusal: Refusal } {
    let { refusal } = statement;
    if (refusal !== undefined) return { refusal };
    this.updateClock();
    session.beginStatement(this.wall(), true);
    const result = session.connection.query(
      statement.rewritten,
      ({ C: code, M: text }) => {
        if (code === NOTICE.sleep) session.wake();
        else if (code === NOTICE.clock) this.noteClockReading(Number(text));
        else if (code === NOTICE.refusal) refusal ??= refusalOfObject(text!);
      },
      copyData,
    );
    return refusal === undefined ? result : { refusal };
  }

  /** Ends an idle session. */
  close(session: RealSession): void {
    session.connection.close();
    this.forget(session);
  }

  /** Call this when a session's backend has exited. */
  forget(session: RealSession): void {
    if (this.sessions.delete(session)) session.dispose();
  }

  /**
   * Ends the server. A crash first flushes the write-ahead log, because the real moments of background flushes would
   * otherwise decide which sequence values and transaction ids survive. With `discard`, the files are not used again.
   */
  end(how: 'stop' | 'crash' | 'discard'): void {
    this.hasEnded = true;
    if (how === 'crash' && !this.monitor.hasEnded) this.flushLog();
    const open = [...this.sessions].filter(({ number, connection }) => number > 0 && !connection.hasEnded);
    if (how === 'stop' && this.options.hasGate === true && open.length > 0) {
      // Without the signal, a procedure that is at the gate would continue.
      for (const session of open) session.signal('TERM');
      if (this.monitor.rows(`select ${ON_PRIMARY}`).length > 0)
        acknowledgeCommits(this.cluster, this.monitor, 'for ever');
    }
    this.cluster.end(how === 'stop' ? 'stop' : 'crash');
    for (const session of this.sessions) this.forget(session);
    for (const file of this.files) file.close();
    const folder = join(this.cluster.data.path, 'splitbrain');
    outsideProcess(() => readdirSync(folder).forEach((name) => unlinkSync(join(folder, name))));
  }
}
