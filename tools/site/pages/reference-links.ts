import { posix } from 'node:path';
import { EXPORT_ROW } from '../../main-exports.js';
import { slugOf } from './slug.js';

/** The folder into which typedoc writes the API reference. */
export const REFERENCE = 'docs/reference/api/';
const MAIN_EXPORTS = 'docs/reference/api.md';
/** Matches a code span, which contains no links, or else a link to a declaration, such as `shape.ts#RaftOptions`. */
const DECLARATION_LINK = /`[^`\n]*`|\]\(([\w./-]+\.ts)#(\w+)\)/g;

/**
 * Links a document to the API reference, which only the site has. A link to a declaration leads to its entry, and so
 * does each name on the page of main exports.
 *
 * @param reference the pages of the API reference, by path
 * @throws Error if a name has no entry
 */
export function withReferenceLinks(file: string, markdown: string, reference: ReadonlyMap<string, string>): string {
  const linkTo = (name: string, pages: readonly string[]): string => {
    for (const page of pages) {
      const anchor = anchorOf(name, reference.get(page) ?? '');
      if (anchor !== undefined) return `${posix.relative(posix.dirname(file), page)}#${anchor}`;
    }
    throw new Error(`${file} refers to ${name}, which is not in the API reference`);
  };
  const linked = markdown.replace(DECLARATION_LINK, (match, path: string | undefined, name: string) => {
    if (path === undefined) return match;
    const pages = pagesFor(posix.join(posix.dirname(file), path), [...reference.keys()]);
    return `](${linkTo(name, pages)})`;
  });
  if (file !== MAIN_EXPORTS) return linked;
  const rows = linked.replace(EXPORT_ROW, (row, name: string, path: string) => {
    const link = linkTo(name, [`${REFERENCE}${path.replace('/', '.')}.md`]);
    return row.replace(`\`${name}\``, `[$&](${link})`);
  });
  return `${rows}\n## All exports\n\nSee the [generated reference](api/README.md).\n`;
}

/** Returns the pages that may describe the exports of a source file. The likeliest come first. */
function pagesFor(source: string, pages: readonly string[]): string[] {
  const [module, folder] = source.split('/');
  if (module === 'protocols') return [`${REFERENCE}protocols.${folder}.protocol.md`];
  const others = pages.filter((page) => page.startsWith(`${REFERENCE}splitbrain.`));
  return [`${REFERENCE}splitbrain.${module}.md`, `${REFERENCE}splitbrain.md`, ...others];
}

/** Headings with the same slug, such as `Invariant` and `invariant()`, are numbered in page order. */
function anchorOf(name: string, page: string): string | undefined {
  const slug = slugOf(name);
  const namesakes = (page.match(/^#+ .+$/gm) ?? []).filter((heading) => slugOf(heading.replace(/^#+ /, '')) === slug);
  const position = namesakes.findIndex((heading) => heading === `### ${name}` || heading === `### ${name}()`);
  if (position === -1) return undefined;
  return position === 0 ? slug : `${slug}-${position}`;
}
