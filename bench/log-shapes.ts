// Measures how often the count of a study covers the true downtime, on generated logs with gaps and other irregularities.
import { isDeepStrictEqual } from 'node:util';
import { median } from '../harness/statistics.js';
import {
  countedDowntimeSeconds,
  eventsOf,
  knownLog,
  SUBJECTS,
  trueDowntimeSeconds,
  type LogSubject,
} from './links/known-logs.js';
import { HELD_OUT_SHAPES, SHAPES, type LogShape } from './links/log-shapes.js';
import { exitWithUsage, print } from './terminal/command-line.js';
import { table } from './terminal/report.js';

const LOGS = 100;
const SETS: Readonly<Record<string, typeof SHAPES>> = {
  all: { ...SHAPES, ...HELD_OUT_SHAPES },
  development: SHAPES,
  'held-out': HELD_OUT_SHAPES,
};

async function resultsOf(subject: LogSubject, shape: LogShape, seeds: readonly number[]): Promise<string[]> {
  let covered = 0;
  let kept = 0;
  const widths: number[] = [];
  for (const seed of seeds) {
    const log = knownLog(subject, seed);
    const record = log.read(shape);
    const truth = trueDowntimeSeconds(log.network);
    const { low, high } = await countedDowntimeSeconds(record);
    if (low <= truth && truth <= high) covered++;
    if (isDeepStrictEqual(eventsOf(record), eventsOf(log.read(SHAPES['perfect']!)))) kept++;
    widths.push((100 * (high - low)) / log.network.seconds);
  }
  return [String(covered), shape.hasGaps ? '' : String(kept), `${median(widths).toFixed(1)} %`];
}

const [set = 'all', ...numbers] = process.argv.slice(2);
const [first = 1, last = first + LOGS - 1, ...extra] = numbers.map(Number);
if (!Object.hasOwn(SETS, set) || ![first, last].every(Number.isInteger) || last < first || extra.length > 0)
  exitWithUsage(`usage: npm run bench -- log-shapes [${Object.keys(SETS).join('|')} [FIRST [LAST]]]`);
const seeds = Array.from({ length: last - first + 1 }, (_, index) => first + index);
const rows = [['log', 'shape', `covered, of ${seeds.length}`, 'same events', 'median width, of the log']];
for (const subject of SUBJECTS) {
  for (const [name, shape] of Object.entries(SETS[set]!))
    if (subject === 'machines' || !shape.needsMachines)
      rows.push([subject, name, ...(await resultsOf(subject, shape, seeds))]);
}
print(table(rows));
