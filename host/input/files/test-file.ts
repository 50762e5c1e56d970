import { dirname, resolve } from 'node:path';
import { UsageError } from '../../../base/errors.js';
import { isComposed } from '../../../engine/layout/parts-of.js';
import { nodeKindOf } from '../../../engine/protocol/node-kind.js';
import type { Repro } from '../../../analysis/diagnosis/index.js';
import {
  fromCatalogue,
  loadingCode,
  type ProtocolCode,
  type ScenarioCode,
} from '../../../analysis/diagnosis/repro/test-code.js';
import { quoted } from '../../../analysis/diagnosis/repro/typescript-text.js';
import { ANSWER_EXPORT } from '../../../teaching/exercises/own-instances.js';
import { loadScenario } from '../loading/load.js';
import { loadScenarioOf } from '../loading/loaded-scenarios.js';
import { extensionOf, isCodeFile, shown, storedPath } from './files.js';
import { testCodeWithoutSecrets } from './test-variables.js';
import { writeOutput } from '../../output/write-output.js';
import { relativePath } from '../../../base/node/native-paths.js';
import { protocolFileSettings } from '../../../harness/protocol-settings.js';
import { protocolExport } from '../loading/yaml-protocols.js';
import type { Settings } from '../../../harness/index.js';

/** @throws UsageError if vitest would not recognize the file name as a test */
export function checkTestName(file: string): void {
  if (/\.(test|spec)\.[cm]?[jt]sx?$/.test(file)) return;
  throw new UsageError(
    'test-file',
    `vitest will not recognise ${file} as a test`,
    'use a name such as store.test.ts or store.test.js',
  );
}

/** @throws UsageError if the file has a user's edits or other content */
export async function writeTest(file: string, repro: Repro): Promise<void> {
  // A test of another failure is a regression test, so only an identical one is replaced.
  writeOutput(file, [await testFileOf(repro, file)], { ifTaken: 'refuse' });
}

/** @param file the path of the test; a user's scenario is imported relative to it */
export async function testFileOf(repro: Repro, file: string): Promise<string> {
  const isTyped = /\.[cm]?tsx?$/.test(file);
  const code =
    repro.file === undefined
      ? fromCatalogue(repro.scenario, isTyped)
      : await fromFile(repro, storedPath(repro.file), file, isTyped);
  const protocols = await protocolCodes(repro.settings ?? {}, file, isTyped);
  return testCodeWithoutSecrets(repro, { ...code, protocols });
}

/** A protocol that a setting names is imported too, so that the test works in any working directory. */
async function protocolCodes(settings: Settings, file: string, isTyped: boolean): Promise<ProtocolCode[]> {
  const codes: ProtocolCode[] = [];
  for (const [path, source] of protocolFileSettings(settings)) {
    const { name } = await protocolExport(shown(storedPath(source)));
    if (name === undefined)
      throw new UsageError('test-file', `a test cannot import the protocol of ${source}`, 'export it from that file');
    codes.push({ path, exported: name, module: moduleName(storedPath(source), file, isTyped) });
  }
  return codes;
}

function pathFromTest(source: string, test: string): string {
  const path = relativePath(dirname(resolve(test)), resolve(source));
  return path.startsWith('../') ? path : `./${path}`;
}

/** TypeScript files import each other by their compiled names. */
function moduleName(source: string, test: string, isTyped: boolean): string {
  const path = pathFromTest(source, test);
  return isTyped ? `${path.slice(0, -extensionOf(path).length)}${extensionOf(path).replace('ts', 'js')}` : path;
}

/** A scenario in code is imported, so that the test runner watches its files and applies mocks to them. */
async function fromFile(repro: Repro, source: string, file: string, isTyped: boolean): Promise<ScenarioCode> {
  const scenario = await loadScenarioOf(repro, loadScenario);
  const { needsMacrotask } = nodeKindOf(scenario.protocol);
  const exported = isCodeFile(source) ? await plainExport(source) : undefined;
  if (exported === undefined) return { ...loadingCode(pathFromTest(source, file), isTyped), needsMacrotask };
  const imported = exported === 'scenario' ? exported : `${exported} as scenario`;
  const module = moduleName(source, file, isTyped);
  return { named: [], local: [`import { ${imported} } from ${quoted(module)};`], before: '', needsMacrotask };
}

/** Returns the name under which a file exports its scenario, unless that scenario needs more from the loader. */
async function plainExport(source: string): Promise<string | undefined> {
  const { exportedScenario } = await import('../loading/load-code.js');
  const [name, scenario, exported] = await exportedScenario(source);
  return isComposed(scenario.protocol) || ANSWER_EXPORT in exported ? undefined : name;
}
