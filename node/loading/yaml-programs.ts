import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { UsageError, type AnyProtocol } from '../../engine/index.js';
import {
  definePrograms,
  redis,
  type Program,
  type ProgramsDefinition,
  type RedisOptions,
} from '../../runtime/index.js';
import type { Problem } from '../../scenarios/schema/problems.js';
import type { ProgramFields } from '../../scenarios/schema/programs-schema.js';
import { ScenarioError } from '../../scenarios/schema/scenario.js';
import { shown } from '../files/files.js';

/**
 * Defines the programs that a YAML scenario names.
 *
 * @param base the scenario file, to which paths are relative
 * @throws ScenarioError if a program's file does not exist, or the options of a Redis server are invalid
 */
export function yamlPrograms(fields: ProgramFields, base: string): AnyProtocol {
  const problems: Problem[] = [];
  const fileAt = (path: Problem['path'], written: string): Program => {
    const file = resolve(base, '..', written);
    if (statSync(file, { throwIfNoEntry: false })?.isFile() !== true)
      problems.push({ path, message: `there is no file ${shown(file)}` });
    return file;
  };
  const redisAt = (path: Problem['path'], options: RedisOptions): Program => {
    try {
      return redis(options);
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      const message = error.hint === undefined ? error.message : `${error.message}; ${error.hint}`;
      throw new ScenarioError(shown(base), [{ path, message }]);
    }
  };
  const programs =
    typeof fields.programs === 'string'
      ? fileAt(['programs'], fields.programs)
      : Object.fromEntries(
          Object.entries(fields.programs).map(([node, written]) => [
            node,
            typeof written === 'string'
              ? fileAt(['programs', node], written)
              : redisAt(['programs', node], written.redis as RedisOptions),
          ]),
        );
  const client = fields.client === undefined ? undefined : fileAt(['client'], fields.client);
  if (problems.length > 0) throw new ScenarioError(shown(base), problems);
  return definePrograms({ ...fields, programs, client } as ProgramsDefinition);
}
