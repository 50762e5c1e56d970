import { UsageError } from '../../../engine/errors.js';
import type { Micros } from '../../../engine/time.js';
import type { SimulatedProcess } from '../../javascript/process/simulated-process.js';
import type { BoundProgram, Preparation } from '../../startable-program.js';
import { defineService } from '../service.js';
import { Database, type DatabaseSetup } from './database.js';
import { firstSnapshot, runFiles, stateOf, type InitOptions } from './init/initial-state.js';
import { initSteps, type Step } from './init/steps.js';
import { engineInvariants, QueryChecks } from './invariants.js';
import { POSTGRES_PROTOCOL } from './labels.js';
import { optionsSchema, type PostgresOptions } from './options.js';
import { DATABASE, SUPERUSER } from './real/catalog.js';
import type { Snapshot } from './real/data-directory.js';
import { PostgresServer } from './server.js';
import { onWire, readable } from './wire.js';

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
  bind(
    { init = [], invariants = [], port = DEFAULT_PORT, maxConnections, database, user = SUPERUSER },
    resolve,
  ): BoundProgram {
    const { steps, inputs } = initSteps([init].flat(), resolve);
    const options = { declared: database && onWire(database), user: onWire(user), base: resolve('.') };
    /** The initial states. A step can depend on its environment, and a command also on the node's name. */
    const setups = new Map<string, DatabaseSetup>();
    const byNode = new Map<string, DatabaseSetup>();
    let started: QueryChecks | undefined;
    return {
      inputs,
      invariants: engineInvariants(invariants, () => {
        const checks = started;
        started = undefined;
        return checks;
      }),
      prepare(preparation) {
        const { node } = preparation;
        const env = Object.fromEntries(
          Object.entries(preparation.env).map(([name, value]) => [name, onWire(String(value))]),
        );
        const key = JSON.stringify([steps.some((step) => 'command' in step) && node, env]);
        if (!setups.has(key)) setups.set(key, initialState(steps, { ...options, env }, port, preparation));
        byNode.set(node, { ...setups.get(key)!, maxConnections });
      },
      start(process) {
        const { name, machine } = process.host;
        // A run ends as soon as no event is pending, but a final query may compare times with the planned end.
        if (invariants.some(({ when }) => when === 'end')) machine.after(FAR_FUTURE, () => {});
        serve(process, port, {
          ...byNode.get(name)!,
          checks: new QueryChecks(invariants, name),
        });
        started = process.host.device(Database).setup.checks;
      },
    };
  },
});

/** @param setup applies only to the node's first start in a run */
function serve(process: SimulatedProcess, port: number, setup: DatabaseSetup): PostgresServer {
  const database = process.host.device(Database);
  if (process.host.starts === 1) database.install(setup);
  const server = new PostgresServer(process, database);
  server.listen(port);
  return server;
}

function initialState(
  steps: readonly Step[],
  options: InitOptions,
  port: number,
  preparation: Preparation,
): DatabaseSetup {
  const { declared, user } = options;
  let [snapshot, position] = [firstSnapshot(options), 0];
  const setup = (): DatabaseSetup => ({ ...stateOf(snapshot, declared), declared });
  for (const step of steps) {
    snapshot =
      'files' in step
        ? runFiles(snapshot, step.files, position, options)
        : migrate(setup(), step.command, readable(user), port, preparation);
    position += 'files' in step ? step.files.length : 1;
  }
  return setup();
}

/** Runs a command in a simulation of its own, so that it sees the same time and randomness in every thread. */
function migrate(
  setup: DatabaseSetup,
  command: string,
  user: string,
  port: number,
  { node, simulate }: Preparation,
): Snapshot {
  let result: Snapshot | undefined;
  let running: PostgresServer | undefined;
  const server = {
    name: 'postgres',
    start(process: SimulatedProcess) {
      running = serve(process, port, { ...setup, keep: (snapshot) => (result = snapshot) });
    },
    wasUsed: () => running!.wasUsed,
    isWaiting: () => running!.isWaiting,
  };
  const name = readable(setup.main);
  const url = `postgres://${encodeURIComponent(user)}@${node}:${port}/${encodeURIComponent(name)}`;
  const defaults = { DATABASE_URL: url, PGHOST: node, PGPORT: port, PGUSER: user };
  try {
    simulate(server, command, name === DATABASE ? defaults : { ...defaults, PGDATABASE: name });
  } catch (error) {
    if (!(error instanceof UsageError) || error.code !== 'not-simulated') throw error;
    const hints = [error.hint, `if "${command}" only applies SQL files, as drizzle-kit does, give init their folder`];
    throw new UsageError(error.code, error.message, hints.filter(Boolean).join('\n  '));
  }
  return result!;
}
