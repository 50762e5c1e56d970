import { resolve } from 'node:path';
import { getOrInsert } from '../../../../base/maps.js';
import type { Latencies } from '../../../../analysis/failure-logs/latency/latencies.js';
import { LatencyReader } from '../../../../analysis/failure-logs/latency/read-latencies.js';
import type { FailureRecord } from '../../../../analysis/failure-logs/record.js';
import { sumOf } from '../../../../harness/statistics.js';
import type { StudyTrace } from '../../../../analysis/report/json/study-report.js';
import { many } from '../../../../analysis/report/text/layout.js';
import { shown } from '../../../input/files/files.js';
import { readRecordStreams } from '../../../input/files/record-file.js';
import { InputFiles } from '../../import/input-files.js';
import { readOptions, type ReadFlags } from '../../import/read-flags.js';
import { someOf } from '../measured.js';
import type { FleetPlan, LatencyTablePlan } from './trace-plan.js';

/** Names the parts of a log that no result shows. Returns an empty string if there are none. */
function unusedContents({ readings = [] }: FailureRecord): string {
  const filtered = sumOf(readings, (reading) => reading.filtered);
  const ignored = [...new Set(readings.flatMap((reading) => reading.ignored))];
  const rows = filtered === 0 ? [] : [`the ${many(filtered, 'row')} outside --where`];
  const columns = ignored.length === 0 ? [] : [`the ignored columns (${someOf(ignored)})`];
  return [...rows, ...columns].join(' and ');
}

/** Reads the traces and latency tables of a study, and keeps their checksums and the notes on how they were read. */
export class StudyInputs {
  readonly notes = new Set<string>();
  private readonly traceFiles = new InputFiles([], true);
  private readonly latencyFiles = new InputFiles([], true);
  private readonly records = new Map<string, Promise<FailureRecord>>();

  constructor(private readonly studyFile: string) {}

  get sources(): Pick<StudyTrace, 'files' | 'latencyFiles'> {
    const latencyFiles = this.latencyFiles.sources(this.studyFile);
    return { files: this.traceFiles.sources(this.studyFile), ...(latencyFiles.length > 0 && { latencyFiles }) };
  }

  async record(trace: FleetPlan['trace']): Promise<FailureRecord> {
    const files = (trace.file ?? []).map((file) => resolve(this.studyFile, '..', file));
    const options = readOptions(trace as ReadFlags);
    const read = (): Promise<FailureRecord> => readRecordStreams(files, (file) => this.traceFiles.open(file), options);
    const record = await getOrInsert(this.records, JSON.stringify([files, options]), read);
    for (const { description, timeUnit } of record.readings ?? [])
      this.notes.add(`format: ${description}; time unit: ${timeUnit}`);
    for (const remark of record.remarks) this.notes.add(remark);
    const unused = unusedContents(record);
    if (unused !== '') this.notes.add(`a copy of the log in the output folder also has ${unused}`);
    return record;
  }

  async latencies(geography: LatencyTablePlan): Promise<Latencies> {
    const { file } = geography;
    const path = resolve(this.studyFile, '..', file);
    const reader = new LatencyReader(shown(path), readOptions(geography as ReadFlags));
    for await (const piece of this.latencyFiles.open(path)) reader.take(piece);
    const latencies = reader.finish();
    const { readings = [], remarks = [] } = latencies;
    for (const note of [...readings.map(({ timeUnit }) => timeUnit), ...remarks]) this.notes.add(`${file}: ${note}`);
    return latencies;
  }
}
