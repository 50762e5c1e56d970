import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { sourceModules } from '../../bin/build-stamp.js';
import {
  LINES_WARNING,
  LINES_MAX,
  badNames,
  machineSpecificText,
  importCycles,
  unfinishedWork,
  unlistedRootEntries,
  lockedAddresses,
  longFiles,
  outputBesideSources,
  silencedWithoutReason,
  specialCases,
} from './file-rules.js';
import { readTree, type Tree } from './repository.js';

const tree = readTree();
const planted = (path: string, text: string): Tree => new Map([[path, text]]);
const lines = (count: number): string => 'x\n'.repeat(count);
/** Creates files that each import the next, with the last importing the first. */
const cycle = (...paths: readonly string[]): Tree =>
  new Map(
    paths.map((from, i) => {
      const to = paths[(i + 1) % paths.length]!;
      const way = path.posix.relative(path.posix.dirname(from), to).replace(/^(?!\.)/, './');
      return [from, `import type { X } from '${way.replace(/\.tsx?$/, '.js')}';\n`];
    }),
  );

describe('the repository', () => {
  it('can be read', () => expect(tree.get('package.json')).toContain('"splitbrain"'));
  it('has only the listed entries at its root', () => expect(unlistedRootEntries(tree)).toEqual([]));
  it(`has no file over ${LINES_MAX} lines`, () => {
    expect(longFiles(tree, LINES_MAX)).toEqual([]);
    const growing = longFiles(tree, LINES_WARNING);
    if (growing.length > 0) console.warn(`consider splitting these files:\n  ${growing.join('\n  ')}`);
  });
  it('has descriptive kebab-case file names', () => expect(badNames(tree)).toEqual([]));
  it('keeps compiled output in dist', () => expect(outputBesideSources(tree)).toEqual([]));
  it('has no import cycle within a module', () => expect(importCycles(tree)).toEqual([]));
  it('asks protocols for capabilities, and not for their identity', () => expect(specialCases(tree)).toEqual([]));
  it('has no unfinished work or skipped tests', () => expect(unfinishedWork(tree)).toEqual([]));
  it('gives a reason for every suppression', () => expect(silencedWithoutReason(tree)).toEqual([]));
  it('has no machine-specific paths or registry hosts', () => expect(machineSpecificText(tree)).toEqual([]));
  it('has the same version in package.json, CITATION.cff and the source', () => {
    const { version } = JSON.parse(tree.get('package.json')!) as { version: string };
    expect(tree.get('harness/version.ts')).toContain(`'${version}'`);
    expect(tree.get('CITATION.cff')).toContain(`\nversion: ${version}\n`);
  });
  it('has no download URLs in the lock file', () =>
    expect(lockedAddresses(tree.get('package-lock.json')!)).toEqual([]));
});

