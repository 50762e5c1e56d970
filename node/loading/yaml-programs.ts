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
import type { Problem } from '../../harness/schema/problems.js';
import { withProgramFields } from '../../harness/schema/program-settings.js';
import type { ProgramFields } from '../../harness/schema/programs-schema.js';
import { ScenarioError } from '../../harness/schema/scenario.js';
import { shown } from '../files/files.js';

type WrittenProgram = string | { readonly redis: object };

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
  const programAt = (path: Problem['path'], written: WrittenProgram): Program =>
    typeof written === 'string' ? fileAt(path, written) : redisAt(path, written.redis as RedisOptions);
  const programs = isOneProgram(fields.programs)
    ? programAt(['programs'], fields.programs)
    : Object.fromEntries(
        Object.entries(fields.programs).map(([node, written]) => [node, programAt(['programs', node], written)]),
      );
  const client = fields.client === undefined ? undefined : fileAt(['client'], fields.client);
  if (problems.length > 0) throw new ScenarioError(shown(base), problems);
  const protocol = definePrograms({ ...fields, programs, client } as ProgramsDefinition);
  return withProgramFields(protocol, fields, (changed) => yamlPrograms(changed, base));
}

/** Tells `{ redis: { port: 1 } }` from the programs of a node named redis, such as `{ redis: { redis: {} } }`. */
function isOneProgram(written: ProgramFields['programs']): written is WrittenProgram {
  return typeof written === 'string' || (typeof written.redis === 'object' && !('redis' in written.redis));
}
