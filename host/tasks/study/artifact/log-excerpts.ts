// A study's folder is meant to be published, so it gets only the rows and columns of a log that the study has used.

import { statSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { UsageError } from '../../../../base/errors.js';
import { textStream } from '../../../input/files/text-stream.js';
import { usedText, type UsedTable } from './used-table.js';

/** The size limit for the files that a study copies. */
export const COPIED_MAX_BYTES = 10_000_000;
/** An excerpt is made in memory, and a compressed log may be much larger than its file. */
const EXCERPTED_MAX_CHARS = 5 * COPIED_MAX_BYTES;

/** One way in which a study has read a log. */
export interface LogUse {
  readonly files: readonly string[];
  /** Returns the data on which the results depend. */
  data(): object;
  /** Reads that data again, from other texts. */
  read(open: (file: string) => AsyncIterable<string>): Promise<object>;
  table(text: string): UsedTable;
}

/**
 * The text to publish for each log that has unused contents, or null if no excerpt gives the same data as the log. A log
 * without an entry can be copied as it is.
 */
export type Excerpts = ReadonlyMap<string, string | null>;

/** An excerpt counts only if every use reads the same data from it as from the original. */
export async function logExcerpts(uses: readonly LogUse[]): Promise<Excerpts> {
  const excerpts = new Map<string, string | null>();
  const usesOf = (file: string): LogUse[] => uses.filter(({ files }) => files.includes(file));
  let pending = [...new Set(uses.flatMap(({ files }) => files))].filter(isCopied);
  for (const unused of ['drop', 'empty'] as const) {
    const tried = new Map<string, string>();
    for (const file of pending) {
      const tables = await tablesOf(file, usesOf(file));
      // JSON may have other data beside its records.
      if (tables?.some(({ isWhole, jsonPath }) => isWhole && jsonPath === undefined) === true) continue;
      excerpts.set(file, null);
      if (tables !== undefined) tried.set(file, usedText(tables, unused));
    }
    const textOf = (file: string): string | undefined => tried.get(file) ?? excerpts.get(file) ?? undefined;
    const differing = new Set<LogUse>();
    for (const use of new Set([...tried.keys()].flatMap(usesOf))) if (!(await isSame(use, textOf))) differing.add(use);
    pending = [...tried.keys()].filter((file) => usesOf(file).some((use) => differing.has(use)));
    for (const [file, text] of tried) if (!pending.includes(file)) excerpts.set(file, text);
  }
  return excerpts;
}

function isCopied(file: string): boolean {
  const stats = statSync(file, { throwIfNoEntry: false });
  return stats?.isFile() === true && stats.size <= COPIED_MAX_BYTES;
}

async function tablesOf(file: string, uses: readonly LogUse[]): Promise<UsedTable[] | undefined> {
  try {
    let text = '';
    for await (const piece of textStream(file)) {
      text += piece;
      if (text.length > EXCERPTED_MAX_CHARS) return undefined;
    }
    return uses.map((use) => use.table(text));
  } catch (error) {
    if (error instanceof UsageError) return undefined;
    throw error;
  }
}

async function isSame(use: LogUse, textOf: (file: string) => string | undefined): Promise<boolean> {
  async function* open(file: string): AsyncGenerator<string> {
    const text = textOf(file);
    yield* text === undefined ? textStream(file) : [text];
  }
  try {
    return isDeepStrictEqual(await use.read(open), use.data());
  } catch (error) {
    if (error instanceof UsageError) return false;
    throw error;
  }
}
