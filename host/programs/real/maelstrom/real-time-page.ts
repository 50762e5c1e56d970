import { deflateRawSync } from 'node:zlib';
import { embedLongRun, type LongRecord } from '../../../../analysis/report/embed/embed-run.js';
import { pageHtml } from '../../../input/files/page-html.js';
import { linesOf, TextPieces } from '../../../input/files/text-pieces.js';
import { readShownTrace } from '../../../../harness/run/trace-frame.js';

export const NOT_REPLAYABLE =
  'The nodes ran as child processes in real time, so this run cannot be replayed from a seed or shrunk.';

/** Yields the visualizer with the recorded events of a real-time run. */
export function realTimePage({ header, events, footer }: LongRecord): Iterable<string> {
  const readOnly = `${NOT_REPLAYABLE} You can step through the recording.`;
  return embedLongRun(pageHtml(), { header, events, footer, readOnly }, (text) =>
    deflateRawSync(text).toString('base64'),
  );
}

/** @throws UsageError if the trace is damaged */
export function pageOfRealTimeTrace(file: string): string {
  return [...realTimePage(readShownTrace(linesOf(new TextPieces(file))))].join('');
}
