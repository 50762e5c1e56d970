import { UsageError } from '../../../engine/errors.js';
import type { Micros } from '../../../engine/time.js';
import { shownPath } from '../../javascript/process/call-site.js';
import type { SimulatedProcess } from '../../javascript/process/simulated-process.js';
import type { BoundProgram, Preparation } from '../../startable-program.js';
import { defineService } from '../service.js';
import { Database, type DatabaseSetup } from './database.js';
import { initFiles, isProgramFile, runSqlFiles, summaryOf } from './init.js';
import { engineInvariants, QueryChecks } from './invariants.js';
import { POSTGRES_PROTOCOL } from './labels.js';
import { optionsSchema, type PostgresOptions } from './options.js';
import { DATABASE, SUPERUSER } from './real/catalog.js';
import { emptySnapshot } from './real/cluster-pool.js';
import type { Snapshot } from './real/data-directory.js';
import { PostgresServer } from './server.js';

const DEFAULT_PORT = 5432;
const FAR_FUTURE: Micros = 1e15;

/**
 * Returns a program that runs the installed PostgreSQL server in lockstep with the simulation, for use in
 * `definePrograms`, as in `programs: { db: postgres({ init: './schema.sql' }) }`. The server is a private one, in a
 * temporary folder, and it starts with the first run.
 *
 * @throws UsageError if an option is invalid
 * @function
 */
export const postgres = defineService<PostgresOptions>({
  name: 'postgres',
  options: optionsSchema,
  wireFormat: POSTGRES_PROTOCOL,
  bind({ init = [], invariants = [], port = DEFAULT_PORT, maxConnections }, resolve): BoundProgram {
    const files = [init].flat().flatMap((path) => initFiles(resolve(path)));
    /** The initial states. A migration program can depend on its environment and on the node's name. */
    const snapshots = new Map<string, Snapshot>();
    const byNode = new Map<string, DatabaseSetup>();
    let started: QueryChecks | undefined;
    return {
      inputs: files,
      invariants: engineInvariants(invariants, () => {
        const checks = started;
        started = undefined;
        return checks;
      }),
      prepare(preparation) {
        const { node, env } = preparation;
        const key = files.some(isProgramFile) ? JSON.stringify([node, env]) : '';
        if (!snapshots.has(key)) snapshots.set(key, initialState(files, port, preparation));
        const initial = snapshots.get(key)!;
        byNode.set(node, { initial, schema: summaryOf(initial), maxConnections });
      },
      start(process) {
        const { name, machine } = process.host;
        // A run ends as soon as no event is pending, but a final query may compare times with the planned end.
        if (invariants.some(({ when }) => when === 'end')) machine.after(FAR_FUTURE, () => {});
        started = serve(process, port, {
          ...byNode.get(name)!,
          checks: new QueryChecks(invariants, name),
        }).checks;
      },
    };
  },
});

/** @param setup applies only to the node's first start in a run */
function serve(process: SimulatedProcess, port: number, setup: DatabaseSetup): DatabaseSetup {
  const database = process.host.device(Database);
  if (process.host.starts === 1) database.install(setup);
  new PostgresServer(process, database).listen(port);
  return database.setup;
}

function initialState(files: readonly string[], port: number, preparation: Preparation): Snapshot {
  let snapshot = emptySnapshot();
  for (let first = 0; first < files.length;) {
    const rest = files.slice(first);
    const sqlCount = rest.some(isProgramFile) ? rest.findIndex(isProgramFile) : rest.length;
    snapshot =
      sqlCount > 0
        ? runSqlFiles(snapshot, rest.slice(0, sqlCount), first)
        : migrate(snapshot, rest[0]!, port, preparation);
    first += Math.max(1, sqlCount);
  }
  return snapshot;
}

/** Runs a migration program in a simulation of its own, so that it sees the same time and randomness in every thread. */
function migrate(initial: Snapshot, file: string, port: number, { node, simulate }: Preparation): Snapshot {
  let result: Snapshot | undefined;
  let database: Database | undefined;
  const schema = summaryOf(initial);
  const server = {
    name: 'postgres',
    start(process: SimulatedProcess) {
      serve(process, port, { initial, schema, keep: (snapshot) => (result = snapshot) });
      database = process.host.device(Database);
    },
  };
  const url = `postgres://${SUPERUSER}@${node}:${port}/${DATABASE}`;
  simulate(server, file, { DATABASE_URL: url, PGHOST: node, PGPORT: port, PGUSER: SUPERUSER });
  if (database!.sessionCount > 0) return result!;
  throw new UsageError(
    'postgres',
    `the init program ${shownPath(file)} never connected to ${node}`,
    `it must do its work when it is run with node, and connect to DATABASE_URL or to ${url}`,
  );
}
