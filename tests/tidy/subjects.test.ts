import { execFileSync } from 'node:child_process';
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, expect, it } from 'vitest';
import { sourceModules } from '../../bin/build-stamp.js';
import { CORE_PROTOCOLS, NIGHTLY_FILES, SUBJECTS } from '../subjects.js';
import { readTree } from './repository.js';

interface Listed {
  readonly file: string;
  readonly projectName: string;
}

const root = fileURLToPath(new URL('../../', import.meta.url));
const tree = readTree();
const testFiles = [...tree.keys()].filter((path) => /^tests\/.*\.test\.tsx?$/.test(path)).sort();
const CI_PROJECTS = SUBJECTS.flatMap((subject) => ['--project', `${subject}*`]);

/** Asks vitest which files of `tests/` it would run. */
function list(...args: string[]): Listed[] {
  const command = ['node_modules/vitest/vitest.mjs', 'list', ...args, '--filesOnly', '--json'];
  const listed = JSON.parse(execFileSync(process.execPath, command, { cwd: root, encoding: 'utf8' })) as Listed[];
  return listed
    .map(({ file, projectName }) => ({ file: relative(root, file), projectName }))
    .filter(({ file }) => file.startsWith('tests/'));
}

const pathsOf = (listed: Listed[]): string[] => listed.map(({ file }) => file).sort();

/** Returns the files whose text matches, except for this folder, which only quotes such code. */
function matching(listed: Listed[], pattern: RegExp): Listed[] {
  return listed.filter(({ file }) => !file.startsWith('tests/tidy/') && pattern.test(tree.get(file) ?? ''));
}

let all: Listed[];
let quick: Listed[];
let defaultTier: Listed[];
beforeAll(() => {
  all = list();
  quick = list('--mode', 'quick');
  defaultTier = [...quick, ...list('--mode', 'default-tier', ...CI_PROJECTS)];
});

it('every test file belongs to exactly one project', () => {
  expect(pathsOf(all)).toEqual(testFiles);
});

it('the two runs of vitest in `.ci/run all` have every test file exactly once', () => {
  expect(pathsOf([...quick, ...list('--mode', 'rest', ...CI_PROJECTS)])).toEqual(testFiles);
  // `.ci/run SUBJECT` starts the first run only for this subject.
  expect(new Set(quick.map(({ projectName }) => projectName))).toEqual(new Set(['core']));
});

it('the default tier leaves out exactly the nightly files', () => {
  expect([...pathsOf(defaultTier), ...NIGHTLY_FILES].sort()).toEqual(testFiles);
});

it("`.ci/run` and GitHub's workflow have every subject", () => {
  expect(tree.get('.ci/run')).toContain(`all_subjects=(${SUBJECTS.join(' ')} lint)`);
  expect(tree.get('.github/workflows/test.yml')).toContain(`subject: [${SUBJECTS.join(', ')}, lint]`);
});

it('`npm test -- FILE` runs a file of any subject', () => {
  const file = 'tests/tidy/subjects.test.ts';
  expect(pathsOf(list('--mode', 'quick', file))).toEqual([file]);
});

it.each([
  'checkers/linearizability/linearizability-oracle',
  'protocols/raft/storms',
  ...CORE_PROTOCOLS.map((name) => `protocols/${name}/paper`),
])('`npm test` includes %s', (path) => {
  expect(pathsOf(quick)).toContainEqual(expect.stringContaining(path));
});

it('no test of `npm test` can skip', () => {
  expect(matching(quick, /\.(skipIf|runIf)\(|(?<![.\w])skip\(|\/optional\.js'/)).toEqual([]);
});

it.each([
  { need: 'a browser', sign: /(\/page-browser\.js|\/browsers\.js|playwright-core)'/, projects: ['visualizer'] },
  { need: 'Go, Rust or docker-compose', sign: /\blacks(Go|Rust|Compose)/, projects: ['programs'] },
  { need: 'PostgreSQL or npm packages', sign: /\blacks(Postgres|Packages)/, projects: ['programs', 'visualizer'] },
  { need: 'Redis', sign: /\b(lacksRedis|LACKS_REDIS)/, projects: ['command', 'programs'] },
  { need: 'SPIN', sign: /\bhasSpin\(/, projects: ['command'] },
  { need: 'a process of their own', sign: /\bvi\.(mock|doMock|hoisted)\(/, projects: ['command-isolated'] },
])('tests that need $need are in $projects', ({ sign, projects }) => {
  const files = matching(all, sign);
  expect(files).not.toEqual([]);
  expect(files.filter(({ projectName }) => !projects.includes(projectName))).toEqual([]);
});

// A machine that has the data would not notice such a test.
it('tests read outside data only through `dataSet`, which lets them skip', () => {
  expect(matching(all, /\.\.\/shared\//)).toEqual([]);
});

it.each(sourceModules())('%s/ has tests in the default tier', (module) => {
  expect(pathsOf(defaultTier).filter((path) => path.startsWith(`tests/${module}/`))).not.toEqual([]);
});
