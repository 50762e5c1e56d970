import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { DESIGN_ASSUMPTIONS } from '../../../harness/judge/excuses.js';

it("the manual prints the judge's table of assumptions, in its order", () => {
  const page = readFileSync(new URL('../../../docs/internals/search.md', import.meta.url), 'utf8');
  const [table] = page.slice(page.indexOf('| Assumption |')).split('\n\n');
  const rows = table.split('\n').slice(2);
  const cells = rows.map((row) => row.split('|').map((cell) => cell.trim()));
  const printed = cells.map(([, assumption, , reason]) => [
    assumption,
    reason.replace(/ \(.*/, ''),
    reason.endsWith(')'),
  ]);
  const expected = DESIGN_ASSUMPTIONS.flatMap(({ name, reasons }) =>
    reasons.map((reason, i) => [i === 0 ? name : '', reason.name, 'warn' in reason]),
  );
  expect(printed).toEqual(expected);
});
