import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { UsageError } from '../../../base/errors.js';
import type { Experiment, Scenario } from '../../../harness/index.js';
import { defineScenario } from '../../../harness/schema/scenario.js';
import type { ProtocolSources } from '../../../harness/schema/yaml.js';
import { protocolsOf } from '../../../engine/layout/parts-of.js';
import { declareUnshared } from '../../../engine/layout/unshared-states.js';
import { loaders } from '../../../scenarios/generated/loaders.js';
import { checkArgument, rules } from '../../tasks/check-options.js';
import { isCodeFile, isYaml, readText, shown, storedPath } from '../files/files.js';
import { warnOfPitfalls, warnOfScenario } from './scenario-warnings.js';
import { shellWord } from '../../../analysis/report/shell-words.js';
import { asBuiltIn } from '../../../harness/wording/edit-advice.js';
import type { LoadExports } from './load-code.js';

const STDIN = '-';

export type LoadScenario = (target: string, source?: string) => Promise<Scenario | Experiment>;

/**
 * Loads a scenario or an experiment by its catalogue name, from a YAML file, or from a TypeScript or JavaScript file
 * that exports one. A file may import `splitbrain` even if the package is not installed next to it.
 *
 * @param target a catalogue name, a path, or `-` to parse `source`
 * @param source YAML text, which replaces the content of a YAML file or of standard input
 * @throws UsageError if the name is unknown or the file is invalid
 * @example
 * ```ts
 * import { loadScenario } from 'splitbrain/node';
 *
 * const scenario = await loadScenario('raft/leader-crash');
 * scenario.protocol.name; // => 'raft'
 * ```
 */
export async function loadScenario(target: string, source?: string): Promise<Scenario | Experiment> {
  checkArgument('target', target, rules.string);
  const found = await loadTarget(target, source);
  if (found.kind === 'scenario') warnOfPitfalls(found);
  return found;
}

/**
 * Loads a target as `loadScenario` does, without its warnings.
 *
 * @param load replaces the usual way to evaluate the files of scenarios and protocols
 */
export async function loadTarget(target: string, source?: string, load?: LoadExports): Promise<Scenario | Experiment> {
  if (target === STDIN) return loadYaml(source ?? '', 'standard input');
  const file = storedPath(target);
  if (isYaml(target)) return loadYaml(source ?? readText(file), shown(file), load);
  if (isCodeFile(target)) {
    const found = await withReplaceableParts(await (await import('./load-code.js')).loadCode(file, load));
    return found.kind === 'scenario' && (await isOriginalsScenario(found)) ? asBuiltIn(found) : found;
  }
  try {
    const found = await withReplaceableParts(await shippedScenario(target));
    return found.kind === 'scenario' ? asBuiltIn(found) : found;
  } catch (error) {
    const goal = (await import('./goal-scenario.js')).writeGoalScenario(target);
    if (goal !== undefined) return loadTarget(goal, undefined, load);
    if (!existsSync(target)) throw error;
    throw new UsageError(
      'scenario-file',
      `${target} is not a scenario file`,
      /\.jsonl?$/.test(target)
        ? `to run a repro or a trace, use: splitbrain replay ${shellWord(target)}`
        : target.endsWith('.txt')
          ? `to run a script, use: splitbrain script ${shellWord(target)}`
          : 'expected a file ending in .yaml, .yml, .ts, .mts, .js or .mjs',
    );
  }
}

/** Only a scenario with parts pays for loading all built-in protocols. */
async function withReplaceableParts(found: Scenario | Experiment): Promise<Scenario | Experiment> {
  if (found.kind !== 'scenario' || found.parts === undefined) return found;
  return (await import('../../../harness/built-in-protocols.js')).withBuiltInProtocols(found);
}

/** @param file the name to use in messages. The paths of programs and protocols are relative to it. */
async function loadYaml(text: string, file: string, load?: LoadExports): Promise<Scenario> {
  const { readYamlWith } = await import('../../../harness/schema/yaml.js');
  const protocolNamed = await (await import('./yaml-protocols.js')).yamlProtocols(text, file, load);
  const sources = { protocolNamed, warn: warnOfScenario, ...(text.includes('series') && (await seriesSource(file))) };
  // Other scenarios do not pay for loading the runtime.
  if (!text.includes('programs')) return readYamlWith(text, file, sources);
  const { yamlPrograms } = await import('../../programs/yaml-programs.js');
  return readYamlWith(text, file, { ...sources, programSource: await yamlPrograms(text, file) });
}

async function seriesSource(base: string): Promise<Pick<ProtocolSources, 'readSeries'>> {
  const { readLoadSeries } = await import('../../../analysis/failure-logs/load-series.js');
  return {
    readSeries(written, column) {
      const file = shown(resolve(base, '..', written));
      return readLoadSeries(readText(file), file, { column });
    },
  };
}

/**
 * Loads a built-in scenario or experiment by name. The prefix of the name (`raft` in `raft/leader-crash`) selects the
 * part of the catalogue to load, which is three times as fast as loading all of it. If that part does not contain the
 * name, the whole catalogue is searched.
 *
 * @throws UsageError if there is no such scenario. The hint suggests the closest name.
 */
async function shippedScenario(name: string): Promise<Scenario | Experiment> {
  const [prefix = ''] = name.split('/', 1);
  const found = (await loaders.get(prefix)?.())?.scenarios.find((definition) => definition.name === name);
  if (found === undefined) return (await import('../../../scenarios/catalogue.js')).scenarioNamed(name);
  if ('run' in found) return found;
  const scenario = defineScenario(found);
  declareUnshared(scenario.protocol);
  return scenario;
}

/**
 * True for the scenario that `new --from` writes, until its user adds a setting. It only puts a fork into a scenario of the
 * catalogue, as `--set protocol=` does, so the file has none of the fields that advice would name.
 */
async function isOriginalsScenario({ protocol, beforeSettings, input }: Scenario): Promise<boolean> {
  const original = protocolsOf(protocol).find(({ forkOf }) => forkOf !== undefined)?.forkOf;
  if (original === undefined || beforeSettings === undefined || !loaders.has(original)) return false;
  const { builtInScenario } = await import('./choose-scenario.js');
  if (beforeSettings.name !== (await builtInScenario(original, 'fuzz'))) return false;
  return isDeepStrictEqual({ ...input, name: beforeSettings.name }, { ...beforeSettings.input });
}
