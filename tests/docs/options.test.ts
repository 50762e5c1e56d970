import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { protocols } from '../../harness/index.js';

const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');

/** Returns the names in code spans such as `mode` and `mode: synchronous`. */
const namesIn = (text: string): string[] => [...text.matchAll(/`(\w+)[`:]/g)].map(([, name]) => name!);

/** Returns the name and the description of each option that has a description on a page of the API reference. */
function optionsIn(reference: string): { name: string; description: string }[] {
  const tables = reference.split('\n### ').filter((section) => /^\w+Options\n/.test(section));
  const rows = [
    ...tables.join('\n').split('\n'),
    ...reference.split('\n').filter((row) => row.includes('| `options.')),
  ];
  return rows.flatMap((row) => {
    const [, name, description] = /`(?:options\.)?(\w+)` \| .+ \| (.{2,}) \|$/.exec(row) ?? [];
    return name === undefined ? [] : [{ name, description: description! }];
  });
}

const pages = protocols.map(({ name, options }) => ({
  name,
  options: options as Record<string, unknown>,
  reference: `docs/reference/api/protocols.${name}.protocol.md`,
}));

it.each(pages)(
  'the README of $name, or the API reference that it links to, describes every option',
  ({ name, options, reference }) => {
    const readme = read(`protocols/${name}/README.md`);
    expect(readme).toContain(`(../../${reference})`);
    // An option may be described in the row of another. The description of a range is in the row of its minimum.
    const described = optionsIn(read(reference))
      .flatMap((row) => [row.name, row.name.replace(/Min$/, 'Max'), ...namesIn(row.description)])
      .concat(namesIn(readme));
    expect(Object.keys(options).filter((option) => !described.includes(option))).toEqual([]);
  },
);

it('the defaults that the API reference states are those of the protocols', () => {
  const stated = pages.flatMap(({ name: protocol, options, reference }) =>
    optionsIn(read(reference)).flatMap(({ name, description }) => {
      const [, code, plain] = /\bDefault (?:`(.+?)`|([\w.]*\w))/.exec(description) ?? [];
      const shown = code ?? plain;
      return shown === undefined ? [] : [{ option: `${protocol} ${name}`, shown, actual: options[name] }];
    }),
  );
  expect(stated).not.toEqual([]);
  for (const { option, shown, actual } of stated) expect(parse(shown), option).toStrictEqual(actual);
});
