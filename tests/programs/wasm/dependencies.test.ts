import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import * as fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { defineScenario, runScenario, withSettings } from '../../../harness/index.js';
import { loadScenario } from '../../../host/index.js';
import { definePrograms, inMacrotask } from '../../../host/api/runtime.js';
import { boltTables } from '../../../programs/web/state/bolt-tables.js';
import { FileSystem } from '../../../programs/system/fs/file-system.js';
import { buildGo } from '../../../programs/wasm/go/go-project.js';
import { folderWith, printed } from '../programs.js';
import { NIGHTLY } from '../../optional.js';
import { lacksGoPackage, GOPATH } from './gopath.js';
import { BUILD_MS, lacksGo, notChecked, probe } from './probes.js';

beforeEach(() => void vi.stubEnv('GOPROXY', 'off'));
afterEach(() => vi.unstubAllEnvs());

/** A project, and a module cache in which Go believes that it has downloaded some modules. The files are those of the first. */
function projectUsing(modules: readonly string[], main: string, files: Record<string, string> = {}) {
  const downloads = modules.flatMap((module) => [
    [`cache/cache/download/${module}/@v/v1.0.0.mod`, `module ${module}\ngo 1.21\n`],
    [`cache/cache/download/${module}/@v/v1.0.0.ziphash`, `h1:${'A'.repeat(43)}=`],
  ]);
  const root = folderWith({
    'app/go.mod': `module app\ngo 1.21\n${modules.map((module) => `require ${module} v1.0.0\n`).join('')}`,
    'app/main.go': main,
    ...Object.fromEntries(downloads),
    ...Object.fromEntries(Object.entries(files).map(([name, text]) => [`cache/${modules[0]}@v1.0.0/${name}`, text])),
  });
  for (const [name, value] of Object.entries({ GOMODCACHE: `${root}/cache`, GOFLAGS: '-mod=mod', GOSUMDB: 'off' }))
    vi.stubEnv(name, value);
  return { app: `${root}/app`, dependency: `${root}/cache/${modules[0]}@v1.0.0` };
}

/** Like `projectUsing`, with Debian's sources in the cache. */
function projectUsingReal(modules: readonly string[], folder: string) {
  const project = projectUsing(modules, readFileSync(new URL(`${folder}/main.go`, import.meta.url), 'utf8'));
  for (const module of modules)
    cpSync(`${GOPATH}/src/${module}`, `${project.app}/../cache/${module}@v1.0.0`, { recursive: true });
  return project;
}

function runOf(app: string, programs: string) {
  const protocol = definePrograms({ base: `${app}/`, programs });
  const scenario = defineScenario({ name: 'test', summary: 'A test.', nodes: 1, until: '1s', protocol });
  return inMacrotask(() => runScenario(scenario, { seed: '1', trace: 'events' }));
}

function hintOf(path: string): unknown {
  try {
    return buildGo(path);
  } catch (error) {
    return (error as { hint?: string }).hint;
  }
}

/** The reader for `model: self` finds what go-bolt has written, and survives damage to the start of any page. */
async function expectKeys(file: Buffer): Promise<void> {
  const rows = Array.from({ length: 150 }, (_, i) => `${i}`)
    .sort()
    .map((key) => ({ key, value: 'big'.repeat(4000) }));
  expect(boltTables(file, 'db')).toEqual([{ kind: 'table', name: 'db/b', rows }]);
  const survives = (pages: number, offset: number, byte: number): void => {
    const damaged = Buffer.from(file);
    for (let at = pages * 4096 + offset; at < file.length; at += 4096) damaged[at] = byte;
    boltTables(damaged, 'db');
  };
  await fc.assert(fc.property(fc.nat(4), fc.nat(63), fc.nat(255), survives), { seed: 1, numRuns: 50 });
}

