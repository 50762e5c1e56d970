import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, afterEach, describe, expect, it, vi } from 'vitest';
import { runScenario, withSettings } from '../../../harness/index.js';
import { loadScenario, maelstromScenario } from '../../../host/index.js';
import { definePrograms, inMacrotask } from '../../../host/api/runtime.js';
import { loadWasmProgram } from '../../../programs/wasm/wasm-program.js';
import { Workplace } from '../../host/cli/workplace.js';
import { folderWith } from '../programs.js';
import { NIGHTLY } from '../../optional.js';
import { GOPATH, lacksGoPackage } from './gopath.js';
import { BUILD_MS, GO_NODE, lacksGo, lacksRust, RUST_NODE } from './probes.js';

const place = new Workplace();
afterAll(() => place.remove());
afterEach(() => vi.unstubAllEnvs());

const inProject = (path: string) => fileURLToPath(new URL(`../../../${path}`, import.meta.url));
const command = (line: string) => place.run(line.split(' '));
const run = (scenario, seed = '1') => inMacrotask(() => runScenario(scenario, { seed }));
const lacksEtcd = lacksGoPackage('go.etcd.io/etcd/raft');

describe.skipIf(lacksGo)('Go', { timeout: BUILD_MS }, () => {
  it('finds, shrinks and explains the race in a new node, and passes its fix', async () => {
    await command('new program ids --go');
    const { stdout } = await command('fuzz ids/scenario.yaml --workers 1');
    expect(stdout).toContain('resumes the preempted goroutine at main.go:28');
    const repro = /splitbrain replay (\S+)/.exec(stdout)![1]!;
    const { overrides, plan } = JSON.parse(readFileSync(place.path(repro), 'utf8'));
    expect(plan.script).toHaveLength(2);
    expect(Object.keys(overrides)).toContainEqual(expect.stringMatching(/^preempt:main\.nextNumber n\d#2$/));
    expect(await place.refusal(['replay', repro, '--real'])).toContain('maelstrom --real-time');

    const test = 'maelstrom -w unique-ids --bin ids --node-count 1 --concurrency 8 --rate 500 --time-limit 1';
    expect((await command(test)).status).toBe(1);
    const source = readFileSync(place.path('ids/main.go'), 'utf8');
    place.write('ids/main.go', source.replace('last = number', 'last++; number = last'));
    expect((await command(test)).status).toBe(0);
    expect((await command(`${test} --real-time`)).status).toBe(0);
    expect((await command(`${test} --nemesis kill,pause,clock --concurrency 200`)).stdout).toContain(
      'not linearizable',
    );
  });

  it('says that the schedules of a prebuilt module were not varied', async () => {
    const env = { ...process.env, GOOS: 'wasip1', GOARCH: 'wasm' };
    execFileSync('go', ['build', '-buildvcs=false', '-o', place.path('b.wasm')], {
      cwd: inProject('bench/go-broadcast'),
      env,
    });
    const { status, stdout } = await command('maelstrom -w broadcast --bin b.wasm --time-limit 2 --nemesis partition');
    expect([status, stdout]).toEqual([0, expect.stringMatching(/not checked +goroutine schedules/)]);
    expect(stdout).not.toMatch(/blocked goroutines|unsupported calls/);

    // Renaming the section of function names has the effect of stripping the module.
    const bytes = readFileSync(place.path('b.wasm'));
    bytes.write('none', bytes.lastIndexOf('\u0004name') + 1);
    writeFileSync(place.path('stripped.wasm'), bytes);
    const stripped = await command('maelstrom -w broadcast --bin stripped.wasm --time-limit 1 --node-count 1');
    expect(stripped.stdout).toMatch(/unsupported calls[^]*blocked goroutines/);
  });

  it("runs the manual's scenario, with JavaScript between two Go nodes", NIGHTLY, async () => {
    const guide = readFileSync(inProject('docs/reference/maelstrom.md'), 'utf8');
    const text = /```text\n([^`]*)```/.exec(guide)![1]!.replace('10s', '1s');
    cpSync(inProject('examples/maelstrom-broadcast.mjs'), place.path('node.js'));
    place.write('mixed.yaml', text.replaceAll(/\.\/\w+-node/g, inProject('bench/go-broadcast')));
    expect(await command('run mixed.yaml')).toMatchObject({ status: 0, stdout: expect.stringContaining('set-full') });
    expect((await command('verify mixed.yaml')).status).toBe(0);
  });

  it('stops a node that spins', NIGHTLY, () => {
    definePrograms({ programs: GO_NODE });
    const clients = { count: 1, operations: [{ request: 'echo', args: ['spin'] }] };
    place.write(
      'spin.yaml',
      JSON.stringify({
        name: 'spin',
        summary: 'A test.',
        nodes: 1,
        programs: GO_NODE,
        maelstrom: 'echo',
        clients,
        until: '1s',
      }),
    );
    const { stdout } = place.spawn(['run', 'spin.yaml'], { env: { SPLITBRAIN_HANG_MS: '2000' } });
    expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(/the program on n1 .*is stuck in a loop/);
  });

  it.each([
    ['package main\nfunc main() { x := 1 }', './main.go:2:15: '],
    ['package main\nimport "C"\nfunc main() {}', 'main.go uses cgo'],
    ['package raft', 'it is the package raft, not a command'],
  ])('explains why it cannot build %j', async (source, message) => {
    const bin = folderWith({ 'go.mod': 'module broken\ngo 1.21\n', 'main.go': source });
    expect(await place.refusal(['maelstrom', '--bin', bin])).toContain(message);
  });

  it.skipIf(lacksEtcd)(
    "passes etcd's raft through faults, unless a deposed leader reads locally",
    NIGHTLY,
    async () => {
      vi.stubEnv('GO111MODULE', 'off');
      vi.stubEnv('GOPATH', GOPATH);
      const faults = [
        { do: 'partition', shape: { isolate: 'subject' }, when: { sent: 'MsgHeartbeat', from: '1s' }, for: '3s' },
        { do: 'crash', target: 'all', scope: 'machine', at: '5s', for: '100ms' },
      ];
      const scenario = withSettings(await loadScenario(inProject('examples/etcd-raft/scenario.yaml')), {
        faults: JSON.stringify(faults),
        until: '6s',
      });
      expect((await run(scenario)).verdict).toBe('ok');
      expect((await run(withSettings(scenario, { 'options.BUG': 'local-read' }))).violations).toMatchObject([
        { property: 'linearizable' },
      ]);
    },
  );
});

it.skipIf(lacksRust)(
  'rebuilds a Rust file that was replaced by an older one',
  { ...NIGHTLY, timeout: BUILD_MS },
  async () => {
    const path = place.path('rust');
    cpSync(`${RUST_NODE}/Cargo.toml`, `${path}/Cargo.toml`);
    place.write('rust/src/main.rs', 'fn main() { std::process::exit(4) }');
    const { violations } = await run(maelstromScenario({ bin: `${path}/src/main.rs` }));
    expect(violations[0]!.message).toContain('exited with status 4');
    utimesSync(place.path(place.write('rust/src/main.rs', 'fn main() { missing() }')), 1, 1);
    expect(() => loadWasmProgram({ language: 'rust', path })).toThrow(
      /cannot find function `missing`[^]*src\/main.rs:1:13/,
    );
  },
);
