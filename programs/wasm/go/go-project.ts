import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, posix, sep } from 'node:path';
import type { CompiledSource, ImportedPackage } from '../compiled-source.js';
import { gopathWithPackage, packageInGoRoot } from '../go-package-files.js';
import type { Build } from '../guest.js';
import { buildError, cachedBuild, hashOf, runTool, type Tool } from '../toolchain.js';
import { boltPort } from './bolt-port.js';
import { buildHint } from './build-hint.js';
import { filesOf, isInside, listPackages, moduleFileOf, trimmedFolder, type GoPackage } from './go-packages.js';
import { addEnvironmentEdits, ENVIRONMENT_RECIPE } from './environment-overlay.js';
import { addHostEdits, HOST_RECIPE } from './host-overlay.js';
import { addLeanEdits, LEAN_RECIPE } from './lean-overlay.js';
import { SELECTION_RECIPE, LINUX, LinuxSelection, WASI, type Selected } from './linux/linux-selection.js';
import { addLinuxSyscall, addQueryCalls, QUERY_RECIPE, SYSCALL_RECIPE } from './linux/syscall-package.js';
import type { FileChanges } from './mirror-folder.js';
import { outsideModuleCache, withFiles, withPackage } from './overlay-tool.js';
import type { OverlayEdit } from './overlay-edit.js';
import { applyEdit, OVERLAY_RECIPE, overlayOf } from './overlay.js';
import { addSettlingHooks, addTestingHooks, SETTLING_RECIPE, TESTING_RECIPE } from './test/testing-overlay.js';
import { unixPort } from './unix-port.js';

/** The first version with the target wasip1 is 1.21. */
const MINOR_VERSION_MIN = 21;
const INSTALL = 'install Go 1.26: conda install -c conda-forge go-nocgo=1.26, or choose it at https://go.dev/dl';
const KNOWN_VERSIONS = 'use Go 1.25 or 1.26';
/** The compiler's heading for errors in a package that the overlay edits for sockets or for Linux. */
const EDITED_PACKAGE_ERROR =
  /^# (net|net\/http|syscall(\/js)?|os(\/signal)?|runtime|sync|testing|internal\/.*)$|syscall of \S+ is not as expected/m;
const NOT_AS_LINUX = `the files for WASI were compiled instead, because this release of Go is unknown: ${KNOWN_VERSIONS}`;
const INCOMPLETE = `they are missing, and goroutines do not settle after tests, because this release of Go is unknown: ${KNOWN_VERSIONS}`;
const IMPORT_PATH = /^\w[\w.~+/-]*$/;
const RELATIVE_IMPORT = /^\s*(import +)?(\w+ +)?"\.\.?\/[^"]*"\s*$/m;
const SETTINGS = [
  'GOVERSION',
  'GOROOT',
  'GO111MODULE',
  'GOPATH',
  'GOMODCACHE',
  'GOWORK',
  'GOFLAGS',
  'GOEXPERIMENT',
  'GOWASM',
] as const;

type Settings = Readonly<Record<(typeof SETTINGS)[number], string>>;
type GoVariant = Pick<CompiledSource, 'imported' | 'isTest' | 'files'>;

/** A Go package, or a single Go file, with its dependencies for one target. */
class GoProject {
  readonly settings: Settings;
  readonly packages: readonly GoPackage[];
  readonly tool: Tool;
  readonly patterns: readonly string[];
  /** True if the program imports splitbrain's package, and its module does not provide it. */
  private readonly needsPackage: boolean;
  readonly isTest: boolean;
  private readonly imported: ImportedPackage | undefined;
  private readonly targets: readonly string[];

  constructor(
    readonly path: string,
    env: Readonly<Record<string, string>>,
    { imported, isTest = false, files = [basename(path)] }: GoVariant = {},
  ) {
    this.imported = imported;
    this.isTest = isTest;
    const isFolder = statSync(path).isDirectory();
    const go = { command: 'go', install: INSTALL, cwd: imported?.from ?? (isFolder ? path : dirname(path)) };
    const local = isFolder ? ['.'] : files.map((file) => `./${file}`);
    this.patterns = imported === undefined ? local : [imported.importPath];
    const own = JSON.parse(runTool(go, ['env', '-json', ...SETTINGS], path)) as Settings;
    const mode = imported === undefined && predatesModules(path, own) && { GO111MODULE: 'off' };
    this.settings = { ...own, ...mode };
    if ('GOOS' in env) requireWasi(path, this.settings.GOVERSION);
    const tool = { ...go, env: { ...env, ...mode, ...gopathWithPackage(this.settings) } };
    const listed = listPackages(tool, this.patterns, path, isTest);
    this.needsPackage = listed.some(({ ImportPath, Dir }) => ImportPath === 'splitbrain' && Dir === undefined);
    this.tool = this.needsPackage ? withPackage(tool, this.settings) : tool;
    this.packages = this.needsPackage ? listPackages(this.tool, this.patterns, path, isTest) : listed;
    const { ImportPath = '', GoFiles = [] } = this.packages.at(-1) ?? {};
    // Outside modules and GOPATH, a package is named after its absolute path, which would end up in the executable.
    this.targets = ImportPath.startsWith('_/') ? GoFiles.map((file) => `./${file}`) : this.patterns;
    this.requireProgram();
  }

