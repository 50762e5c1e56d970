import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { protocols } from '../../harness/index.js';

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

it.each(protocols.map(({ name, options }) => [name, options] as const))(
  'the README of %s lists its options and their defaults',
  (name, options) => {
    const readme = readFileSync(new URL(`../../protocols/${name}/README.md`, import.meta.url), 'utf8');
    const shown = optionsIn(readme);
    // A null or empty default is described in words, such as "all nodes".
    const expected = Object.entries(options as object).map(([option, value]: [string, unknown]) => [
      option,
      isEmpty(value) ? shown.get(option) : String(value),
    ]);
    expect(Object.fromEntries(shown)).toStrictEqual(Object.fromEntries(expected));
  },
);
