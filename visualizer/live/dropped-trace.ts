import { reproOfTrace } from '../../analysis/diagnosis/repro/repro-of-trace.js';
import { LIVE_EVENTS_MAX } from '../../analysis/report/embed/live-events.js';
import type { PageRecord } from '../../analysis/report/embed/embed-run.js';
import { UsageError } from '../../engine/index.js';
import { readShownTrace } from '../../harness/run/trace-frame.js';
import { settingsWithUnits } from '../../harness/schema/duration-units.js';
import type { KnownScenarios } from './known-scenarios.js';
import { traceRecord } from './run-records.js';

/**
 * Returns the run of a trace, as `splitbrain open` would show it. If this page cannot repeat the run, it returns the
 * recorded events, with the reason.
 *
 * @throws TraceFileError if the file is damaged
 */
export function droppedTrace(scenarios: KnownScenarios, text: string, file: string): PageRecord {
  const trace = readShownTrace(text.split('\n'));
  const { header, events, history, footer } = trace;
  const recording = { header, events, history, footer };
  if (header.realTime === true || events.length > LIVE_EVENTS_MAX) return recording;
  try {
    const repro = reproOfTrace({ header: { ...header, settings: settingsWithUnits(header.settings) }, footer });
    return traceRecord(scenarios.load(repro, file), trace);
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    const reason = error.hint === undefined ? error.message : `${error.message} (${error.hint})`;
    return { ...recording, readOnly: `This is a recording, which you cannot change here: ${reason}` };
  }
}
