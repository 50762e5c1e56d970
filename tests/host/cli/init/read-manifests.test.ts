import { symlinkSync } from 'node:fs';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { amend } from '../../../../host/cli/init/amend.js';
import { parse } from 'yaml';
import { interpolate } from '../../../../programs/shell/interpolate.js';
import { Project } from '../../../../host/cli/init/project.js';
import { findStart } from '../../../../host/cli/init/start-command.js';
import { emptyTrialStart } from '../../../../host/cli/init/trial-start.js';
import { scenarioText } from '../../../../host/cli/init/templates.js';
import { folderWith } from '../../../programs/programs.js';
import { derive, projectWith } from './projects.js';

const COMPOSE = `x-common: &common { restart: always, build: . }
services:
  api:
    <<: *common
    env_file: [.env]
    environment:
      - DATABASE_URL=postgres://\${DB_USER:-ann}:\${DB_PASSWORD:?}@main_db/shop
      - PRICE=$$5=cheap
    ports: ["127.0.0.1:80:8080/tcp"]
  main_db:
    image: docker.io/library/postgres:16
    environment: { POSTGRES_DB: '007' }
    volumes: [{ type: bind, source: ./sql, target: /docker-entrypoint-initdb.d }]
  cache:
    image: valkey/valkey
    ports: [{ target: 6379, published: 6380 }]
`;

describe('the compose file', () => {
  it.each([COMPOSE, `\ufeff${COMPOSE.replaceAll('\n', '\r\n')}`])(
    'gives services, addresses and variables (%#)',
    (compose) => {
      const files = { 'compose.yaml': compose, '.env': 'DB_USER=hush\nDB_PASSWORD=hush', 'sql/1.sql': '' };
      const project = projectWith('pg', files, { 'migrate:down': 'x', 'migrate:up': 'x' });
      symlinkSync('.env', project.path('.env.example'));
      const { draft, text, scenario } = derive(project);
      expect(scenario['programs']).toEqual({
        web: 'npm start',
        'main-db': { postgres: { database: '007', user: 'ann', init: ['../sql', 'npm run migrate:up'] } },
        cache: { redis: { persistence: 'snapshots' } },
      });
      expect(scenario['addresses']).toEqual({ 'main_db:5432': 'main-db', 'localhost:6380': 'cache:6379' });
      expect([scenario['env']!['PRICE'], draft.port, draft.obstacles]).toEqual(['$5=cheap', 8080, []]);
      expect(text).not.toContain('hush');
    },
  );

  it.each([
    ['services: [', 'line 1'],
    ['services: { a: { environment: 1 } }', 'services.a.environment: expected a mapping'],
  ])('is an obstacle if it is invalid: %s', (text, problem) => {
    expect(derive(projectWith('', { 'compose.yml': text })).draft.obstacles[0]!.message).toContain(problem);
  });

  const expand = (text: string): string => interpolate(text, new Map(Object.entries({ A: 'a', E: '' })), () => '');
  it('interpolates as a shell does', () => {
    expect(expand('$A ${A}b ${E-x}|${E:-x} ${N:-${M:-$A}} ${A:+y}${N+y} $$A {} ${N:-')).toBe('a ab |x a y $A {} ${N:-');
  });
  it('interpolates any text, and restores an escaped one', async () => {
    const texts = fc.string({ unit: fc.constantFrom('$', '${', '}', 'A', ':', '-', '+', '?', '\n') });
    await fc.assert(
      fc.property(texts, (text) => expand(text).length <= text.length && expand(text.split('$').join('$$')) === text),
      { seed: 1, numRuns: 1000 },
    );
  });
});

it('fills the placeholders of the sample, and leaves unused features alone', () => {
  const sample =
    'JWT_SECRET=\nSTRIPE_KEY=sk_test_***\nPOSTGRES_URL=postgres://***\nOIDC_ID=\nOIDC_SECRET=\nAPI_KEY=k\nRATES_URL=https://rates.test/v1\nAPP_URL=https://me.test';
  const { scenario } = derive(projectWith('postgres stripe', { 'example.env': sample }));
  expect(scenario['env']).toEqual({
    JWT_SECRET: expect.stringMatching(/^\w{64}$/) as string,
    STRIPE_KEY: expect.stringMatching(/^sk_test_\w+$/) as string,
    POSTGRES_URL: 'postgres://postgres:password@db:5432/postgres',
  });
  expect(scenario['addresses']).toEqual({ 'rates.test': 'rates', 'api.stripe.com': 'stripe' });
});

it('reads a large sample in linear time, and bounds the stubs and the expansion', () => {
  const lines = (line: (i: number) => string): string => Array.from({ length: 2000 }, (_, i) => line(i)).join('\n');
  const sample = lines((i) => `A${i}_SECRET=\nB${i}_HOST=h\nC${i}_URL=https://c${i}.test`);
  const { draft } = derive(projectWith('', { '.env.example': sample }));
  expect([draft.env.size, draft.stubs.size]).toEqual([2000, 50]);
  expect(() => derive(projectWith('', { '.env.example': `${sample}\nLAST_SECRET=` }))).toThrow('the limit is 2000');
  const doubling = `${lines((i) => `A${i}=\${LONG}`)}\nLONG=${'x'.repeat(100_000)}`;
  expect(derive(projectWith('', { '.env.example': doubling })).draft.obstacles[0]!.message).toContain('characters');
});

it('writes any value as text', async () => {
  const { draft } = derive(projectWith('', {}));
  const texts = fc.string({
    unit: fc.constantFrom('\n', ': ', ' #', '*', '&', '"', "'", '0', 'e', 'true', '\t', '[', ' '),
  });
  await fc.assert(
    fc.property(texts, (value) => {
      draft.set('A', value);
      expect(parse(scenarioText(draft))).toMatchObject({ env: { A: value } });
    }),
    { seed: 1 },
  );
});

