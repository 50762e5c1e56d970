import { RecordReader, type ReadOptions } from '../../scenarios/import/read-record.js';
import type { FailureRecord } from '../../scenarios/import/record.js';
import { shown } from './files.js';
import { textStream } from './text-stream.js';

/**
 * Reads a failure log from one or more files of any size. Files may be UTF-8 or UTF-16, and compressed with gzip or xz.
 *
 * @throws UsageError with the file and line, if the input cannot be parsed
 */
export function readRecordFile(files: string | readonly string[], options: ReadOptions = {}): Promise<FailureRecord> {
  const [file = '', ...more] = typeof files === 'string' ? [files] : files;
  return readRecordStream(textStream(file), file, more, options);
}

/** Reads a failure log whose first file is already open as a stream. */
export async function readRecordStream(
  text: AsyncIterable<string>,
  file: string,
  more: readonly string[],
  options: ReadOptions,
): Promise<FailureRecord> {
  const reader = new RecordReader(shown(file), options);
  for await (const piece of text) reader.take(piece);
  for (const next of more) {
    reader.nextFile(shown(next));
    for await (const piece of textStream(next)) reader.take(piece);
  }
  return reader.finish();
}
