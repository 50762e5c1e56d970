import { fileURLToPath } from 'node:url';
import ts from 'typescript';
import { describe, expect, it } from 'vitest';
import packageJson from '../../package.json' with { type: 'json' };

const pathOf = (entry, kind) =>
  fileURLToPath(
    new URL(`../../${packageJson.exports[entry === 'engine' ? '.' : `./${entry}`][kind]}`, import.meta.url),
  );

const ENTRIES = ['engine', 'checkers', 'scenarios', 'fuzz'];
const program = ts.createProgram(
  ENTRIES.map((entry) => pathOf(entry, 'types')),
  { module: ts.ModuleKind.NodeNext, lib: ['lib.es2023.d.ts'], types: [], strict: true, skipLibCheck: true },
);
const checker = program.getTypeChecker();

describe.each(ENTRIES)('the entry point %s', (entry) => {
  const file = program.getSourceFile(pathOf(entry, 'types'));

  it('exports only the values that it declares', async () => {
    const declared = checker.getExportsOfModule(checker.getSymbolAtLocation(file)).map(({ name }) => name);
    const exported = Object.keys(await import(pathOf(entry, 'default')));
    expect(exported.length).toBeGreaterThan(0);
    expect(exported.filter((name) => !declared.includes(name))).toEqual([]);
  });
});
