import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { readCompose } from '../../../../host/cli/init/compose/read-compose.js';
import type { ComposeService } from '../../../../host/cli/init/compose/service.js';
import { folderWith } from '../../../programs/programs.js';

const PROJECTS = 4 * Number(process.env['SOAK'] ?? 1);
const SERVICES = 40;
const VARIABLES = new Map(Object.entries({ A: 'one', B: 'two words', E: '', N: '3', COMPOSE_PROFILES: 'dev' }));
const lacksCompose = process.env['CI'] === undefined && spawnSync('docker-compose', ['version']).status !== 0;

/** The arbitraries generate YAML text, because its spelling matters. */
const pick = (choices: string) => fc.constantFrom(...choices.split(' | '));
const list = (item: fc.Arbitrary<string>) =>
  fc.uniqueArray(item, { minLength: 1, maxLength: 3 }).map((items) => `[${items.join(', ')}]`);
const mapping = (key: fc.Arbitrary<string>, value: fc.Arbitrary<string>) =>
  fc
    .uniqueArray(fc.tuple(key, value), { minLength: 1, maxLength: 3, selector: ([name]) => name })
    .map((pairs) => `{ ${pairs.map((pair) => pair.join(': ')).join(', ')} }`);
const quoted = (text: fc.Arbitrary<string>) => text.map((one) => JSON.stringify(one));

const reference = pick('$A | ${B} | ${E:-d} | ${E-d} | ${U:-${A}x} | ${U} | ${A:+y} | ${U+y} | $$A | a=b');
const word = fc.oneof(reference, pick(`run | --save | "" | 'a b' | "a\\"b" | a\\ b | 'a\\b' | a\\tb | x"y z" | #c`));
const words = fc.array(word, { minLength: 1, maxLength: 4 });
const command = fc.oneof(quoted(words.map((all) => all.join(' '))), list(quoted(word)), pick('[] | "" | null'));
const name = pick('A | E | U | X | Y');
const scalar = pick(
  '007 | 089 | 1.10 | 1e3 | 1e-5 | 1234567.0 | 0x1F | -0b11 | 1_000 | True | yes | null | 1:30 | 2030-01-02 | "007" | !!str 1.0',
);

const FIELDS: Readonly<Record<string, fc.Arbitrary<string>>> = {
  command,
  entrypoint: command,
  build: pick('. | ./api | { context: ../web } | { context: api, target: dev }'),
  environment: fc.oneof(
    mapping(name, fc.oneof(scalar, quoted(reference))),
    fc
      .uniqueArray(fc.tuple(name, fc.option(reference)), { minLength: 1, maxLength: 3, selector: ([key]) => key })
      .map((pairs) => JSON.stringify(pairs.map(([key, value]) => (value === null ? key : `${key}=${value}`)))),
    pick('*variables | { <<: [*variables, { X: late, Y: late }], A: own }'),
  ),
  env_file: fc.oneof(
    pick('a.env.example'),
    list(pick('a.env.example | b.env.example | { path: none.env, required: false }')),
  ),
  ports: list(
    pick(
      '80 | "81:91" | "127.0.0.1:82:92/tcp" | "[::1]:83:93" | "84-85:94-95" | "86:96/udp" | "80${N}:80" | { target: 97, published: 87 }',
    ),
  ),
  // Each list has a target only once, because Docker's choice among contradictory entries depends on earlier files.
  volumes: fc
    .tuple(
      pick('"./a:/a" | "./b:/a/:ro" | /anonymous'),
      pick('"../c:/c" | { type: bind, source: ./d, target: /c } | "data:/data" | { type: tmpfs, target: /data }'),
    )
    .map((mounts) => `[${mounts.join(', ')}]`),
  networks: pick('[back] | { back: { aliases: [one] } } | { back: { aliases: [two] }, front: null }'),
  hostname: pick('h1 | "${A}"'),
  deploy: pick('{ replicas: 2 } | { replicas: "${N}" } | { resources: { limits: { memory: 1G } } }'),
  profiles: list(pick('dev | tools')),
  mem_limit: pick('1g'),
  sysctls: pick('{ a: 1 } | [b=2]'),
};
const COMPARED_FIELDS = ['mem_limit', 'sysctls'];

/** @param tags the tags that may precede a field's value */
function fields(tags: string): fc.Arbitrary<string[]> {
  const field = ([key, value]: [string, fc.Arbitrary<string>]) =>
    fc.tuple(pick(tags), value).map(([tag, text]) => `${key}: ${/^(\*|null)/.test(text) ? '' : tag} ${text}`);
  const all = Object.entries(FIELDS).map((entry) => fc.option(field(entry), { freq: 2 }));
  return fc.tuple(...all).map((some) => some.filter((one) => one !== null));
}

const WITH_TAGS = ' |  |  |  | !override | !reset';
const service = fc.record({
  home: pick('compose.yaml | compose.yaml | included/compose.yaml'),
  base: fc.option(fields(' | ')),
  isBaseInOtherFile: fc.boolean(),
  own: fields(' | '),
  override: fc.option(fields(WITH_TAGS)),
});
type Service = typeof service extends fc.Arbitrary<infer T> ? T : never;

/** One line for each rule of "Env_file format" in the Compose Specification. */
const ENV_FILE = String.raw`# a comment
Z="b"
HASH=blue#2
COMMENT=blue #2
ONLY_HASH= # no value
  export SPACED = a b  
COLON: yaml
EMPTY=
N
UNSET
A=own
REFERENCES=$A/$HASH/$$A/$UNSET/${'${UNSET:-d}'}
SINGLE='$A \n it\'s # kept' # dropped
DOUBLE="$A \$A \"q\" \\ \t \d # kept" # dropped
LINES="one
two"
JSON={"a": "b"}
`;

