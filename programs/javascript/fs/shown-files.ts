import { posix } from 'node:path';
import type { BaseImage } from '../../system/fs/inodes.js';
import type { ProjectImage } from './project-image.js';
import type { Host } from '../../system/host.js';
import { survey } from '../../system/survey.js';

/** This setting is a variable, so that it also reaches child processes and the steps of a database's `init`. */
export const SHOW_FILES = 'SPLITBRAIN_SHOW_FILES';

/** Returns the paths of the files and directories that the variable lists. They are relative to the project. */
export function shownNames(env: Readonly<Record<string, string>>): string[] {
  const names = env[SHOW_FILES]?.split(',') ?? [];
  return names.map((name) => name.trim()).filter((name) => name !== '');
}

/**
 * Adds entries of the project to the working directory, although they look like the state of a real run. A Go
 * module has no workspace, so it may also list entries above itself.
 */
export function withShownFiles(base: BaseImage, project: ProjectImage, listed: readonly string[]): BaseImage {
  if (listed.length === 0) return base;
  const shown = listed.map((name) => posix.join(project.workingDirectory, name, '/'));
  const isShown = (path: string): boolean => shown.some((one) => one.startsWith(`${path}/`) || path.startsWith(one));
  const paths = project.isCompiled ? listed.map((name) => posix.normalize(name)) : [];
  const above = paths.filter((name) => name.startsWith('../')).map((name) => project.above(name));
  return {
    ...base,
    find(path) {
      const entry = base.find(path) ?? above.flatMap((part) => part.find(path) ?? [])[0];
      return entry?.kind === 'withheld' && isShown(path) ? base.find(project.realPathOf(path)) : entry;
    },
    list: (path) => [...base.list(path), ...above.flatMap((part) => part.list(path))],
  };
}

/** Reports to the survey each entry that a program looks for, but that the working directory withholds. */
export function withSurvey(base: BaseImage, host: Host): BaseImage {
  return {
    ...base,
    find(path) {
      const entry = base.find(path);
      if (entry?.kind === 'withheld') survey.current?.note(host, { kind: 'withheld', name: entry.name });
      return entry;
    },
  };
}
