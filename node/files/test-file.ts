import { existsSync } from 'node:fs';
import { dirname, relative, resolve, sep } from 'node:path';
import { UsageError } from '../../engine/errors.js';
import type { Repro } from '../../search/index.js';
import { testCode, type ScenarioCode } from '../../search/repro/test-code.js';
import { quoted } from '../../search/repro/typescript-text.js';
import { endingOf, isYaml, readText, writeWhole } from './files.js';

/** @throws UsageError for a name by which vitest knows no test */
export function checkTestName(file: string): void {
  if (/\.(test|spec)\.m?ts$/.test(file)) return;
  throw new UsageError('test-file', `vitest takes ${file} for no test`, 'a name such as store.test.ts was expected');
}

/** @throws UsageError if there is a file with other content: it may hold what a person has written */
export async function writeTest(file: string, repro: Repro): Promise<void> {
  const text = await testFileOf(repro, file);
  if (existsSync(file) && readText(file) !== text)
    throw new UsageError('exists', `${file} is there already, with other content`, 'choose another name, or remove it');
  writeWhole(file, [text]);
}

/** @param file where the test goes: it imports a scenario of one's own from there */
export async function testFileOf(repro: Repro, file: string): Promise<string> {
  return testCode(repro, repro.file === undefined ? undefined : await fromFile(repro.file, file));
}

async function fromFile(source: string, file: string): Promise<ScenarioCode> {
  const way = relative(dirname(resolve(file)), resolve(source))
    .split(sep)
    .join('/');
  const path = way.startsWith('.') ? way : `./${way}`;
  if (isYaml(source)) {
    const text = `readFileSync(new URL(${quoted(path)}, import.meta.url), 'utf8')`;
    return {
      named: ['readYamlScenario'],
      local: [`import { readFileSync } from 'node:fs';`],
      before: `\nconst scenario = readYamlScenario(${text}, ${quoted(path)});\n`,
    };
  }
  const { exportedScenario } = await import('../loading/load-code.js');
  const [exported] = await exportedScenario(source);
  const imported = exported === 'scenario' ? exported : `${exported} as scenario`;
  // TypeScript is imported by the name that it is compiled to.
  const module = `${path.slice(0, -endingOf(path).length)}${endingOf(path).replace('ts', 'js')}`;
  return { named: [], local: [`import { ${imported} } from ${quoted(module)};`], before: '' };
}
