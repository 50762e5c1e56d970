import { join } from 'node:path';
import { UsageError } from '../../../../base/errors.js';
import type { MaelstromReport } from '../../../../analysis/report/json/maelstrom-report.js';
import { fileLines } from '../../../../analysis/report/reproduce.js';
import { traceFooter, traceHeader } from '../../../../harness/index.js';
import { checkOutputs } from '../../../output/check-outputs.js';
import { writeOutput } from '../../../output/write-output.js';
import { reportOf } from '../../../workers/jobs/report-of.js';
import type { MaelstromTest } from '../../../workers/pool/jobs.js';
import { nodeProgram } from './node-program.js';
import { settingsOf } from './options.js';
import { NOT_REPLAYABLE, realTimePage } from './real-time-page.js';
import { RealTimeRun } from './real-time-run.js';
import { maelstromReport } from './report.js';
import { traceLogger } from './trace-log.js';

/** The trace is the only record of a real-time run, so it is written even if the user names no file. */
const DEFAULT_TRACE = join('.splitbrain', 'last-real-time.jsonl');

/** The caller's side of a real-time test. */
export interface RealTimeHost {
  /** Ends the test and its child processes. */
  readonly signal: AbortSignal;
  print(line: string): void;
  /** @param done the fraction of the test's time that has passed */
  progress(done: number, events: number): void;
}

/** Tests nodes as child processes, writes the requested files, and returns the report. */
export async function testInRealTime(test: MaelstromTest, host: RealTimeHost): Promise<MaelstromReport> {
  const { options, seed, reproduce } = test;
  const { htmlFile, traceFile = ifWritable(DEFAULT_TRACE), ...outputs } = test.outputs;
  const settings = settingsOf(options);
  const simulated = settings.nemesis.find((name) => name !== 'partition');
  if (simulated !== undefined) {
    const hint = 'give --bin the source of a JavaScript, Go or Rust node, without --real-time';
    throw new UsageError('option', `--nemesis: only partition works in real time, got ${simulated}`, hint);
  }
  const log = traceLogger(test.log, host.print);
  const run = await new RealTimeRun(settings, nodeProgram(options), host.signal).run(
    { seed, trace: 'events' },
    (trace, done) => {
      log(trace);
      host.progress(done, trace.length);
    },
  );
  const look = traceFile === undefined ? `${reproduce} --html run.html` : fileLines(traceFile).look;
  const written = { ...outputs, traceFile, notes: [NOT_REPLAYABLE] };
  const report = maelstromReport(reportOf(run, {}, 'events', written, { reproduce, look }), run, settings);
  if (htmlFile === undefined) return report;
  const record = {
    header: traceHeader(run, {}, 'events'),
    events: run.result.trace!.events(),
    footer: traceFooter(run),
  };
  writeOutput(htmlFile, realTimePage(record), { kind: 'run page' });
  return { ...report, files: [...report.files, htmlFile] };
}

function ifWritable(file: string): string | undefined {
  try {
    checkOutputs([file]);
    return file;
  } catch (error) {
    if (error instanceof UsageError) return undefined;
    throw error;
  }
}
