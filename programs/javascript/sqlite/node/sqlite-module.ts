import { realModule } from '../../built-ins/built-in-module.js';
import { refusedMembers } from '../../built-ins/module-copy.js';
import { durationOf } from '../../fs/task.js';
import { sharedObjects } from '../../globals/shared-objects.js';
import type { SimulatedProcess } from '../../process/simulated-process.js';
import { Backup } from '../backup.js';
import { OPEN } from '../c-api.js';
import { Connection } from '../connection.js';
import { invalidState, optionReader, toDatabasePath, toError, wrongType } from './arguments.js';
import { connectionOf, Database } from './database-sync.js';
import { StatementSync } from './statement-sync.js';

const BACKUP_PAGES_DEFAULT = 100;

/** Returns `node:sqlite`. SQLite is loaded when a database is opened. */
export function sqliteModule(process: SimulatedProcess): object {
  const DatabaseSync = class DatabaseSync extends sharedObjects.watch(Database) {
    constructor(path: unknown, options?: unknown) {
      super(process, path, options);
    }
  };
  return {
    Database: DatabaseSync,
    DatabaseSync,
    Statement: sharedObjects.watch(StatementSync),
    StatementSync,
    ...refusedMembers(process, 'sqlite', 'Session', 'skip sessions in simulations'),
    constants: { ...realModule<{ constants: object }>('sqlite').constants },
    backup: (source: unknown, path: unknown, options?: unknown) => backup(process, source, path, options),
  };
}

/** Each batch of pages is a task of the thread pool. The result is the number of pages. */
function backup(process: SimulatedProcess, database: unknown, path: unknown, options: unknown): Promise<number> {
  if (!(database instanceof Database)) throw wrongType('sourceDb', 'an object');
  const source = connectionOf(database);
  const file = toDatabasePath(path, 'destination');
  const option = optionReader(options);
  const rate = option('rate', 'an integer') ?? BACKUP_PAGES_DEFAULT;
  if (rate <= 0) throw wrongType('options.rate', 'a positive integer');
  const [from = 'main', to = 'main'] = [option('source', 'a string'), option('target', 'a string')];
  const report = option('progress', 'a function');
  const copy = async (): Promise<number> => {
    const flags = OPEN.readWrite | OPEN.create | OPEN.uri;
    const job = new Backup(
      source,
      from,
      new Connection(process, file, { flags, busyTimeoutMs: 0, switches: {}, toError }),
      to,
    );
    try {
      for (;;) {
        await new Promise<void>((resolve) => process.after(durationOf(process, 'write'), resolve, 'sqlite.backup'));
        if (!source.isOpen) throw invalidState('database is not open');
        const progress = job.transfer(rate);
        if (job.isDone) return progress.totalPages;
        if (progress.remainingPages > 0) report?.(progress);
      }
    } finally {
      job.finalize();
    }
  };
  return copy();
}
