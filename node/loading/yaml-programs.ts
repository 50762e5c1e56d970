import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import type { AnyProtocol } from '../../engine/index.js';
import { definePrograms, type Program, type ProgramsDefinition } from '../../runtime/index.js';
import type { Problem } from '../../scenarios/schema/problems.js';
import type { ProgramFields } from '../../scenarios/schema/programs-schema.js';
import { ScenarioError } from '../../scenarios/schema/scenario.js';
import { shown } from '../files/files.js';

/**
 * Defines the programs that a YAML scenario names.
 *
 * @param base the scenario file, to which paths are relative
 * @throws ScenarioError if a program's file does not exist
 */
export function yamlPrograms(fields: ProgramFields, base: string): AnyProtocol {
  const problems: Problem[] = [];
  const programAt = (path: Problem['path'], written: string): Program => {
    const file = resolve(base, '..', written);
    if (statSync(file, { throwIfNoEntry: false })?.isFile() !== true)
      problems.push({ path, message: `there is no file ${shown(file)}` });
    return file;
  };
  const programs =
    typeof fields.programs === 'string'
      ? programAt(['programs'], fields.programs)
      : Object.fromEntries(
          Object.entries(fields.programs).map(([node, written]) => [node, programAt(['programs', node], written)]),
        );
  const client = fields.client === undefined ? undefined : programAt(['client'], fields.client);
  if (problems.length > 0) throw new ScenarioError(shown(base), problems);
  return definePrograms({ ...fields, programs, client } as ProgramsDefinition);
}
