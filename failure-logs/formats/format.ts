import type { TableFormat } from '../table/table.js';
import type { TraceBuilder } from '../trace-builder.js';

/** A file format for failure traces. */
export type TraceFormat = TableFormat<TraceBuilder>;

/** Derives a host's name from the file name, for files that describe one host without naming it. */
export function hostOf(file: string): string {
  return /([^/\\]+?)(?:\.[^./\\]*)?$/.exec(file.replace(/\.(gz|xz)$/i, ''))?.[1] ?? file;
}