  private requireProgram(): void {
    const { path, isTest } = this;
    const { Name: name = 'main', GoFiles = [] } = this.packages.at(-1) ?? {};
    if (isTest && !GoFiles.some((file) => file.endsWith('_test.go'))) throw buildError(path, 'it has no test files');
    if (!isTest && name !== 'main')
      throw buildError(path, `it is the package ${name}, not a command`, 'name the folder of a package main');
  }

  /** Returns the packages of the program's own module, and others that are neither downloaded, vendored nor elsewhere in GOPATH. */
  ownAmong(packages: readonly GoPackage[]): GoPackage[] {
    const { Dir: main = this.path, ImportPath: name = '', Module: mainModule } = this.packages.at(-1) ?? {};
    const root = repositoryOf(main, name);
    return packages.filter(({ Dir, Module }) => {
      if (this.imported && Module !== undefined && Module.Path === mainModule?.Path) return true;
      if (Dir === undefined || Dir.includes(`${sep}vendor${sep}`)) return false;
      return Module === undefined ? isInside(Dir, root) : !isInside(Dir, this.settings.GOMODCACHE);
    });
  }

  /** A build's own overlay replaces that of `tool`, so it must repeat these files. */
  suppliedFiles(goRoot: string): Map<string, string> {
    return this.needsPackage ? packageInGoRoot(goRoot) : new Map();
  }

  /** Returns the folder that `build` has filled, now or for the same sources and the same recipe. */
  cached(recipe: readonly string[], build: (folder: string) => void): string {
    // The version of Go determines the standard library, but not which of its packages is the program.
    const sources = this.packages.filter(({ Standard, DepOnly }) => Standard !== true || DepOnly !== true);
    const files = [...filesOf(sources), ...[this.settings.GOWORK].filter((file) => existsSync(file))];
    const inputs = [
      JSON.stringify([this.settings, this.tool.env, sources]),
      ...recipe,
      ...(this.isTest ? TESTING_RECIPE : []),
    ];
    return cachedBuild([...inputs, ...files.map((file) => readFileSync(file))], build);
  }

  compile(folder: string, tool: Tool, ...flags: string[]): void {
    const command = this.isTest ? ['test', '-c', '-vet=off'] : ['build'];
    runTool(tool, [...command, '-buildvcs=false', ...flags, '-o', join(folder, 'node'), ...this.targets], this.path);
  }

  /** Returns the path of the executable. */
  build(recipe: readonly string[], prepare: (folder: string) => readonly [Tool, ...flags: string[]]): string {
    return join(
      this.cached(recipe, (folder) => this.compile(folder, ...prepare(folder))),
      'node',
    );
  }
}

/** Outside a module, Go builds a folder, or a file with a relative import, only with `GO111MODULE=off`. */
function predatesModules(path: string, { GO111MODULE, GOWORK }: Settings): boolean {
  if (GO111MODULE !== '' || GOWORK !== '' || moduleFileOf(path) !== undefined) return false;
  return statSync(path).isDirectory() || RELATIVE_IMPORT.test(readFileSync(path, 'utf8'));
}

/** Returns the package that `go run` would find for an import path in a folder. */
export function findPackage(importPath: string, from: string): CompiledSource | undefined {
  if (!IMPORT_PATH.test(importPath) || !existsSync(from)) return undefined;
  const go = { command: 'go', install: INSTALL, cwd: from, env: LINUX };
  const path = runTool(go, ['list', '-e', '-find', '-f', '{{.Dir}}', importPath], from).trim();
  return existsSync(path) ? { language: 'go', path, imported: { importPath, from } } : undefined;
}

/** Builds a Go program for this machine, and returns the path of the executable. */
export function buildNativeGo(path: string): string {
  const project = new GoProject(path, {});
  return project.build([], () => [project.tool]);
}

/**
 * Like `buildNativeGo`, but without cgo, and with an edited standard library.
 * @param additions a further file for each of these packages
 * @param check throws if a package is unsuitable
 */
