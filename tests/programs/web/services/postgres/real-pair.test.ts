import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { createServer, type AddressInfo } from 'node:net';
import * as fc from 'fast-check';
import { expect, onTestFinished, test } from 'vitest';
import { postgres } from '../../../../../host/api/runtime.js';
import { findBinaries } from '../../../../../programs/web/services/postgres/real/binaries.js';
import { RealCluster } from '../../../../../programs/web/services/postgres/real/cluster.js';
import { printed } from '../../../programs.js';
import { PACKAGES } from '../../../test-packages.js';
import { observe, until } from './fixtures/commit-modes.mjs';
import { observeRestarts } from './fixtures/standby-restarts.mjs';
import { lacksPostgres, linesOf, runScript, type ScriptSetup } from './script.js';

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}

/** Starts two unmodified servers that stream over loopback. `RealCluster` only starts them and cleans up. */
async function startRealPair() {
  const { Client } = createRequire(PACKAGES)('pg');
  const clusters = { primary: new RealCluster(findBinaries()), standby: new RealCluster(findBinaries()) };
  const { primary, standby } = clusters;
  onTestFinished(() => [primary, standby].forEach((cluster) => cluster.end('crash')));
  const ports = { primary: 0, standby: 0 };
  const start = async (role: keyof typeof ports): Promise<void> => {
    clusters[role].start({
      port: (ports[role] ||= await freePort()),
      listen_addresses: '127.0.0.1',
      synchronous_standby_names: 'walreceiver',
      fsync: 'off',
      // A standby logs a fatal error for each failed attempt to connect, which would look like a failed start.
      log_min_messages: 'panic',
      wal_keep_size: '1GB',
      wal_retrieve_retry_interval: '50ms',
    });
  };
  primary.create();
  execFileSync('cp', ['-Rp', primary.data.path, standby.data.path]);
  execFileSync('cp', ['-p', 'PG_VERSION', 'standby.signal'], { cwd: standby.data.path });
  await start('primary');
  const source = `primary_conninfo = 'host=127.0.0.1 port=${ports.primary} user=postgres'\n`;
  appendFileSync(`${standby.data.path}/postgresql.conf`, source);
  await start('standby');
  const connect = async (role: keyof typeof ports) => {
    const client = new Client({ host: '127.0.0.1', port: ports[role], user: 'postgres', database: 'postgres' });
    await client.on('error', () => {}).connect();
    return client;
  };
  return { primary, standby, start, connect };
}

async function observeRealPair(): Promise<string[]> {
  const { primary, start, connect } = await startRealPair();
  return observe({
    connect,
    async cut(servers) {
      await servers.standby.query("alter system set primary_conninfo = ''");
      await servers.standby.query('select pg_reload_conf()');
      await servers.primary.query('select pg_terminate_backend(pid) from pg_stat_replication');
      await until(servers.primary, 'not exists (select from pg_stat_replication)');
    },
    crash: () => (primary.end('crash'), start('primary')),
  });
}

function simulatedPair(): ScriptSetup {
  const programs = {
    app: 'app.mjs',
    db1: postgres({ settings: { synchronous_standby_names: 'db2' } }),
    db2: postgres({ standbyOf: 'db1' }),
  };
  const files = ['commit-modes.mjs', 'standby-restarts.mjs'].map((name) => [
    name,
    readFileSync(new URL(`fixtures/${name}`, import.meta.url), 'utf8'),
  ]);
  return { nodes: Object.keys(programs), define: { programs }, files: Object.fromEntries(files) };
}

function observeSimulation(): Promise<string[]> {
  return linesOf(
    `import { observe } from './commit-modes.mjs';
    const inject = (name) => () => (splitbrain.mark(name), sleep(500));
    const hosts = { primary: 'db1', standby: 'db2' };
    const lines = await observe({ connect: (role) => connect({ host: hosts[role] }), cut: inject('cut'), crash: inject('kill') });
    for (const line of lines) console.log(line);`,
    {
      ...simulatedPair(),
      until: '10s',
      faults: [
        { do: 'partition', shape: { groups: [['db1'], ['db2']] }, when: { mark: 'cut' } },
        { do: 'crash', target: 'db1', scope: 'process', when: { mark: 'kill' }, for: '100ms' },
      ],
    },
  );
}

