import { basename, posix } from 'node:path';
import type { BaseImage } from '../../system/fs/inodes.js';
import { withNotePrefix } from '../../../engine/trace/console-output.js';
import type { Host } from '../../system/host.js';
import { WORKING_DIRECTORY } from './project-image.js';
import { SHOW_FILES, shownNames } from './shown-files.js';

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

/** Says that a program has looked for a hidden file that exists, because it may now fail or run with other settings. */
export function reportHiddenEnvFile({ machine }: Host, path: string): void {
  const name = basename(path);
  const reason = `${name} is private, and hidden; to show it, write env: { ${SHOW_FILES}: ${name} } in the scenario`;
  machine.reportNotChecked(`the settings in ${name}`, reason);
  machine.note(withNotePrefix(reason));
}

/** Removes the private files from an image. The project and its workspace have an empty `.env`, which env-cmd needs. */
export function withoutEnvFiles(base: BaseImage, env: Readonly<Record<string, string>>, host: Host): BaseImage {
  const isHidden = (path: string): boolean => isHiddenEnvFile(path, env) && base.find(path)?.kind !== 'directory';
  const { workingDirectory } = base;
  const mainFiles = [`${workingDirectory}/.env`, `${WORKING_DIRECTORY}/.env`];
  return {
    workingDirectory,
    find(path) {
      if (!isHidden(path)) return base.find(path);
      if (base.find(path) !== undefined) reportHiddenEnvFile(host, path);
      const isMain = mainFiles.includes(path) || mainFiles.includes(base.aliasOf(path) ?? '');
      return isMain ? { kind: 'file', size: 0, load: () => Buffer.alloc(0) } : undefined;
    },
    aliasOf: (path) => base.aliasOf(path),
    list: (path) => base.list(path).filter((name) => !isHidden(posix.join(path, name))),
  };
}