export function buildEditedNativeGo(
  { path, ...variant }: CompiledSource,
  edits: readonly OverlayEdit[],
  additions: Readonly<Record<string, string>>,
  check: (one: GoPackage) => void,
): string {
  const project = new GoProject(path, { CGO_ENABLED: '0' }, variant);
  for (const one of project.packages) check(one);
  return project.build([...edits.flat().map(String), ...Object.values(additions)], (folder) => {
    const [tool, goRoot] = outsideModuleCache(project.tool, project.settings);
    const source = join(goRoot, 'src');
    const files = project.suppliedFiles(goRoot);
    for (const [name, text] of Object.entries(additions)) files.set(join(source, name, 'splitbrain.go'), text);
    for (const edit of edits)
      if (!applyEdit(edit, source, files))
        throw buildError(
          path,
          `the package ${edit[0]} of ${project.settings.GOVERSION} is not as expected`,
          KNOWN_VERSIONS,
        );
    return withFiles(tool, files, project.settings, folder);
  });
}

/** Builds the files that Linux would compile into a module for WASI, with preemption points. */
export function buildGo(path: string, variant?: GoVariant): Build {
  const project = new GoProject(path, LINUX, variant);
  return firstThatCompiles(
    () => buildForLinux(project, { hasSockets: true, isComplete: true }),
    () => buildForLinux(project, { hasSockets: false, isComplete: true }),
    () => {
      const build = buildWithFewerEdits(project, variant);
      return { ...build, limits: [...(build.limits ?? []), ['pipes and file modes', INCOMPLETE]] };
    },
  );
}

/** The fallback for a release of Go whose standard library does not accept all edits. */
function buildWithFewerEdits(project: GoProject, variant: GoVariant | undefined): Build {
  return firstThatCompiles(
    () => buildForLinux(project, { hasSockets: true, isComplete: false }),
    () => buildForLinux(project, { hasSockets: false, isComplete: false }),
    () => ({ ...buildForWasi(project.path, variant), limits: [['the files for Linux', NOT_AS_LINUX]] }),
  );
}

/** Builds the files that WASI selects. */
function buildForWasi(path: string, variant?: GoVariant): Build {
  const project = new GoProject(path, WASI, variant);
  const { packages } = project;
  const ports = new Map([...boltPort(packages), ...unixPort(packages)]);
  const build = (hasSockets: boolean): Build => {
    const folder = project.cached([...OVERLAY_RECIPE, ...ports.values()], (partial) =>
      compileModule(project, packages, partial, (standard) => new Map([...standard(hasSockets), ...ports])),
    );
    return moduleIn(folder, project, packages);
  };
  return firstThatCompiles(
    () => build(true),
    () => build(false),
  );
}

/** In an unknown release, edits may match and yet not compile. Maelstrom nodes do not need those for sockets. */
function firstThatCompiles(build: () => Build, ...others: (() => Build)[]): Build {
  try {
    return build();
  } catch (error) {
    if (others.length === 0 || !EDITED_PACKAGE_ERROR.test((error as Error).message)) throw error;
    return firstThatCompiles(others[0]!, ...others.slice(1));
  }
}

interface OverlayFeatures {
  readonly hasSockets: boolean;
  /** True for the edits that add pipes, file modes and the environment, and that make the runtime lean. */
  readonly isComplete: boolean;
}

function buildForLinux(project: GoProject, features: OverlayFeatures): Build {
  const { hasSockets, isComplete } = features;
  const settling = project.isTest ? SETTLING_RECIPE : [];
  const additions = isComplete
    ? [...HOST_RECIPE, ...QUERY_RECIPE, ...settling, ...ENVIRONMENT_RECIPE, ...LEAN_RECIPE]
    : [];
  const complete = (source: string, overlay: Map<string, string>): boolean => {
    addQueryCalls(source, overlay);
    addLeanEdits(source, overlay);
    if (!addEnvironmentEdits(source, overlay)) return false;
    return addHostEdits(source, overlay) && (!project.isTest || addSettlingHooks(source, overlay));
  };
  const hashOfFiles = (packages: readonly GoPackage[]): string =>
    hashOf(filesOf(packages).map((file) => readFileSync(file)));
  const folder = project.cached(
    [...OVERLAY_RECIPE, ...SYSCALL_RECIPE, ...SELECTION_RECIPE, ...additions],
    (partial) => {
      const selection = new LinuxSelection(project);
      const { limits, added } = selection.compile((packages, changes) =>
        compileModule(project, packages, partial, (standard, source) => {
          const overlay = standard(hasSockets);
          const linux = selection.syscallPackage();
          if (addLinuxSyscall(source, linux, overlay) && (!isComplete || complete(source, overlay)))
            return new Map([...overlay, ...changes]);
          throw buildError(project.path, `the package syscall of ${project.settings.GOVERSION} is not as expected`);
        }),
      );
      writeFileSync(join(partial, 'selection.json'), JSON.stringify({ limits, added, hash: hashOfFiles(added) }));
    },
  );
  const { limits, added, hash } = JSON.parse(readFileSync(join(folder, 'selection.json'), 'utf8')) as Selected & {
    hash: string;
  };
  if (hash === hashOfFiles(added))
    return { ...moduleIn(folder, project, [...added, ...project.packages]), isLinux: true, limits };
  // The key of the cache does not cover the packages that only fallback files import.
  rmSync(folder, { recursive: true, force: true });
  return buildForLinux(project, features);
}