it('selects PostgreSQL if a trial lacks the driver for SQLite', () => {
  const { draft } = derive(projectWith('pg', {}));
  const trial = { ...emptyTrialStart(), crash: "Cannot find module 'sqlite3'" };
  trial.missing.module.add('sqlite3');
  trial.missing.variable.add('DB_CLIENT').add('POSTGRES_DB');
  amend(draft, trial);
  expect([draft.env.get('DB_CLIENT'), draft.env.get('POSTGRES_DB')]).toEqual(['postgres', undefined]);
});

describe('unsupported servers', () => {
  const files = { '.env.sample': 'DB_CLIENT=mysql2\nDB_HOST=localhost\nDB_PORT=3306\nQUEUE=amqp://localhost' };
  it('are all named', () => {
    const { obstacles } = derive(projectWith('mysql2 mongoose amqplib @prisma/client', files)).draft;
    expect(obstacles.map(({ message }) => message.split(' is not supported')[0])).toEqual([
      "Prisma's native engine",
      'MySQL',
      'MongoDB',
      'RabbitMQ',
    ]);
  });
  it('are optional if the compose file also offers PostgreSQL', () => {
    const compose = { 'compose.yaml': 'services: { a: { image: mongo }, b: { image: postgres } }' };
    expect(derive(projectWith('mongodb pg', compose)).draft.obstacles).toEqual([]);
  });
  it.each(['pg', 'sqlite3'])('give way to %s', (driver) => {
    const { draft } = derive(projectWith(`knex mysql2 ${driver}`, files));
    expect([draft.env.get('DB_CLIENT'), draft.obstacles]).toEqual([driver, []]);
    expect(draft.addresses.get('localhost:3306')).toBe(driver === 'pg' ? 'db:5432' : undefined);
  });
});

it.each([
  [
    { start: 'nest start', 'start:prod': 'node dist/main' },
    { command: 'npm run start:prod', unbuilt: 'dist/main', fromSource: '../src/main.ts' },
  ],
  [{ start: 'pm2 start src/main.ts' }, { command: '../src/main.ts' }],
  [{ start: 'drizzle-kit migrate && A=1 node src/main.ts' }, { command: 'A=1 node src/main.ts' }],
  [{ start: 'next start' }, { command: 'npm start', unbuilt: '.next/BUILD_ID' }],
])('finds the start command in %j', (scripts, start) => {
  expect(findStart(projectWith('', { 'src/main.ts': '' }, scripts))).toEqual(start);
});

describe('an application without a sample .env', () => {
  it.each([
    ['"DB_CLIENT" is missing', '', { DB_CLIENT: 'pg', DB_HOST: 'db', DB_PORT: '5432' }],
    ['no dialect', 'APP_DB_URL', { APP_DB_URL: 'postgres://postgres:password@db:5432/postgres' }],
    ["cannot open '/data/config.yml'", 'CONFIG_FILE', { CONFIG_FILE: 'config.sample.yml' }],
  ])('gets its database after the error: %s', (crash, variable, env) => {
    const { draft } = derive(projectWith('pg sqlite3', { 'config.sample.yml': '' }));
    const trial = { ...emptyTrialStart(), crash };
    trial.missing.variable.add(variable);
    amend(draft, trial);
    expect(Object.fromEntries(draft.env)).toMatchObject(env);
  });

  it('gets no PostgreSQL if it has a fork of a driver for SQLite', () => {
    expect(derive(projectWith('pg @someone/sqlite3', {})).draft.nodes).toEqual(['web']);
  });

  it('gets a note about a sample that is a link', () => {
    const project = projectWith('', { '.env': 'A=1' });
    symlinkSync('.env', project.path('.env.example'));
    expect(derive(project).draft.notes[0]).toContain('.env.example is not read');
  });
});

it('finds the server, the database and the schema of a Go module', () => {
  const main = 'package main\nfunc main() {}';
  const folder = folderWith({
    'go.mod':
      'module shop\nrequire (\n\tgithub.com/jackc/pgx/v5 v5.7.1\n\tgithub.com/pressly/goose v2.7.0 // indirect\n)',
    'package.json': '{ "scripts": { "dev": "vite" }, "dependencies": { "vue": "3" } }',
    'src/main.js': '',
    'generate.go': `//go:build ignore\n\n${main}`,
    'cmd/admin/main.go': main,
    'cmd/server/main.go': main,
    'vendor/server/main.go': main,
    'migrations/1.up.sql': '',
  });
  const { draft, scenario } = derive(new Project(folder));
  expect(scenario['programs']).toEqual({ web: '../cmd/server', db: { postgres: { init: ['../migrations'] } } });
  expect([draft.obstacles, draft.notes]).toEqual([[], [expect.stringMatching(/commands: \.\.\/cmd\/admin\.$/)]]);
});

describe('a sample without real values', () => {
  it('gets a name and a user for its database', () => {
    const { scenario } = derive(projectWith('pg', { '.env.example': 'DB_HOST=\nDB_NAME=\nDB_USER=' }));
    expect(scenario['env']).toMatchObject({ DB_HOST: 'localhost', DB_NAME: 'postgres', DB_USER: 'postgres' });
  });

  it("keeps its URL's scheme", () => {
    const sample = 'DATABASE_URL=postgresql://xxxx:xxxx@xxxx.example.com:25060/notes';
    expect(derive(projectWith('pg', { '.env.example': sample })).scenario['env']['DATABASE_URL']).toMatch(
      /^postgresql:/,
    );
  });
});
