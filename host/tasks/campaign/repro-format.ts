import type { Repro } from '../../../analysis/diagnosis/index.js';
import { reproText } from '../../../analysis/diagnosis/repro/repro-text.js';
import { withBase } from '../../input/files/scenario-location.js';
import { writeOutput, type Output } from '../../output/write-output.js';

/** A way to write repros. The one for YAML needs the schema, which is slow to load, so it is in `write-repro.ts`. */
export interface ReproFormat {
  readonly extension: '.json' | '.yaml';
  textOf(repro: Repro, file: string): string;
}

export const JSON_REPROS: ReproFormat = { extension: '.json', textOf: (repro) => reproText(repro) };

/**
 * Takes the first free name: `a.json`, `a-2.json`, … An existing file with different content is never overwritten,
 * because it holds another failure or a user's edits.
 */
export const FREE_NAME: Output = { ifTaken: 'next-name' };

/** @returns the name used */
export function writeReproAs(format: ReproFormat, file: string, repro: Repro, output: Output): string {
  return writeOutput(file, [format.textOf(withBase(repro, file), file)], output);
}
