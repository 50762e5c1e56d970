import { existsSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, posix, sep } from 'node:path';
import type { Build } from '../guest.js';
import { buildError, cachedBuild, runTool, type Tool } from '../toolchain.js';
import { boltPort } from './bolt-port.js';
import { buildHint } from './build-hint.js';
import { filesOf, isInside, listPackages, type GoPackage } from './go-packages.js';
import { mirrorFolder } from './mirror-folder.js';
import type { OverlayEdit } from './overlay-edit.js';
import { applyEdit, OVERLAY_RECIPE, overlayOf } from './overlay.js';
import { unixPort } from './unix-port.js';

/** The first version with the target wasip1 is 1.21. */
const MINOR_VERSION_MIN = 21;
const INSTALL = `install Go 1.${MINOR_VERSION_MIN} or newer: brew install go, or conda install -c conda-forge go-nocgo, or see https://go.dev/dl`;
const KNOWN_VERSIONS = 'use Go 1.21 to 1.26';
/** The compiler's heading for errors in a package that the overlay edits for sockets. */
const SOCKET_PACKAGE_ERROR = /^# (net|net\/http|syscall|os\/signal|internal\/.*)$/m;
const WASI = { GOOS: 'wasip1', GOARCH: 'wasm', CGO_ENABLED: '0' };
const SETTINGS = ['GOVERSION', 'GOROOT', 'GOMODCACHE', 'GOWORK', 'GOFLAGS', 'GOEXPERIMENT', 'GOWASM'] as const;

type Settings = Readonly<Record<(typeof SETTINGS)[number], string>>;

/** A Go package, or a single Go file, with its dependencies for one target. */
class GoProject {
  readonly settings: Settings;
  readonly packages: readonly GoPackage[];
  readonly tool: Tool;
  private readonly targets: readonly string[];

  constructor(
    private readonly path: string,
    env: Readonly<Record<string, string>>,
  ) {
    const isFolder = statSync(path).isDirectory();
    const go = { command: 'go', install: INSTALL, cwd: isFolder ? path : dirname(path) };
    const pattern = isFolder ? '.' : `./${basename(path)}`;
    this.settings = JSON.parse(runTool(go, ['env', '-json', ...SETTINGS], path)) as Settings;
    if (env === WASI && Number(/go1\.(\d+)/.exec(this.settings.GOVERSION)?.[1] ?? 0) < MINOR_VERSION_MIN)
      throw buildError(path, `${this.settings.GOVERSION || 'this Go'} has no target wasip1`, INSTALL);
    this.tool = { ...go, env };
    this.packages = listPackages(this.tool, pattern, path);
    const { Name: name = 'main', ImportPath = '', GoFiles = [] } = this.packages.at(-1) ?? {};
    // Outside modules and GOPATH, a package is named after its absolute path, which would end up in the executable.
    this.targets = ImportPath.startsWith('_/') ? GoFiles.map((file) => `./${file}`) : [pattern];
    if (name !== 'main')
      throw buildError(path, `it is the package ${name}, not a command`, 'name the folder of a package main');
  }

  /** The packages that the user can edit: those that are neither downloaded, vendored nor elsewhere in GOPATH. */
  get ownPackages(): GoPackage[] {
    const { Dir: main = this.path, ImportPath: name = '' } = this.packages.at(-1) ?? {};
    const root = repositoryOf(main, name);
    return this.packages.filter(({ Dir, Module }) => {
      if (Dir === undefined || Dir.includes(`${sep}vendor${sep}`)) return false;
      return Module === undefined ? isInside(Dir, root) : !isInside(Dir, this.settings.GOMODCACHE);
    });
  }

