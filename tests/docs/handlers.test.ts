import { readFileSync } from 'node:fs';
import ts from 'typescript';
import { expect, it } from 'vitest';

const read = (path) => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');
const source = ts.createSourceFile('node.ts', read('engine/protocol/node.ts'), ts.ScriptTarget.Latest);
const membersOf = (name) =>
  source.statements.find((statement) => statement.name?.text === name).members.map((member) => member.name.text);

it('the handler reference has a row for exactly the members of Node', () => {
  const members = membersOf('Node').flatMap((name) =>
    name === 'random' ? membersOf('Random').map((method) => `random.${method}`) : [name],
  );
  const rows = [...read('docs/reference/handlers.md').matchAll(/^\| `node\.([\w.]+)/gm)].map(([, name]) => name);
  expect(rows.sort()).toEqual(members.sort());
});
