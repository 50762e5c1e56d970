import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { readCompose } from '../../../../host/cli/init/compose/read-compose.js';
import { UsageError } from '../../../../base/errors.js';
import { writeFileSync } from 'node:fs';
import { derive, projectWith } from './projects.js';

/** Derives the scenario of a compose file whose services are given in YAML's flow style. */
function scenarioOf(services: string, files: Record<string, string> = {}) {
  const { draft, scenario } = derive(projectWith('', { 'compose.yaml': `services: { ${services} }`, ...files }));
  expect(draft.obstacles).toEqual([]);
  const listed = Object.values(scenario['notChecked'] ?? {})
    .join('; ')
    .replaceAll('not simulated: ', '');
  return { draft, scenario, programs: scenario['programs']!, listed };
}

it.each([
  ['app: { build: ., hostname: one, scale: 2 }', 'the shared hostname one'],
  ['app: { build: ., hostname: one }', ''],
  ['app: { build: ., restart: always }', 'restart always'],
  ['app: { build: ., deploy: { restart_policy: { condition: on-failure } } }', 'deploy.restart_policy'],
  ['app: { build: ., deploy: { restart_policy: { condition: none } } }', ''],
  ['store: { image: redis, restart: always }', ''],
  ['store: { image: redis, command: --dir /dev/shm }', 'dir /dev/shm'],
  ['store: { image: redis, command: --dir /data }', ''],
  ['db: { image: postgres, environment: [PGDATA=/dev/shm/pg] }', 'PGDATA /dev/shm/pg'],
])('lists a value that makes a harmless field matter: %s', (services, listed) => {
  expect(scenarioOf(services).listed).toBe(listed);
});

describe('a Redis service', () => {
  const files = {
    'redis.conf': '# comment\nappendonly yes\nloglevel debug\nmaxmemory 1gb',
    '.env.example': 'REDIS_PASSWORD=',
  };
  it.each([
    ['image: redis', 'persistence: snapshots', ''],
    ['image: redis, command: --appendonly yes --appendfsync always --port 7000', 'persistence: always, port: 7000', ''],
    [
      'image: redis, command: [redis-server, --appendonly yes, --appendfsync, "no"]',
      'persistence: everysec',
      'appendfsync no',
    ],
    [
      'image: redis, command: "redis-server --requirepass ${REDIS_PASSWORD} --appendonly yes"',
      'persistence: everysec',
      '',
    ],
    [
      `image: redis, command: 'redis-server --save "" --bind 0.0.0.0'`,
      'persistence: snapshots, settings: { save: "" }',
      '',
    ],
    ['image: redis, command: --save 60 1 --save 9 2', 'persistence: snapshots, settings: { save: 60 1 9 2 }', ''],
    [
      'image: redis, command: [sh, -c, exec redis-server --requirepass "$$P"], environment: [P=a b]',
      'persistence: snapshots, password: a b',
      'P',
    ],
    [
      'image: redis, command: redis-server /etc/r.conf, volumes: [./redis.conf:/etc/r.conf]',
      'persistence: everysec',
      'maxmemory 1gb',
    ],
    ['image: redis, command: redis-server /etc/r.conf', 'persistence: snapshots', 'the file /etc/r.conf'],
    [
      'image: redis, command: sh -c "sleep 1 && redis-server", tmpfs: /data',
      'persistence: snapshots',
      'the command, tmpfs /data',
    ],
    ['image: redis, command: --replicaof elsewhere 6379', 'persistence: snapshots', 'the replication of elsewhere'],
    [
      'image: bitnami/redis, environment: [REDIS_PASSWORD=a, REDIS_DISABLE_COMMANDS=KEYS]',
      'persistence: everysec, password: a, settings: { save: "" }',
      'REDIS_DISABLE_COMMANDS',
    ],
    ['image: redis:6.2-alpine', 'persistence: snapshots, newerFeatures: error', ''],
    ['image: own/cache, command: redis-server', 'persistence: snapshots', 'the image cache'],
  ])('is translated or listed: %s', (fields, options, expected) => {
    const { programs, listed } = scenarioOf(`cache: { ${fields} }`, files);
    expect([programs['cache'], listed]).toEqual([{ redis: parse(`{ ${options} }`) as object }, expected]);
  });

  it('follows its primary by any of its names', () => {
    const { programs } = scenarioOf(
      'copy: { image: redis, command: --slaveof main 7000 }, the_store: { image: redis, command: --port 7000, hostname: main }',
    );
    expect(programs['copy']).toMatchObject({ redis: { replicaOf: 'the-store:7000' } });
  });
});

