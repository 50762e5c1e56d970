import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../../', import.meta.url));

/** File contents by path relative to the checkout. */
export type Tree = ReadonlyMap<string, string>;

/** Reads all tracked and untracked text files that git does not ignore. */
export function readTree(): Tree {
  const paths = [...new Set(listedByGit() ?? listFolder(''))].filter((path) => path !== '' && existsSync(root + path));
  return new Map(
    paths
      .filter((path) => !/\.(png|gz|gif|jpg|woff2?)$/.test(path))
      .map((path) => [path, readFileSync(root + path, 'utf8')]),
  );
}

/** Returns null if git is not installed, or if the sources came in an archive. */
function listedByGit(): string[] | null {
  const args = ['ls-files', '-z', '--cached', '--others', '--exclude-standard'];
  const { stdout } = spawnSync('git', args, { cwd: root, encoding: 'utf8', maxBuffer: 1 << 26 });
  return stdout ? stdout.split('\0') : null;
}

/** Lists files without git. Every line of this project's `.gitignore` files is the end of a path. */
function listFolder(folder: string, inherited: readonly string[] = ['/.git']): string[] {
  const file = posix.join(root, folder, '.gitignore');
  const lines = existsSync(file) ? readFileSync(file, 'utf8').trim().split(/\s+/) : [];
  const ignored = [...inherited, ...lines.map((line) => `/${line}`.replace(/^\/\*|\/$/g, ''))];
  return readdirSync(root + folder, { withFileTypes: true }).flatMap((entry) => {
    const path = posix.join(folder, entry.name);
    if (ignored.some((end) => `/${path}`.endsWith(end))) return [];
    return entry.isDirectory() ? listFolder(path, ignored) : [path];
  });
}

/** The Markdown files, with their text. */
export function documentsOf(tree: Tree): [string, string][] {
  return [...tree].filter(([path]) => path.endsWith('.md') && !path.startsWith('tests/fixtures/'));
}

/** A fenced block of a Markdown file. */
export interface Fence {
  readonly path: string;
  /** The 1-based number of the block's first content line. */
  readonly line: number;
  /** The info string after the opening backticks, such as `ts continued`. */
  readonly info: string;
  readonly text: string;
}

export function fencesOf(path: string, markdown: string): Fence[] {
  const fences: Fence[] = [];
  let open: { line: number; info: string; mark: string; lines: string[] } | null = null;
  for (const [index, line] of markdown.split('\n').entries()) {
    const fence = /^\s*(```+|~~~+)(.*)$/.exec(line);
    if (open === null) {
      if (fence !== null) open = { line: index + 2, info: fence[2]!.trim(), mark: fence[1]!, lines: [] };
    } else if (fence !== null && fence[1]!.startsWith(open.mark) && fence[2]!.trim() === '') {
      fences.push({ path, line: open.line, info: open.info, text: open.lines.join('\n') });
      open = null;
    } else open.lines.push(line);
  }
  return fences;
}

/** Markdown without its fenced blocks. */
export function unfenced(markdown: string): string {
  return markdown.replaceAll(/^[ \t]*```[\s\S]*?^[ \t]*```/gm, '');
}

/** Blanks out fenced blocks and code spans, so that their contents are not mistaken for links. */
export function proseOf(markdown: string): string {
  let inside = false;
  return markdown
    .split('\n')
    .map((line) => {
      if (/^\s*(```+|~~~+)/.test(line)) inside = !inside;
      else if (!inside) return line.replaceAll(/`[^`]*`/g, '');
      return '';
    })
    .join('\n');
}
