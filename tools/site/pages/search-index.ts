import type { CatalogueOverview } from '../../../teaching/catalogue/overview.js';
import type { SearchEntry } from '../../../teaching/catalogue/ranking.js';
import { searchEntries } from '../../../teaching/catalogue/search-entries.js';
import { titleOf, type Pages } from './documents.js';
import { REFERENCE } from './reference-links.js';
import { slugOf } from './slug.js';

/** Returns an entry for each section of each page, and for each lesson, exercise and scenario. */
export function searchIndex(pages: Pages, overview: CatalogueOverview): SearchEntry[] {
  return [
    ...[...pages].flatMap(([path, markdown]) => (path.startsWith('source/') ? [] : entriesOf(path, markdown))),
    ...searchEntries(overview).map((entry) => ({ ...entry, href: `visualizer.html${entry.href}` })),
  ];
}

function entriesOf(path: string, markdown: string): SearchEntry[] {
  const [href, pageTitle] = [path.replace(/\.md$/, '.html'), titleOf(markdown)];
  const protocol = /^protocols\/(.+)\//.exec(path)?.[1];
  const slugCounts = new Map<string, number>();
  const sections = markdown.replace(/^[ \t]*```[\s\S]*?^[ \t]*```/gm, '').split(/^(?=#+ )/m);
  return sections.flatMap((section): SearchEntry[] => {
    const [, marks, heading, body] = /^(#+) (.+)([\s\S]*)/.exec(section) ?? [];
    if (heading === undefined) return [];
    const [title, text] = [plainText(heading), plainText(body!)];
    const count = slugCounts.get(slugOf(title)) ?? 0;
    slugCounts.set(slugOf(title), count + 1);
    const anchored = `${href}#${slugOf(title)}${count === 0 ? '' : `-${count}`}`;
    // Only the names of exports are indexed in the API reference, whose tables would double the size of the index.
    if (path.startsWith(REFERENCE))
      return marks === '###' ? [{ kind: 'API', title, summary: pageTitle, text: '', href: anchored }] : [];
    if (marks !== '#') return [{ kind: 'section', title, summary: pageTitle, text, href: anchored }];
    const summary = text.split(/(?<=\.) /, 1)[0]!;
    return [
      { kind: protocol === undefined ? 'guide' : 'protocol', title, summary, text: `${protocol ?? ''} ${text}`, href },
    ];
  });
}

function plainText(markdown: string): string {
  return markdown
    .replace(/<!--.*?-->|\]\([^)]*\)|!?\[|[`*\\]/g, '')
    .replace(/[\s|]+/g, ' ')
    .trim();
}
