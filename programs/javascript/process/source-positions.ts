import { SourceMap, type SourceMapPayload } from 'node:module';

export const INLINE_MAP = '//# sourceMappingURL=data:application/json;base64,';

interface LineAndColumn {
  readonly line: number;
  readonly column: number;
}

/** The JavaScript of each TypeScript file that has a source map. The map is decoded on first use. */
export const compilerOutputs = new Map<string, { readonly code: string; map?: SourceMap }>();

/** Records the code that runs for a TypeScript file. */
export function noteCompilerOutput(file: string, code: string): void {
  if (code.startsWith(INLINE_MAP, code.lastIndexOf('\n') + 1)) compilerOutputs.set(file, { code });
  else compilerOutputs.delete(file);
}

/** Maps a position in running code to its source. It returns undefined in the helpers that tsc puts first. */
export function sourcePosition(file: string, line: number, column: number): LineAndColumn | undefined {
  const output = compilerOutputs.get(file);
  if (output === undefined) return { line, column };
  const { code } = output;
  output.map ??= new SourceMap(
    JSON.parse(Buffer.from(code.slice(code.lastIndexOf(',') + 1), 'base64').toString()) as SourceMapPayload,
  );
  const entry = output.map.findEntry(line - 1, column - 1);
  return 'originalLine' in entry ? { line: entry.originalLine + 1, column: entry.originalColumn + 1 } : undefined;
}
