import { basename, posix } from 'node:path';
import { posixWord } from '../report/shell-words.js';
import { isFolder, namesIn } from '../runner/input/files/files.js';
import type { Project } from './project.js';

const DEPTH_MAX = 3;
/** The Go tool itself skips folders such as `.git`, `_old` and `testdata`. */
const SKIPPED_FOLDER = /^([._].*|vendor|testdata|node_modules|splitbrain)$/;
/** A folder such as `cmd/server` or `cmd/api`. */
const SERVER_NAME = /serve|daemon|node$|api$|web$|app$/;
/** A folder such as `cmd/etcdctl` or `tools/seed`. */
const TOOL_NAME = /cli|ctl|bench|stress|migrat|seed|example|demo|tool|script|test/;
/** A call such as `http.ListenAndServe(`. */
const LISTENS = /\.(Listen\w*|Serve)\(/;
const PACKAGE_MAIN = /^\ufeff?package main\b/m;
const FUNC_MAIN = /^func main\(/m;
/** The line `//go:build ignore`, which marks a generator or a script. */
const BUILD_IGNORE = /^\/\/(go:| \+)build ignore/m;

interface MainPackage {
  readonly folder: string;
  readonly text: string;
}

/** Lists the commands of a Go module as programs of a scenario, with the most likely server first. */
export function goCommands(project: Project): string[] {
  const likelihood = ({ folder, text }: MainPackage): number =>
    3 * Number(folder === '.' || SERVER_NAME.test(folder) || basename(folder).startsWith(basename(project.name))) +
    2 * Number(LISTENS.test(text)) -
    4 * Number(TOOL_NAME.test(folder));
  return mainPackages(project, '.', 0)
    .sort((a, b) => likelihood(b) - likelihood(a) || (a.folder < b.folder ? -1 : 1))
    .map(({ folder }) => posixWord(posix.join('..', folder)));
}

function mainPackages(project: Project, folder: string, depth: number): MainPackage[] {
  const names = namesIn(project.path(folder));
  const text = names
    .filter((name) => name.endsWith('.go') && !name.endsWith('_test.go'))
    .map((name) => project.text(posix.join(folder, name)))
    .filter((one) => PACKAGE_MAIN.test(one) && !BUILD_IGNORE.test(one))
    .join('\n');
  const inner = names.filter(
    (one) => depth < DEPTH_MAX && isFolder(project.path(posix.join(folder, one))) && !SKIPPED_FOLDER.test(one),
  );
  return [
    ...(FUNC_MAIN.test(text) ? [{ folder, text }] : []),
    ...inner.flatMap((name) => mainPackages(project, posix.join(folder, name), depth + 1)),
  ];
}
