import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { newLibraryFiles } from '../../host/cli/templates/new-library.js';
import { ONE_PROCESS } from '../host/api/vitest-flags.js';
import { fencesOf, readTree, type Tree } from '../tidy/repository.js';
import { NIGHTLY } from '../optional.js';
import { examplesOf } from './examples.js';
import { ReaderProject, type Outcome } from './reader-project.js';

/*
 * Tests every TypeScript block in the documents and in `@example` comments. Each becomes a file in an empty project
 * that has installed the package from its tarball. It is type-checked with the settings of `tsc --init` and run, and
 * every `// =>` value is compared.
 */

const tree = readTree();
const block = (text: string, info = 'ts'): string => `# Title\n\n\`\`\`${info}\n${text}\n\`\`\`\n\n`;
const imported = `import { ms } from 'splitbrain';\nexport const wait = ms(4);`;
const planted: Tree = new Map([
  ['docs/fine.md', block(imported) + block('wait + wait; // => 8000', 'ts continued') + block('rm -r x', 'sh')],
  [
    'docs/fine-files.md',
    block('// a/one.ts\nexport const n = 1;') + block(`// a/two.ts\nimport { n } from './one.js';\nn; // => 1`),
  ],
  ['docs/does-not-compile.md', block(imported) + block(`import { ms } from 'splitbrain';\nms('4');`)],
  ['docs/no-such-name.md', block(`import { none } from 'splitbrain';\nnone;`)],
  ['docs/other-value.md', block(`${imported}\nconst twice = wait * 2; // => 4000`)],
  ['docs/no-value.md', block(`${imported}\nif (wait > 0) {\n} // => 4000`)],
  ['docs/throws.md', block(`throw new Error('no');`)],
  ['docs/prints.md', block(`console.log('a', 1);`) + '```text\na 1\n```\n'],
  ['docs/prints-more.md', block(`console.log('a', 1);`)],
  ['docs/exports-no-scenario.md', block(`import { defineScenario } from 'splitbrain/scenarios';\ndefineScenario;`)],
  ['docs/ignored-because.md', block('not code', 'ts ignore: an outline, not a program')],
  ['docs/ignored.md', block('not code', 'ts ignore')],
  ['engine/wrong.ts', '/**\n * @example\n * ```ts\n * 1 + 1; // => 3\n * ```\n */\nexport const two = 2;\n'],
  ['engine/unfenced.ts', '/**\n * @example\n * two + 1;\n */\nexport const two = 2;\n'],
]);

const { examples, refused } = examplesOf(new Map([...tree, ...planted]));
const fromNew = ['protocol.ts', 'scenario.ts', 'my-register.test.ts'].map((file) => `my-register/${file}`);
const findings = new Map<string, string[]>();
const found = (document: string): string[] => findings.get(document) ?? [];
let project: ReaderProject;
/** Generous, because the machine may be busy. */
const TIMEOUT_MS = 300_000;

beforeAll(() => {
  project = new ReaderProject();
  expect(project.type('npx splitbrain new my-register')).toMatchObject({ status: 0 });
  for (const { path, text } of examples) project.write(path, text);
  // Only examples that import from Node need its types. All others must compile without them.
  const needNode = examples.filter(({ text }) => text.includes("from 'node:")).map(({ path }) => path);
  const others = [...examples.map(({ path }) => path).filter((path) => !needNode.includes(path)), ...fromNew];
  const typeErrors = new Map([...project.typeErrors(others), ...project.typeErrors(needNode, ['node'])]);
  const programs = examples.filter(({ path }) => !path.endsWith('.test.ts'));
  const outcomes = project.run(new Map(programs.map(({ path, text }) => [path, text])));
  const record = (document: string, message: string): void => {
    findings.set(document, [...found(document), message]);
  };
  for (const { document, path, text, printed } of examples) {
    const outcome = outcomes.get(path) ?? NOT_RUN;
    for (const { line, message } of [...typeErrors.get(path)!, ...outcome.findings])
      record(document, `${document}:${line}: ${message}`);
    if (outcome.printed !== printed)
      record(document, `${document}: prints ${outcome.printed}, but the document shows ${printed}`);
    if (document.endsWith('.md') && /\bdefineScenario\b/.test(text) && outcome.scenarios === 0)
      record(document, `${path} exports no scenario`);
  }
  for (const path of fromNew)
    for (const { line, message } of typeErrors.get(path)!) record('splitbrain new', `${path}:${line}: ${message}`);
  for (const { document, message } of refused) record(document, message);
}, TIMEOUT_MS);
afterAll(() => project.remove());

