import { existsSync, readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { UsageError } from '../../../base/errors.js';
import { jsonOr } from '../../../checkers/values.js';
import { isFolder, shown } from '../../input/files/files.js';
import { checkFolder } from '../../output/check-outputs.js';
import { linesOf, TextPieces } from '../../input/files/text-pieces.js';
import { recordedKind } from '../../output/output-records.js';
import { isBlank } from '../../output/write-output.js';
import { someOf } from './measured.js';
import { RUNS_FILE, type RunsHeader, type StudyIdentity } from './saved-runs.js';

const HINT = 'choose another folder with --out';

export function identityOf(name: string, studyFile: string): StudyIdentity {
  return { name, file: basename(studyFile) };
}

/**
 * Checks that a folder is empty or belongs to this study. A study may change either its name or its file's name.
 *
 * @throws UsageError if the folder has other files, or cannot be written
 */
export function checkStudyFolder(folder: string, study: StudyIdentity): void {
  checkFolder(folder);
  const header = headerIn(folder);
  if (header?.build === undefined) {
    const foreign = foreignFiles(folder);
    if (foreign.length === 0) return;
    throw new UsageError('study', `${shown(folder)} is not a folder of this study: it has ${someOf(foreign)}`, HINT);
  }
  // Earlier releases did not store the identity.
  const { name, file } = header.study ?? study;
  if (name !== study.name && file !== study.file)
    throw new UsageError('study', `${shown(folder)} has the results of another study, "${name}" in ${file}`, HINT);
}

export function isStudyFolder(folder: string): boolean {
  return headerIn(folder)?.build !== undefined;
}

function headerIn(folder: string): Partial<RunsHeader> | null {
  const file = join(folder, RUNS_FILE);
  const [first = ''] = existsSync(file) ? linesOf(new TextPieces(file)) : [];
  return jsonOr(first, null) as Partial<RunsHeader> | null;
}

/**
 * Hidden files, such as `.gitkeep`, and the folders of other studies do not count. Neither do the scenarios that an attempt
 * has written before it failed.
 */
function foreignFiles(folder: string): string[] {
  const isForeign = (name: string): boolean => {
    const path = join(folder, name);
    if (name.startsWith('.')) return false;
    if (isFolder(path)) return name === 'scenarios' ? foreignFiles(path).length > 0 : !isStudyFolder(path);
    return !isBlank(path) && recordedKind(path) !== 'study';
  };
  return existsSync(folder) ? readdirSync(folder).filter(isForeign).sort() : [];
}
