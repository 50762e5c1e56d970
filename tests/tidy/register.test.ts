import { readdirSync } from 'node:fs';
import { expect, it } from 'vitest';
import { protocols } from '../../protocols/built-in.js';
import { currentText, root } from '../../tools/register/checkout.js';
import { inImportOrder } from '../../tools/register/import-lists.js';
import { withRows } from '../../tools/register/manual-tables.js';
import { STEPS } from '../../tools/register/register.js';

it.each(Object.entries(STEPS))('`npm run register` has updated %s', async (_, step) => {
  for (const [path, text] of Object.entries(await step()))
    expect(currentText(path), `${path} is out of date: run \`npm run register\``).toBe(text);
});

it('each folder in protocols/ holds the protocol of that name', () => {
  const entries = readdirSync(`${root}protocols`, { withFileTypes: true });
  const folders = entries.filter((entry) => entry.isDirectory() && entry.name !== 'parts').map(({ name }) => name);
  expect(protocols.map(({ name }) => name).sort()).toEqual(folders.sort());
});

it('a list keeps its order, and new folders come last', () => {
  const source = `import '../multi-paxos/index.js'; import '../zab/index.js'; import '../paxos/index.js';`;
  const names = ['epaxos', 'paxos', 'chain', 'zab', 'multi-paxos'];
  expect(inImportOrder(names, source)).toEqual(['multi-paxos', 'zab', 'paxos', 'chain', 'epaxos']);
});

it('a new row goes at the end of its own table', () => {
  const [first, second] = ['| A | x |\n| --- | --- |\n| 1 | 2 |\n', '\n| B |\n| --- |\n'];
  expect(withRows(first + second, 'A', [['$&', 'a|b']])).toBe(`${first}| $& | a\\|b |\n${second}`);
  expect(() => withRows(first, 'B', [])).toThrow('no table starts with "| B |"');
});
