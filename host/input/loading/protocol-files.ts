import { existsSync } from 'node:fs';
import { join, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { AnyProtocol } from '../../../engine/index.js';
import { definitionSiteOf } from '../../../engine/protocol/definition-site.js';
import { isInPackage } from '../../../base/stack-frames.js';
import type { Scenario } from '../../../harness/index.js';
import { isCodeFile, isYaml, readText, textIfReadable } from '../files/files.js';
import { PACKAGE_ROOT } from '../../../base/node/package-root.js';
import { sourceTexts } from './code-version.js';
import { hasSameHandlers } from '../../../engine/protocol/same-handlers.js';
import { isSetProtocol } from '../../../harness/schema/replace-protocol.js';

const BUILT_IN_FOLDERS = ['dist', 'protocols', 'scenarios'].map((folder) => join(PACKAGE_ROOT, folder, sep));
const IMPORTS_ENGINE = /['"]splitbrain['"]/;
const IMPORTS_TESTS = /['"](splitbrain\/(testing|vitest)|vitest|node:test|@jest\/globals)['"]/;
const TEST_NAME = /\.(test|spec)\.\w+$/;

/** True if splitbrain defines all handlers of the protocol. They keep nothing in their modules. */
export function isBuiltInProtocol(protocol: AnyProtocol): boolean {
  const [innermost] = callersOfDefinition(protocol);
  return innermost !== undefined && isBuiltInFile(innermost);
}

/** Returns the files whose evaluation defines some protocols of a scenario, as far as they are known. */
export async function protocolFilesOf(scenario: Scenario, protocols: readonly AnyProtocol[]): Promise<string[]> {
  const { file } = scenario;
  const hasFile = file !== undefined && existsSync(file);
  const others = protocols.filter((protocol) => !hasFile || isSetProtocol(scenario, protocol));
  const own = hasFile && others.length < protocols.length ? await filesOfScenario(file) : [];
  return [...own, ...others.flatMap((protocol) => definingFile(protocol) ?? [])];
}

async function filesOfScenario(file: string): Promise<string[]> {
  if (isCodeFile(file)) return [resolve(file)];
  if (!isYaml(file)) return [];
  const { protocolFilesIn } = await import('./yaml-protocols.js');
  return Array.from(protocolFilesIn(readText(file)), (path) => resolve(file, '..', path));
}

/** Returns the module that was loading when the protocol was defined, unless evaluating it would start tests again. */
function definingFile(protocol: AnyProtocol): string | undefined {
  const stack = callersOfDefinition(protocol);
  const loader = stack.findIndex((file) => isInPackage({ file }) || isBuiltInFile(file));
  const callers = loader < 0 ? stack : stack.slice(0, loader);
  const outermost = callers.at(-1);
  if (outermost === undefined || outermost === process.argv[1] || TEST_NAME.test(outermost)) return undefined;
  // A file that gets the engine in another way may need the test runner's own loader.
  if (!callers.some((file) => IMPORTS_ENGINE.test(textIfReadable(file) ?? ''))) return undefined;
  return sourceTexts([outermost]).some((text) => IMPORTS_TESTS.test(text)) ? undefined : outermost;
}

function isBuiltInFile(file: string): boolean {
  return BUILT_IN_FOLDERS.some((folder) => file.startsWith(folder));
}

/** Returns no files for a copy that has other handlers than its original. */
function callersOfDefinition(protocol: AnyProtocol): string[] {
  const site = definitionSiteOf(protocol);
  if (site === undefined || !hasSameHandlers(protocol, site.protocol)) return [];
  return site.frames.map(({ file }) => (file.startsWith('file:') ? fileURLToPath(file) : resolve(file)));
}
