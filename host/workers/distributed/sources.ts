import { createHash } from 'node:crypto';
import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { forgetFiles, packageFolders, resolveModule, type Mode } from '../../../programs/javascript/loader/index.js';
import { sourceFiles } from '../../input/loading/code-version.js';
import { someOf } from '../../tasks/study/measured.js';
import type { JobSources } from './remote-jobs.js';
import { PACKAGE_ROOT } from '../../../base/node/package-root.js';
import { nativePath, posixPath, withSlashes } from '../../../base/node/native-paths.js';

const TYPE_IMPORT = /\b(?:import|export)\s+type\s+[\w\s{},*$]*?from\s*['"][^'"]*['"]/g;
const NAMED_IMPORT = /\b(?:from|import|require)[\s(]*['"]([\w@#~$][^'"\s]*)['"]/g;
const PACKAGE_FOLDER = /^.*[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+/;
const PACKAGE = 'the package ';

/** The code that a job can run, apart from splitbrain's build. It is found by reading files, and none is executed. */
export class Sources {
  /**
   * The SHA-256 hash of each file, by its path relative to the working directory, and the installed versions of each
   * package that these files import, directly or not.
   */
  readonly hashes: Record<string, string> = {};
  /** True if a file imports splitbrain, as every scenario in code does. */
  importsSplitbrain = false;
  private readonly stamps = new Map<string, string>();
  private readonly packages = new Set<string>();

  /** @param programs the files of the scenarios' programs */
  constructor({ files, protocols }: JobSources, programs: readonly string[] = []) {
    forgetFiles();
    for (const [file, text] of sourceFiles([...files, ...programs], (...source) => this.namedImports(...source)))
      this.addFile(relative('.', file), file, text);
    for (const [file, text] of sourceFiles(
      protocols.map((name) => join(PACKAGE_ROOT, 'protocols', name, 'protocol.ts')),
    ))
      this.addFile(join('splitbrain', relative(PACKAGE_ROOT, file)), file, text);
  }

  /** The real paths of the files. */
  get files(): string[] {
    return [...this.stamps.keys()].filter((file) => existsSync(file)).map((file) => realpathSync(file));
  }

  /** True if a file has been written since it was hashed. It is cheap enough to call after every job. */
  hasChanged(): boolean {
    return [...this.stamps].some(([file, stamp]) => stampOf(file) !== stamp);
  }

  /**
   * Describes how a worker's sources differ from the coordinator's, or returns null if they match.
   *
   * @param isComplete false to ignore entries that only the coordinator has
   */
  differenceFrom(coordinator: Readonly<Record<string, string>>, isComplete: boolean): string | null {
    const [ours, theirs] = [new Map(Object.entries(this.hashes)), new Map(Object.entries(coordinator))];
    const names = [...new Set([...ours.keys(), ...(isComplete ? theirs.keys() : [])])];
    const differences = names.flatMap((name) => {
      const [here, there] = [ours.get(name), theirs.get(name)];
      if (here === there) return [];
      if (here === undefined) return [`${name} is missing on the worker`];
      if (there === undefined) return [`${name} is used only on the worker`];
      return [name.startsWith(PACKAGE) ? `${name} is ${here} on the worker, not ${there}` : `${name} differs`];
    });
    return differences.length === 0 ? null : someOf(differences, '; ');
  }

  private addFile(name: string, file: string, text: string): void {
    this.hashes[withSlashes(name)] = createHash('sha256').update(text).digest('hex');
    this.stamps.set(file, stampOf(file));
  }

  /** Records the packages that a file imports, and returns the files behind its aliases and linked packages. */
  private namedImports(importer: string, text: string): string[] {
    return [...text.replace(TYPE_IMPORT, '').matchAll(NAMED_IMPORT)].flatMap(([, specifier = '']) => {
      if (/^splitbrain(\/|$)/.test(specifier)) {
        this.importsSplitbrain = true;
        return [];
      }
      const file = resolved(specifier, importer, 'import') ?? resolved(specifier, importer, 'require');
      if (file === undefined || file.startsWith('node:')) return [];
      const folder = PACKAGE_FOLDER.exec(file)?.[0];
      if (folder !== undefined) this.addPackage(folder);
      return folder === undefined ? [file] : [];
    });
  }

  private addPackage(folder: string): void {
    const file = join(folder, 'package.json');
    if (this.packages.has(folder) || !existsSync(file)) return;
    this.packages.add(folder);
    this.stamps.set(file, stampOf(file));
    const { name, version, dependencies } = JSON.parse(readFileSync(file, 'utf8')) as Record<string, unknown>;
    const key = `${PACKAGE}${String(name)}`;
    const versions = new Set([...(this.hashes[key]?.split(' and ') ?? []), String(version)]);
    this.hashes[key] = [...versions].sort().join(' and ');
    for (const dependency of Object.keys(dependencies ?? {})) {
      const candidates = packageFolders(dirname(file)).map((one) => join(one, dependency));
      const found = candidates.find((one) => existsSync(one));
      if (found !== undefined && dependency !== 'splitbrain') this.addPackage(realpathSync(found));
    }
  }
}

function resolved(specifier: string, importer: string, mode: Mode): string | undefined {
  try {
    return nativePath(resolveModule(specifier, posixPath(importer), mode));
  } catch {
    // The text may only look like an import, for example in a comment.
    return undefined;
  }
}

function stampOf(file: string): string {
  const stats = statSync(file, { throwIfNoEntry: false });
  return `${stats?.size} ${stats?.mtimeMs} ${stats?.ctimeMs}`;
}
