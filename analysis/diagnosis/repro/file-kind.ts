import { UsageError } from '../../../base/errors.js';
import { detectFormat } from '../../../checkers/formats/detect-format.js';
import { FormatError } from '../../../checkers/formats/format-error.js';
import { TRACE_FORMAT } from '../../../engine/trace/record.js';
import { isCodeFile } from '../../../harness/code-file.js';

/** The kinds of file that the command and the visualizer read. `scenario` is one in YAML. */
export type FileKind = 'trace' | 'repro' | 'scenario' | 'code' | 'script' | 'lesson' | 'history';

const EXAMINED_CHARACTERS = 4_096;
/** The extensions of these kinds. An invalid byte in such a file is reported with its position. */
const TEXT_FILE = /\.(jsonl?|trace|ya?ml|[cm]?[jt]s|txt|md|edn|log)(\.gz)?$/i;
const SCENARIO_FIELD = /^(?:\s*\{.*?)?["']?(?:protocol|parts|programs|nodes|until)["']?\s*:/m;
const STEP_BLOCK = /^ {0,3}(?:`{3,}|~{3,})\s*step\s*$/m;
/** An event in JSON, in EDN, or in Jepsen's and Porcupine's logs. */
const HISTORY_EVENT =
  /"type"\s*:\s*":?(?:invoke|ok|fail|info)"|"(?:f|process)"\s*:|:(?:invoke|ok|fail|info|f)\b|\bjepsen\./;

/** True if the text appears to be a repro rather than a trace. */
export function looksLikeRepro(text: string): boolean {
  return text.slice(0, EXAMINED_CHARACTERS).includes('splitbrain-repro');
}

/**
 * Returns the kind that a file is meant to be, even if it has mistakes, or undefined if it is something else.
 *
 * @param text the file's text, of which the first 64 kB are enough
 */
export function fileKind(name: string, text: string): FileKind | undefined {
  const plainName = name.replace(/\.gz$/i, '');
  if (isCodeFile(plainName)) return 'code';
  if (/\.md$/i.test(plainName)) return STEP_BLOCK.test(text) ? 'lesson' : undefined;
  const beginning = text.slice(0, EXAMINED_CHARACTERS).trimStart();
  // A saved page contains a trace's header and a repro.
  if (beginning.startsWith('<')) return undefined;
  if (beginning.startsWith('{') && beginning.split('\n', 1)[0]!.includes(TRACE_FORMAT)) return 'trace';
  if (looksLikeRepro(beginning)) return 'repro';
  if (/\.ya?ml$/i.test(plainName)) return SCENARIO_FIELD.test(text) ? 'scenario' : undefined;
  if (isHistory(text)) return 'history';
  return /\.txt$/i.test(plainName) && SCENARIO_FIELD.test(text) ? 'script' : undefined;
}

/** The detection of formats assumes that it is given a history, so it takes any JSON object for an event. */
function isHistory(text: string): boolean {
  try {
    return ['porcupine', 'sessions'].includes(detectFormat(text)) || HISTORY_EVENT.test(text);
  } catch (error) {
    if (error instanceof FormatError) return false;
    throw error;
  }
}

export function hasTextExtension(name: string): boolean {
  return TEXT_FILE.test(name);
}

export function unknownFileError(name: string): UsageError {
  return new UsageError('unknown-file', `${name} is not a trace, repro, scenario, lesson or history`);
}
