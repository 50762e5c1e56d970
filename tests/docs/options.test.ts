import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { protocols } from '../../harness/index.js';

const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');

/** Returns the names in code spans such as `mode` and `mode: synchronous`. */
const namesIn = (text: string): string[] => [...text.matchAll(/`(\w+)[`:]/g)].map(([, name]) => name!);

/** Parses the table that starts with `| option | default |` into option names and documented defaults. */
function optionsIn(readme: string): Map<string, string> {
  const [, below = ''] = readme.split(/\n\| option \| default \|.*\n\| --- .*\n/);
  const rows = below.split('\n\n')[0]!.split('\n');
  return new Map(
    rows.flatMap((row) => {
      const [names = '', defaults = ''] = row.split(' | ');
      const values = defaults.replaceAll('`', '').split(', ');
      return [...names.matchAll(/`(\w+)`/g)].map(([, name], i) => [name!, values[i] ?? values[0]!] as const);
    }),
  );
}

const isEmpty = (value: unknown): boolean =>
  value === null || (typeof value === 'object' && Object.keys(value).length === 0);

/** Returns the options that a page of the API reference describes, in their own row or in that of another option. */
function describedIn(reference: string): string[] {
  const tables = reference.split('\n### ').filter((section) => /^\w+Options\n/.test(section));
  const rows = [
    ...tables.join('\n').split('\n'),
    ...reference.split('\n').filter((row) => row.includes('| `options.')),
  ];
  return rows.flatMap((row) => {
    const [, name, description] = /`(?:options\.)?(\w+)` \| .+ \| (.{2,}) \|$/.exec(row) ?? [];
    // The description of a range is in the row of its minimum.
    return name === undefined ? [] : [name, name.replace(/Min$/, 'Max'), ...namesIn(description!)];
  });
}

const pages = protocols.map(({ name, options }) => ({
  name,
  options: options as object,
  readme: read(`protocols/${name}/README.md`),
}));
const hasTable = ({ readme }: { readme: string }): boolean => optionsIn(readme).size > 0;

it.each(pages.filter(hasTable))('the README of $name lists its options and their defaults', ({ options, readme }) => {
  const shown = optionsIn(readme);
  // A null or empty default is described in words, such as "all nodes".
  const expected = Object.entries(options).map(([option, value]: [string, unknown]) => [
    option,
    isEmpty(value) ? shown.get(option) : String(value),
  ]);
  expect(Object.fromEntries(shown)).toStrictEqual(Object.fromEntries(expected));
});

it.each(pages.filter((page) => !hasTable(page)))(
  'the README of $name, or the API reference that it links to, describes every option',
  ({ name, options, readme }) => {
    const reference = `docs/reference/api/protocols.${name}.protocol.md`;
    expect(readme).toContain(`(../../${reference})`);
    const described = [...describedIn(read(reference)), ...namesIn(readme)];
    expect(Object.keys(options).filter((option) => !described.includes(option))).toEqual([]);
  },
);
