import { lstatSync } from 'node:fs';
import { join } from 'node:path';
import { namesIn, textIfReadable } from '../../runner/input/files/files.js';

const DEPTH_MAX = 3;
const PREFIXES_MAX = 20;
const SKIPPED = /^(\..*|node_modules|coverage|tests?|public)$/;
const SOURCE_FILE = /\.[cm]?[jt]s$/;
/** Captures `api/v1` in `app.use('/api/v1', …)`, `app.route('/api/v1', …)`, `setGlobalPrefix('api/v1')` or `prefix: '/api/v1'`. */
const MOUNT = /(?:\.use\(|\.route\(|Prefix\(|\bprefix:)\s*['"`]\/?(\w[\w/-]*?)\/?['"`]/g;
/** A prefix can also come from the configuration. */
const USUAL = ['/api', '/api/v1', '/v1'];

/** Lists the paths under which the application may mount a router that its tests call directly. */
export function findPrefixes(root: string): string[] {
  const prefixesIn = (folder: string, depth: number): string[] =>
    namesIn(folder).flatMap((name) => {
      const path = join(folder, name);
      if (SKIPPED.test(name)) return [];
      if (lstatSync(path, { throwIfNoEntry: false })?.isDirectory())
        return depth < DEPTH_MAX ? prefixesIn(path, depth + 1) : [];
      const text = SOURCE_FILE.test(name) ? (textIfReadable(path) ?? '') : '';
      return [...text.matchAll(MOUNT)].map(([, prefix]) => `/${prefix}`);
    });
  return [...new Set([...USUAL, ...prefixesIn(root, 0)])].slice(0, PREFIXES_MAX);
}
