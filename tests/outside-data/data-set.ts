import { existsSync, readFileSync } from 'node:fs';
import type { TestOptions } from 'vitest';
import { optional } from '../optional.js';

interface DataSet {
  /** Skips a test or suite if the folder is missing. */
  readonly ifPresent: TestOptions;
  read(file: string): string;
}

/** Opens a folder of other people's data beside the clone. CONTRIBUTING.md names the sources. */
export function dataSet(name: string): DataSet {
  const path = `../shared/data/${name}/`;
  const folder = new URL(`../../${path}`, import.meta.url);
  return {
    ifPresent: optional(`${path} (see CONTRIBUTING.md)`, existsSync(folder)),
    read: (file) => readFileSync(new URL(file, folder), 'utf8'),
  };
}
