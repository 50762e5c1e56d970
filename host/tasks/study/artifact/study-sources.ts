import { existsSync, statSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import { jsonOr } from '../../../../checkers/values.js';
import { isCodeFile, isYaml, storedPath, textIfReadable } from '../../../input/files/files.js';
import { sourceFiles } from '../../../input/loading/code-version.js';
import { pathOf, type FileReads } from '../../../input/loading/file-reads.js';
import { PACKAGE_ROOT } from '../../../../base/node/package-root.js';
import type { Study } from '../plan.js';
import type { Excerpts } from './log-excerpts.js';
import { seriesFiles } from '../../../input/loading/imported-files.js';
import { settingFiles } from '../../../../harness/protocol-settings.js';

/** The files on which a study's results depend. All paths are absolute. */
export interface StudySources {
  readonly studyFile: string;
  /** The study and its scenario files. */
  readonly descriptions: readonly string[];
  /** Those files, the code, the logs and whatever else the runs have read, without the files of packages. */
  readonly files: readonly string[];
  /** The data files, and the logs without an excerpt, that `include` does not list. They may hold secrets. */
  readonly unlisted: readonly string[];
  /** The texts that are published in place of the logs that `include` does not list. */
  readonly excerpts: Excerpts;
  /** The entries of `include` that match no file. */
  readonly idleEntries: Study['include'];
  /** The scenarios that the study has written, if they name a protocol file. */
  readonly generated: readonly string[];
  /** The npm packages that the runs have loaded, as `name@version`. */
  readonly packages: readonly string[];
  /** True if the study names a scenario by its path from the working directory. */
  readonly needsWorkingDirectory: boolean;
}

export const CODE_NAME = /\.([cm]?[jt]sx?|go|rs|wasm)$/i;
/** The files that tell a loader or a compiler how to build the code. */
const MANIFEST_NAME = /^((package(-lock)?|tsconfig(\..+)?)\.json|go\.(mod|sum)|Cargo\.(toml|lock))$/;
const PACKAGE_FOLDER = /^.*[\\/]node_modules[\\/](@[^\\/]+[\\/])?[^\\/]+/;
/** Compilers read these files beside their manifests, and no run records that. */
const LOCK_FILES: ReadonlyMap<string, string> = new Map([
  ['go.mod', 'go.sum'],
  ['Cargo.toml', 'Cargo.lock'],
]);

/** Returns the files that a study names, which are known before it runs. */
export function namedFiles(study: Study, studyFile: string): Record<'scenarios' | 'protocols' | 'logs', string[]> {
  const { configurations, tracePlans, paths } = study;
  const besideStudy = (name: string): string => resolve(studyFile, '..', name);
  const names = configurations.slice(tracePlans.length).map(({ scenario }) => scenario);
  const scenarios = names.filter((name) => isYaml(name) || isCodeFile(name));
  const protocols = [
    ...tracePlans.map(({ protocol }) => protocol.protocol).filter(isCodeFile),
    ...configurations.flatMap(({ settings }) => settingFiles(settings)),
  ];
  const logs = tracePlans.flatMap(({ fleet }) => [...(fleet.trace.file ?? []), fleet.geography?.file ?? []].flat());
  return {
    scenarios: [...new Set(scenarios)].map((name) => resolve(paths.get(name) ?? storedPath(name))),
    protocols: [...new Set(protocols)].map(besideStudy),
    logs: [...new Set(logs)].map(besideStudy),
  };
}

/** @param programs the files of the scenarios' programs */
export function studySources(
  study: Study,
  studyFile: string,
  programs: readonly string[],
  reads: FileReads,
  excerpts: Excerpts,
): StudySources {
  const { scenarios, protocols, logs } = namedFiles(study, studyFile);
  const generated = new Set(study.replays?.flatMap(({ runs }) => runs.map(({ file }) => resolve(file))));
  // A fingerprint with a size and a hash shows that a run has read the contents.
  const read = Object.keys(reads)
    .filter((name) => /^file \d+ /.test(reads[name]!))
    .map(pathOf);
  const code = [...sourceFiles([...scenarios, ...protocols, ...programs]).keys()];
  // Saved runs of seeds that the study no longer has may have read further scenarios in that folder.
  const generatedFolders = new Set(Array.from(generated, (file) => dirname(file)));
  const used = [...code, ...read].filter((file) => !generatedFolders.has(dirname(file)));
  const own = used.filter((file) => !PACKAGE_FOLDER.test(file));
  const descriptions = [resolve(studyFile), ...scenarios];
  const series = scenarios.flatMap((file) => seriesFiles(file, textIfReadable(file) ?? ''));
  const named = [...descriptions, ...logs, ...series];
  const files = [...new Set([...named, ...own, ...own.flatMap(companionsOf)])]
    .filter((file) => statSync(file, { throwIfNoEntry: false })?.isDirectory() === false)
    .sort();
  const data = files.filter(
    (file) => !named.includes(file) && !CODE_NAME.test(file) && !MANIFEST_NAME.test(basename(file)),
  );
  const lists = (entry: string, file: string): boolean => isInside(file, resolve(studyFile, '..', entry));
  const isListed = (file: string): boolean => study.include.some(({ path }) => lists(path, file));
  return {
    studyFile: resolve(studyFile),
    descriptions,
    files,
    unlisted: files.filter((file) => (data.includes(file) || excerpts.get(file) === null) && !isListed(file)),
    excerpts: new Map([...excerpts].filter(([file]) => !isListed(file))),
    idleEntries: study.include.filter(({ path }) => !files.some((file) => lists(path, file))),
    generated: protocols.length === 0 ? [] : [...generated],
    packages: packagesOf(used),
    needsWorkingDirectory: study.configurations.some(
      ({ scenario }) => !study.paths.has(scenario) && scenario.startsWith('..'),
    ),
  };
}

export function isInside(path: string, folder: string): boolean {
  const rest = relative(folder, path);
  return !isAbsolute(rest) && rest.split(sep)[0] !== '..';
}

/** Returns the files that decide how a file is built or loaded. */
function companionsOf(file: string): string[] {
  const lock = LOCK_FILES.get(basename(file));
  if (lock !== undefined) return [join(dirname(file), lock)];
  if (!isCodeFile(file)) return [];
  for (let folder = dirname(file); dirname(folder) !== folder; folder = dirname(folder)) {
    const manifest = join(folder, 'package.json');
    if (existsSync(manifest)) return manifest === join(PACKAGE_ROOT, 'package.json') ? [] : [manifest];
  }
  return [];
}

function packagesOf(files: readonly string[]): string[] {
  const folders = new Set(files.flatMap((file) => PACKAGE_FOLDER.exec(file)?.[0] ?? []));
  const packages = [...folders].flatMap((folder) => {
    const manifest = jsonOr(textIfReadable(join(folder, 'package.json')) ?? '', null);
    const { name, version } = (manifest ?? {}) as { readonly name?: string; readonly version?: string };
    return name === undefined || name === 'splitbrain' ? [] : `${name}@${version ?? '*'}`;
  });
  return [...new Set(packages)].sort();
}
