// A repro names its scenario's file, and a protocol in its settings, by a path from the folder in which the command ran. In memory, that is always the
// working directory. A saved repro says in `base` where that folder is, so that it works from any other folder.

import { existsSync } from 'node:fs';
import { basename, dirname, isAbsolute, resolve, sep } from 'node:path';
import type { Repro } from '../../../analysis/diagnosis/index.js';
import { relativePath } from '../../../base/node/native-paths.js';
import { CAMPAIGN_FOLDER } from '../../tasks/defaults.js';
import { shown, storedPath, textIfReadable } from './files.js';
import { settingFiles, withMovedFiles } from '../../../harness/protocol-settings.js';

/** The fields by which a repro or the header of a trace names its scenario. */
type ScenarioReference = Pick<Repro, 'scenario' | 'file' | 'base' | 'settings'>;

/** Returns a repro as it is to be saved in `file`. */
export function withBase(repro: Repro, file: string): Repro {
  if ([repro.file ?? [], settingFiles(repro.settings)].flat().every((path) => isAbsolute(path))) return repro;
  return { ...repro, base: relativePath(dirname(resolve(file)), process.cwd()) || '.' };
}

/**
 * Returns a saved repro or header with paths that are valid in the working directory. If a file is not found, its
 * path stays as it is, and loading reports it.
 *
 * @param savedIn the file from which it was read, or `-` for standard input
 */
export function withLocatedScenario<Saved extends ScenarioReference>(saved: Saved, savedIn: string): Saved {
  const { base, ...others } = saved;
  const { file, scenario, settings } = saved;
  return {
    ...others,
    ...(file !== undefined && { file: located(file, base, savedIn, (path) => mentionsName(path, scenario)) }),
    ...(settings && { settings: withMovedFiles(settings, (path) => located(path, base, savedIn, () => true)) }),
  } as Saved;
}

/** @param isLikely chooses among several files of that name */
function located(file: string, base: string | undefined, savedIn: string, isLikely: (path: string) => boolean): string {
  const paths = possibleBases(base, savedIn).map((folder) => storedPath(resolve(folder, file)));
  const existing = paths.filter((path) => existsSync(path));
  const isRecorded = base !== undefined && existing[0] === paths[0];
  // Loading would run each candidate's code, so this only looks at the text.
  const found = isRecorded ? existing[0] : (existing.find(isLikely) ?? existing[0]);
  const isUnchanged = found === undefined || found === resolve(file);
  return isUnchanged ? file : shown(found);
}

/** Lists the folders in which to look, best first. A repro may have been moved, and traces and older repros have no base. */
function possibleBases(base: string | undefined, savedIn: string): string[] {
  if (savedIn === '-') return ['.'];
  const folder = dirname(resolve(savedIn));
  const project = projectAround(folder);
  return [
    ...(base === undefined ? [] : [resolve(folder, base)]),
    '.',
    ...(project === undefined ? [] : [project]),
    folder,
  ];
}

/** Returns the folder that holds `.splitbrain`, if this folder is that one or is within it. */
function projectAround(folder: string): string | undefined {
  if (basename(folder) === CAMPAIGN_FOLDER) return dirname(folder);
  return folder.includes(`${sep}${CAMPAIGN_FOLDER}${sep}`) ? projectAround(dirname(folder)) : undefined;
}

function mentionsName(file: string, scenario: string): boolean {
  const names = (textIfReadable(file) ?? '').matchAll(/\bname["']?\s*:\s*["'`]?([\w./-]+)/g);
  return Array.from(names).some(([, name]) => name === scenario);
}
