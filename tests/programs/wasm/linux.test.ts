import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { defineScenario, runScenario, type ScenarioInput } from '../../../harness/index.js';
import { definePrograms, inMacrotask } from '../../../host/api/runtime.js';
import { nativeExecutable } from '../../../programs/wasm/wasm-program.js';
import { folderWith, printed } from '../programs.js';
import { BUILD_MS, lacksGo, lineThat, notChecked } from './probes.js';

const CALLS = fileURLToPath(new URL('go-linux', import.meta.url));
const ON_LINUX = readFileSync(`${CALLS}/calls.txt`, 'utf8');
const isLinux = process.platform === 'linux' && process.arch === 'x64';

/** Returns a function that runs one node of a program. */
function nodeOf(folder: string, programs: string, input: Partial<ScenarioInput> = {}) {
  const protocol = definePrograms({ base: `${folder}/`, programs, fileSystem: 'ext4' });
  const scenario = defineScenario({ name: 'test', summary: 'A test.', nodes: 1, until: '5s', ...input, protocol });
  return (seed = 1) => inMacrotask(() => runScenario(scenario, { seed: String(seed), trace: 'events' }));
}

const moduleWith = (files: Record<string, string>) => folderWith({ 'go.mod': 'module app\ngo 1.21\n', ...files });
const constant = (name: string, value: string, constraint = '') =>
  `${constraint && `//go:build ${constraint}\n\n`}package ${name}\nconst Name = "${value}"\n`;

describe.skipIf(lacksGo)("Linux's system calls in Go", { timeout: BUILD_MS }, () => {
  it('gives the results of Linux, for a program that is named by its import path', async () => {
    const run = await nodeOf(CALLS, 'example.com/calls calls')();
    expect(`${printed(run).join('\n')}\n`).toBe(ON_LINUX);
    expect(notChecked(run)).toEqual(
      expect.arrayContaining(['misuse of mapped memory', 'TCP_INFO', 'getsockopt with the option 999 of level 1']),
    );
  });

  it.skipIf(!isLinux)('expects the results that this machine gives', () => {
    const executable = nativeExecutable({ language: 'go', path: CALLS });
    expect(execFileSync(executable, ['calls'], { cwd: folderWith({}), encoding: 'utf8' })).toBe(ON_LINUX);
  });

  // The pages: f is stored before fdatasync, m within the range of msync, u outside it, and r before sync_file_range.
  it.each([
    ['process', ['"fmur"']],
    ['machine', ['"fm\\x00\\x00"', '"fmu\\x00"', '"fmur"']],
  ] as const)('releases locks in a crash of the %s, and keeps what Linux would', async (scope, outcomes) => {
    const faults = [{ do: 'crash', target: 'n1', scope, at: '1s', for: '1s' }] as const;
    const run = nodeOf(CALLS, 'go run . durability', { faults, disk: { torn: 0 } });
    const seen = new Set<string>();
    for (let seed = 1; seed <= 20; seed++) seen.add(printed(await run(seed)).at(-1)!);
    expect([...seen].sort()).toEqual(outcomes);
  });

  it('can write to allocated space on a full disk', async () => {
    const faults = [{ do: 'disk', target: 'n1', how: 'full', at: '1s', for: '3s' }] as const;
    expect(printed(await nodeOf(CALLS, 'go run . full-disk', { faults })())).toEqual([
      '<nil> no space left on device no space left on device',
    ]);
  });

  it.each([
    ['epoll', `main.go:${lineThat('is refused', `${CALLS}/main.go`).line}: n1 uses the system call epoll_create1`],
    [
      'option',
      'setsockopt with the option SO_MARK, which is not simulated (the call comes from the package example.com/calls)',
    ],
    ['huge-file', 'n1 uses a mapping of more than 64 MB of huge'],
  ])('refuses %s when the call is made', async (name, message) => {
    await expect(nodeOf(CALLS, `go run . ${name}`)()).rejects.toThrow(message);
  });
});

describe.skipIf(lacksGo)('the files of a Go package', { timeout: BUILD_MS }, () => {
  it('names the packages that need their fallback files, and rebuilds when an import of those changes', async () => {
    const app = moduleWith({
      'main.go': `package main
        import ("app/asm"; "app/c"; "app/ported")
        func main() { println(asm.Name, c.Name, ported.Name) }`,
      'asm/fast_amd64.go': `${constant('asm', 'assembly')}func fast()`,
      'asm/fast_amd64.s': '',
      'asm/slow.go': '//go:build !amd64\n\npackage asm\nimport "app/slow"\nconst Name = slow.Name',
      'slow/slow.go': constant('slow', 'portable'),
      'c/with.go': 'package c\nimport "C"\nconst Name = "cgo"',
      'c/without.go': constant('c', 'pure', '!cgo'),
      'ported/a_linux.go': `${constant('ported', 'linux')}func elsewhere()`,
      'ported/a_wasip1.go': constant('ported', 'wasi'),
    });
    const run = await nodeOf(app, 'go run .')();
    expect(printed(run)).toEqual(['portable pure wasi']);
    expect(run.result.reportedNotChecked?.map(({ check, reason }) => `${check}: ${reason}`)).toEqual(
      expect.arrayContaining([
        expect.stringMatching(/^cgo: .*: app\/c$/),
        expect.stringMatching(/^assembly code: .*: app\/asm$/),
        expect.stringMatching(/^the files for Linux: .*: app\/ported \(missing function body\)$/),
      ]),
    );
    writeFileSync(`${app}/slow/slow.go`, constant('slow', 'edited'));
    expect(printed(await nodeOf(app, 'go run .')())).toEqual(['edited pure wasi']);
  });

  it('selects the files for Linux in a vendored package', async () => {
    const app = folderWith({
      'go.mod': 'module app\ngo 1.21\nrequire example.com/lib v1.0.0\n',
      'main.go': 'package main\nimport "example.com/lib"\nfunc main() { println(lib.Name) }',
      'vendor/modules.txt': '# example.com/lib v1.0.0\n## explicit\nexample.com/lib\n',
      'vendor/example.com/lib/a.go': constant('lib', 'unix', 'unix && go1.21'),
      'vendor/example.com/lib/b.go': constant('lib', 'other', '!unix'),
    });
    expect(printed(await nodeOf(app, 'go run .')())).toEqual(['unix']);
  });

  it('selects the files for Linux outside any module', async () => {
    vi.stubEnv('GO111MODULE', 'off');
    onTestFinished(() => void vi.unstubAllEnvs());
    const app = folderWith({
      'main_linux.go': 'package main\nimport "syscall"\nfunc main() { println(syscall.LOCK_EX) }',
      'main_other.go': '//go:build !linux\n\npackage main\nfunc main() {}',
    });
    expect(printed(await nodeOf(app, 'go run .')())).toEqual(['2']);
  });

  it("reports a mistake in the user's file for Linux, instead of falling back", () => {
    const app = moduleWith({
      'main.go': 'package main\nfunc main() { println(Name) }',
      'name_linux.go': 'package main\nconst Name = misspelt',
      'name_other.go': constant('main', 'other', '!linux'),
    });
    expect(() => nodeOf(app, 'go run .')).toThrow('app/name_linux.go:2:14: undefined: misspelt');
  });
});