describe('a PostgreSQL service', () => {
  const files = { 'pg.conf': "max_connections 20 # few\nfsync = 'off'", 'init/a.sh': 'createdb "$EXTRA"' };
  it.each([
    [
      'command: postgres -N 30 -p5433 --synchronous-commit=off -c log_statement=all',
      'maxConnections: 30, port: 5433, settings: { synchronous_commit: "off" }',
      '',
    ],
    [
      'command: -c config_file=/pg.conf -c max_connections=9, volumes: [./pg.conf:/pg.conf]',
      'maxConnections: 9',
      'fsync off',
    ],
    [
      'command: -F -c max_connections=5000 -c synchronous_standby_names=other',
      '',
      'the argument -F, max_connections 5000, synchronous_standby_names other',
    ],
    ['environment: [POSTGRES_PASSWORD=a, PGDATA=/pg/data, TZ=UTC], volumes: [data:/pg]', '', ''],
    ['environment: [POSTGRESQL_REPLICATION_MODE=slave, LANG=de_DE]', '', 'POSTGRESQL_REPLICATION_MODE, LANG'],
    ['environment: [EXTRA=a], volumes: [./init:/docker-entrypoint-initdb.d]', 'init: [../init]', ''],
    [
      'env_file: db.env, environment: ["POSTGRES_DB=${NAME}"], volumes: [./pg.conf:/other]',
      '',
      'the bind mount /other, the private file db.env, the private value of NAME',
    ],
  ])('is translated or listed: %s', (fields, options, expected) => {
    const { programs, listed } = scenarioOf(`db: { image: postgres, ${fields} }`, files);
    expect([programs['db'], listed]).toEqual([{ postgres: parse(`{ ${options} }`) as object }, expected]);
  });

  it('gives its defaults to every session', () => {
    const { programs, draft } = scenarioOf(
      `db: { image: postgres, command: [-c, default_transaction_isolation=repeatable read, -c, "search_path=it's, b"] }`,
    );
    expect(programs['db']).toEqual({ postgres: { init: ['./db-settings.sql'] } });
    expect(draft.files.get('db-settings.sql')).toContain(
      "ALTER ROLE ALL SET default_transaction_isolation = 'repeatable read';\nALTER ROLE ALL SET search_path = 'it''s', 'b';",
    );
  });

  it.each([
    ['image: bitnami/postgresql, environment: [POSTGRESQL_REPLICATION_MODE=slave, POSTGRESQL_MASTER_HOST=main]', ''],
    ['image: postgres, command: bash -c "pg_basebackup -R --host=main && postgres"', 'the command; '],
  ])('can be a standby: %s', (standby, expected) => {
    const { programs, listed } = scenarioOf(
      `copy: { ${standby} }, main: { image: bitnami/postgresql, environment: [POSTGRESQL_NUM_SYNCHRONOUS_REPLICAS=1, POSTGRESQL_STATEMENT_TIMEOUT=5] }`,
      { '.env.example': 'READ_URL=postgres://ann@copy/shop' },
    );
    const settings = { synchronous_commit: 'on', synchronous_standby_names: 'FIRST 1 (*)' };
    expect(programs['main']).toEqual({ postgres: { database: 'shop', user: 'ann', settings } });
    expect(programs['copy']).toEqual({
      postgres: { standbyOf: 'main', settings: { ...settings, synchronous_standby_names: '' } },
    });
    expect(listed).toBe(`${expected}statement_timeout 5`);
  });

  it('may have any image, unless it is a proxy or a tool', () => {
    const sample = { '.env.example': 'DATABASE_URL=postgres://pool/shop', 'a.sql': '' };
    const own = scenarioOf('pool: { image: own, volumes: [./a.sql:/docker-entrypoint-initdb.d/a.sql] }', sample);
    expect([own.programs['pool'], own.listed]).toEqual([
      { postgres: { database: 'shop', init: ['../a.sql'] } },
      'the image own',
    ]);
    const proxied = scenarioOf(
      'dump: { image: postgres, command: pg_dump }, pool: { image: pgbouncer }, db: { image: postgres }',
      sample,
    );
    expect([proxied.draft.nodes, proxied.listed]).toEqual([['web', 'db'], 'the service dump, the service pool']);
  });
});

