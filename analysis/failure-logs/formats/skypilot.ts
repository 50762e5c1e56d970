import { isValueRecord } from '../../../checkers/values.js';
import { numberIn, quoted } from '../table/cells.js';
import { columnOf, userNamedColumns, headingOf } from '../table/table.js';
import type { TraceBuilder } from '../trace-builder.js';
import { hostOf, type TraceFormat } from './format.js';

/** A count of a few digits stands for many nodes and outages, so the size of the file does not limit them. */
const INSTANCES_MAX = 100_000;
const OUTAGES_MAX = 2_000_000;
const GAP_SECONDS_MAX = 366 * 86_400;

/**
 * SkyPilot's spot traces (github.com/skypilot-org/spot-traces): the number of available instances, sampled every
 * `metadata.gap_seconds`. The trace does not identify instances, so node i is up while the count is at least i.
 */
export const skypilot: TraceFormat = {
  name: 'skypilot',
  description: 'counts of available spot instances, as in SkyPilot’s traces',
  match(preview) {
    const header = preview.rows[0]!;
    const roles = { interval: columnOf(header, 'metadata gap seconds'), counts: columnOf(header, 'data') };
    const isBare = roles.counts.length > 0 && header.every((field) => /^(data$|metadata\b|prices$)/i.test(field));
    if (preview.syntax !== 'json' || userNamedColumns(preview) || !(roles.interval.length > 0 || isBare)) return null;
    return {
      roles,
      hasHeader: true,
      open(_, into) {
        const { everySeconds } = into.options;
        into.log.applicable.add('everySeconds');
        let gap = 0;
        return {
          read(row, line) {
            gap = everySeconds ?? gapIn(row.cell(roles.interval[0] ?? -1), line, into);
            addOutages(countsIn(row.record, line, into), gap, line, into);
          },
          end: () => ({
            timeUnit: `one count every ${gap} s (${everySeconds === undefined ? 'gap_seconds' : '--every'})`,
            timeZone: null,
          }),
        };
      },
    };
  },
};

function gapIn(cell: string, line: number, { log }: TraceBuilder): number {
  const gap = numberIn(cell) ?? 0;
  if (gap > 0 && gap <= GAP_SECONDS_MAX) return gap;
  const expected = `more than 0 and at most ${GAP_SECONDS_MAX} seconds in metadata.gap_seconds`;
  return log.badRow(line, expected, quoted(cell), 'correct the field, or pass the interval, as in --every 5min');
}

function countsIn(record: unknown, line: number, { log }: TraceBuilder): number[] {
  const data = Object.entries(isValueRecord(record) ? record : {}).find(([key]) => headingOf(key) === 'data')?.[1];
  const reject = (expected: string, value: unknown): never =>
    log.badRow(line, expected, value === undefined ? 'nothing' : quoted(JSON.stringify(value)), 'correct the field');
  if (!Array.isArray(data) || data.length === 0) return reject('a list of counts in the field data', data);
  return (data as unknown[]).map((value, index) => {
    const count = typeof value === 'string' ? numberIn(value.trim()) : value;
    const isCount = typeof count === 'number' && Number.isInteger(count) && count >= 0 && count <= INSTANCES_MAX;
    return isCount ? count : reject(`a whole number from 0 to ${INSTANCES_MAX} in data[${index}]`, value);
  });
}

function addOutages(counts: readonly number[], gap: number, line: number, into: TraceBuilder): void {
  const { log } = into;
  const peak = counts.reduce((highest, count) => Math.max(highest, count), 1);
  const outages = counts.reduce((sum, count, index) => sum + Math.max(0, (counts[index - 1] ?? peak) - count), 0);
  if (outages > OUTAGES_MAX) log.fail(line, `the counts amount to ${outages} outages (the limit is ${OUTAGES_MAX})`);
  const end = counts.length * gap;
  if (into.from < into.to && end !== into.to) log.note('the traces differ in length; all start at time 0');
  const host = hostOf(log.file);
  const nodes = Array.from({ length: peak }, (_, index) =>
    into.distinctNode(`${log.file} ${index + 1}`, peak === 1 ? host : `${host}/${index + 1}`, log.file),
  );
  for (const node of nodes) into.observed.add(node, 0, end);
  if (outages > 0) for (const node of nodes) into.observed.resolutions.add(node, 0, gap);
  const downSince = new Float64Array(peak);
  let up = peak;
  for (const [index, count] of counts.entries()) {
    for (; up > count; up--) downSince[up - 1] = index * gap;
    for (; up < count; up++) into.outage(nodes[up]!, downSince[up]!, index * gap, line);
  }
  for (; up < peak; up++) into.openOutage(nodes[up]!, downSince[up]!, line, null, end);
  into.seen(0);
  into.seen(end);
  if (peak > 1) log.note('the counts do not identify instances; node i is up while the count is at least i');
}
