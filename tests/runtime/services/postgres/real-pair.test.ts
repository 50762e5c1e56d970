import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { createServer, type AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { postgres } from '../../../../runtime/index.js';
import { findBinaries } from '../../../../runtime/services/postgres/real/binaries.js';
import { RealCluster } from '../../../../runtime/services/postgres/real/cluster.js';
import { PACKAGES } from '../../test-packages.js';
import { observe, until } from './fixtures/commit-modes.mjs';
import { lacksPostgres, linesOf } from './script.js';

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}

/** Uses two unmodified servers that stream over loopback. `RealCluster` only starts them and cleans up. */
async function observeRealPair(): Promise<string[]> {
  const { Client } = createRequire(PACKAGES)('pg');
  const clusters = { primary: new RealCluster(findBinaries()), standby: new RealCluster(findBinaries()) };
  const { primary, standby } = clusters;
  onTestFinished(() => [primary, standby].forEach((cluster) => cluster.end('crash')));
  const ports = { primary: 0, standby: 0 };
  const start = async (role: keyof typeof ports): Promise<void> => {
    const port = (ports[role] = await freePort());
    clusters[role].start({
      port,
      listen_addresses: '127.0.0.1',
      synchronous_standby_names: 'walreceiver',
      fsync: 'off',
    });
  };
  primary.create();
  execFileSync('cp', ['-Rp', primary.data.path, standby.data.path]);
  execFileSync('cp', ['-p', 'PG_VERSION', 'standby.signal'], { cwd: standby.data.path });
  await start('primary');
  const source = `primary_conninfo = 'host=127.0.0.1 port=${ports.primary} user=postgres'\n`;
  appendFileSync(`${standby.data.path}/postgresql.conf`, source);
  await start('standby');
  return observe({
    async connect(role) {
      const client = new Client({ host: '127.0.0.1', port: ports[role], user: 'postgres', database: 'postgres' });
      await client.on('error', () => {}).connect();
      return client;
    },
    async cut(servers) {
      await servers.standby.query("alter system set primary_conninfo = ''");
      await servers.standby.query('select pg_reload_conf()');
      await servers.primary.query('select pg_terminate_backend(pid) from pg_stat_replication');
      await until(servers.primary, 'not exists (select from pg_stat_replication)');
    },
    crash: () => (primary.end('crash'), start('primary')),
  });
}

function observeSimulation(): Promise<string[]> {
  const programs = {
    app: 'app.mjs',
    db1: postgres({ settings: { synchronous_standby_names: 'db2' } }),
    db2: postgres({ standbyOf: 'db1' }),
  };
  return linesOf(
    `import { observe } from './commit-modes.mjs';
    const inject = (name) => () => (splitbrain.mark(name), sleep(500));
    const hosts = { primary: 'db1', standby: 'db2' };
    const lines = await observe({ connect: (role) => connect({ host: hosts[role] }), cut: inject('cut'), crash: inject('kill') });
    for (const line of lines) console.log(line);`,
    {
      nodes: Object.keys(programs),
      until: '10s',
      define: { programs },
      files: { 'commit-modes.mjs': readFileSync(new URL('fixtures/commit-modes.mjs', import.meta.url), 'utf8') },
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