function filesOf(services: readonly Service[]): Record<string, string> {
  const head =
    'x-variables: &variables { X: shared, A: shared }\nvolumes: { data: }\nnetworks: { back: , front: }\nservices:\n';
  const files: Record<string, string> = {
    'compose.yaml': `include: [included/compose.yaml]\n${head}`,
    'compose.override.yaml': head,
    'included/compose.yaml': head,
    'bases/common.yaml': head,
    '.env': [...VARIABLES].map((pair) => pair.join('=')).join('\n'),
  };
  const add = (file: string, key: string, lines: readonly string[]): unknown =>
    (files[file] += `  ${key}:\n${lines.map((line) => `    ${line}\n`).join('')}`);
  for (const [i, { home, base, isBaseInOtherFile, own, override }] of services.entries()) {
    const other = `{ service: base${i}, file: ${home.includes('/') ? '..' : '.'}/bases/common.yaml }`;
    if (base) add(isBaseInOtherFile ? 'bases/common.yaml' : home, `base${i}`, ['image: base', ...base]);
    add(home, `s${i}`, [base ? `extends: ${isBaseInOtherFile ? other : `base${i}`}` : 'image: own', ...own]);
    if (override) add('compose.override.yaml', `s${i}`, ['restart: always', ...override]);
  }
  for (const folder of ['.', 'included', 'bases']) {
    files[`${folder}/a.env.example`] = `X=a in ${folder}\nU=a\nZ=a`;
    files[`${folder}/b.env.example`] = ENV_FILE;
  }
  return files;
}

interface Canonical {
  readonly image: string;
  readonly build?: { readonly context: string };
  readonly entrypoint?: string[] | null;
  readonly command?: string[] | null;
  readonly environment?: Record<string, string | null>;
  readonly ports?: { target: number; published?: string; protocol: string }[];
  readonly volumes?: { type: string; source?: string; target: string }[];
  readonly networks?: Record<string, { aliases?: string[] } | null>;
  readonly hostname?: string;
  readonly deploy?: { readonly replicas?: number };
}

/** Returns the services that `docker compose up` would start. The command `config` needs no engine. */
function original(folder: string): Record<string, Canonical> {
  const env = { PATH: process.env['PATH'], DOCKER_CONFIG: folder, DOCKER_HOST: `unix://${folder}/no-engine` };
  const args = ['--project-name', 'test', 'config', '--format', 'json'];
  const { stdout, stderr, status } = spawnSync('docker-compose', args, { cwd: folder, env, encoding: 'utf8' });
  expect(status, stderr).toBe(0);
  // The output is a compose file again, so it escapes dollar signs.
  return (JSON.parse(stdout.replaceAll('$$', '$')) as { services: Record<string, Canonical> }).services;
}

const sorted = (items: readonly unknown[]): string[] => [...new Set(items.map((one) => JSON.stringify(one)))].sort();

function theirView(key: string, one: Canonical): object {
  const aliases = Object.values(one.networks ?? {}).flatMap((network) => network?.aliases ?? []);
  const ports = (one.ports ?? []).filter(({ protocol }) => protocol === 'tcp');
  return {
    image: one.image,
    build: one.build?.context,
    words: [...(one.entrypoint ?? []), ...(one.command ?? [])],
    env: Object.fromEntries(Object.entries(one.environment ?? {}).filter(([, value]) => value !== null)),
    hosts: sorted([key, ...(one.hostname ? [one.hostname] : []), ...aliases]),
    ports: sorted(ports.map(({ published, target }) => [Number(published ?? target), target])),
    mounts: sorted((one.volumes ?? []).map(({ type, source = '', target }) => [type, source, target])),
    replicas: one.deploy?.replicas ?? 1,
    others: COMPARED_FIELDS.filter((field) => field in one),
  };
}

function ourView({
  image,
  build,
  words: all,
  env,
  hosts,
  ports,
  mounts,
  replicas,
  definition,
}: ComposeService): object {
  return {
    image,
    build,
    words: all,
    env: Object.fromEntries(env),
    hosts: sorted(hosts),
    ports: sorted(ports.map(({ published, target }) => [published, target])),
    mounts: sorted(mounts.map(({ type, source, target }) => [type, source, target])),
    replicas,
    others: COMPARED_FIELDS.filter((field) => field in definition),
  };
}

it.skipIf(lacksCompose)('reads generated compose files as docker-compose does', async () => {
  for (let seed = 1; seed <= PROJECTS; seed++) {
    const services = await fc.sample(service, { seed, numRuns: SERVICES });
    const folder = folderWith(filesOf(services));
    const theirs = original(folder);
    const files = ['compose.yaml', 'compose.override.yaml'].map((file) => join(folder, file));
    const ours = readCompose(files, VARIABLES).services.filter(({ isActive }) => isActive);
    expect(ours.map((one) => one.name).sort()).toEqual(Object.keys(theirs).sort());
    for (const one of ours) {
      const source = JSON.stringify(services[Number(/\d+/.exec(one.name))], null, 1);
      expect.soft(ourView(one), `seed ${seed}, ${one.name}: ${source}`).toEqual(theirView(one.name, theirs[one.name]!));
    }
  }
});