  /** Returns the path of the executable. */
  build(recipe: readonly string[], prepare: (folder: string) => readonly [Tool, ...flags: string[]]): string {
    const libraries = this.packages.filter(({ Standard }) => Standard !== true);
    const files = [...filesOf(libraries), ...[this.settings.GOWORK].filter((file) => existsSync(file))];
    const inputs = [JSON.stringify([this.settings, this.tool.env, libraries]), ...recipe];
    const folder = cachedBuild([...inputs, ...files.map((file) => readFileSync(file))], (partial) => {
      const [tool, ...flags] = prepare(partial);
      runTool(tool, ['build', '-buildvcs=false', ...flags, '-o', join(partial, 'node'), ...this.targets], this.path);
    });
    return join(folder, 'node');
  }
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
  path: string,
  edits: readonly OverlayEdit[],
  additions: Readonly<Record<string, string>>,
  check: (one: GoPackage) => void,
): string {
  const project = new GoProject(path, { CGO_ENABLED: '0' });
  for (const one of project.packages) check(one);
  return project.build([...edits.flat().map(String), ...Object.values(additions)], (folder) => {
    const [tool, goRoot] = outsideModuleCache(project);
    const source = join(goRoot, 'src');
    const files = new Map(Object.entries(additions).map(([name, text]) => [join(source, name, 'splitbrain.go'), text]));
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

/** Builds a Go program for WASI, with preemption points. */
export function buildGo(path: string): Build {
  const project = new GoProject(path, WASI);
  try {
    return buildModule(project, path, true);
  } catch (error) {
    // In an unknown release, the edits for sockets may match and yet not compile. Maelstrom nodes do not need them.
    if (!SOCKET_PACKAGE_ERROR.test((error as Error).message)) throw error;
    return buildModule(project, path, false);
  }
}

function buildModule(project: GoProject, path: string, hasSockets: boolean): Build {
  const { packages, ownPackages } = project;
  // With -trimpath, the module is the same on every machine. Without inlining, each of the user's calls has a frame.
  const flags = ['-trimpath', '-gcflags=-l', ...ownPackages.slice(0, -1).map((one) => `-gcflags=${one.ImportPath}=-l`)];
  const ports = new Map([...boltPort(packages), ...unixPort(packages)]);
  const file = project.build([...flags, ...OVERLAY_RECIPE, ...ports.values()], (folder) => {
    const [tool, goRoot] = outsideModuleCache(project);
    const unknown = (name: string): Error =>
      buildError(
        path,
        `cannot add preemption points to the package ${name} of ${project.settings.GOVERSION}`,
        KNOWN_VERSIONS,
      );
    const hintFor = (errors: string): string | undefined => buildHint(errors, project);
    const files = new Map([...overlayOf(goRoot, unknown, hasSockets), ...ports]);
    return [...withFiles({ ...tool, hintFor }, files, project.settings, folder), ...flags];
  });
  const folders = new Map(ownPackages.map((one) => [trimmedFolder(one), one.Dir!]));
  const standard = new Set(packages.filter(({ Standard }) => Standard).map(({ ImportPath }) => ImportPath));
  return {
    bytes: readFileSync(file),
    sources: filesOf(ownPackages),
    ownFile(name) {
      const folder = folders.get(posix.dirname(name));
      return folder === undefined || !name.endsWith('.go') ? undefined : join(folder, posix.basename(name));
    },
    isStandard: (name) => standard.has(posix.dirname(name)),
  };
}

/** Go refuses an overlay for files in the module cache, which is where it keeps the toolchains that it downloads. */
function outsideModuleCache({ tool, settings: { GOROOT, GOMODCACHE } }: GoProject): [Tool, goRoot: string] {
  if (!isInside(GOROOT, GOMODCACHE)) return [tool, GOROOT];
  const folder = cachedBuild([GOROOT], (partial) => symlinkSync(GOROOT, join(partial, 'go'), 'junction'));
  const link = join(folder, 'go');
  return [
    { ...tool, command: join(link, 'bin', 'go'), env: { ...tool.env, GOROOT: link, GOTOOLCHAIN: 'local' } },
    link,
  ];
}

/**
 * Returns the tool and the flags with which a build sees these files. Go refuses an overlay in the module cache, so it gets
 * a mirror of the cache. A `replace` directive would put a path of this machine into the executable.
 */
function withFiles(
  go: Tool,
  files: ReadonlyMap<string, string>,
  { GOMODCACHE }: Settings,
  folder: string,
): [Tool, ...flags: string[]] {
  const others = [...files].filter(([path]) => !isInside(path, GOMODCACHE));
  const flags = ['-overlay', writeOverlay(others, folder)];
  if (others.length === files.size) return [go, ...flags];
  const mirror = join(folder, 'modules');
  mirrorFolder(GOMODCACHE, mirror, files);
  return [{ ...go, env: { ...go.env, GOMODCACHE: mirror } }, ...flags];
}

function writeOverlay(files: readonly [path: string, text: string][], folder: string): string {
  const replacements = files.map(([path, text], i) => {
    const copy = join(folder, `${i}-${basename(path)}`);
    writeFileSync(copy, text);
    return [path, copy] as const;
  });
  const file = join(folder, 'overlay.json');
  writeFileSync(file, JSON.stringify({ Replace: Object.fromEntries(replacements) }));
  return file;
}

/** Returns the folder by which a module built with -trimpath names the files of a package. */
function trimmedFolder({ ImportPath, Module }: GoPackage): string {
  if (ImportPath === 'command-line-arguments' || ImportPath.startsWith('_/')) return '.';
  return Module?.Version === undefined
    ? ImportPath
    : `${Module.Path}@${Module.Version}${ImportPath.slice(Module.Path.length)}`;
}

/** Returns the root of a package's repository in GOPATH, or else the package's own folder. */
function repositoryOf(folder: string, importPath: string): string {
  const parents = importPath.startsWith('_/')
    ? []
    : importPath.split('/').map((_, up) => join(folder, '../'.repeat(up), '.'));
  return parents.find((parent) => ['go.mod', '.git'].some((name) => existsSync(join(parent, name)))) ?? folder;
}
