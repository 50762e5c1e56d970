import { Buffer } from 'node:buffer';
import { existsSync, readFileSync } from 'node:fs';
import { SourceMap, type SourceMapPayload } from 'node:module';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { gunzipSync } from 'node:zlib';
import type { StackFrame } from '../../../base/stack-frames.js';

/** The source map of a script, and the text of each source that it includes. */
interface BundleMap {
  readonly positions: SourceMap;
  readonly texts: ReadonlyMap<string, string | undefined>;
}

const bundleMaps = new Map<string, BundleMap | null>();

/** Maps a stack trace to source positions, as far as its scripts have source maps. */
export function withSourceLocations(stack: string): string {
  return stack.replace(
    /(file:\/\/[^\s()]+\.js):(\d+):(\d+)/g,
    (place, script: string, line: string, column: string) => {
      const found = unbundled({ file: fileURLToPath(script), line: Number(line), column: Number(column) });
      return found === undefined ? place : `${found.file}:${found.line}:${found.column}`;
    },
  );
}

/** Maps a position in a built script to its source, by the source map beside the script. Both paths are absolute. */
export function unbundled({ file, line, column }: StackFrame): (StackFrame & { text: string | undefined }) | undefined {
  if (!bundleMaps.has(file)) bundleMaps.set(file, readMap(file));
  const map = bundleMaps.get(file);
  const found = map?.positions.findEntry(line - 1, column - 1);
  if (found === undefined || !('originalSource' in found)) return undefined;
  const script = pathToFileURL(file).href;
  // A bundler may name sources by URLs of its own, such as `webpack://app/server.ts`.
  const source = URL.canParse(found.originalSource, script) ? new URL(found.originalSource, script) : undefined;
  if (source?.href.startsWith('file:///') !== true) return undefined;
  const text = map!.texts.get(found.originalSource);
  return { file: fileURLToPath(source), line: found.originalLine + 1, column: found.originalColumn + 1, text };
}

/** The published package has one file of compressed maps, and only for the code that handlers can run. */
function publishedMap(script: string): Buffer {
  const maps = JSON.parse(readFileSync(join(dirname(script), 'source-maps.json'), 'utf8')) as Record<string, string>;
  return gunzipSync(Buffer.from(maps[basename(script)]!, 'base64'));
}

function readMap(script: string): BundleMap | null {
  const file = `${script}.map`;
  try {
    const json = existsSync(file) ? readFileSync(file) : publishedMap(script);
    const payload = JSON.parse(json.toString()) as SourceMapPayload;
    const { sources, sourcesContent } = payload as Pick<SourceMapPayload, 'sources'> & Partial<SourceMapPayload>;
    const texts = new Map(sources.map((source, i) => [source ?? '', sourcesContent?.[i] ?? undefined]));
    return { positions: new SourceMap(payload), texts };
  } catch {
    // Without a usable map, the position in the script is still correct.
    return null;
  }
}
