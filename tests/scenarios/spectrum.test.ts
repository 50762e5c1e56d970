import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { scenarioNamed } from '../../scenarios/index.js';
import { NIGHTLY } from '../optional.js';

it('docs/reference/checkers-consistency.md matches the output of compare/spectrum', NIGHTLY, async () => {
  const docs = readFileSync(new URL('../../docs/reference/checkers-consistency.md', import.meta.url), 'utf8');
  const [, shown = ''] = /```text\n(single operations[^]*?)```/.exec(docs) ?? [];
  const words = (line: string): string => line.trim().split(/ {2,}/).join(' | ');
  const experiment = scenarioNamed('compare/spectrum');
  if (experiment.kind !== 'experiment') throw new Error('compare/spectrum is an experiment');
  const { tables, notes } = experiment.run({ seed: '1', settings: { seeds: 8 }, progress: () => undefined });
  const found = tables.flatMap(({ title, columns, rows }) => [
    title,
    columns.join(' | '),
    ...rows.map((row) => row.join(' | ')),
  ]);
  const lines = [...found, ...notes];
  await expect(`${lines.join('\n')}\n`).toMatchFileSnapshot('spectrum.txt');
  const excerpt = shown
    .split('\n')
    .map(words)
    .filter((line) => line !== '' && line !== '…');
  expect(excerpt).not.toEqual([]);
  expect(lines).toEqual(expect.arrayContaining(excerpt));
  for (const { rows } of tables) expect(new Set(rows.map((row) => row.slice(1).join('')))).not.toHaveLength(1);
});
