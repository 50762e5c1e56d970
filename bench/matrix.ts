// Tests broken systems in the ways in which users would, and counts the false ✓:
// `npm run bench -- matrix [--checkout DIR] [--way NAME]… [--defect NAME]… [--verbose]`.
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { exitWithUsage, print, progress, settingsOrUsage } from './terminal/command-line.js';
import { ROOT } from './root.js';
import { judge, runCells, type Cell } from './matrix/cells.js';
import { DEFECTS } from './matrix/defects.js';
import { WAYS } from './matrix/ways.js';
import { table } from './terminal/report.js';

const USAGE = 'usage: npm run bench -- matrix [--checkout DIR] [--way NAME]… [--defect NAME]… [--verbose]';
const SYSTEMS = ['none', ...Object.keys(DEFECTS)] as Cell['defect'][];

const { values } = settingsOrUsage(USAGE, () =>
  parseArgs({
    options: {
      checkout: { type: 'string', default: ROOT },
      way: { type: 'string', multiple: true },
      defect: { type: 'string', multiple: true },
      verbose: { type: 'boolean', default: false },
    },
  }),
);

function selected<Item>(all: readonly Item[], nameOf: (item: Item) => string, names?: readonly string[]): Item[] {
  const known = all.map(nameOf);
  const unknown = names?.find((name) => !known.includes(name));
  if (unknown !== undefined) exitWithUsage(`expected one of ${known.join(', ')}, got ${unknown}\n${USAGE}`);
  return all.filter((item) => names?.includes(nameOf(item)) ?? true);
}

const defects = selected(SYSTEMS, String, values.defect);
const cells = selected(WAYS, ({ name }) => name, values.way).flatMap((way) => {
  progress(way.name);
  const row = runCells(resolve(values.checkout), join(ROOT, 'bench/matrix/systems'), way, defects);
  if (values.verbose) for (const { defect, output } of row) print(`-- ${way.name} ${defect}\n${output}`);
  return row;
});

const judged = cells.map((cell) => ({ ...cell, judgement: judge(cell, cells) }));
const wrong = judged.filter(({ judgement }) => judgement.startsWith('FALSE'));
const counts = [...new Set(judged.map(({ judgement }) => judgement))].map((judgement) => [
  judgement,
  String(judged.filter((cell) => cell.judgement === judgement).length),
]);
if (wrong.length > 0) print(table(wrong.map(({ way, defect, judgement }) => [way.name, defect, judgement])));
print(table(counts));
process.exitCode = wrong.length > 0 ? 1 : 0;
