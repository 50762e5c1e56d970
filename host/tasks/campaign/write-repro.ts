import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Repro } from '../../../analysis/diagnosis/index.js';
import { reproYaml } from '../../../analysis/diagnosis/repro/repro-yaml.js';
import { relativePath } from '../../../base/node/native-paths.js';
import { PACKAGE_URL } from '../../../base/node/package-root.js';
import { isYaml } from '../../input/files/files.js';
import type { Output } from '../../output/write-output.js';
import { FREE_NAME, JSON_REPROS, writeReproAs, type ReproFormat } from './repro-format.js';

export const YAML_REPROS: ReproFormat = {
  extension: '.yaml',
  textOf: (repro, file) => reproYaml(repro, schemaFrom(dirname(file))),
};

/** Writes a repro under the first free name, and returns that name. */
export function writeUnderFreeName(file: string, repro: Repro): string {
  return writeRepro(file, repro, FREE_NAME);
}

/** Writes a repro as YAML if the file name ends in `.yaml`, and as JSON otherwise. */
export function writeRepro(file: string, repro: Repro, output: Output): string {
  return writeReproAs(isYaml(file) ? YAML_REPROS : JSON_REPROS, file, repro, output);
}

/**
 * Returns the relative path to the repro schema. Returns undefined if the schema or the folder is outside the working
 * directory, because the path would not be portable.
 */
function schemaFrom(folder: string): string | undefined {
  const schema = fileURLToPath(new URL('docs/schema/repro.schema.json', PACKAGE_URL));
  const isWithin = (path: string): boolean => !relativePath(process.cwd(), path).startsWith('..');
  return isWithin(schema) && isWithin(folder) ? relativePath(folder, schema) : undefined;
}