describe('detects', () => {
  it.each([
    ['a long file', longFiles(planted('engine/x.ts', lines(501)), 500, {})],
    ['a needless exception', longFiles(planted('engine/x.ts', lines(20)), 500, { 'engine/x.ts': 'was long once' })],
    ['a new folder at the root', unlistedRootEntries(planted('whole/x.json', ''))],
    ['a new file at the root', unlistedRootEntries(planted('notes.md', ''))],
    ['a name in camel case', badNames(planted('engine/eventQueue.ts', ''))],
    ['a folder in capitals', badNames(planted('protocols/Raft/log.ts', ''))],
    ['a generic file name', badNames(planted('engine/utils.ts', ''))],
    ['a generic file name in tests', badNames(planted('tests/engine/helpers.ts', ''))],
    ['output beside a source', outputBesideSources(planted('checkers/values.js', ''))],
    ['declarations beside a source', outputBesideSources(planted('checkers/values.d.ts', ''))],
    ['a cycle of two files', importCycles(cycle('checkers/a.ts', 'checkers/parts/b.ts'))],
    ['a cycle of three files', importCycles(cycle('visualizer/a.ts', 'visualizer/b.tsx', 'visualizer/c.ts'))],
    ...sourceModules().map((name) => [`a cycle in ${name}/`, importCycles(cycle(`${name}/a.ts`, `${name}/b.ts`))]),
    ['a file that imports itself', importCycles(cycle('engine/a.ts'))],
    [
      'a test for a kind of node',
      specialCases(planted('analysis/search/x.ts', `nodeKindOf(protocol).name === 'programs'`)),
    ],
    [
      'a test for the default kind',
      specialCases(planted('analysis/search/x.ts', 'scenario.protocol.nodeKind === undefined')),
    ],
    ['a test for parts', specialCases(planted('analysis/search/x.ts', 'const { name, system } = scenario.protocol;'))],
    [
      'a test for a kind of check',
      specialCases(planted('analysis/search/x.ts', `if ('model' in scenario.check) return;`)),
    ],
    ['a flag of a run', specialCases(planted('analysis/search/x.ts', 'runScenario(scenario, { warnings: false });'))],
    ['unfinished work', unfinishedWork(planted('engine/x.ts', `// ${'TO' + 'DO'}: later`))],
    ['a focused test', unfinishedWork(planted('tests/x.test.ts', `it.only('x', () => {});`))],
    ['a skipped test', unfinishedWork(planted('tests/x.test.ts', `describe.skip('x', () => {});`))],
    ['a suppressed lint rule', silencedWithoutReason(planted('engine/x.ts', '\n// oxlint-disable-next-line eqeqeq\n'))],
    ['a suppressed type error', silencedWithoutReason(planted('engine/x.ts', '\nf(1); // @ts-expect-error\n'))],
    ['a machine-specific path', machineSpecificText(planted('docs/x.md', `see /${'home/ann'}/x`))],
    ['a registry host', machineSpecificText(planted('.npmrc', `registry=https://registry.${'npm' + 'js'}.org`))],
    ['a URL in the lock file', lockedAddresses('{"packages":{"node_modules/a":{"resolved":"https://x/a.tgz"}}}')],
  ])('%s', (_fault, findings) => expect(findings).toHaveLength(1));
});

it('reports the shortest cycle', () => {
  const tree = new Map([
    ...cycle('host/a.ts', 'host/b.ts', 'host/c.ts'),
    ['host/b.ts', `export * from './c.js';\nexport type A = import('./a.js').A;\n`],
  ]);
  expect(importCycles(tree)[0]).toMatch(/^host\/a\.ts -> host\/b\.ts -> host\/a\.ts: /);
});

describe('accepts', () => {
  it.each([
    ['a file of 500 lines', longFiles(planted('engine/x.ts', lines(500)), 500, {})],
    [
      'usual names',
      badNames(new Map(['engine/event-queue.ts', 'vitest.config.ts', 'tests/a/b-c.test.tsx'].map((p) => [p, '']))),
    ],
    ['imports without a cycle', importCycles(new Map([...cycle('engine/a.ts', 'engine/b.ts'), ['engine/b.ts', '']]))],
    ['a cycle across modules, which the linter reports', importCycles(cycle('engine/a.ts', 'analysis/search/b.ts'))],
    ['a handwritten declaration file', outputBesideSources(planted('engine/random/seedrandom.d.ts', ''))],
    [
      'a reason on the line',
      silencedWithoutReason(planted('x.ts', '\n// oxlint-disable-next-line eqeqeq -- both mean nothing\n')),
    ],
    [
      'a reason above',
      silencedWithoutReason(planted('x.ts', '// Both mean nothing.\n// oxlint-disable-next-line eqeqeq\n')),
    ],
    [
      'a test that is skipped where it cannot run',
      unfinishedWork(planted('tests/x.test.ts', `it.skipIf(noData)('x', f);`)),
    ],
    ['a relative path', machineSpecificText(planted('docs/x.md', 'see ../shared/data and bin/work/x'))],
    ['a locked version', lockedAddresses('{"packages":{"node_modules/a":{"version":"1.0.0"}}}')],
  ])('%s', (_case, findings) => expect(findings).toEqual([]));
});