describe.skipIf(lacksGo)('dependencies of Go programs', { timeout: BUILD_MS }, () => {
  it.skipIf(lacksGoPackage('go.etcd.io/bbolt'))('runs bbolt from the module cache, and builds only once', async () => {
    const { app, dependency } = projectUsingReal(['go.etcd.io/bbolt', 'golang.org/x/sys'], 'go-bolt');
    vi.stubEnv('GOCACHE', execFileSync('go', ['env', 'GOCACHE'], { encoding: 'utf8' }).trim());
    vi.stubEnv('XDG_CACHE_HOME', `${app}/..`);
    const mount = vi.spyOn(FileSystem.prototype, 'mount');
    onTestFinished(() => mount.mockRestore());
    const run = (await probe(app, [])).run();
    expect(notChecked(run)).toContain("misuse of Bolt's memory");
    await expectKeys([...mount.mock.results[0]!.value.writtenFiles().keys()][0].content());
    expect(printed(run)).toEqual([
      '2 keys, old, <nil>',
      '100 keys, new, <nil>',
      '4096 timeout',
      '150 keys, big, <nil>',
    ]);
    expect(existsSync(`${dependency}/bolt_linux_.go`)).toBe(false);
    buildGo(app);
    expect(readdirSync(`${app}/../splitbrain/builds`)).toHaveLength(1);
  });

  it.skipIf(lacksGoPackage('github.com/hashicorp/raft-boltdb'))(
    'passes hashicorp/raft, but not its two bugs',
    NIGHTLY,
    async () => {
      vi.stubEnv('GO111MODULE', 'off');
      vi.stubEnv('GOPATH', GOPATH);
      const example = await loadScenario(
        fileURLToPath(new URL('../../../examples/hashicorp-raft/scenario.yaml', import.meta.url)),
      );
      // After a power failure, a slow disk delays the commit with which the new leader restores its state.
      const settings = {
        faults: JSON.stringify([{ do: 'crash', target: 'all', scope: 'machine', at: '4s', for: '100ms' }]),
        'disk.syncLatency': '40ms',
        'clients.think': '100ms',
        'clients.keys': '1',
        'clients.count': '6',
        until: '8s',
      };
      const violated = async (bug: string) => {
        const scenario = withSettings(example, { ...settings, 'options.BUG': bug });
        const { violations, verdict } = await inMacrotask(() => runScenario(scenario, { seed: '1' }));
        return violations[0]?.property ?? verdict;
      };
      expect([await violated('none'), await violated('local-read'), await violated('volatile-term')]).toEqual([
        'ok',
        'linearizable',
        'no-exceptions',
      ]);
    },
  );

  it.skipIf(lacksGoPackage('github.com/hashicorp/raft'))(
    'sees a term of hashicorp/raft fall, but only with the fast path for heartbeats',
    NIGHTLY,
    async () => {
      vi.stubEnv('GO111MODULE', 'off');
      vi.stubEnv('GOPATH', GOPATH);
      const example = await loadScenario(
        fileURLToPath(new URL('../../../examples/hashicorp-raft/hooks/scenario.yaml', import.meta.url)),
      );
      // The target of a transfer gets a heartbeat of the old term while it stores the new one.
      const runWith = (fastPath: string) => {
        const scenario = withSettings(example, { 'disk.syncLatency': '30ms', 'options.FAST_PATH': fastPath });
        return inMacrotask(() => runScenario(scenario, { seed: '1' }));
      };
      expect((await runWith('yes')).violations).toMatchObject([{ property: 'Term Order' }]);
      const { verdict, coverage } = await runWith('no');
      expect(verdict).toBe('ok');
      expect(coverage).toContainEqual(expect.objectContaining({ check: 'Single Vote', reason: null }));
    },
  );

  it.skipIf(lacksGoPackage('golang.org/x/sys'))(
    'shares a port and joins a multicast group with x/sys/unix',
    async () => {
      const { app } = projectUsingReal(['golang.org/x/sys'], 'go-unix');
      expect(printed(await runOf(app, 'go run .'))).toEqual(['hi', 'hi']);
    },
  );

  it('runs a command from the module cache by its import path, with its embedded files', async () => {
    const { app } = projectUsing(['example.com/server'], 'package main', {
      'main_linux.go': `package main
        import (_ "embed"; "os")
        //go:embed static/page
        var page string
        func main() { config, _ := os.ReadFile(os.Args[1]); println(page, string(config)) }`,
      'static/page': 'embedded',
    });
    writeFileSync(`${app}/server.conf`, 'beside the scenario');
    expect(printed(await runOf(app, 'go run example.com/server server.conf'))).toEqual([
      'embedded beside the scenario',
    ]);
  });

  it('does not reuse the build of one standard package for the tests of another', async () => {
    const app = folderWith({ 'go.mod': 'module app\ngo 1.21\n' });
    const output = async (name: string) => printed(await runOf(app, `go test container/${name} -v`));
    expect(await output('list')).toContain('=== RUN   TestList');
    expect(await output('ring')).toContain('=== RUN   TestLink1');
  });

  it('names a dependency that does not compile, and the way to replace it', () => {
    const { app } = projectUsing(['example.com/lock'], 'package main\nimport _ "example.com/lock"\nfunc main() {}', {
      'lock.go': 'package lock\nfunc inAssembly()',
    });
    expect(hintOf(app)).toMatch(/example.com\/lock v1.0.0, which your program imports.*-replace example.com\/lock=/);
  });

  it('does not blame a file with cgo that is never compiled', () => {
    const app = folderWith({
      'go.mod': 'module app\ngo 1.21\n',
      'main.go': 'package main\nfunc main() { misspelt() }',
      'defs.go': '//go:build ignore\n\npackage main\nimport "C"',
    });
    expect(hintOf(app)).toBeFalsy();
  });
});
