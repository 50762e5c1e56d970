import type { Repro } from './repro.js';
import { reproText } from './repro-text.js';
import { quoted, typescriptOf } from './typescript-text.js';

/** How a test gets at its scenario. */
export interface ScenarioCode {
  /** What is imported from `splitbrain/scenarios`. */
  readonly named: readonly string[];
  /** Other imports. */
  readonly local: readonly string[];
  /** Lines above the test. */
  readonly before: string;
}

/** A failure as a test for vitest: it fails for as long as the bug is there. */
export function testCode(repro: Repro, code: ScenarioCode = fromCatalogue(repro.scenario)): string {
  const { format: _, version: __, scenario, file: ___, digest: ____, settings = {}, ...run } = repro;
  const isChanged = Object.keys(settings).length > 0;
  const tested = isChanged ? `withSettings(scenario, ${typescriptOf(oneLine(settings))})` : 'scenario';
  const fromScenarios = [...code.named, ...(isChanged ? ['withSettings'] : [])].join(', ');
  const imports = [
    ...(fromScenarios === '' ? [] : [`import { ${fromScenarios} } from 'splitbrain/scenarios';`]),
    `import { expectHolds } from 'splitbrain/testing';`,
    `import { test } from 'vitest';`,
    ...code.local,
  ];
  const title = `${scenario}, seed ${repro.seed}: ${repro.property ?? 'no failure'}`;
  return `${imports.join('\n')}
${code.before}
// Written by splitbrain. It fails for as long as the bug is there; every line of the run may be changed.
test(${quoted(title)}, () => {
  expectHolds(${tested}, ${indented(withCommas(typescriptOf(reproText(run as Repro).trimEnd())))});
});
`;
}

function fromCatalogue(name: string): ScenarioCode {
  const before = `\nconst scenario = scenarioNamed(${quoted(name)}) as Scenario;\n`;
  return { named: ['scenarioNamed', 'type Scenario'], local: [], before };
}

function oneLine(settings: Readonly<Record<string, string>>): string {
  const fields = Object.entries(settings).map(([name, value]) => `${JSON.stringify(name)}: ${JSON.stringify(value)}`);
  return `{ ${fields.join(', ')} }`;
}

/** One behind the last line of each list as well. */
function withCommas(code: string): string {
  return code.replaceAll(/([^[{,\n])\n(?=\s*[\]}])/g, '$1,\n');
}

function indented(code: string): string {
  return code.replaceAll('\n', '\n  ');
}
