import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { readDockerfile } from '../../../../host/cli/init/cluster/docker/dockerfile.js';
import { findCluster } from '../../../../host/cli/init/cluster/find-cluster.js';
import { packageIn } from '../../../../host/cli/init/cluster/member.js';
import { folderWith } from '../../../programs/programs.js';

const MAIN = 'package main\nfunc main() {}';
const GO_MODULE = { 'go.mod': 'module example.com/kv', 'cmd/server/main.go': MAIN, 'cmd/peer/main.go': MAIN };

const envOf = (text: string, args: Record<string, string> = {}): object =>
  Object.fromEntries(readDockerfile(text, { args: new Map(Object.entries(args)) })!.env);

/** Returns the first of two services that are alike. */
function memberOf(files: Record<string, string>, service: object = {}) {
  const services = { node1: { build: '.', ...service }, node2: { build: '.', ...service } };
  const folder = folderWith({ ...files, 'compose.yaml': JSON.stringify({ services }) });
  const { command, env, omitted } = findCluster(packageIn(folder), false)!.members[0]!;
  return { command, env: Object.fromEntries(env), omitted };
}

describe("Docker's reference", () => {
  it.each([
    ['ENV A=1 B="two words" C=a\\ b', { A: '1', B: 'two words', C: 'a b' }],
    ['ENV A two  words', { A: 'two  words' }],
    ['ENV A=hello\nENV A=bye B=$A\nENV C=${A}', { A: 'bye', B: 'hello', C: 'bye' }],
    ['ENV A=1\nENV B=\\$A C=\'$A\' D="$A;\\$A"', { A: '1', B: '$A', C: '$A', D: '1;$A' }],
    ['ARG EMPTY\nENV A=${EMPTY:-x} B=${EMPTY:+y} C=$EMPTY', { A: 'x', B: '', C: '' }],
    ['ENV A=env\nARG A=arg\nENV B=$A', { A: 'env', B: 'env' }],
    ['ENV A=1 \\\n  # a comment\n\n  B=2', { A: '1', B: '2' }],
    ['RUN <<EOF\nENV A=1\nEOF\nenv B=2', { B: '2' }],
    ['ENV A=1\nFROM other', {}],
  ])('gives %j its variables', (text, env) => expect(envOf(`FROM node\n${text}`)).toEqual(env));

  it('has another escape character after the directive', () => {
    expect(envOf('# escape=`\nFROM node\nENV A=c:\\data `\n B=2')).toEqual({ A: 'c:\\data', B: '2' });
  });

  it('shows a global argument only to the stages that declare it, and to their children', () => {
    const base = 'ARG ID=1\nFROM node AS base\nARG ID\n';
    expect(envOf(`${base}FROM base\nENV A=$ID`, { ID: '7' })).toEqual({ A: '7' });
    expect(envOf(`${base}FROM node\nENV A=\${ID:-none}`, { ID: '7' })).toEqual({ A: 'none' });
  });

  it('resets an inherited CMD at an ENTRYPOINT, and joins relative folders', () => {
    const text = 'FROM node AS a\nWORKDIR /app\nCMD ["x"]\nFROM a\nWORKDIR src\nENTRYPOINT ["y"]';
    expect(readDockerfile(text)).toMatchObject({ workdir: '/app/src', entrypoint: ['y'], command: [] });
  });

  it('reads back any value that is quoted', async () => {
    const law = fc.property(fc.string(), (value) => {
      expect(envOf(`FROM node\nENV A="${value.replaceAll(/["$\\]/g, '\\$&')}"`)).toEqual({ A: value });
    });
    await fc.assert(law, { seed: 1 });
  });

  it('survives any text', async () => {
    const keywords = ['FROM', 'ARG', 'ENV', 'COPY', 'RUN', 'CMD', 'WORKDIR'].map((keyword) => `\n${keyword} `);
    const parts = fc.constantFrom(...keywords, 'a', ' AS a', '=', '$a', '${a', '"', '\\', '<<a', '--from=a ', '["a"]');
    const law = fc.property(fc.array(fc.oneof(parts, parts, fc.string()), { size: 'medium' }), (words) => {
      expect(readDockerfile(`FROM a\n${words.join('')}`)!.workdir).toMatch(/^\//);
    });
    await fc.assert(law, { seed: 1, numRuns: 500 });
  });
});

describe('a service', () => {
  const NODE = { 'node.js': '', 'monitor.js': '' };
  const STAGES = 'FROM node AS peer\nCMD ["node", "node.js"]\nFROM node AS monitor\nCMD ["node", "monitor.js"]';

  it.each([[{ NODE_ID: 2 }], [['NODE_ID=2']]])('gets the build arguments %j through ENV', (args) => {
    const Dockerfile = 'FROM node\nARG NODE_ID\nARG OTHER=1\nENV NODE_ID=$NODE_ID\nCMD ["node", "node.js"]';
    expect(memberOf({ ...NODE, Dockerfile }, { build: { context: '.', args } }).env).toEqual({ NODE_ID: '2' });
  });

  it('runs the stage of build.target, which must exist', () => {
    const files = { ...NODE, Dockerfile: STAGES };
    expect(memberOf(files, { build: { context: '.', target: 'peer' } }).command).toBe('../node.js');
    expect(() => memberOf(files, { build: { target: 'pear' } })).toThrow('has no stage pear');
  });

  it('lists what is not applied', () => {
    const Dockerfile = `FROM node
      WORKDIR /app
      ENV CACHE=$HOME/cache PATH=/app:$PATH
      COPY . .
      COPY production.json settings.json
      RUN npm ci && sed -i s/a/b/ node.js
      EXPOSE 80
      STOPSIGNAL SIGINT
      CMD sleep 2 && node node.js`;
    const build = { context: '.', args: ['TOKEN'] };
    expect(memberOf({ ...NODE, 'production.json': '', Dockerfile }, { build }).omitted).toEqual([
      'the command sleep',
      'the private value of the build argument TOKEN',
      'ENV CACHE',
      'STOPSIGNAL',
      'RUN sed -i s/a/b/ node.js',
      'the files at /app/settings.json',
    ]);
  });

  it('runs the Go package from which an earlier stage builds its executable', () => {
    const Dockerfile = `FROM golang AS build
      ARG NAME=peer
      WORKDIR /src
      COPY . .
      RUN CGO_ENABLED=0 go build -ldflags "-s -w" -o /out/app ./cmd/$NAME
      FROM scratch
      COPY --from=build /out/app /server
      ENTRYPOINT ["/server"]`;
    const service = { command: '-config=/etc/kv.yaml', volumes: ['./configs/a.yaml:/etc/kv.yaml'] };
    expect(memberOf({ ...GO_MODULE, 'configs/a.yaml': '', Dockerfile }, service)).toMatchObject({
      command: 'go run ../cmd/peer -config=configs/a.yaml',
      omitted: [],
    });
  });

  it('follows a shell script', () => {
    const script = 'export MODE=fast\nID=${HOSTNAME#node}\ncd cmd/peer\nexec go run . \\\n  -id $ID "$@"';
    const service = { build: undefined, image: 'golang', working_dir: '/app', volumes: ['.:/app'] };
    expect(memberOf({ ...GO_MODULE, 'run.sh': script }, { ...service, command: 'sh run.sh -v' })).toMatchObject({
      command: 'cd ../cmd/peer && go run . -id 1 -v',
      env: { MODE: 'fast' },
    });
  });

  it.each([
    'CMD exec node node.js --id 7 > /var/log/out.log 2>&1',
    'CMD node node.js --id 7 &>> out.log',
    'CMD node node.js --id 7 2>&1 | tee out.log',
    'ENTRYPOINT ["/usr/bin/tini", "-g", "-p", "SIGTERM", "--"]\nCMD ["node", "node.js", "--id", "7"]',
    'CMD ["dumb-init", "--rewrite", "15:2", "gosu", "node", "node", "node.js", "--id", "7"]',
  ])('keeps its arguments in %j', (command) => {
    expect(memberOf({ ...NODE, Dockerfile: `FROM node\n${command}` }).command).toBe('../node.js --id 7');
  });

  it.each([
    ['["node", "src/node.js"]', './own/src:/app/src', '../own/src/node.js'],
    ['["npm", "run", "peer"]', './own/src:/app/src', '../own/src/node.js'],
    ['["node", "/app/src/node"]', './own/src/node.js:/app/src/node.js', '../own/src/node.js'],
    ['["go", "run", "./cmd/peer"]', './own/peer:/app/cmd/peer', 'go run ../own/peer'],
  ])('runs the source that is mounted over that of %s', (command, volume, program) => {
    const files = {
      ...GO_MODULE,
      'package.json': '{ "scripts": { "peer": "node src/node.js" } }',
      'src/node.js': '',
      'own/src/node.js': '',
      'own/peer/main.go': MAIN,
      Dockerfile: `FROM node\nWORKDIR /app\nCOPY . .\nCMD ${command}`,
    };
    expect(memberOf(files, { volumes: [volume] })).toMatchObject({ command: program, omitted: [] });
  });

  it('says so if it only guesses the package', () => {
    const Dockerfile = 'FROM alpine\nCOPY dist/kvd /usr/bin/\nCMD ["kvd", "-v"]';
    expect(memberOf({ ...GO_MODULE, Dockerfile })).toMatchObject({
      command: 'go run ../cmd/server -v',
      omitted: ["the container's command, other than cmd/server"],
    });
  });
});
