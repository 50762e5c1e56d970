import { existsSync, readFileSync } from 'node:fs';
import { SourceMap, type SourceMapPayload } from 'node:module';
import { fileURLToPath } from 'node:url';

/** Maps a stack trace to source positions, if `dist` has source maps. The published package has none. */
export function withSourceLocations(stack: string): string {
  return stack.replace(
    /(file:\/\/[^\s()]+\.js):(\d+):(\d+)/g,
    (place, script: string, line: string, column: string) => {
      const file = fileURLToPath(`${script}.map`);
      if (!existsSync(file)) return place;
      const map = new SourceMap(JSON.parse(readFileSync(file, 'utf8')) as SourceMapPayload);
      const found = map.findEntry(Number(line) - 1, Number(column) - 1);
      if (!('originalSource' in found)) return place;
      const source = fileURLToPath(new URL(found.originalSource, script));
      return `${source}:${found.originalLine + 1}:${found.originalColumn + 1}`;
    },
  );
}
