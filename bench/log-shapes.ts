// Measures how often the count of a study covers the truth, on generated logs with gaps and other irregularities.
import { isDeepStrictEqual } from 'node:util';
import { median } from '../harness/statistics.js';
import { FIGURES, KnownCounts, type Trial } from './links/known-counts.js';
import { eventsOf, knownLog, SUBJECTS, type LogSubject } from './links/known-logs.js';
import { HELD_OUT_SHAPES, SHAPES } from './links/log-shapes.js';
import { exitWithUsage, print } from './terminal/command-line.js';
import { table } from './terminal/report.js';

const LOGS = 100;
const SETS: Readonly<Record<string, typeof SHAPES>> = {
  all: { ...SHAPES, ...HELD_OUT_SHAPES },
  development: SHAPES,
  'held-out': HELD_OUT_SHAPES,
};

type Result = Trial & { readonly shape: string; readonly keepsEvents: boolean | undefined };

async function resultsOf(subject: LogSubject, shapes: typeof SHAPES, seed: number): Promise<Result[]> {
  const log = knownLog(subject, seed);
  const counts = new KnownCounts(subject, log.network);
  const events = eventsOf(log.read(SHAPES['perfect']!));
  const results: Result[] = [];
  for (const [name, shape] of Object.entries(shapes)) {
    if (subject !== 'machines' && shape.needsMachines) continue;
    const record = log.read(shape);
    const keepsEvents = shape.hasGaps ? undefined : isDeepStrictEqual(eventsOf(record), events);
    for (const trial of await counts.trialsOf(record, shape)) results.push({ ...trial, shape: name, keepsEvents });
  }
  return results;
}

function cellsOf(results: readonly Result[]): string[] {
  const countOf = (passes: (result: Result) => boolean | undefined): string =>
    passes(results[0]!) === undefined ? '' : String(results.filter(passes).length);
  return [
    String(results.length),
    ...FIGURES.map((name) => countOf(({ covered }) => covered[name])),
    countOf(({ keepsEvents }) => keepsEvents),
    `${median(results.map(({ width }) => 100 * width)).toFixed(1)} %`,
  ];
}

const [set = 'all', ...numbers] = process.argv.slice(2);
const [first = 1, last = first + LOGS - 1, ...extra] = numbers.map(Number);
if (!Object.hasOwn(SETS, set) || ![first, last].every(Number.isInteger) || last < first || extra.length > 0)
  exitWithUsage(`usage: npm run bench -- log-shapes [${Object.keys(SETS).join('|')} [FIRST [LAST]]]`);
const seeds = Array.from({ length: last - first + 1 }, (_, index) => first + index);
const rows = [['log', 'shape', 'policy', 'logs', ...FIGURES, 'same events', 'median width, of the log']];
for (const subject of SUBJECTS) {
  const results: Result[] = [];
  for (const seed of seeds) results.push(...(await resultsOf(subject, SETS[set]!, seed)));
  for (const [shape, ofShape] of Map.groupBy(results, (result) => result.shape)) {
    for (const [policy, own] of Map.groupBy(ofShape, (result) => result.policy))
      rows.push([subject, shape, policy, ...cellsOf(own)]);
  }
}
print(table(rows));
