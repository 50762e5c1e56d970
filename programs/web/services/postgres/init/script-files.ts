import { readdirSync, statSync } from 'node:fs';
import { basename, dirname, isAbsolute, resolve } from 'node:path';
import { CommandError } from '../../../../shell/command-error.js';
import type { ShellFiles } from '../../../../shell/shell-files.js';
import type { Scope } from '../../../../shell/scope.js';
import { onWire, readable } from '../wire.js';
import { candidatePaths, readScript } from './script.js';

/** Docker's entrypoint runs scripts in the root folder, so they can also name its folder with a relative path. */
const ENTRYPOINT_FOLDER = /^(\.?\/)?docker-entrypoint-initdb\.d(?=\/|$)/;

/**
 * The files of an init script. The script was written for a container, so its paths are looked up beside the script and
 * beside the scenario. New folders exist only in memory.
 */
export class ScriptFiles {
  private readonly created = new Set<string>();

  constructor(
    private readonly file: string,
    private readonly base: string,
  ) {}

  at({ cwd, hasMoved }: Scope): ShellFiles {
    const here = readable(cwd);
    const folders = hasMoved ? [here] : [here, dirname(this.file), this.base];
    const direct = (path: string): string => resolve(here, this.mapped(path));
    const locate = (path: string): string | undefined => {
      const paths = candidatePaths(
        onWire(this.mapped(path)),
        isAbsolute(path) ? [here, dirname(this.file), this.base] : folders,
      );
      return path === '' ? undefined : paths.find((one) => this.kindOf(one, path.endsWith('/')) !== undefined);
    };
    const kindOf = (path: string) => this.kindOf(locate(path));
    return {
      kindOf,
      // Passwords and hosts are not checked.
      isIrrelevant: (path) => path.endsWith('pg_hba.conf'),
      list: (path) => (kindOf(path) === 'folder' ? this.list(locate(path)!).map(onWire) : []),
      read(path) {
        if (kindOf(path) !== 'file') throw new CommandError(`there is no file ${path}`);
        return readScript(locate(path)!);
      },
      makeFolder: (path) => {
        if (this.kindOf(direct(path)) !== undefined) return 'it exists';
        // The parent of an absolute path may exist only in the container.
        if (path === '' || !(isAbsolute(path) || kindOf(dirname(path)) === 'folder'))
          return 'its parent does not exist';
        return void this.created.add(direct(path));
      },
      enter: (path) => {
        if (kindOf(path) === 'folder') return onWire(locate(path)!);
        if (!isAbsolute(path)) return undefined;
        if (basename(readable(path)) === basename(dirname(this.file))) return onWire(dirname(this.file));
        throw new CommandError(
          `cd: there is no folder ${path}`,
          'for the folder of the script, write cd "$(dirname "$0")"',
        );
      },
    };
  }

  private mapped(path: string): string {
    const written = readable(path);
    const isOwnFolder =
      !isAbsolute(written) && this.kindOf(resolve(this.base, 'docker-entrypoint-initdb.d')) === 'folder';
    return isOwnFolder ? written : written.replace(ENTRYPOINT_FOLDER, () => dirname(this.file));
  }

  private kindOf(path: string | undefined, needsFolder = false): 'file' | 'folder' | undefined {
    if (path === undefined) return undefined;
    try {
      if (this.created.has(path) || statSync(path).isDirectory()) return 'folder';
      return needsFolder ? undefined : 'file';
    } catch {
      return undefined;
    }
  }

  private list(folder: string): string[] {
    const made = [...this.created].filter((one) => dirname(one) === folder).map((one) => basename(one));
    return this.created.has(folder) ? made : [...readdirSync(folder), ...made];
  }
}
