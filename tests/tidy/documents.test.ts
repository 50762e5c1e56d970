import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { brokenLinks, protocolsWithoutTable, unlistedPages } from './document-rules.js';
import { readTree, type Tree } from './repository.js';

const root = fileURLToPath(new URL('../../', import.meta.url));
const tree = readTree();
const planted = (files: Record<string, string>): Tree => new Map(Object.entries(files));
const known = (files: Tree) => (path: string) =>
  [...files.keys()].some((one) => one === path || one.startsWith(`${path}/`));
/** The API reference exists only where someone has generated it. */
const isInRepository = (path: string): boolean => existsSync(root + path) && !path.startsWith('docs/reference/api/');

describe('the documents', () => {
  it('have no broken links', () => expect(brokenLinks(tree, isInRepository)).toEqual([]));
  it('are all listed in an index', () => expect(unlistedPages(tree)).toEqual([]));
  it("map each paper's steps to code and tests", () => expect(protocolsWithoutTable(tree)).toEqual([]));
});

describe('links', () => {
  const pages = planted({
    'README.md':
      '[a](docs/a.md) [b](docs/a.md#two-words) [c](#top) [d](docs) [e](https://x.example/y) `[f](none.md)`\n# Top\n',
    'docs/a.md': '# Two *words*\n[back](../README.md "home")\n```\n[g](none.md)\n```\n',
    'docs/c.md': '[h](../a.ts#Shape)',
    'a.ts': 'export interface Shape {}\ninterface Hidden {}\n',
  });
  it('pass if their targets exist', () => expect(brokenLinks(pages, known(pages))).toEqual([]));
  it.each([
    '[x](none.md)',
    '![x](none.png)',
    '[x](a.md#three)',
    '[x](#nowhere)',
    '[x](../../outside.md)',
    '[x](../a.ts#Hidden)',
  ])('detects the broken link %s', (link) => {
    const broken = new Map([...pages, ['docs/b.md', link]]);
    expect(brokenLinks(broken, known(broken))).toHaveLength(1);
  });
});

it('detects a page that no index lists', () => {
  const pages = planted({ 'docs/README.md': '- [A](guides/a.md)\n', 'docs/guides/a.md': '', 'docs/guides/b.md': '' });
  expect(unlistedPages(pages)).toEqual(['docs/guides/b.md']);
});

describe('protocols', () => {
  const table =
    '| Step in the paper | Function | Test |\n| --- | --- | --- |\n| a | b | c |\n| a | b | c |\n| a | b | c |\n';
  const whole = { 'protocols/p/protocol.ts': '', 'protocols/p/README.md': table, 'protocols/parts/ring.ts': '' };
  it('pass if they have the table', () => expect(protocolsWithoutTable(planted(whole))).toEqual([]));
  it.each([
    ['no protocol.ts', { 'protocols/p/README.md': table }],
    ['no README', { 'protocols/p/protocol.ts': '' }],
    ['no table', { ...whole, 'protocols/p/README.md': '# P\n\nIt works.\n' }],
    ['an empty table', { ...whole, 'protocols/p/README.md': table.split('\n').slice(0, 2).join('\n') }],
  ])('are reported if they have %s', (_fault, files) => expect(protocolsWithoutTable(planted(files))).toHaveLength(1));
});
