import { UsageError } from '../../../base/errors.js';
import { generateRecord } from '../../../analysis/failure-logs/generate.js';
import { RecordReader } from '../../../analysis/failure-logs/read-record.js';
import { availabilityOf, type RecordSummary } from '../../../analysis/failure-logs/summary.js';
import { many, roundText, spanText } from '../../../analysis/report/text/layout.js';
import { withLineEnds } from '../../input/files/files.js';
import { sourceOutput } from '../../output/check-outputs.js';
import { writeOutput } from '../../output/write-output.js';
import type { ImportOptions } from './import-options.js';
import type { ImportLine } from './imported.js';

const YEAR_SECONDS = 365 * 86_400;
/** A larger ratio between the two logs gets a warning. */
const RATIO_MAX = 1.25;

type Totals = Pick<RecordSummary, 'nodes' | 'outages' | 'seconds' | 'availability' | 'unobserved'>;

/**
 * Writes a synthetic log from the distributions that were fitted to a source, and compares the two.
 *
 * @throws UsageError if the source has too few outages
 */
export function writeGeneratedLog(
  source: RecordSummary,
  nodes: number,
  seconds: number,
  out: string,
  { fleetSize }: ImportOptions,
): ImportLine[] {
  const up = source.upSeconds?.law;
  const down = source.downSeconds?.law;
  if (!up || !down) throw new UsageError('record', 'too few outages to fit distributions: at least 10 are needed');
  const reader = new RecordReader(out, { unit: 's' });
  writeOutput(
    out,
    alsoRead(withLineEnds(generateRecord({ up, down }, nodes, seconds, '1')), reader),
    sourceOutput(out, 'import'),
  );
  const record = reader.finish();
  const generated = {
    nodes,
    seconds,
    unobserved: 0,
    outages: record.outages.length,
    availability: availabilityOf(record),
  };
  const lines: ImportLine[] = [
    ['wrote', out],
    ['source', totalsText(source)],
    ['generated', totalsText(generated)],
  ];
  const ratios = [rateOf(generated) / rateOf(source), (1 - generated.availability) / (1 - source.availability)];
  if (ratios.some((ratio) => Math.max(ratio, 1 / ratio) > RATIO_MAX))
    lines.push([
      'warning',
      'the logs differ by more than a quarter in their rate or downtime: the distributions fit poorly, a log is short, or the source has partial outages',
    ]);
  if (fleetSize === undefined)
    lines.push([
      'note',
      `the source is taken to have only ${many(source.nodes, 'machine')}; if others never failed, pass --fleet-size`,
    ]);
  return lines;
}

function* alsoRead(pieces: Iterable<string>, reader: RecordReader): Generator<string, void> {
  for (const piece of pieces) {
    reader.take(piece);
    yield piece;
  }
}

function rateOf({ outages, nodes, seconds, unobserved }: Totals): number {
  return (outages * YEAR_SECONDS) / (nodes * seconds * (1 - unobserved));
}

function totalsText(totals: Totals): string {
  const { outages, nodes, seconds, availability } = totals;
  const size = `${many(outages, 'outage')} of ${many(nodes, 'node')} in ${spanText(seconds)}`;
  return `${roundText(rateOf(totals))} outages per node and year, uptime ${(100 * availability).toFixed(3)} % (${size})`;
}
