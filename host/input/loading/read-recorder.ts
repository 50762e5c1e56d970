import { Buffer } from 'node:buffer';
import fs from 'node:fs';
import Module, { syncBuiltinESMExports } from 'node:module';
import { basename, dirname, join, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { toolActivity } from '../../../base/node/tool-activity.js';
import { isCodeFile, isYaml } from '../files/files.js';
import { importedFiles } from './imported-files.js';
import { COMPILE_CACHE } from './compile-cache.js';
import { agree, DETAIL, fingerprint, portableName, type FileReads } from './file-reads.js';
import { PACKAGE_ROOT } from '../../../base/node/package-root.js';

/** The functions of `fs` that examine the path in their first argument. Streams call `open`. */
const FUNCTIONS: Readonly<Record<number, readonly string[]>> = {
  [DETAIL.existence]: ['exists', 'access', 'realpath', 'readlink'],
  [DETAIL.size]: ['stat', 'lstat'],
  [DETAIL.contents]: ['readFile', 'open', 'openAsBlob', 'copyFile', 'cp', 'readdir', 'opendir'],
};
const REQUIRED_ENDINGS = ['', '.js', '.json', '/index.js', '/index.json'];
/** The files of the system, and of the PostgreSQL installations and private clusters. */
const SYSTEM_PATH = /^\/(proc|sys|dev)\/|\/splitbrain-postgres-|\/bin\/(postgres|initdb)$/;
const PACKAGE_FILE = /[\\/]node_modules[\\/](?!splitbrain[\\/])(@[^\\/]+[\\/])?[^@\\/][^\\/]*[\\/]./;

type AnyFunction = (...given: unknown[]) => unknown;

/**
 * Records the files that the jobs of a worker thread read, by wrapping `fs` and the module loaders.
 *
 * Modules and their data are cached, so a job may depend on a file that an earlier job read. Each job therefore reports
 * all that this thread has read for its scenario, and for other scenarios that share a source file with it.
 */
export class ReadRecorder {
  private readonly records = new Map<string, Map<string, string>>();
  private record: Map<string, string> | undefined;
  /** The detail with which the current job has examined each path. */
  private readonly seen = new Map<string, number>();
  private cwd = '';
  /** The folder of splitbrain's own files, which the build id covers. */
  private own = PACKAGE_ROOT;
  private isBusy = false;
  private isInstalled = false;

  /**
   * @param report is called at once, because the job may never end
   * @param nameOf returns the name under which a file is recorded, or undefined to leave it out
   */
  constructor(
    private readonly report: (reads: FileReads) => void,
    private readonly nameOf = portableName,
  ) {}

  /** Starts a job. Nothing is recorded unless one of its targets is a file. */
  begin(targets: readonly string[]): void {
    const files = targets.filter((target) => isYaml(target) || isCodeFile(target));
    this.record = undefined;
    if (files.length === 0) return;
    if (!this.isInstalled) this.install();
    this.cwd = process.cwd();
    this.own = files.some((file) => resolve(file).startsWith(PACKAGE_ROOT))
      ? join(PACKAGE_ROOT, 'dist', sep)
      : PACKAGE_ROOT;
    const key = JSON.stringify([this.cwd, ...files.map((file) => resolve(file))]);
    if (!this.records.has(key)) this.records.set(key, this.sharedRecord(files) ?? new Map<string, string>());
    this.record = this.records.get(key)!;
    this.seen.clear();
    this.report(Object.fromEntries(this.record));
  }

  /** Forgets all that has been read, because the scenarios will be loaded again. */
  forget(): void {
    this.records.clear();
    this.record = undefined;
  }

  private sharedRecord(files: readonly string[]): Map<string, string> | undefined {
    const names = [...importedFiles(files).keys()].map((file) => portableName(file) ?? '');
    const prefix = `[${JSON.stringify(this.cwd)},`;
    return [...this.records].find(([key, one]) => key.startsWith(prefix) && names.some((name) => one.has(name)))?.[1];
  }

  private install(): void {
    this.isInstalled = true;
    // The files that a compiler reads depend on its cache, so they are not recorded.
    toolActivity.subscribe((isBuilding) => void (this.isBusy = isBuilding === true));
    for (const [detail, names] of Object.entries(FUNCTIONS)) {
      for (const name of names) {
        const before = ([path, options]: unknown[]): void => {
          if (name === 'open' && isWriteOnly(options)) return;
          this.note(path, Number(detail), (options as { readonly recursive?: unknown } | null)?.recursive === true);
        };
        wrap(fs, name, before);
        wrap(fs, `${name}Sync`, before);
        wrap(fs.promises, name, before);
      }
    }
    // Node looks for modules without `fs`. It calls this function for `require`, and after a failed `import`.
    wrap(Module, '_resolveFilename', ([request, parent]) => {
      const { filename, id } = (parent ?? {}) as Partial<Module>;
      if (!/^[./]/.test(String(request))) return;
      const path = resolve(dirname(filename ?? id ?? '.'), String(request));
      for (const ending of REQUIRED_ENDINGS) this.note(path + ending, DETAIL.existence);
    });
    // Node also reads an imported module without `fs`.
    Module.registerHooks({
      resolve: (specifier, context, next) => {
        const resolved = next(specifier, context);
        if (resolved.url.startsWith('file:')) this.note(new URL(resolved.url), DETAIL.contents);
        return resolved;
      },
    });
    syncBuiltinESMExports();
  }

  private note(given: unknown, detail: number, isRecursive = false): void {
    if (this.record === undefined || this.isBusy) return;
    const isUrl = given instanceof URL && given.protocol === 'file:';
    if (!isUrl && typeof given !== 'string' && !Buffer.isBuffer(given)) return;
    // Taking a fingerprint calls the wrapped functions too.
    this.isBusy = true;
    try {
      this.examine(resolve(this.cwd, isUrl ? fileURLToPath(given) : String(given)), detail, isRecursive);
    } finally {
      this.isBusy = false;
    }
  }

  private examine(path: string, detail: number, isRecursive: boolean): void {
    if ((this.seen.get(path) ?? 0) >= detail && !isRecursive) return;
    this.seen.set(path, Math.max(detail, this.seen.get(path) ?? 0));
    const name = this.isInput(path, detail) ? this.nameOf(path) : undefined;
    if (name === undefined) return;
    const [print, known] = [fingerprint(path, detail), this.record!.get(name)];
    if (known === undefined || !agree(known, print) || print.length > known.length) {
      this.record!.set(name, print);
      this.report({ [name]: print });
    }
    if (isRecursive && print.startsWith('folder '))
      for (const entry of fs.readdirSync(path, { withFileTypes: true }))
        if (entry.isDirectory()) this.examine(join(path, entry.name), detail, true);
  }

  /** Leaves out the search for packages and project roots, whose steps depend on where the project is. */
  private isInput(path: string, detail: number): boolean {
    if (SYSTEM_PATH.test(path) || path.startsWith(this.own) || path === join(PACKAGE_ROOT, 'package.json'))
      return false;
    if (dirname(path) === COMPILE_CACHE) return false;
    if (path.split(sep).includes('node_modules')) return detail === DETAIL.contents && PACKAGE_FILE.test(path);
    const isAbove = (folder: string): boolean => folder !== this.cwd && this.cwd.startsWith(join(folder, sep));
    if (/^(package|tsconfig)\.json$/.test(basename(path))) return !isAbove(dirname(path));
    return detail === DETAIL.contents || !isAbove(path);
  }
}

function isWriteOnly(flags: unknown): boolean {
  return typeof flags === 'number' ? (flags & fs.constants.O_WRONLY) !== 0 : /^(w|a(?!.*\+))/.test(String(flags));
}

/** A proxy keeps the function's properties, such as `realpathSync.native`. */
function wrap(owner: object, name: string, before: (given: unknown[]) => void): void {
  const original = Reflect.get(owner, name) as AnyFunction | undefined;
  if (original === undefined) return;
  const apply = (target: AnyFunction, self: unknown, given: unknown[]): unknown => {
    before(given);
    return Reflect.apply(target, self, given);
  };
  Reflect.set(owner, name, new Proxy(original, { apply }));
}
