import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { EXCUSES } from '../../../harness/judge/excuses.js';

it("the manual prints the judge's table of assumptions, in its order", () => {
  const page = readFileSync(new URL('../../../docs/reference/liveness.md', import.meta.url), 'utf8');
  const [table] = page.slice(page.indexOf('| Assumption |')).split('\n\n');
  const rows = table.split('\n').slice(2);
  expect(rows.map((row) => row.split('|')[1].trim())).toEqual(EXCUSES.map(({ name }) => name));
});
