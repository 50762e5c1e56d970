import type { Plain } from '../../../../engine/index.js';
import type { Path } from './state-reads.js';

/** A position in a source file. Lines start at 1. */
export interface SourcePosition {
  readonly file: string;
  readonly line: number;
  /** Set only while the position refers to the running code, which may be a bundle that has a source map. */
  readonly column?: number;
  /** The text of the line, if the file could be read. */
  readonly code?: string;
}

/** The code that ran in a step. The position is that of the handler's first use of its node or message. */
export interface StepSource extends SourcePosition {
  /** The handler's position in the protocol definition, such as `onMessage.Vote`. */
  readonly handler: string;
  /**
   * The statement that wrote the traced value or sent the traced message. It may be in a function that the handler
   * calls.
   */
  readonly statement?: SourcePosition;
  /** If that statement is in a helper that several handlers use: the line that called the helper. */
  readonly caller?: SourcePosition;
}

/** The part of a step whose line is wanted. Without any field, it is the line that best stands for the step. */
export interface Focus {
  readonly writes?: Path;
  /** The type of a message. */
  readonly sends?: string;
  /** The reference of a request, for the line of its reply. */
  readonly answers?: string;
  /** Selects the write since which a handler's state meets this condition. No other line stands in for it. */
  readonly achieves?: (state: Plain) => boolean;
  /** Selects a handler's last read of this location, or else of its field. No other line stands in for it. */
  readonly reads?: Path;
  /** True if the step has picked one of several values. */
  readonly isSelection?: boolean | undefined;
  /** True for the last condition that the step has tested. */
  readonly isGuard?: boolean;
  /** A pattern in the code of a library's line. */
  readonly mentions?: RegExp;
}

/** Formats the handler's position, followed by those of the caller and the statement: `raft.ts:80 → :95 → log.ts:12`. */
export function sourceText({ file, line, caller, statement }: StepSource): string {
  const folder = file.replace(/[^\\/]*$/, '');
  let text = `${file}:${line}`;
  let last: SourcePosition = { file, line };
  for (const next of [caller, statement]) {
    if (next === undefined || (next.file === last.file && next.line === last.line)) continue;
    const other = next.file.startsWith(folder) ? next.file.slice(folder.length) : next.file;
    text += ` → ${next.file === last.file ? '' : other}:${next.line}`;
    last = next;
  }
  return text;
}
