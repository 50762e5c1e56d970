import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import ts from 'typescript';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { protocols } from '../../harness/index.js';

const root = fileURLToPath(new URL('../../', import.meta.url));

/** Returns the names in code spans such as `mode` and `mode: synchronous`. */
const namesIn = (text: string): string[] => [...text.matchAll(/`(\w+)[`:]/g)].map(([, name]) => name!);

const pages = protocols.map(({ name, options }) => {
  const readme = readFileSync(`${root}protocols/${name}/README.md`, 'utf8');
  const [, file, type = ''] = /^\[Options\]\((.+\.ts)#(\w+)\)/m.exec(readme) ?? [];
  if (file === undefined) throw new Error(`protocols/${name}/README.md has no link such as [Options](shape.ts#NAME)`);
  return { name, options: options as Record<string, unknown>, readme, file: `${root}protocols/${name}/${file}`, type };
});

const program = ts.createProgram(
  pages.map(({ file }) => file),
  { module: ts.ModuleKind.NodeNext, lib: ['lib.es5.d.ts'], types: [] },
);
const checker = program.getTypeChecker();

/** Returns the options that have a doc comment. The type is either that of the options, or the protocol's shape. */
function optionsIn({ file, type }: { file: string; type: string }): { name: string; description: string }[] {
  const module = checker.getSymbolAtLocation(program.getSourceFile(file)!)!;
  const declared = checker.getDeclaredTypeOfSymbol(checker.tryGetMemberInModuleExports(type, module)!);
  const field = declared.getProperty('options');
  const options = field === undefined ? declared : checker.getTypeOfSymbol(field);
  return options.getProperties().flatMap((option) => {
    const description = ts.displayPartsToString(option.getDocumentationComment(checker)).replaceAll(/\s+/g, ' ');
    return description === '' ? [] : [{ name: option.name, description }];
  });
}

it.each(pages)('the README of $name, or the type that it links to, describes every option', (page) => {
  // An option may be described in the comment of another. The description of a range is at its minimum.
  const described = optionsIn(page)
    .flatMap(({ name, description }) => [name, name.replace(/Min$/, 'Max'), ...namesIn(description)])
    .concat(namesIn(page.readme));
  expect(Object.keys(page.options).filter((option) => !described.includes(option))).toEqual([]);
});

it('the defaults that the doc comments state are those of the protocols', () => {
  const stated = pages.flatMap((page) =>
    optionsIn(page).flatMap(({ name, description }) => {
      const [, code, plain] = /\bDefault (?:`(.+?)`|([\w.]*\w))/.exec(description) ?? [];
      const shown = code ?? plain;
      return shown === undefined ? [] : [{ option: `${page.name} ${name}`, shown, actual: page.options[name] }];
    }),
  );
  expect(stated).not.toEqual([]);
  for (const { option, shown, actual } of stated) expect(parse(shown), option).toStrictEqual(actual);
});
