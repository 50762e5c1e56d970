import { UsageError } from '../../../base/errors.js';
import { shellWord } from '../../../analysis/report/shell-words.js';
import { fileKind } from '../../../analysis/diagnosis/repro/file-kind.js';

/** @throws UsageError if a file that should be a trace or a repro begins like a history */
export function refuseHistory(file: string, text: string): void {
  if (fileKind(file, text) === 'history') throw historyError(file);
}

export function historyError(file: string): UsageError {
  return new UsageError(
    'replay',
    `${file} is a history, which has the clients' operations but not the run that produced them`,
    `to check it, use: splitbrain check ${shellWord(file)} --model NAME; to replay a run, record it with --trace`,
  );
}
