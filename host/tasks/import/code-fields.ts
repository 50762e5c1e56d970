import { dirname, resolve } from 'node:path';
import { parse } from 'yaml';
import { UsageError } from '../../../base/errors.js';
import { exportsFor, fieldWithCode, movedFilesOfCheck } from '../../../harness/history/check-files.js';
import type { Scenario, ScenarioInput } from '../../../harness/index.js';
import { exportsOfKind, isScenario } from '../../../harness/exported-scenarios.js';
import { isProtocol } from '../../../harness/schema/is-protocol.js';
import { relativePath } from '../../../base/node/native-paths.js';
import { catalogue } from '../../../scenarios/index.js';
import { isCodeFile, isYaml, readText } from '../../input/files/files.js';
import { loadExports } from '../../input/loading/load-code.js';

type Check = ScenarioInput['check'];

/**
 * Returns the fields by which a YAML scenario in `out` names the protocol of a base scenario, and the code of a check.
 *
 * @param name the base's file, or its name in the catalogue
 * @throws UsageError if they would not lead to the same code
 */
export async function codeFields(base: Scenario, name: string, check: Check, out: string): Promise<object> {
  const moved = (file: string): string => relativePath(dirname(resolve(out)), resolve(name, '..', file));
  if (base.session !== undefined)
    throw new UsageError(
      'option',
      `a YAML scenario cannot refer to the session of ${name}`,
      'use a base with operations',
    );
  if (isYaml(name)) return fieldsForYaml(base, name, check, moved);
  const field = fieldWithCode(check);
  const isBuiltIn = catalogue.some(({ protocol }) => protocol === base.protocol);
  if (!isCodeFile(name)) {
    if (field === undefined) return { check };
    throw new UsageError('option', `a YAML scenario cannot refer to the code in the check of ${name}`);
  }
  const exported = await loadExports(name);
  const own = Object.values(exported)
    .filter(isScenario)
    .find((scenario) => scenario.name === base.name);
  const fileFor = (what: string, found: readonly unknown[], used: unknown): string => {
    if (found.length === 1 && found[0] === used) return moved(resolve(name));
    const message = `a YAML scenario cannot refer to the ${what} of ${name}`;
    throw new UsageError('option', message, `export that ${what} from the file, and no other`);
  };
  if (base.input.parts !== undefined)
    throw new UsageError('option', `a YAML scenario cannot refer to the parts of ${name}`, 'use a base in YAML');
  const protocols = exportsOfKind(exported, isProtocol, ({ protocol }) => protocol);
  const code = field && fileFor(`check.${field}`, exportsFor(field, exported), own?.check?.[field]);
  return {
    ...(!isBuiltIn && { protocol: fileFor('protocol', protocols, own?.protocol) }),
    check: field === undefined ? check : { ...check, [field]: code },
  };
}

function fieldsForYaml(base: Scenario, name: string, given: Check, moved: (file: string) => string): object {
  const { protocol, ...fields } = parse(readText(name)) as Record<string, unknown>;
  const check = fieldWithCode(given) === undefined ? given : { ...given, ...movedFilesOfCheck(fields['check'], moved) };
  if (typeof protocol === 'string') return { protocol: isCodeFile(protocol) ? moved(protocol) : protocol, check };
  // Programs and parts name files in many fields, which are copied as they are.
  if (moved('.') !== '')
    throw new UsageError('option', `--out must be in the folder of ${name}, to which its paths are relative`);
  const copied = Object.entries(fields).filter(([key]) => key === 'parts' || !(key in base.input));
  return { protocol: undefined, ...Object.fromEntries(copied), check };
}
