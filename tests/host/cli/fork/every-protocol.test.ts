import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { partsOf } from '../../../../engine/layout/parts-of.js';
import { protocols } from '../../../../harness/index.js';
import { newForkFiles } from '../../../../host/cli/templates/new-fork.js';
import { builtInScenario } from '../../../../host/input/loading/choose-scenario.js';
import { catalogue } from '../../../../scenarios/index.js';
import { ReaderProject } from '../../../docs/reader-project.js';
import { NIGHTLY } from '../../../optional.js';
import { editOf } from '../../../docs/shown-edits.js';
import { fencesOf } from '../../../tidy/repository.js';

/* Forks every protocol into a project that has installed the tarball, and compiles the forks with `tsc --init`'s settings. */

const root = fileURLToPath(new URL('../../../../', import.meta.url));
const TSC = 'node node_modules/typescript-native/bin/tsc';

type Pair = readonly [folder: string, scenario: string];

let project: ReaderProject;
let compiled: ReturnType<ReaderProject['type']>;
const ownPairs: Pair[] = [];

beforeAll(async () => {
  project = new ReaderProject();
  for (const { name: original } of protocols) {
    const fork = { name: `my-${original}`, original, scenario: await builtInScenario(original, 'fuzz') };
    ownPairs.push([fork.name, fork.scenario]);
    for (const [file, text] of Object.entries(newForkFiles(fork))) project.write(join(fork.name, file), text);
  }
  writeVariantOfGuide();
  const compilerOptions = { rootDir: '.', outDir: 'out', declaration: false, declarationMap: false, sourceMap: false };
  project.write('forks.json', JSON.stringify({ extends: './tsconfig.json', compilerOptions, include: ['my-*/**/*'] }));
  compiled = project.type(`${TSC} --project forks.json --strict --pretty false`);
}, 300_000);
afterAll(() => project.remove());

/** The guide's variant of Raft has two more options. */
function writeVariantOfGuide(): void {
  const page = 'docs/guides/forks.md';
  const edits = fencesOf(page, readFileSync(join(root, page), 'utf8')).flatMap((fence) => editOf(fence) ?? []);
  const files = newForkFiles({ name: 'my-variant', original: 'raft', scenario: 'raft/stormy' });
  for (const [file, text] of Object.entries(files)) {
    const edit = edits.find((one) => one.file === `my-raft/${file}`);
    project.write(join('my-variant', file), edit?.apply(text) ?? text);
  }
}

/** Returns the pairs in which the fork did not run, or ran differently. */
function differences(pairs: readonly Pair[], events: number): unknown[] {
  project.write('pairs.json', JSON.stringify({ events, pairs }));
  project.write('compare-forks.js', readFileSync(new URL('compare-forks.js', import.meta.url), 'utf8'));
  const { status, output } = project.type('node compare-forks.js');
  expect(status, output).toBe(0);
  const rows = JSON.parse(output) as { expected: string; actual: string; hasRun: boolean }[];
  expect(rows.length).toBe(pairs.length);
  return rows.filter(({ expected, actual, hasRun }) => !hasRun || actual !== expected);
}

it('every fork compiles, with only the public names of the package', () => {
  expect(compiled).toEqual({ status: 0, output: '' });
});

it("every unedited fork gives the original's digest in its own scenario", { timeout: 300_000 }, () => {
  expect(differences(ownPairs, 3_000)).toEqual([]);
});

it(
  "every unedited fork gives the original's digest in each scenario that runs it",
  { ...NIGHTLY, timeout: 600_000 },
  () => {
    const pairs = catalogue.flatMap((entry) => {
      const names = entry.kind === 'scenario' ? partsOf(entry).map(({ original }) => original.name) : [];
      return [...new Set(names)].map((name): Pair => [`my-${name}`, entry.name]);
    });
    expect(differences(pairs, 2_000)).toEqual([]);
  },
);

it('the package has the source of every protocol', () => {
  const sources = (folder: string): string[] =>
    readdirSync(join(folder, 'protocols'), { recursive: true, encoding: 'utf8' })
      .filter((file) => /[\\/].*(\.ts|README\.md)$/.test(file))
      .sort();
  expect(sources(join(project.folder, 'node_modules/splitbrain'))).toEqual(sources(root));
});

it("the installed command writes a fork, whose README links to the project's own files", () => {
  expect(project.type('node node_modules/.bin/splitbrain new new --from 2pc').status).toBe(0);
  const read = (file: string): string => readFileSync(join(project.folder, 'new', file), 'utf8');
  expect(read('protocol.ts')).toMatch(/export const newFork = .*\n {2}name: 'new',\n {2}forkOf: 'two-phase-commit',/);
  expect(project.type('node node_modules/.bin/splitbrain new ring --from lcr').status).toBe(0);
  const readme = readFileSync(join(project.folder, 'ring/README.md'), 'utf8');
  const links = Array.from(readme.matchAll(/\]\(([^)#]+)/g), ([, link]) => link!);
  expect(links).toEqual(['shape.ts', '../node_modules/splitbrain/protocols/chang-roberts/README.md']);
  expect(links.filter((link) => !existsSync(join(project.folder, 'ring', link)))).toEqual([]);
});
