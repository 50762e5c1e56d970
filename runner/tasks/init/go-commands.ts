import { basename, posix } from 'node:path';
import { shellWord } from '../../../report/reproduce.js';
import { isFolder, namesIn } from '../../input/files/files.js';
import type { Project } from './project.js';

const DEPTH_MAX = 3;
const SKIPPED_FOLDER = /^([._].*|vendor|testdata|node_modules|splitbrain)$/;
const SERVER_NAME = /serve|daemon|node$|api$|web$|app$/;
const TOOL_NAME = /cli|ctl|bench|stress|migrat|seed|example|demo|tool|script|test/;
const LISTENS = /\.(Listen\w*|Serve)\(/;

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
    .map(({ folder }) => shellWord(posix.join('..', folder)));
}

function mainPackages(project: Project, folder: string, depth: number): MainPackage[] {
  const names = namesIn(project.path(folder));
  const text = names
    .filter((name) => /(?<!_test)\.go$/.test(name))
    .map((name) => project.text(posix.join(folder, name)))
    .filter((one) => /^\ufeff?package main\b/m.test(one) && !/^\/\/(go:| \+)build ignore/m.test(one))
    .join('\n');
  const inner = names.filter(
    (one) => depth < DEPTH_MAX && isFolder(project.path(posix.join(folder, one))) && !SKIPPED_FOLDER.test(one),
  );
  return [
    ...(/^func main\(/m.test(text) ? [{ folder, text }] : []),
    ...inner.flatMap((name) => mainPackages(project, posix.join(folder, name), depth + 1)),
  ];
}
