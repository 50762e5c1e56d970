import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, readdirSync, readFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { buildGo } from '../../../runtime/wasm/go/go-project.js';
import { folderWith, printed } from '../programs.js';
import { lacksGoPackage, GOPATH } from './gopath.js';
import { BUILD_MS, lacksGo, probe } from './probes.js';

beforeEach(() => void vi.stubEnv('GOPROXY', 'off'));
afterEach(() => vi.unstubAllEnvs());

/** A project, and a module cache in which Go believes that it has downloaded one module. */
function projectUsing(module: string, main: string, files: Record<string, string> = {}) {
  const download = `cache/cache/download/${module}/@v/v1.0.0`;
  const root = folderWith({
    'app/go.mod': `module app\ngo 1.21\nrequire ${module} v1.0.0\n`,
    'app/main.go': main,
    [`${download}.mod`]: `module ${module}\n`,
    [`${download}.ziphash`]: `h1:${'A'.repeat(43)}=`,
    ...Object.fromEntries(Object.entries(files).map(([name, text]) => [`cache/${module}@v1.0.0/${name}`, text])),
  });
  for (const [name, value] of Object.entries({ GOMODCACHE: `${root}/cache`, GOFLAGS: '-mod=mod', GOSUMDB: 'off' }))
    vi.stubEnv(name, value);
  return { app: `${root}/app`, dependency: `${root}/cache/${module}@v1.0.0` };
}

function hintOf(path: string): unknown {
  try {
    return buildGo(path);
  } catch (error) {
    return (error as { hint?: string }).hint;
  }
}

describe.skipIf(lacksGo)('dependencies of Go programs', { timeout: BUILD_MS }, () => {
  it.skipIf(lacksGoPackage('go.etcd.io/bbolt'))('runs bbolt from the module cache, and builds only once', async () => {
    const main = readFileSync(new URL('go-bolt/main.go', import.meta.url), 'utf8');
    const { app, dependency } = projectUsing('go.etcd.io/bbolt', main);
    cpSync(`${GOPATH}/src/go.etcd.io/bbolt`, dependency, { recursive: true });
    vi.stubEnv('GOCACHE', execFileSync('go', ['env', 'GOCACHE'], { encoding: 'utf8' }).trim());
    vi.stubEnv('XDG_CACHE_HOME', `${app}/..`);
    expect(printed((await probe(app, [])).run())).toEqual([
      '2 keys, old, <nil>',
      '100 keys, new, <nil>',
      '4096 timeout',
      '150 keys, big, <nil>',
    ]);
    expect(existsSync(`${dependency}/bolt_wasm.go`)).toBe(false);
    buildGo(app);
    expect(readdirSync(`${app}/../splitbrain/builds`)).toHaveLength(1);
  });

  it('names a dependency that does not compile, and the way to replace it', () => {
    const { app } = projectUsing('example.com/lock', 'package main\nimport _ "example.com/lock"\nfunc main() {}', {
      'lock.go': 'package lock\nimport "syscall"\nvar _ = syscall.Mlockall',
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
