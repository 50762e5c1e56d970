// Divides the test files by their folders and suffixes. vitest.config.ts makes a project of each subject.

/** The folders of `tests/` by subject. A subfolder may belong to another subject than its parent. */
// oxfmt-ignore
const FOLDERS = {
  core: [
    'base', 'engine', 'protocols', 'checkers', 'harness', 'scenarios', 'analysis', 'teaching', 'laws', 'mutants', 'soak',
    'users', 'outside-data',
  ],
  command: ['host', 'types', 'docs', 'bench', 'tidy'],
  programs: ['programs', 'host/cli/init', 'host/programs'],
  visualizer: ['visualizer', 'browser'],
};

export type Subject = keyof typeof FOLDERS;
export const SUBJECTS = Object.keys(FOLDERS) as Subject[];

export const CORE_PROTOCOLS = ['raft', 'paxos', 'bully', 'zab', 'quorum', 'two-generals', 'two-phase-commit'];

/** Each part has the files of its folders that have no suffix, so not `walk.slow.test.ts`. */
const PARTS = {
  // `npm test`. These tests need nothing but Node, and none may skip.
  quick: ['engine', 'checkers', 'analysis/search', 'users', ...CORE_PROTOCOLS.map((name) => `protocols/${name}`)],
  // This code depends most on the version of Node, so `.ci/run all` tests it on the oldest one.
  'oldest-node': ['programs/javascript', 'host/api/test-support', 'host/input', 'host/workers/memory'],
};

/** The files that the default tier of CI leaves to `.ci/run all`. Shorter tests of the same modules stay in that tier. */
export const NIGHTLY_FILES = [
  // Campaigns over many scenarios, options or actions
  'scenarios/catalogue-fuzz',
  'analysis/search/membership.slow',
  'protocols/option-pairs/guarantees.slow',
  'laws/state-stays-bounded',
  'visualizer/what-ifs/actions',
  // Statistical comparisons
  'host/tasks/study-intervals',
  'host/cli/study-quorums',
  // The subjects of benchmarks
  'bench/first-drafts',
  'bench/matrix.programs',
  'bench/spellings',
  // Other people's servers and libraries
  'programs/wasm/servers',
  'programs/examples',
].map((name) => `tests/${name}.test.ts`);

/** Tests that call `vi.mock` or `vi.hoisted`, and so need a process of their own. */
export const ISOLATED_TESTS = 'tests/**/*.isolated.test.ts';

/** Tests in another subject's folder that need Go, PostgreSQL or npm packages. */
const PROGRAM_TESTS = 'tests/**/*.programs.test.ts';

const allTests = (folder: string): string => `tests/${folder}/**/*.test.{ts,tsx}`;
const plainTests = (folder: string): string => `tests/${folder}/**/+([^.]).test.{ts,tsx}`;
const isWithin = (folder: string, parents: string[]): boolean =>
  parents.some((parent) => `${folder}/`.startsWith(`${parent}/`));

/** Returns true if the mode of vitest selects one of the parts. */
export function isPart(mode: string): mode is keyof typeof PARTS {
  return mode in PARTS;
}

/**
 * Returns the patterns of a subject's files. The mode "rest" leaves out the parts, and "default-tier" leaves out
 * `npm test` and the nightly files. A mode without a meaning takes every file.
 */
export function filesOf(subject: Subject, mode: string): { include: string[]; exclude: string[] } {
  const own = FOLDERS[subject];
  const foreign = SUBJECTS.filter((other) => other !== subject).flatMap((other) => FOLDERS[other]);
  const foreignSubfolders = foreign.filter((folder) => isWithin(folder, own));
  const exclude = ['**/node_modules/**', ISOLATED_TESTS, ...foreignSubfolders.map(allTests)];
  if (isPart(mode)) return { include: PARTS[mode].filter((folder) => isWithin(folder, own)).map(plainTests), exclude };

  const include = own.map(allTests);
  if (subject === 'programs') include.push(PROGRAM_TESTS);
  else exclude.push(PROGRAM_TESTS);
  if (mode === 'rest') exclude.push(...Object.values(PARTS).flat().map(plainTests));
  if (mode === 'default-tier') exclude.push(...PARTS.quick.map(plainTests), ...NIGHTLY_FILES);
  return { include, exclude };
}
