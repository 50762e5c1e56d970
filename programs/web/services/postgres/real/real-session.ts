import { join } from 'node:path';
import type { Micros } from '../../../../../engine/time.js';
import { normalized, SETTING_NAMES, VIRTUAL_SETTINGS, type SettingValues } from '../sql/virtual-settings.js';
import type { BackendSignal, RealCluster } from './cluster.js';
import type { RealConnection } from './connection.js';
import { StateFile } from './state-file.js';

const READ_SETTINGS = SETTING_NAMES.map((name) => `pg_catalog.splitbrain_real_current_setting('splitbrain.${name}')`);

/** A real connection to the programs' database, whose time functions and random functions follow the simulation. */
export class RealSession {
  /** The virtual settings with which the session started, from its parameters, its role and its database. */
  readonly settings: SettingValues;
  private readonly file: StateFile;
  /** In microseconds since 1970. */
  transactionStart: Micros;
  private statementStart: Micros;
  private wakes = 0;
  private statements = 0;
  /** 1 at the commit gate, 2 while the backend waits there for a standby, and otherwise 0. */
  private commitState = 0;

  /**
   * @param number the result of `pg_backend_pid()`
   * @param seed the seed of `random()`, from 0 to 1
   */
  constructor(
    private readonly cluster: RealCluster,
    readonly connection: RealConnection,
    readonly number: number,
    seed: number,
    private readonly startedAt: Micros,
  ) {
    this.transactionStart = this.statementStart = startedAt;
    this.file = new StateFile(join(cluster.data.path, 'splitbrain', String(connection.pid)));
    this.write();
    const [values] = connection.rows(`select ${READ_SETTINGS.join(', ')}, pg_catalog.setseed(${seed})`);
    this.settings = Object.fromEntries(
      SETTING_NAMES.map((name, i) => [name, normalized(name, values![i]!) ?? VIRTUAL_SETTINGS[name]]),
    ) as SettingValues;
  }

  /** @param now microseconds since 1970 */
  beginStatement(now: Micros, isNewTransaction: boolean): void {
    this.statementStart = now;
    if (isNewTransaction) this.transactionStart = now;
    this.statements++;
    this.write();
  }

  /** Makes the current statement the start of the next transaction. It takes effect with the next statement. */
  chainTransaction(): void {
    this.transactionStart = this.statementStart;
  }

  signal(name: BackendSignal): void {
    this.cluster.signal(name, this.connection.pid);
  }

  /** Tells `pg_stat_activity` whether the backend is at the commit gate, and whether it waits there for a standby. */
  showCommitting(isCommitting: boolean, awaitsStandby = false): void {
    this.commitState = Number(isCommitting) + Number(awaitsStandby);
    this.write();
  }

  /** Ends a call of `pg_sleep`. */
  wake(): void {
    this.wakes++;
    this.write();
  }

  /** Call this when the backend has exited. Its file stays, because a transaction's view of the sessions is a snapshot. */
  dispose(): void {
    this.file.close();
  }

  private write(): void {
    this.file.write(
      this.number,
      this.transactionStart,
      this.statementStart,
      this.wakes,
      this.statements,
      this.startedAt,
      this.commitState,
    );
  }
}
