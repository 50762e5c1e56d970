import { readFileSync, writeFileSync } from 'node:fs';
import { afterAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { byTier, NIGHTLY } from '../../../optional.js';
import { folderWith } from '../../../programs/programs.js';
import { GOPATH, lacksGoPackage } from '../../../programs/wasm/gopath.js';
import { BUILD_MS, lacksGo } from '../../../programs/wasm/probes.js';
import { Workplace } from '../workplace.js';

const place = new Workplace();
afterAll(() => place.remove());

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');
const REPOSITORY = {
  'server/go.mod': read('go-cluster/go.mod'),
  'server/main.go': read('go-cluster/main.go'),
  'peers.txt': 'localhost:7101 localhost:7102 localhost:7103',
};
const output = async (...argv: string[]): Promise<string> => (await place.run(argv)).stdout;
const nodeFlags = (args: string): string[] =>
  [1, 2, 3].flatMap((id) => ['--node', `cd server && go run . -id ${id} ${args}`]);

function edit(file: string, change: (text: string) => string): void {
  writeFileSync(file, change(readFileSync(file, 'utf8')));
}

function uncommentWorkload(file: string): void {
  edit(file, (text) => text.replaceAll(/^# (?=client|check| )/gm, ''));
}

describe.skipIf(lacksGo)('a cluster in Go', { timeout: BUILD_MS }, () => {
  it('gets its addresses, its roles, its timers and a file above its module', async () => {
    const folder = folderWith(REPOSITORY);
    const file = `${folder}/splitbrain/scenario.yaml`;
    expect(await output('init', folder, ...nodeFlags('-every 5s'))).toMatch(/^✓ all 3 nodes[^]*logs\.leader matches/);
    const scenario = parse(readFileSync(file, 'utf8'));
    expect(scenario).toMatchObject({
      programs: { n1: 'go run ../server -id 1 -every 5s' },
      addresses: { 'localhost:7101': 'n1', 'localhost:7103': 'n3' },
      env: { SPLITBRAIN_SHOW_FILES: '../peers.txt' },
    });
    expect(scenario.agreedLeader.withinMs, 'two rounds of 5 s must fit').toBeGreaterThanOrEqual(10_000);
    expect(await output('fuzz', file, '--runs', byTier('2', '8'))).toMatch(/^✓ [^]*to do/);
  });

  it('shows its bug, after a build that failed at first', NIGHTLY, async () => {
    const folder = folderWith({ ...REPOSITORY, 'server/typo.go': 'package main\nvar _ = missing' });
    expect(await output('init', folder, ...nodeFlags('-sticky'))).toMatch(/^✗[^]*undefined: missing/);
    writeFileSync(`${folder}/server/typo.go`, 'package main');
    expect(await output('init', folder, ...nodeFlags('-sticky'))).toMatch(/^✓ all 3 nodes/);
    const report = await output('fuzz', `${folder}/splitbrain/scenario.yaml`, '--runs', '200', '--no-shrink');
    expect(report).toMatch(/^✗[^]*no agreed leader/);
  });

  it("runs the starter client with the guide's functions, and leaves go.mod alone", NIGHTLY, async () => {
    const folder = folderWith(REPOSITORY);
    const file = `${folder}/splitbrain/scenario.yaml`;
    await output('init', folder, ...nodeFlags(''));
    const [, functions] = /```go\n([^]*?)```/.exec(read('../../../../docs/guides/clusters.md'))!;
    edit(`${folder}/splitbrain/client.go`, (text) => text.replace(/^func write[^]*(?=^func main)/m, functions!));
    uncommentWorkload(file);
    // The store is not replicated.
    expect(await output('run', file)).toMatch(/^✗[^]*linearizable/);
    edit(file, (text) => text.replace(/target: .*/, 'target: { nodes: [n1] }'));
    expect(await output('run', file)).toMatch(/^✓/);
    expect(readFileSync(`${folder}/server/go.mod`, 'utf8')).toBe(REPOSITORY['server/go.mod']);
  });

  it.skipIf(lacksGoPackage('google.golang.org/grpc'))('gets a client for gRPC that compiles', NIGHTLY, () => {
    const generated = ['health.pb.go', 'health_grpc.pb.go'].map((name) => [
      `src/kv/api/${name}`,
      readFileSync(`${GOPATH}/src/google.golang.org/grpc/health/grpc_health_v1/${name}`),
    ]);
    const main = `package main
      import (
        "net"
        api "kv/api"
        "google.golang.org/grpc"
      )
      func main() {
        listener, _ := net.Listen("tcp", ":7300")
        server := grpc.NewServer()
        api.RegisterHealthServer(server, api.UnimplementedHealthServer{})
        server.Serve(listener)
      }`;
    const root = folderWith({ ...Object.fromEntries(generated), 'src/kv/main.go': main });
    const env = { GO111MODULE: 'off', GOPATH: `${root}:${GOPATH}` };
    place.spawn(['init', `${root}/src/kv`, '--node', 'go run .', '--node', 'go run .'], { env });
    const file = `${root}/src/kv/splitbrain/scenario.yaml`;
    edit(`${root}/src/kv/splitbrain/client.go`, (text) =>
      text.replace(/nil, fmt\.Errorf\("to do: store.*/, /:= (call.*)/.exec(text)![1]!.replace('…', 'op.Key')),
    );
    uncommentWorkload(file);
    expect(place.spawn(['run', file, '--set', 'until=2s'], { env }).stdout).toContain('Unimplemented');
  });
});