test.skipIf(lacksPostgres)('clients see and lose the same commits as with servers that replicate freely', async () => {
  const real = await observeRealPair();
  expect(real).toContain('paused, applied on: acknowledged, visible on [primary]');
  expect(real).toContain('promoted, received on: acknowledged, visible on [primary,standby]');
  expect(real).toContain('promoted, cancelled remote_apply: acknowledged, visible on [primary]');
  expect(await observeSimulation()).toEqual(real);
});

const INSERT = 'insert into t default values';
const RESTARTS = [
  'crash, held',
  'crash, held',
  'crash, primary down',
  'crash, detached',
  'crash, connected',
  'stop, held',
];
const STEPS = [
  INSERT,
  'crash, held',
  'crash, primary down',
  'truncate other',
  INSERT,
  'crash, held',
  'crash, detached',
  ...(await fc.sample(fc.noBias(fc.constantFrom(INSERT, INSERT, INSERT, 'checkpoint', 'truncate other', ...RESTARTS)), {
    seed: 1,
    numRuns: Number(process.env['SPLITBRAIN_TEST_STANDBY_STEPS'] ?? 6),
  })),
  'stop, held',
  'crash, connected',
];

async function observeRealRestarts(): Promise<string[]> {
  const { primary, standby, start, connect } = await startRealPair();
  const waits = "'RecoveryApplyDelay', 'RecoveryRetrieveRetryInterval', 'RecoveryWalStream'";
  // The background writer logs a record every 15 s of real time, which would advance the received position.
  async function suspendWriter(): Promise<void> {
    const [client, writer] = [await connect('primary'), "pg_stat_activity where backend_type = 'background writer'"];
    await until(client, `exists (select from ${writer})`);
    primary.signal('STOP', (await client.query(`select pid from ${writer}`)).rows[0].pid);
  }
  await suspendWriter();
  async function inject(_index: number, action: 'kill primary' | 'start primary' | 'crash' | 'stop'): Promise<void> {
    if (action === 'kill primary') return primary.end('crash');
    if (action === 'start primary') return start('primary').then(suspendWriter);
    standby.end(action);
    await start('standby');
    await until(await connect('standby'), `exists (select from pg_stat_activity where wait_event in (${waits}))`);
  }
  return observeRestarts(STEPS, { connect, inject });
}

async function observeSimulatedRestarts(steps: readonly string[]): Promise<string[]> {
  const faults = steps.flatMap((step, index) => {
    const when = (action: string) => ({ mark: `${index} ${action}` });
    const all = [
      { do: 'crash', target: 'db1', scope: 'process', when: when('kill primary') },
      { do: 'restart', target: 'db1', when: when('start primary') },
      { do: 'crash', target: 'db2', scope: 'process', when: when('crash'), for: '100ms' },
      { do: 'shutdown', target: 'db2', when: when('stop'), for: '100ms' },
    ] as const;
    return RESTARTS.includes(step) ? all : [];
  });
  const script = `import { observeRestarts } from './standby-restarts.mjs';
    const inject = (index, action) => (splitbrain.mark(index + ' ' + action), sleep(500));
    const hosts = { primary: 'db1', standby: 'db2' };
    const driver = { connect: (role) => connect({ host: hosts[role] }), inject };
    for (const line of await observeRestarts(${JSON.stringify(steps)}, driver)) console.log(line);`;
  const run = await runScript(script, { ...simulatedPair(), until: 2_000_000 * steps.length, faults });
  expect(run.violations).toEqual([]);
  return printed(run, 'app').slice(0, -1);
}

test.skipIf(lacksPostgres)(
  'a standby restarts with the same rows and positions as a real one',
  { timeout: 300_000 + 1000 * STEPS.length },
  async () => {
    const real = await observeRealRestarts();
    expect(real.filter((line) => !line.endsWith('received all')).slice(0, 4)).toEqual([
      'crash, held: 0 rows, has received nothing',
      'crash, primary down: 3 rows, has received the start of a segment',
      'crash, held: 4 rows, has received nothing',
      'crash, detached: 6 rows, has received nothing',
    ]);
    expect(real.at(-2)).toMatch(/^crash, connected: .* the start of a segment$/);
    expect(await observeSimulatedRestarts(STEPS)).toEqual(real);
  },
);
