import { resolve } from 'node:path';
import { getOrInsert } from '../../../../base/maps.js';
import type { Latencies } from '../../../../analysis/failure-logs/latency/latencies.js';
import { LatencyReader } from '../../../../analysis/failure-logs/latency/read-latencies.js';
import type { FailureRecord } from '../../../../analysis/failure-logs/record.js';
import { NAMED_FORMATS, TRACE_FORMATS } from '../../../../analysis/failure-logs/formats/formats.js';
import { LatencyBuilder } from '../../../../analysis/failure-logs/latency/latency-builder.js';
import { LATENCY_FORMATS } from '../../../../analysis/failure-logs/latency/latency-formats.js';
import type { ReadOptions } from '../../../../analysis/failure-logs/read-options.js';
import { TraceBuilder } from '../../../../analysis/failure-logs/trace-builder.js';
import type { StudyTrace } from '../../../../analysis/report/json/study-report.js';
import { shown } from '../../../input/files/files.js';
import { readRecordStreams } from '../../../input/files/record-file.js';
import { InputFiles } from '../../import/input-files.js';
import { readOptions, type ReadFlags } from '../../import/read-flags.js';
import type { LogUse } from '../artifact/log-excerpts.js';
import { usedTable } from '../artifact/used-table.js';
import type { FleetPlan, LatencyTablePlan } from './trace-plan.js';

/** Leaves out line numbers and the description of how a log was read, which differ for an excerpt. */
function dataOf({ readings: _, remarks: __, ...data }: FailureRecord | Latencies): object {
  return 'outages' in data
    ? { ...data, outages: Array.from(data.outages, ({ line: ___, ...outage }) => outage) }
    : data;
}

async function readTable(path: string, pieces: AsyncIterable<string>, options: ReadOptions): Promise<Latencies> {
  const reader = new LatencyReader(shown(path), options);
  for await (const piece of pieces) reader.take(piece);
  return reader.finish();
}

/** Reads the traces and latency tables of a study, and keeps their checksums and the notes on how they were read. */
export class StudyInputs {
  readonly notes = new Set<string>();
  /** Each way in which a file was read, by the files and the options. */
  readonly uses = new Map<string, LogUse>();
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
    const key = JSON.stringify([files, options]);
    const record = await getOrInsert(this.records, key, read);
    const { format } = options;
    const formats = format === undefined ? TRACE_FORMATS : NAMED_FORMATS.filter(({ name }) => name === format);
    this.uses.set(key, {
      files,
      data: () => dataOf(record),
      read: async (open) => dataOf(await readRecordStreams(files, open, options)),
      table: (text) => usedTable(text, formats, (given) => new TraceBuilder(given), options),
    });
    for (const { description, timeUnit } of record.readings ?? [])
      this.notes.add(`format: ${description}; time unit: ${timeUnit}`);
    for (const remark of record.remarks) this.notes.add(remark);
    return record;
  }

  async latencies(geography: LatencyTablePlan): Promise<Latencies> {
    const { file } = geography;
    const path = resolve(this.studyFile, '..', file);
    const options = readOptions(geography as ReadFlags);
    const latencies = await readTable(path, this.latencyFiles.open(path), options);
    this.uses.set(JSON.stringify([path, options]), {
      files: [path],
      data: () => dataOf(latencies),
      read: async (open) => dataOf(await readTable(path, open(path), options)),
      table: (text) => usedTable(text, LATENCY_FORMATS, ({ unit }) => new LatencyBuilder(unit), options),
    });
    const { readings = [], remarks = [] } = latencies;
    for (const note of [...readings.map(({ timeUnit }) => timeUnit), ...remarks]) this.notes.add(`${file}: ${note}`);
    return latencies;
  }
}
