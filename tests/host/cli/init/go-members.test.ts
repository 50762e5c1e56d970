import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { clusterOfCommands, findCluster } from '../../../../host/cli/init/cluster/find-cluster.js';
import { goBuildsIn } from '../../../../host/cli/init/cluster/go-launch.js';
import { packageIn } from '../../../../host/cli/init/cluster/member.js';
import { goRoutesIn } from '../../../../host/cli/init/cluster/routes.js';
import { folderWith } from '../../../programs/programs.js';

const MAIN = 'package main\nfunc main() {}';
const MODULE = { 'go.mod': 'module example.com/kv', 'cmd/node/main.go': MAIN, 'cmd/ctl/main.go': MAIN };

function memberFor(command: string, files: Record<string, string> = {}) {
  return clusterOfCommands(packageIn(folderWith({ ...MODULE, ...files })), [command, command]).members[0]!;
}

describe('--node', () => {
  it.each<[string, Record<string, string>, string]>([
    ['go run ./cmd/node -id 1', {}, 'go run ../cmd/node -id 1'],
    ['go run ./cmd/node -id 1', { 'package.json': '{}' }, 'go run ../cmd/node -id 1'],
    ['go run cmd/node/main.go -id 1', { 'package.json': '{}' }, 'go run ../cmd/node/main.go -id 1'],
    ['go run -race example.com/kv/cmd/node', {}, 'go run ../cmd/node'],
    ['cd cmd/node && go run *.go 1', {}, 'cd ../cmd/node && go run ./*.go 1'],
    ['cd server && go run .', { 'server/go.mod': 'module server', 'server/main.go': MAIN }, 'go run ../server'],
    ['./node -id 1', {}, 'go run ../cmd/node -id 1'],
    ['./kv -id 1', { 'main.go': MAIN }, 'go run .. -id 1'],
    ['bin/kvd 1', { Makefile: 'all:\n\t$(GO) build -o bin/kvd ./cmd/node' }, 'go run ../cmd/node 1'],
    ['./peer 1', { 'peer.go': MAIN, 'client.go': MAIN }, 'go run ../peer.go 1'],
    ['npm start', { 'package.json': '{ "scripts": { "start": "go run ./cmd/node" } }' }, 'go run ../cmd/node'],
  ])('reads %s with %j', (command, files, program) => expect(memberFor(command, files).command).toBe(program));

  it('keeps variables, and lists the flags that select other code', () => {
    expect(memberFor('ID=1 go run -tags debug -mod=mod ./cmd/node')).toMatchObject({
      env: new Map([['ID', '1']]),
      omitted: ['the flag -tags debug'],
    });
  });

  it.each(['go run ./cmd/nod', './unknown', 'python3 node.py'])('refuses %s', (command) => {
    expect(() => memberFor(command)).toThrow(`or a Go package, got "${command}"`);
  });
});

it.each<[string, Record<string, string>, string[]]>([
  ['folders', { 'node1/main.go': MAIN, 'node2/main.go': MAIN }, ['cd ../node1 && go run .', 'cd ../node2 && go run .']],
  ['files', { 'server1.go': MAIN, 'server2.go': MAIN }, ['go run ../server1.go', 'go run ../server2.go']],
  ['processes', { Procfile: 'kv1: ./node 1\nkv2: ./node 2' }, ['go run ../cmd/node 1', 'go run ../cmd/node 2']],
])('finds numbered %s', (_, files, commands) => {
  const cluster = findCluster(packageIn(folderWith({ ...MODULE, ...files })), true);
  expect(cluster?.members.map(({ command }) => command)).toEqual(commands);
});

it('finds routes', () => {
  const source = `mux.HandleFunc("PUT /kv/{key}", put)
    router.GET("/kv/:key", get)
    r.HandleFunc("/join", join).Methods(http.MethodDelete)
    http.HandleFunc("/set", s.set)
    http.HandleFunc("/status", s.status)\nfunc (s *S) status(w W, r R) {\n}\nfunc (s *S) set(w W, r R) { read(r.Body)\n}`;
  expect(goRoutesIn(source).map(({ method, path }) => `${method} ${path}`)).toEqual([
    'PUT /kv/:key',
    'GET /kv/:key',
    'DELETE /join',
    'POST /set',
    'GET /status',
  ]);
});

it('no text breaks a reader of Go', async () => {
  const parts = fc.constantFrom(
    '\nfunc (a *A) B(',
    '\n}',
    '.HandleFunc("/a",',
    '))',
    'go build ',
    '-o ',
    '"',
    'cd a && ',
  );
  const law = fc.property(fc.array(fc.oneof(parts, parts, fc.string()), { size: 'medium' }), (words) => {
    const text = words.join('');
    for (const { path } of goRoutesIn(text)) expect(path).toMatch(/^\//);
    for (const { targets } of goBuildsIn(text)) expect(targets).not.toEqual([]);
  });
  await fc.assert(law, { seed: 1, numRuns: 300 });
});