describe('the application', () => {
  it.each([
    ['app: { build: ., deploy: { replicas: 3 } }', 3, ''],
    ['app: { build: ., scale: 9 }', 5, '4 of the 9 replicas'],
    [
      'a: &a { build: ., ports: ["81:80"] }, b: { <<: *a, ports: ["82:80"] }, c: { <<: *a, command: work }',
      2,
      'the service c',
    ],
    ['app: { build: ., scale: 2, volumes: [files:/files] }', 1, '1 of the 2 replicas, the sharing of /files'],
    ['app: { build: ., command: yarn start, restart: no, volumes: [.:/app, /app/node_modules] }', 1, ''],
    [
      'app: { build: ., command: node server.js --fast, volumes: [./a.json:/b.json] }',
      1,
      'running node server.js --fast, the bind mount /b.json',
    ],
    [
      'app: { build: ., deploy: { resources: { limits: { cpus: 1 } } }, network_mode: none }',
      1,
      'network_mode none, deploy.resources',
    ],
    ['app: { build: . }, a: { image: redis }, b: { image: redis, profiles: [test] }', 1, 'the service b'],
  ])('is translated or listed: %s', (services, replicas, expected) => {
    const { programs, listed } = scenarioOf(services);
    expect([Object.values(programs).filter((one) => one === 'npm start').length, listed]).toEqual([replicas, expected]);
  });

  it('gets a variable without a value from the sample, and keeps an empty one', () => {
    const { draft } = scenarioOf('app: { build: ., environment: [A, B=] }', { '.env.example': 'A=a\nB=b' });
    expect(Object.fromEntries(draft.variables)).toEqual({ A: 'a', B: '' });
  });
});

it.each(['build: .', 'image: redis', 'image: postgres', 'image: mailhog/mailhog'])(
  'lists any unknown field, flag and variable of a service with %s',
  (source) => {
    const { listed, draft } = scenarioOf(
      `a: { ${source}, new_field: 1, deploy: { new_key: 1 }, command: --new-flag=1, environment: [NEW_VARIABLE=1] }`,
    );
    expect(listed).toMatch(/(new.flag|the command).*new_field 1, deploy.new_key/);
    expect(listed.includes('NEW_VARIABLE') || draft.env.has('NEW_VARIABLE')).toBe(true);
  },
);

const BOMB = [...'abcdefgh'].map(
  (name, i, all) => `x-${name}: &${name} [${`${i ? `*${all[i - 1]}` : 1}, `.repeat(9)}]`,
);

it.each([
  ['include: [compose.yaml]', 'expected no cycle'],
  ['include: [missing.yaml]', 'missing.yaml'],
  ['services: { a: { extends: b }, b: { extends: a } }', 'extends: expected no cycle'],
  ['services: { a: { extends: b } }', 'services.a.extends: there is no service b'],
  ['services: { a: { scale: many } }', 'services.a.scale: expected a whole number'],
  ['services: &a { a: *a }', 'expected at most'],
  ['services: &a { <<: *a }', 'expected at most'],
  [BOMB.join('\n'), 'expected at most'],
])('refuses an invalid file (%#)', (text, message) => {
  expect(derive(projectWith('', { 'compose.yaml': text })).draft.obstacles[0]!.message).toContain(message);
});

it('reads or refuses any document', async () => {
  const file = projectWith('', {}).path('compose.yaml');
  const key = fc.constantFrom(
    ...'extends command environment ports volumes deploy replicas networks links target <<'.split(' '),
  );
  const values = [fc.string({ unit: fc.constantFrom(...'a1:-/="\'\\${} ') }), fc.constant(null), fc.integer()];
  const property = fc.property(fc.object({ key, values, maxDepth: 2, maxKeys: 2 }), (a) => {
    writeFileSync(file, JSON.stringify({ services: { a } }));
    try {
      expect(readCompose([file], new Map()).services.length).toBeLessThan(2);
    } catch (error) {
      expect(error).toBeInstanceOf(UsageError);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
});
