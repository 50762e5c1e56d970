import { existsSync, globSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { UsageError } from '../../../base/errors.js';
import { getOrInsert } from '../../../base/maps.js';
import { isFolder, shown } from '../../input/files/files.js';
import { isInside } from './artifact/study-sources.js';
import type { TracePlan } from './fleet/trace-plan.js';
import type { Study } from './plan.js';
import { isStudyFolder } from './study-folder.js';

const WILDCARD = /[*?[{]/;

/**
 * Replaces each pattern in `trace.file` by the files that it matches, in the order of their names.
 *
 * @throws UsageError if a pattern matches no file
 */
export function withMatchedFiles(study: Study, studyFile: string): Study {
  const matches = new Map<string, readonly string[]>();
  const filesOf = (name: string): readonly string[] => getOrInsert(matches, name, () => matchedFiles(name, studyFile));
  const expanded = (plan: TracePlan): TracePlan => {
    const { trace } = plan.fleet;
    if (trace.file === undefined) return plan;
    return { ...plan, fleet: { ...plan.fleet, trace: { ...trace, file: [...new Set(trace.file.flatMap(filesOf))] } } };
  };
  return { ...study, tracePlans: study.tracePlans.map(expanded) };
}

function matchedFiles(name: string, studyFile: string): readonly string[] {
  const cwd = dirname(resolve(studyFile));
  if (!WILDCARD.test(name) || existsSync(resolve(cwd, name))) return [name];
  // The results of a study have tables and copies of its logs, which a second attempt must not read.
  const isResult = (path: string): boolean => {
    const folder = dirname(path);
    const holdsStudy = isInside(cwd, folder) || folder === dirname(folder);
    return !holdsStudy && (isStudyFolder(folder) || isResult(folder));
  };
  const files = globSync(name, { cwd }).filter(
    (file) => !isFolder(resolve(cwd, file)) && !isResult(resolve(cwd, file)),
  );
  if (files.length === 0)
    throw new UsageError(
      'study',
      `${shown(studyFile)}: trace.file: no file matches ${JSON.stringify(name)}`,
      'a pattern is relative to the study file',
    );
  return files.sort();
}
