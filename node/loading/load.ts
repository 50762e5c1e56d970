import { existsSync } from 'node:fs';
import { UsageError } from '../../engine/errors.js';
import type { Experiment, Scenario } from '../../scenarios/index.js';
import { endingOf, isYaml, readText, shown } from '../files/files.js';
import { shippedScenario } from './shipped-scenario.js';

const CODE = new Set(['.ts', '.mts', '.js', '.mjs']);
const STDIN = '-';

export type LoadScenario = (target: string, source?: string) => Promise<Scenario | Experiment>;

/**
 * A scenario by its name in the catalogue, or from a file: YAML, or TypeScript and JavaScript that export one. What reads a
 * file is loaded where there is one.
 *
 * @param source the text, where `target` is `-`: YAML that came from standard input
 * @throws UsageError for what is neither, or makes no sense.
 */
export async function loadScenario(target: string, source?: string): Promise<Scenario | Experiment> {
  if (target === STDIN || isYaml(target)) {
    const { readYamlScenario } = await import('../../scenarios/schema/yaml.js');
    return target === STDIN
      ? readYamlScenario(source ?? '', 'standard input')
      : readYamlScenario(readText(target), shown(target));
  }
  if (CODE.has(endingOf(target))) return (await import('./load-code.js')).loadCode(target);
  try {
    return await shippedScenario(target);
  } catch (error) {
    if (!existsSync(target)) throw error;
    throw new UsageError(
      'scenario-file',
      `${target} is no scenario file`,
      /\.jsonl?$/.test(target)
        ? `a repro or a trace is run again by: splitbrain replay ${target}`
        : target.endsWith('.txt')
          ? `a script is run by: splitbrain script ${target}`
          : 'a file that ends in .yaml, .yml, .ts, .mts, .js or .mjs was expected',
    );
  }
}
