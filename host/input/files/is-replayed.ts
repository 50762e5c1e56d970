import { existsSync } from 'node:fs';
import { formatExtensionOf } from './files.js';
import { TextPieces } from './text-pieces.js';
import { looksLikeRepro } from '../../../analysis/diagnosis/repro/file-kind.js';

export const TRACES: ReadonlySet<string> = new Set(['.jsonl', '.json', '.trace']);
const YAML = new Set(['.yaml', '.yml']);

/** True for a trace or a repro. A YAML file may be a scenario too, so its content decides. */
export function isReplayed(target: string): boolean {
  const extension = formatExtensionOf(target);
  if (!YAML.has(extension) || !existsSync(target)) return TRACES.has(extension);
  const [beginning = ''] = new TextPieces(target);
  return looksLikeRepro(beginning);
}
