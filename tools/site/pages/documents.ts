import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { CatalogueOverview } from '../../../teaching/catalogue/overview.js';
import { writeAddress } from '../../../visualizer/source/address.js';
import { REFERENCE, withReferenceLinks } from './reference-links.js';

export const ROOT = fileURLToPath(new URL('../../../', import.meta.url));

/** Markdown by its path in the site. */
export type Pages = Map<string, string>;

/** Files that a browser displays by itself. */
const ASSET = /\.(png|gif|jpg|webp|svg|json)$/;
/** Matches a fenced block or a code span, neither of which contains links, or else captures the target of a link. */
const LINK = /^[ \t]*```[\s\S]*?^[ \t]*```|`[^`\n]*`|\]\((?![a-z]+:|#)([^)\s#]+)/gm;
const LANGUAGES: Readonly<Record<string, string>> = { ts: 'ts', mjs: 'js', yaml: 'yaml', yml: 'yaml', sh: 'sh' };

export function readFile(path: string): string {
  return readFileSync(ROOT + path, 'utf8');
}

export function titleOf(markdown: string): string {
  return (/^# (.+)$/m.exec(markdown)?.[1] ?? '').replace(/[`\\]/g, '');
}

/** Returns the relative link from one page of the site to another. */
export function linkBetween(from: string, to: string): string {
  return posix.relative(`/${posix.dirname(from)}`, `/${to}`);
}

/**
 * Collects README.md, everything in docs/, and every file that they link to, directly or not. A linked source file or
 * folder becomes a page that displays it, except that a link to a lesson, a question or an exercise opens the visualizer.
 *
 * @throws Error if a link refers to a file that does not exist.
 */
export function documentPages(overview: CatalogueOverview): { pages: Pages; assets: Map<string, Uint8Array> } {
  const docs = readdirSync(`${ROOT}docs`, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.md'))
    .map((path) => `docs/${path.replaceAll('\\', '/')}`);
  const files = new Set(['README.md', ...docs.sort()]);
  const reference = new Map(docs.filter((path) => path.startsWith(REFERENCE)).map((path) => [path, readFile(path)]));
  const pages: Pages = new Map();
  const assets = new Map<string, Uint8Array>();
  // The loop also visits the files that it adds.
  for (const file of files) {
    if (ASSET.test(file)) {
      assets.set(file, readFileSync(ROOT + file));
      continue;
    }
    const relinked = withReferenceLinks(file, markdownOf(file), reference).replace(
      LINK,
      (match, link: string | undefined) => {
        if (link === undefined) return match;
        const target = posix.join(posix.dirname(file), link).replace(/\/$/, '');
        if (target.startsWith('..') || !existsSync(ROOT + target))
          throw new Error(`${file} links to ${link}, which is not in the repository`);
        const fragment = visualizerFragment(target, overview);
        if (fragment !== null) return `](./${linkBetween(pathInSite(file), 'visualizer.html')}${fragment}`;
        files.add(target);
        return `](./${linkBetween(pathInSite(file), pathInSite(target))}`;
      },
    );
    pages.set(pathInSite(file), relinked);
  }
  return { pages, assets };
}

/** Returns the name that a lesson has in links: `01-two-generals.md` is `two-generals`. */
export function lessonNameOf(file: string): string {
  return posix.basename(file, '.md').replace(/^\d+-/, '');
}

/** Returns the address in the visualizer of the lesson, question or exercise that a file defines, or else null. */
function visualizerFragment(file: string, { exercises }: CatalogueOverview): string | null {
  if (file.startsWith('teaching/lessons/')) return `#lesson=${lessonNameOf(file)}`;
  if (file.startsWith('teaching/questions/')) return writeAddress({ repro: readFile(file), view: { view: 'stage' } });
  const exercise = exercises.find(({ name }) => name === posix.basename(file, '.ts'));
  return file.startsWith('teaching/exercises/') && exercise !== undefined ? `#exercise=${exercise.name}` : null;
}

function pathInSite(file: string): string {
  if (file === 'README.md') return 'overview.md';
  if (file.endsWith('.md') || ASSET.test(file)) return file.replace(/README\.md$/, 'index.md');
  // Static hosts may hide names that start with a dot.
  return `source/${file.replace(/(?<=^|\/)\./g, '')}.md`;
}

function markdownOf(file: string): string {
  if (file.endsWith('.md')) return readFile(file);
  const heading = `# \`${file}\`\n\n`;
  if (!statSync(ROOT + file).isDirectory())
    return `${heading}\`\`\`\`${LANGUAGES[posix.extname(file).slice(1)] ?? 'text'}\n${readFile(file)}\n\`\`\`\`\n`;
  const names = readdirSync(ROOT + file).filter((name) => !/^\.|^node_modules$/.test(name));
  return heading + names.map((name) => `- [${name}](${posix.basename(file)}/${name})\n`).join('');
}
