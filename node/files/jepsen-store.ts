import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { UsageError } from '../../engine/errors.js';
import { isFolder } from './files.js';

/*
 * Jepsen and Maelstrom store each run in `store/<test>/<time>/`. The folder contains `history.edn`, `results.edn` and a
 * binary dump of the whole test (`test.jepsen`, formerly `test.fressian`). Three links point to the newest run:
 * `store/latest`, `store/current` (which may still be running) and `store/<test>/latest`. See `update-symlinks!` in
 * jepsen.store, and Maelstrom's doc/results.md.
 */
const HISTORY = 'history.edn';
/** In order of preference. Bug reports often include only the last two. */
const HISTORIES: readonly string[] = [HISTORY, `${HISTORY}.gz`, 'history.txt', 'jepsen.log'];
const LINKS: readonly string[] = ['latest', 'current'];
const BINARY = /\.(jepsen|fressian)$/i;

/**
 * Finds the history file in the folder of a run, of a test or of a whole store, choosing the newest run. A path that is
 * not a folder is returned unchanged.
 *
 * @throws UsageError if the folder has no history, or only one in Jepsen's binary format
 */
export function historyIn(file: string): string {
  if (BINARY.test(file)) throw binary(file, existsSync(join(dirname(file), HISTORY)));
  if (file === '-' || !isFolder(file)) return file;
  const found = ['.', ...LINKS].map((name) => historyOf(join(file, name))).find((path) => path !== undefined);
  const newest = found ?? newestIn(file);
  if (newest !== undefined) return newest;
  const unreadable = readdirSync(file).find((name) => BINARY.test(name));
  if (unreadable !== undefined) throw binary(join(file, unreadable), false);
  const looked = [
    ...HISTORIES,
    ...LINKS.map((name) => `${name}/${HISTORY}`),
    `<time>/${HISTORY}`,
    `<test>/<time>/${HISTORY}`,
  ];
  throw new UsageError('file', `no history found in the folder ${file}`, `looked for: ${looked.join(', ')}`);
}

/** True if the file has one of the names that Jepsen uses for a run's history. */
export function isRunHistory(file: string): boolean {
  return HISTORIES.includes(basename(file));
}

/** Returns the history file in a run's folder, if there is one. */
function historyOf(folder: string): string | undefined {
  return HISTORIES.map((name) => join(folder, name)).find((path) => existsSync(path));
}

/**
 * Finds the newest run without links, which archives often lose. Run folders are named by start time, so the newest
 * sorts last.
 */
function newestIn(folder: string): string | undefined {
  const below = (path: string): string[] =>
    readdirSync(path)
      .map((name) => join(path, name))
      .filter(isFolder);
  const runs = below(folder).flatMap((path) => [path, ...below(path)]);
  return runs
    .map(historyOf)
    .filter((path) => path !== undefined)
    .reduce<string | undefined>(
      (last, path) => (last === undefined || begun(path) > begun(last) ? path : last),
      undefined,
    );
}

function begun(history: string): string {
  return basename(dirname(history));
}

function binary(file: string, hasHistory: boolean): UsageError {
  const message = `${file} is in a binary format that only Jepsen can read`;
  return new UsageError(
    'file',
    message,
    hasHistory ? `pass the ${HISTORY} in the same folder instead` : `pass the run's ${HISTORY} instead`,
  );
}
