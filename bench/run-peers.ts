// Measures whole campaigns in splitbrain, Go's testing/synctest and @sinonjs/fake-timers. It needs Linux and Go.
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { compare, type RowResult } from './peers/compare.js';
import { fakeTimers, splitbrain, synctest } from './peers/contestants.js';
import { ROWS, type Row } from './peers/rows.js';
import { ROOT } from './root.js';
import { print, progress, settingsOrUsage } from './terminal/command-line.js';
import { spreadText, table, whole } from './terminal/report.js';
import { spread } from './timing/statistics.js';

const ROW_NAMES = ROWS.map(({ name }) => name).join(', ');
const USAGE = `usage: npm run bench -- peers [options]
  --row NAME   only this row; may be repeated (${ROW_NAMES})
  --rounds N   the number of rounds (3)`;

function rowNamed(name: string): Row {
  const row = ROWS.find((candidate) => candidate.name === name);
  if (row === undefined) throw new Error(`--row: expected one of ${ROW_NAMES}, got ${name}`);
  return row;
}

function readSettings(): { rows: readonly Row[]; rounds: number } {
  const { values } = parseArgs({
    options: { row: { type: 'string', multiple: true }, rounds: { type: 'string', default: '3' } },
  });
  const rounds = Number(values.rounds);
  if (!Number.isInteger(rounds) || rounds < 1)
    throw new Error(`--rounds: expected a positive integer, got ${values.rounds}`);
  return { rows: values.row?.map(rowNamed) ?? ROWS, rounds };
}

function lineOf({ title, cells }: RowResult): string[] {
  const times = cells.map(({ seconds }) => spread(seconds));
  return [
    title,
    ...times.map((time) => spreadText(time, time.median < 0.1 ? 3 : 2)),
    cells.map(({ messagesPerSeed }) => whole(messagesPerSeed)).join(' / '),
  ];
}

const { rows, rounds } = settingsOrUsage(USAGE, readSettings);
const scratch = mkdtempDisposableSync(join(tmpdir(), 'splitbrain-bench-'));
try {
  const contestants = [splitbrain, synctest, fakeTimers].map((create) => create({ root: ROOT, scratch: scratch.path }));
  // This fills the caches on disk.
  for (const contestant of contestants) await contestant.run({ workload: 'register', seeds: 1 });
  const results = await compare(contestants, rows, rounds, progress);
  print('CPU seconds of all threads: the median (minimum–maximum) of the rounds');
  print(table([['', ...contestants.map(({ name }) => name), 'messages per seed'], ...results.map(lineOf)]));
} catch (error) {
  progress(error instanceof Error ? error.message : String(error));
  process.exitCode = 1;
} finally {
  scratch.remove();
}