/** @param edit returns all changed files, given the edits of the standard library and its folder */
function compileModule(
  project: GoProject,
  packages: readonly GoPackage[],
  folder: string,
  edit: (standard: (hasSockets: boolean) => Map<string, string>, source: string) => FileChanges,
): void {
  const { path, settings } = project;
  const ownPackages = project.ownAmong(packages);
  // With -trimpath, the module is the same on every machine. Without inlining, each of the user's calls has a frame.
  const flags = ['-trimpath', '-gcflags=-l', ...ownPackages.slice(0, -1).map((one) => `-gcflags=${one.ImportPath}=-l`)];
  const [go, goRoot] = outsideModuleCache(project.tool, project.settings);
  const unknown = (name: string): Error =>
    buildError(path, `cannot add preemption points to the package ${name} of ${settings.GOVERSION}`, KNOWN_VERSIONS);
  const hintFor = (errors: string): string | undefined => buildHint(errors, { tool: go, packages, ownPackages });
  const source = join(goRoot, 'src');
  const edited = edit((hasSockets) => {
    const standard = overlayOf(goRoot, unknown, hasSockets);
    if (!project.isTest || addTestingHooks(source, standard)) return standard;
    throw buildError(path, `the package testing of ${settings.GOVERSION} is not as expected`, KNOWN_VERSIONS);
  }, source);
  const files = new Map([...project.suppliedFiles(goRoot), ...edited]);
  const scratch = mkdtempSync(join(folder, 'sources-'));
  const [tool, ...overlay] = withFiles({ ...go, env: { ...go.env, ...WASI }, hintFor }, files, settings, scratch);
  project.compile(folder, tool, ...overlay, ...flags);
  rmSync(scratch, { recursive: true });
}

function moduleIn(folder: string, project: GoProject, packages: readonly GoPackage[]): Build {
  const ownPackages = project.ownAmong(packages);
  const folders = new Map(ownPackages.map((one) => [trimmedFolder(one), one.Dir!]));
  const others = new Map(
    packages.filter(({ Standard }) => Standard !== true).map((one) => [trimmedFolder(one), one.Dir]),
  );
  return {
    bytes: readFileSync(join(folder, 'node')),
    sources: filesOf(ownPackages),
    compiler: ['go', project.settings.GOVERSION.replace(/^go/, '')],
    ownFile(name) {
      const own = folders.get(posix.dirname(name));
      return own === undefined || !name.endsWith('.go') ? undefined : join(own, posix.basename(name));
    },
    programFile(name) {
      const home = others.get(posix.dirname(name));
      return home === undefined || !name.endsWith('.go') ? undefined : join(home, posix.basename(name));
    },
    sourceOf(name) {
      const home = posix.dirname(name);
      const file = join(others.get(home) ?? join(project.settings.GOROOT, 'src', home), posix.basename(name));
      return existsSync(file) ? readFileSync(file, 'utf8') : undefined;
    },
    // A list for Linux lacks some of the standard packages that WASI uses.
    isStandard(name) {
      const home = posix.dirname(name);
      return home !== '.' && !others.has(home) && existsSync(join(project.settings.GOROOT, 'src', home));
    },
  };
}

/** Returns the root of a package's repository in GOPATH, or else the package's own folder. */
function repositoryOf(folder: string, importPath: string): string {
  const parents = importPath.startsWith('_/')
    ? []
    : importPath.split('/').map((_, up) => join(folder, '../'.repeat(up), '.'));
  return parents.find((parent) => ['go.mod', '.git'].some((name) => existsSync(join(parent, name)))) ?? folder;
}

/** @param version the name of a release, such as `go1.26.1` */
function requireWasi(path: string, version: string): void {
  const minor = Number(/go1\.(\d+)/.exec(version)?.[1] ?? 0);
  if (minor < MINOR_VERSION_MIN) throw buildError(path, `${version || 'this Go'} has no target wasip1`, INSTALL);
}
