import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { UsageError } from '../../../engine/errors.js';
import { nodeKindOf } from '../../../engine/protocol/node-kind.js';
import type { Repro } from '../../../diagnosis/index.js';
import { fromCatalogue, testCode, type ScenarioCode } from '../../../diagnosis/repro/test-code.js';
import { quoted } from '../../../diagnosis/repro/typescript-text.js';
import { loadScenario } from '../loading/load.js';
import { mayHavePrograms } from '../loading/program-files.js';
import { extensionOf, isYaml, readText, writeAtomically, storedPath } from './files.js';
import { relativePath } from '../../../runtime/javascript/fs/native-paths.js';

/** @throws UsageError if vitest would not recognize the file name as a test */
export function checkTestName(file: string): void {
  if (/\.(test|spec)\.[cm]?[jt]sx?$/.test(file)) return;
  throw new UsageError(
    'test-file',
    `vitest will not recognise ${file} as a test`,
    'use a name such as store.test.ts or store.test.js',
  );
}

/** @throws UsageError if the file exists with different content, which may include a user's edits */
export async function writeTest(file: string, repro: Repro): Promise<void> {
  const text = await testFileOf(repro, file);
  if (existsSync(file) && readText(file) !== text)
    throw new UsageError(
      'exists',
      `${file} already exists with different content`,
      'choose another name, or remove it',
    );
  writeAtomically(file, [text]);
}

/** @param file the path of the test; a user's scenario is imported relative to it */
export async function testFileOf(repro: Repro, file: string): Promise<string> {
  const isTyped = /\.[cm]?tsx?$/.test(file);
  return testCode(
    repro,
    repro.file === undefined
      ? fromCatalogue(repro.scenario, isTyped)
      : await fromFile(storedPath(repro.file), file, isTyped),
  );
}

async function fromFile(source: string, file: string, isTyped: boolean): Promise<ScenarioCode> {
  const fromTest = relativePath(dirname(resolve(file)), resolve(source));
  const path = fromTest.startsWith('.') ? fromTest : `./${fromTest}`;
  if (isYaml(source) && mayHavePrograms(source) && nodeKindOf((await loadScenario(source)).protocol).needsMacrotask) {
    const loaded = `await loadScenario(fileURLToPath(new URL(${quoted(path)}, import.meta.url)))`;
    return {
      named: isTyped ? ['type Scenario'] : [],
      local: [`import { fileURLToPath } from 'node:url';`, `import { loadScenario } from 'splitbrain/node';`],
      before: `\nconst scenario = ${isTyped ? `(${loaded}) as Scenario` : loaded};\n`,
      needsMacrotask: true,
    };
  }
  if (isYaml(source)) {
    const text = `readFileSync(new URL(${quoted(path)}, import.meta.url), 'utf8')`;
    return {
      named: ['readYamlScenario'],
      local: [`import { readFileSync } from 'node:fs';`],
      before: `\nconst scenario = readYamlScenario(${text}, ${quoted(path)});\n`,
    };
  }
  const { exportedScenario } = await import('../loading/load-code.js');
  const [exported, { protocol }] = await exportedScenario(source);
  const imported = exported === 'scenario' ? exported : `${exported} as scenario`;
  // TypeScript files import each other by their compiled names.
  const module = isTyped ? `${path.slice(0, -extensionOf(path).length)}${extensionOf(path).replace('ts', 'js')}` : path;
  const local = [`import { ${imported} } from ${quoted(module)};`];
  return { named: [], local, before: '', needsMacrotask: nodeKindOf(protocol).needsMacrotask };
}
