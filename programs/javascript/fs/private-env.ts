import { basename, posix } from 'node:path';
import type { BaseImage } from '../../system/fs/inodes.js';
import { WORKING_DIRECTORY } from './project-image.js';
import { shownNames } from './shown-files.js';

const ENV_FILE = /^\.env($|[._-]|rc$)|\.env$|^\.dev\.vars$/i;
const ENV_WORD = /(^|[._-])(dot)?env($|[._-])/i;
const SAMPLE_WORD = /(^|[._-])(example|sample|template|tmpl|tpl|dist|defaults?)($|[._-])/i;
const OTHER_FORMAT = /\.([cm]?[jt]s|json|ya?ml|md|swp)$/i;

/** True for a name such as `.env.example`, `sample.env` or `env-example-relational`. */
export function isSampleEnvName(name: string): boolean {
  return ENV_WORD.test(name) && SAMPLE_WORD.test(name) && !OTHER_FORMAT.test(name);
}

/** True for a file such as `.env`, `.env.local` or `production.env`. */
export function isPrivateEnvFile(path: string): boolean {
  const name = basename(path);
  return ENV_FILE.test(name) && !SAMPLE_WORD.test(name) && !OTHER_FORMAT.test(name);
}

/** True for a private file that the scenario does not list. Its values could otherwise reach traces and pages. */
export function isHiddenEnvFile(path: string, env: Readonly<Record<string, string>>): boolean {
  return isPrivateEnvFile(path) && !shownNames(env).some((name) => `/${path}`.endsWith(posix.join('/', name)));
}

/** Removes the private files from an image. The project and its workspace have an empty `.env`, which env-cmd needs. */
export function withoutEnvFiles(base: BaseImage, env: Readonly<Record<string, string>>): BaseImage {
  const isHidden = (path: string): boolean => isHiddenEnvFile(path, env) && base.find(path)?.kind !== 'directory';
  const { workingDirectory } = base;
  const mainFiles = [`${workingDirectory}/.env`, `${WORKING_DIRECTORY}/.env`];
  return {
    workingDirectory,
    find(path) {
      if (!isHidden(path)) return base.find(path);
      const isMain = mainFiles.includes(path) || mainFiles.includes(base.aliasOf(path) ?? '');
      return isMain ? { kind: 'file', size: 0, load: () => Buffer.alloc(0) } : undefined;
    },
    aliasOf: (path) => base.aliasOf(path),
    list: (path) => base.list(path).filter((name) => !isHidden(posix.join(path, name))),
  };
}