const NOT_RUN: Outcome = { findings: [], printed: '', scenarios: 0 };

describe('the examples in', () => {
  const documents = new Set([...examples, ...refused].map(({ document }) => document));
  it.each([...documents].filter((path) => tree.has(path)))('%s', (document) => {
    expect(found(document)).toEqual([]);
  });
});

describe('the instructions for readers', () => {
  it('the files of `splitbrain new` compile', () => expect(found('splitbrain new')).toEqual([]));

  it('a protocol with its scenario runs from its file', { timeout: TIMEOUT_MS }, () => {
    const { status, output } = project.type('npx splitbrain run my-register/scenario.ts');
    expect([status, output]).toEqual([0, expect.stringMatching(/^✓ /)]);
  });

  it('the tests of the tutorial and of `splitbrain new` pass', { ...NIGHTLY, timeout: TIMEOUT_MS }, () => {
    const tests = examples.filter(({ path }) => path.endsWith('.test.ts')).map(({ path }) => path);
    expect(tests.length).toBeGreaterThan(0);
    const { status, output } = project.type(['npx vitest run my-register', ...tests, ...ONE_PROCESS].join(' '));
    expect(status, output).toBe(0);
    expect(output).toMatch(new RegExp(`Test Files .*${tests.length + 1} passed`));
  });
});

describe('the guide to libraries', { timeout: TIMEOUT_MS }, () => {
  const page = 'docs/guides/libraries.md';
  const fences = fencesOf(page, tree.get(page)!);
  const shown = (file: string): string => fences.find(({ text }) => text.startsWith(`// ${file}\n`))!.text;
  const testFile = 'my-raft/my-raft.test.ts';
  const starter = ['raft.ts', 'adapter.ts', 'scenario.ts'].map((file) => `my-raft/${file}`);
  beforeAll(() => {
    project.type('npx splitbrain new library my-raft');
    project.type('npx splitbrain new library notes --document');
  }, TIMEOUT_MS);

  it('has adapters and a test that compile as strict TypeScript', () => {
    project.write('notes/adapter.ts', shown('notes/adapter.js'));
    const errors = project.typeErrors([...starter, 'notes/adapter.ts', testFile]);
    expect([...errors.values()].flat()).toEqual([]);
  });

  it('has types that reject the mistakes of an adapter and of a session', () => {
    project.write('adapter-types.ts', readFileSync(new URL('adapter-types.txt', import.meta.url), 'utf8'));
    expect(project.typeErrors(['adapter-types.ts']).get('adapter-types.ts')).toEqual([]);
  });

  it('has a test that passes with the fixed library', NIGHTLY, () => {
    const library = newLibraryFiles('my-raft')['raft.ts']!;
    project.write('my-raft/raft.ts', library.replace('this.persist(prevIndex)', 'await $&'));
    project.write(testFile, shown(testFile).replace('testScenario(scenario)', 'testScenario(scenario, { seeds: 10 })'));
    const { status, output } = project.type(['npx vitest run', testFile, ...ONE_PROCESS].join(' '));
    expect(status, output).toBe(0);
  });
});

describe('the example checker', () => {
  it('runs the examples in doc comments', () => {
    expect(found('engine/wrong.ts')).toEqual(['engine/wrong.ts:4: got 2, but the document says 3']);
    expect(found('engine/unfenced.ts')).toEqual(['engine/unfenced.ts:2: @example must be followed by a ts block']);
  });
  it.each(['fine', 'fine-files', 'prints', 'ignored-because'])('accepts %s', (name) =>
    expect(found(`docs/${name}.md`)).toEqual([]),
  );
  it.each([
    ['does-not-compile', /^docs\/does-not-compile.md:12: .*not assignable/],
    ['no-such-name', /no exported member 'none'/],
    ['other-value', /other-value.md:6: got 8000, but the document says 4000/],
    ['no-value', /no-value.md:7: no value ends in this line/],
    ['throws', /throws Error: no/],
    ['prints-more', /prints a 1/],
    ['exports-no-scenario', /exports no scenario/],
    ['ignored', /needs a reason/],
  ])('detects the planted fault %s', (name, message) => {
    expect(found(`docs/${name}.md`)).toContainEqual(expect.stringMatching(message));
  });
});
