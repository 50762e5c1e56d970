import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { TestOptions } from 'vitest';
import { optional } from '../optional.js';

interface DataSet {
  /** Skips a test or suite if the folder is missing. */
  readonly ifPresent: TestOptions;
  readonly path: string;
  read(file: string): string;
}

/** Opens a folder of outside data beside the clone. CONTRIBUTING.md names the sources. */
export function dataSet(name: string, parent = 'data'): DataSet {
  const path = `../shared/${parent}/${name}/`;
  const folder = new URL(`../../${path}`, import.meta.url);
  return {
    ifPresent: optional(`${path} (see CONTRIBUTING.md)`, existsSync(folder)),
    path: fileURLToPath(folder),
    read: (file) => readFileSync(new URL(file, folder), 'utf8'),
  };
}
