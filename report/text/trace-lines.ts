import { formatLongDuration } from '../../engine/time.js';
import type { StudyTrace } from '../json/study-report.js';
import { counted } from './layout.js';

/** Describes the failure trace of a study: what was replayed, and then the notes on how it was read. */
export function traceLines({ files, nodes, faults, length, notes }: StudyTrace): string[] {
  const names = nodes.map((name, i) => `n${i + 1} is ${name}`).join(', ');
  const others = files.length > 1 ? ` and ${files.length - 1} more` : '';
  return [`${files[0]!.path}${others}: ${counted(faults, 'fault')} in ${formatLongDuration(length)}`, names, ...notes];
}
