import { posix } from 'node:path';
import { documentsOf, proseOf, unfenced, type Tree } from './repository.js';

/** Reports links and images that point to a missing file or heading, or to a name that a source file does not export. */
export function brokenLinks(tree: Tree, exists: (path: string) => boolean): string[] {
  return documentsOf(tree).flatMap(([path, text]) =>
    [...proseOf(text).matchAll(/\]\(\s*<?([^)\s>]+)>?(?:\s+"[^"]*")?\s*\)/g)].flatMap(([, link]) => {
      const target = decodeURI(link!);
      if (/^(https?|mailto):/.test(target)) return [];
      const [file, anchor] = target.split('#') as [string, string | undefined];
      const to = file === '' ? path : posix.normalize(posix.join(posix.dirname(path), file)).replace(/\/$/, '');
      if (to.startsWith('..') || !exists(to)) return [`${path}: ${target} does not exist`];
      const page = tree.get(to);
      if (anchor === undefined || anchor === '' || page === undefined) return [];
      if (to.endsWith('.ts')) return exportsOf(page).includes(anchor) ? [] : [`${path}: ${target}: no such export`];
      if (!to.endsWith('.md')) return [];
      return anchorsOf(page).has(anchor) ? [] : [`${path}: ${target}: no such heading`];
    }),
  );
}

const INDEXES = ['docs/README.md', 'docs/reference/README.md'];

/** Reports the pages in docs/ that are missing from both indexes, and so from the site's sidebar. */
export function unlistedPages(tree: Tree): string[] {
  const pagesIn = (index: string): string[] =>
    [...(tree.get(index) ?? '').matchAll(/^- \[.+?\]\((.+?)\)/gm)].map(([, link]) => posix.join(index, '..', link!));
  const listed = new Set([...INDEXES, ...INDEXES.flatMap(pagesIn)]);
  return [...tree.keys()].filter((path) => /^docs\/.*\.md$/.test(path) && !listed.has(path));
}

function exportsOf(source: string): string[] {
  return [...source.matchAll(/^export (?:async )?(?:interface|type|class|function|const) (\w+)/gm)].map(
    ([, name]) => name!,
  );
}

function anchorsOf(markdown: string): Set<string> {
  const headings = [...unfenced(markdown).matchAll(/^#{1,6}\s+(.+?)\s*#*$/gm)].map(([, title]) => title!);
  const anchors = new Set([...markdown.matchAll(/<a\s+(?:id|name)="([^"]+)"/g)].map(([, name]) => name!));
  for (const title of headings) {
    const plain = title.replaceAll(/\[([^\]]*)\]\([^)]*\)/g, '$1').toLowerCase();
    const slug = plain.replaceAll(/[^\p{L}\p{N}\s_-]/gu, '').replaceAll(/\s/g, '-');
    let anchor = slug;
    for (let n = 1; anchors.has(anchor); n++) anchor = `${slug}-${n}`;
    anchors.add(anchor);
  }
  return anchors;
}

/**
 * Every protocol's README must map the steps of its paper to functions and tests. A component, which has ports, follows
 * common practice rather than one paper, and needs only a README.
 */
export function protocolsWithoutTable(tree: Tree): string[] {
  const folders = new Set(
    [...tree.keys()].map((path) => /^protocols\/([^/]+)\//.exec(path)?.[1]).filter((name) => name !== undefined),
  );
  folders.delete('parts');
  return [...folders].flatMap((folder) => {
    const findings: string[] = [];
    if (!tree.has(`protocols/${folder}/protocol.ts`)) findings.push(`protocols/${folder}: has no protocol.ts`);
    const isComponent = /^ {2}ports: /m.test(tree.get(`protocols/${folder}/protocol.ts`) ?? '');
    const readme = tree.get(`protocols/${folder}/README.md`);
    if (readme === undefined) findings.push(`protocols/${folder}: has no README.md`);
    else if (!isComponent && !hasPaperTable(readme))
      findings.push(`protocols/${folder}/README.md: has no table that maps the paper's steps to functions and tests`);
    return findings;
  });
}

function hasPaperTable(readme: string): boolean {
  const rows = readme.split('\n');
  return rows.some((row, index) => {
    const isHeader =
      /^\|.*(paper|step|rule|figure|section)/i.test(row) && /function|code|where/i.test(row) && /test/i.test(row);
    return isHeader && /^\|[\s:|-]+\|\s*$/.test(rows[index + 1] ?? '') && (rows[index + 4] ?? '').startsWith('|');
  });
}
