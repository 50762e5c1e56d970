import { readdirSync } from 'node:fs';
import { basename, extname, join, resolve } from 'node:path';
import { UsageError } from '../../../engine/errors.js';
import { extensionOf, fileProblem, isFolder } from '../../input/files/files.js';

export interface Student {
  readonly name: string;
  /** Null if the student's folder contains no submission. */
  readonly file: string | null;
}

export interface StudentFiles {
  readonly students: readonly Student[];
  /** Entries in the folder that are not submissions. */
  readonly leftOut: readonly string[];
}

const CODE: readonly string[] = ['.ts', '.mts', '.js', '.mjs'];
const IN_FOLDER = ['protocol', 'index'].flatMap((name) => CODE.map((ending) => name + ending));
/** Sorts `anna` before `Ben`, and 2 before 10, regardless of the machine's locale. */
const inOrder = new Intl.Collator('en', { numeric: true }).compare;

/**
 * Finds the submissions in a folder, such as `anna.ts` or `anna/protocol.ts`. If `folder` is a file, it is the only
 * submission.
 *
 * @param ours the output folder, which is skipped
 * @throws UsageError if there are no submissions
 */
export function studentsIn(folder: string, ours: string): StudentFiles {
  if (isCode(folder)) return { students: [{ name: nameOf(folder), file: folder }], leftOut: [] };
  const names = namesIn(folder).filter(
    (name) => !name.startsWith('.') && name !== 'node_modules' && resolve(folder, name) !== resolve(ours),
  );
  const found = names.filter((name) => isFolder(join(folder, name)) || isCode(name));
  const students = found.map((name): Student => {
    const path = join(folder, name);
    // If both `anna.ts` and `anna.js` exist, they are separate submissions, so their names keep the file extensions.
    const isAlone = found.filter((other) => nameOf(other) === nameOf(name)).length === 1;
    const called = isAlone ? nameOf(name) : name.normalize();
    return { name: called, file: isFolder(path) ? fileIn(path) : path };
  });
  if (students.every(({ file }) => file === null))
    throw new UsageError(
      'file',
      `no submissions found in ${folder}`,
      'expected one file or folder per student, such as anna.ts or anna/protocol.ts',
    );
  return {
    students: students.sort((a, b) => inOrder(a.name, b.name) || (a.name < b.name ? -1 : 1)),
    leftOut: names.filter((name) => !found.includes(name)).sort(inOrder),
  };
}

function namesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder);
  } catch (error) {
    throw fileProblem('cannot read', folder, error);
  }
}

function isCode(file: string): boolean {
  return CODE.includes(extensionOf(file)) && !/\.d\.m?ts$/i.test(file) && !isFolder(file);
}

function nameOf(file: string): string {
  return (
    isFolder(file) || !CODE.includes(extensionOf(file)) ? basename(file) : basename(file, extname(file))
  ).normalize();
}

function fileIn(folder: string): string | null {
  const entries = namesIn(folder);
  const name = IN_FOLDER.find((one) => entries.includes(one));
  return name === undefined ? null : join(folder, name);
}
